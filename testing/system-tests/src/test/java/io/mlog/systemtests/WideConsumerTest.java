package io.mlog.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.client.ConsumerClient;
import io.mlog.client.ConsumerConfig;
import io.mlog.client.StartAt;
import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.JsonRpc;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** mlog's own consumer follows many partitions with one waiting request. */
@Timeout(200)
class WideConsumerTest {
    private static final int PARTITIONS = 300;
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Test
    void onlyPartitionsWithRecordsAreFetchedAndARestartLosesNone(@TempDir Path directory)
            throws Exception {
        try (TestBroker broker = TestBroker.in(directory)) {
            broker.start();
            try (AdminClient admin = AdminClient.connect(broker.address())) {
                admin.createTopic("wide", PARTITIONS, 1, Map.of());
            }
            var config =
                    ConsumerConfig.builder()
                            .addresses(broker.address())
                            .topic("wide")
                            .start(new StartAt.Beginning());
            try (ConsumerClient consumer = ConsumerClient.connect(config.build())) {
                assertThat(consumer.poll(Duration.ZERO)).isEmpty();
                Await.until(
                        LIMIT,
                        "the first fetches",
                        () -> count(broker, "FetchBatch") >= PARTITIONS);
                long waits = count(broker, "AwaitRecords");
                Await.until(LIMIT, "idle waits", () -> count(broker, "AwaitRecords") > waits + 2);
                long fetches = count(broker, "FetchBatch");

                for (int partition : new int[] {7, 299, 7, 0, 7}) {
                    produceAndConsume(broker, consumer, partition);
                }

                assertThat(count(broker, "FetchBatch")).isEqualTo(fetches + 5);

                broker.stop();
                broker.start();
                produceAndConsume(broker, consumer, 150);
            }
        }
    }

    private static void produceAndConsume(TestBroker broker, ConsumerClient consumer, int partition)
            throws Exception {
        String request =
                "{\"id\":1,\"type\":\"Produce\",\"topic\":\"wide\",\"partition\":%d,\"text\":\"a\"}";
        assertThat(JsonRpc.call(broker.rpcPort(), request.formatted(partition)))
                .contains("ProduceResponse");
        List<Integer> received = new ArrayList<>();
        Await.until(
                LIMIT,
                "a record of partition " + partition,
                () -> {
                    consumer.poll(Duration.ofMillis(100))
                            .forEach(record -> received.add(record.partition().partition()));
                    return !received.isEmpty();
                });
        assertThat(received).containsExactly(partition);
    }

    private static long count(TestBroker broker, String type) throws Exception {
        return (long)
                broker.http("/metrics")
                        .body()
                        .lines()
                        .filter(line -> line.startsWith("mlog_request_seconds_count"))
                        .filter(line -> line.contains('"' + type + '"'))
                        .mapToDouble(
                                line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                        .sum();
    }
}
