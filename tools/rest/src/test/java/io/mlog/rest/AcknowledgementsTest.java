package io.mlog.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.protocol.Refusal;
import io.mlog.protocol.ShareAcknowledge;
import io.mlog.protocol.ShareFetch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A thousand receipts of two partitions. Each has its own holder, and so its own request. */
@Timeout(20)
class AcknowledgementsTest {
    private static final TopicId ID = new TopicId(1, 2);

    private final CompletableFuture<Void> disconnected = new CompletableFuture<>();
    private final List<Integer> sent = new ArrayList<>();

    @Test
    void anUnavailablePartitionIsTriedInOneRoundOnly() {
        Map<Receipt, Problem> failures =
                accept(partition ->
                        partition == 0
                                ? failed(ErrorCode.LEADER_NOT_AVAILABLE)
                                : CompletableFuture.completedFuture(
                                        new ShareAcknowledge.Response(List.of(), 1000)));

        assertThat(sent).filteredOn(partition -> partition == 0).hasSizeBetween(1, 32);
        assertThat(failures.keySet()).hasSize(500).allMatch(each -> each.partition() == 0);
        assertThat(failures.values())
                .allMatch(each -> each.code() == ErrorCode.LEADER_NOT_AVAILABLE);
    }

    @Test
    void nothingIsSentOrAwaitedAfterADisconnect() {
        Map<Receipt, Problem> failures =
                accept(_ -> {
                    disconnected.complete(null);
                    return new CompletableFuture<>();
                });

        assertThat(sent).hasSize(1);
        assertThat(failures.values()).hasSize(1000).allMatch(each -> each.status() == 503);
    }

    @Test
    void theMemoryLimitIsTemporaryAsItIsForAReceive() {
        Refusal limit = new Refusal(ErrorCode.POLICY_VIOLATION, "no memory");

        assertThat(accept(_ -> failed(limit.code())).values())
                .hasSize(1000)
                .allMatch(each -> each.status() == 503);
        assertThat(
                        Receive.problem(
                                        new ShareFetch.Partition(
                                                "jobs", 0, ID, List.of(), Optional.of(limit)),
                                        limit)
                                .status())
                .isEqualTo(503);
    }

    private Map<Receipt, Problem> accept(
            IntFunction<CompletableFuture<ShareAcknowledge.Response>> leader) {
        Acknowledgements.Leaders leaders =
                (_, _, request) -> {
                    sent.add(request.partition());
                    return leader.apply(request.partition());
                };
        return new Acknowledgements(leaders, "workers", "jobs", disconnected)
                .apply(
                        IntStream.range(0, 1000)
                                .mapToObj(i -> new Receipt(ID, i % 2, i, "holder" + i))
                                .toList(),
                        ShareAcknowledge.Action.ACCEPT);
    }

    private static CompletableFuture<ShareAcknowledge.Response> failed(ErrorCode code) {
        return CompletableFuture.failedFuture(new MlogException(code, "failed"));
    }
}
