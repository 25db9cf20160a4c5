package io.mlog.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.model.ErrorCode;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.AwaitRecords;
import io.mlog.protocol.DeleteTopic;
import io.mlog.protocol.ErrorResponse;
import io.mlog.protocol.PartitionOffset;
import io.mlog.protocol.RpcResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The sessions of AwaitRecords on a real broker. */
@Timeout(120)
final class AwaitRecordsTest {
    private static final int WAIT_MS = 30_000;
    private static SecuredBroker broker;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        broker = new SecuredBroker(directory, 64L << 20);
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @Test
    void aPartitionStaysInTheSessionUntilAResponseNamesIt() throws Exception {
        broker.topic("a");
        broker.topic("b");
        try (Wire consumer = broker.plain();
                Wire other = broker.plain()) {
            consumer.send(await(true, WAIT_MS, List.of(start("a"))));
            consumer.send(await(false, WAIT_MS, List.of(start("b"))));
            assertThat(consumer.response()).isEqualTo(ready());

            produce(other, "a");
            assertThat(consumer.response()).isEqualTo(ready(new TopicPartition("a", 0)));

            produce(other, "a");
            assertThat(consumer.ask(await(false, 0, List.of()))).isEqualTo(ready());

            other.ask(new DeleteTopic.Request("b", Optional.empty()));
            assertThat(consumer.ask(await(false, WAIT_MS, List.of())))
                    .isEqualTo(ready(new TopicPartition("b", 0)));
            assertRejected(
                    other.ask(await(false, 0, List.of())), ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
        }
    }

    @Test
    void aSessionBeyondTheBudgetIsRejectedAndReleasesItsMemory() throws Exception {
        try (Wire consumer = broker.plain()) {
            assertRejected(consumer.ask(await(true, 0, unknown(4000))), ErrorCode.POLICY_VIOLATION);
            assertRejected(
                    consumer.ask(await(false, 0, List.of())), ErrorCode.FETCH_SESSION_ID_NOT_FOUND);

            for (boolean begin : new boolean[] {true, false}) {
                var response = (AwaitRecords.Response) consumer.ask(await(begin, 0, unknown(2000)));
                assertThat(response.ready()).hasSize(2000);
            }
        }
    }

    @Test
    void theEndOfAConnectionReleasesTheMemoryOfItsSession() throws Exception {
        broker.topic("idle");
        try (Wire other = broker.plain()) {
            int fitting = 2000;
            for (int step = 1024; step > 0; step /= 2) {
                fitting += fits(other, fitting + step) ? step : 0;
            }
            int all = fitting;
            try (Wire consumer = broker.plain()) {
                consumer.ask(await(true, 0, List.of(start("idle"))));
                assertThat(fits(other, all)).isFalse();
            }
            Await.eventually("the released memory", () -> fits(other, all));
        }
    }

    private static boolean fits(Wire wire, int partitions) throws Exception {
        return wire.ask(await(true, 0, unknown(partitions))) instanceof AwaitRecords.Response;
    }

    private static List<PartitionOffset> unknown(int count) {
        return IntStream.range(0, count).mapToObj(i -> new PartitionOffset("none", i, 0)).toList();
    }

    private static PartitionOffset start(String topic) {
        return new PartitionOffset(topic, 0, 0);
    }

    private static AwaitRecords.Request await(
            boolean begin, int waitMs, List<PartitionOffset> partitions) {
        return new AwaitRecords.Request(begin, partitions, waitMs, false, false);
    }

    private static AwaitRecords.Response ready(TopicPartition... partitions) {
        return new AwaitRecords.Response(List.of(partitions));
    }

    private static void produce(Wire wire, String topic) throws Exception {
        String request = "{\"id\":1,\"type\":\"Produce\",\"topic\":\"%s\",\"text\":\"a\"}";
        assertThat(wire.json(request.formatted(topic))).contains("ProduceResponse");
    }

    private static void assertRejected(RpcResponse response, ErrorCode code) {
        assertThat(((ErrorResponse) response).code()).isEqualTo(code);
    }
}
