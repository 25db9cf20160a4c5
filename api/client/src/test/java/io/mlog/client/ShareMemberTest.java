package io.mlog.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.rpc.FakeBroker;
import io.mlog.fixtures.rpc.FakeLogs;
import io.mlog.model.ErrorCode;
import io.mlog.model.TopicId;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.Refusal;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.ShareAcknowledge;
import io.mlog.protocol.ShareFetch;
import io.mlog.protocol.ShareGroupHeartbeat;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each of two brokers leads one partition, and has three records for every fetch. */
class ShareMemberTest {
    private static final TopicId ID = new TopicId(1, 2);

    private final FakeBroker first = new FakeBroker(new FakeLogs());
    private final FakeBroker second = new FakeBroker(new FakeLogs());
    private final AdminClient client = AdminClient.connect(first.address().toString());
    private final ShareMember member = new ShareMember("workers", "jobs");

    ShareMemberTest() throws IOException {
        first.script(this::serve);
        second.script(this::serve);
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        first.close();
        second.close();
    }

    @Test
    void theFirstLeaderWithRecordsEndsTheCall() {
        assertThat(acquire(5).partitions())
                .extracting(each -> each.records().size())
                .containsExactly(3);
        assertThat(fetches())
                .singleElement()
                .matches(each -> each.exact() && each.maxRecords() == 5);
    }

    @Test
    void eachCallBeginsAtAnotherLeaderAndOnlyTheFirstFetchThereIsOpening() {
        for (int i = 0; i < 4; i++) {
            acquire(1);
        }

        for (FakeBroker leader : List.of(first, second)) {
            assertThat(leader.received(ShareFetch.Request.class))
                    .extracting(ShareFetch.Request::opening)
                    .containsExactly(true, false);
        }
    }

    @Test
    void aFailedLeaderDoesNotLoseTheRecordsOfAnother() throws IOException {
        second.die();

        // One of the two calls begins at the failed leader.
        List<ShareFetch.Partition> results =
                Stream.of(acquire(5), acquire(5))
                        .flatMap(each -> each.partitions().stream())
                        .toList();

        assertThat(results).flatExtracting(ShareFetch.Partition::records).hasSize(6);
        assertThat(results)
                .filteredOn(each -> each.error().isPresent())
                .extracting(ShareFetch.Partition::partition)
                .containsExactly(1);
    }

    @Test
    void aSilentLeaderGetsLessThanTheRequestTimeout() {
        second.script(request ->
                request instanceof ShareFetch.Request
                        ? new FakeBroker.Verdict.Ignore()
                        : serve(request));

        try (AdminClient hasty =
                AdminClient.connect(config().patience(Duration.ofMillis(250)).build())) {
            assertThat(
                            Stream.generate(() ->
                                            member.acquire(
                                                    hasty,
                                                    "holder",
                                                    5,
                                                    OptionalInt.empty(),
                                                    Duration.ZERO))
                                    .limit(2)
                                    .flatMap(each -> each.partitions().stream())
                                    .flatMap(each -> each.error().stream()))
                    .anyMatch(error ->
                            error.message()
                                    .contains(
                                            second.address()
                                                    + " did not respond to ShareFetch within 1000 ms"));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"STORAGE_ERROR", "CORRUPT_MESSAGE", "POLICY_VIOLATION"})
    void aConsumerReportsTheCauseOnceAndRetries(ErrorCode code) {
        AtomicInteger fetches = new AtomicInteger();
        var failed =
                new ShareFetch.Partition(
                        "jobs", 0, ID, List.of(), Optional.of(new Refusal(code, "the cause")));
        for (FakeBroker leader : List.of(first, second)) {
            leader.script(request ->
                    request instanceof ShareFetch.Request && fetches.incrementAndGet() <= 4
                            ? new FakeBroker.Verdict.Answer(
                                    new ShareFetch.Response(List.of(failed), 1000))
                            : serve(request));
        }
        List<String> notices = new CopyOnWriteArrayList<>();

        try (ShareConsumer consumer =
                ShareConsumer.connect(config().notices(notices::add).build(), "workers", "jobs")) {
            assertThat(consumer.poll(Duration.ofSeconds(30), 1)).hasSize(1);
            assertThat(notices).containsExactly("cannot read jobs-0, retrying: the cause");
        }
    }

    @Test
    void afterLargeRecordsItRequestsOnlyAsManyAsFit() {
        member.acquire(client, "holder", 1, OptionalInt.of(3500), Duration.ZERO);
        member.acquire(client, "holder", 100, OptionalInt.of(3500), Duration.ZERO);

        assertThat(fetches())
                .extracting(ShareFetch.Request::maxRecords)
                .containsExactlyInAnyOrder(1, 2);
    }

    @Test
    void aRemovedMemberJoinsAgain() {
        first.script(request ->
                ((ShareGroupHeartbeat.Request) request).memberEpoch() == 0
                        ? new FakeBroker.Verdict.Answer(
                                new ShareGroupHeartbeat.Response(7, 1000, Optional.empty()))
                        : FakeBroker.answer(ErrorCode.UNKNOWN_MEMBER_ID, "removed"));

        member.heartbeat(client).join();
        member.heartbeat(client).join();

        assertThat(first.received(ShareGroupHeartbeat.Request.class))
                .extracting(ShareGroupHeartbeat.Request::memberEpoch)
                .containsExactly(0, 7, 0);
    }

    @Test
    void recordsThatDoNotFitTheHeapAreAPermanentError() {
        IntConsumer smallHeap =
                bytes -> {
                    if (bytes > 2000) {
                        throw new OutOfMemoryError("Java heap space");
                    }
                };
        var config = ConnectionConfig.builder().addresses(List.of(first.address())).build();
        try (AdminClient small = AdminClient.connect(config, same -> same, Map.of(), smallHeap)) {
            assertThat(
                            member.acquire(small, "holder", 3, OptionalInt.empty(), Duration.ZERO)
                                    .partitions())
                    .extracting(each -> each.error().orElseThrow().code())
                    .containsOnly(ErrorCode.MESSAGE_TOO_LARGE);
        }
    }

    @Test
    void anAcknowledgementIsRepeatedAfterATemporaryErrorOfItsPartition() {
        client.records().describeOrCreate("jobs").join();
        second.script(request ->
                new FakeBroker.Verdict.Answer(
                        new ShareAcknowledge.Response(
                                List.of(
                                        new ShareAcknowledge.Result(
                                                "jobs",
                                                1,
                                                Optional.of(
                                                                new Refusal(
                                                                        ErrorCode
                                                                                .COORDINATOR_LOAD_IN_PROGRESS,
                                                                        "loading"))
                                                        .filter(error ->
                                                                second.received().size() == 1))),
                                1000)));
        var offsets =
                new ShareAcknowledge.Offsets(
                        0, 0, ShareAcknowledge.Action.ACCEPT, false, OptionalInt.empty());

        client.records()
                .acknowledge(
                        "workers",
                        "holder",
                        new ShareAcknowledge.Partition(
                                "jobs", 1, Optional.of(ID), List.of(offsets)))
                .join();

        assertThat(second.received()).hasSize(2);
    }

    private ConnectionConfig.Builder config() {
        return ConnectionConfig.builder().addresses(List.of(first.address()));
    }

    private ShareFetch.Response acquire(int maxRecords) {
        return member.acquire(client, "holder", maxRecords, OptionalInt.empty(), Duration.ZERO);
    }

    private List<ShareFetch.Request> fetches() {
        return Stream.of(first, second)
                .flatMap(each -> each.received(ShareFetch.Request.class).stream())
                .toList();
    }

    private FakeBroker.Verdict serve(RpcRequest<?> request) {
        if (request instanceof ShareGroupHeartbeat.Request) {
            return new FakeBroker.Verdict.Answer(
                    new ShareGroupHeartbeat.Response(1, 60_000, Optional.empty()));
        }
        if (request instanceof ShareFetch.Request fetch) {
            List<ShareFetch.Acquired> records =
                    LongStream.range(0, Math.min(3, fetch.maxRecords()))
                            .mapToObj(offset ->
                                    new FetchedRecord(
                                            offset, 0, null, Bytes.of(new byte[1000]), List.of()))
                            .map(record -> new ShareFetch.Acquired(record, 1, false))
                            .toList();
            return new FakeBroker.Verdict.Answer(
                    new ShareFetch.Response(
                            List.of(
                                    new ShareFetch.Partition(
                                            "jobs",
                                            fetch.partitions().get(0).partition(),
                                            ID,
                                            records,
                                            Optional.empty())),
                            1000));
        }
        return new FakeBroker.Verdict.Answer(
                new DescribeTopic.Response(
                        "jobs",
                        ID,
                        1,
                        List.of(),
                        List.of(ledBy(0, first), ledBy(1, second)),
                        Optional.empty()));
    }

    private static DescribeTopic.Partition ledBy(int partition, FakeBroker leader) {
        return new DescribeTopic.Partition(
                partition,
                Optional.of("node"),
                Optional.of(leader.address()),
                0,
                List.of(),
                List.of(),
                Optional.empty(),
                List.of(),
                List.of());
    }
}
