package io.mlog.broker.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.features.client.BrokerClient;
import io.mlog.features.client.Lane;
import io.mlog.features.client.PeerRequest;
import io.mlog.features.client.Route;
import io.mlog.fixtures.FakeBroker;
import io.mlog.fixtures.FakeTopics;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.CountMisplacedKeys;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** This broker leads partition 0 of a topic, and broker 8 leads partition 1. */
final class MisplacedKeysTest {
    private static final Map<String, String> INDEXED =
            Map.of("key.partitioner", "murmur2", "key.index", "true");
    private final FakeTopics topics = new FakeTopics();
    private long misplacedHere;
    private final List<CompletableFuture<CountMisplacedKeys.Response>> sent = new ArrayList<>();
    private final MisplacedKeys misplaced =
            new MisplacedKeys(
                    FakeBroker.ID,
                    topics,
                    _ -> CompletableFuture.completedFuture(misplacedHere),
                    new OtherBroker(),
                    () -> 0);

    @BeforeEach
    void createTopic() {
        topics.registerAll();
        topics.add("t", 2, FakeBroker.ID, INDEXED);
        leadPartition1(8);
    }

    @Test
    void oneRequestServesAllLookupsOfATopicWithoutMisplacedRecords() {
        CompletableFuture<Void> first = lookUp();
        CompletableFuture<Void> concurrent = lookUp();
        assertThat(first).isNotDone();
        respond(0);
        assertThat(first).isCompleted();
        assertThat(concurrent).isCompleted();

        leadPartition1(PartitionImage.NO_LEADER);
        assertThat(lookUp()).isCompleted();
        assertThat(sent).hasSize(1);
    }

    @Test
    void lookupsFailWhileAnyPartitionHasAMisplacedRecord() {
        CompletableFuture<Void> elsewhere = lookUp();
        respond(3);
        assertFails(elsewhere, ErrorCode.MISPLACED_KEYS, "topic t has 3 records outside");

        misplacedHere = 1;
        CompletableFuture<Void> here = lookUp();
        respond(0);
        assertFails(here, ErrorCode.MISPLACED_KEYS, "topic t has 1 record outside");

        misplacedHere = 0;
        CompletableFuture<Void> afterRetention = lookUp();
        respond(0);
        assertThat(afterRetention).isCompleted();
    }

    @Test
    void anUnknownCountIsATemporaryErrorAndNoRedirect() {
        CompletableFuture<Void> failed = lookUp();
        sent.getLast().completeExceptionally(new MlogException(ErrorCode.NOT_LEADER, "resigned"));
        assertFails(failed, ErrorCode.OFFSET_NOT_AVAILABLE, "resigned");

        CompletableFuture<Void> moved = lookUp();
        sent.getLast().complete(new CountMisplacedKeys.Response(List.of()));
        assertFails(moved, ErrorCode.OFFSET_NOT_AVAILABLE, "a partition has no leader");

        leadPartition1(PartitionImage.NO_LEADER);
        assertFails(lookUp(), ErrorCode.OFFSET_NOT_AVAILABLE, "a partition has no leader");
    }

    @Test
    void aConfigChangeThatWasRevertedUnnoticedStillRepeatsTheCheck() {
        var _ = lookUp();
        respond(0);
        topics.byName.put("t", topics.named("t").withConfigs(new HashMap<>(INDEXED)));
        topics.add("other", 1);

        CompletableFuture<Void> again = lookUp();
        respond(1);
        assertFails(again, ErrorCode.MISPLACED_KEYS, "1 record");
    }

    private CompletableFuture<Void> lookUp() {
        return misplaced.requirePlaced(topics.named("t"));
    }

    private void respond(long records) {
        sent.getLast()
                .complete(
                        new CountMisplacedKeys.Response(
                                List.of(new CountMisplacedKeys.Count(1, records))));
    }

    private void leadPartition1(int leader) {
        TopicImage topic = topics.named("t");
        var second = new PartitionImage(1, List.of(8), List.of(8), leader, 0, 0);
        topics.byName.put(
                "t",
                new TopicImage(
                        "t",
                        topic.id(),
                        List.of(topic.partitions().getFirst(), second),
                        topic.configs()));
        misplaced.published(topics.metadata());
    }

    private static void assertFails(CompletableFuture<Void> result, ErrorCode code, String text) {
        assertThatThrownBy(() -> result.getNow(null))
                .cause()
                .hasFieldOrPropertyWithValue("code", code)
                .hasMessageContaining(text);
    }

    private final class OtherBroker implements BrokerClient {
        @Override
        public <R extends RpcResponse> CompletableFuture<R> call(
                Lane lane, Route route, RpcRequest<R> request, int timeoutMs) {
            assertThat(route.address().host()).isEqualTo("broker-8");
            sent.add(new CompletableFuture<>());
            return sent.getLast().thenApply(request.responseType()::cast);
        }

        @Override
        public <R> CompletableFuture<R> send(Lane lane, Route route, PeerRequest<R> request) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void execute(Lane lane, Runnable task) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean authenticates() {
            return false;
        }
    }
}
