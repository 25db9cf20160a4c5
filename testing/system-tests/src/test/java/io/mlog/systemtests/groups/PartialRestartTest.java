package io.mlog.systemtests.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.KafkaConnection;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** After a crash of all five brokers, three are too few to commit some offsets partitions. */
class PartialRestartTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final List<String> GROUPS =
            IntStream.range(0, 16).mapToObj(number -> "g" + (char) ('a' + number)).toList();

    @TempDir private Path folder;
    private final Set<Long> returned = new HashSet<>();

    @Test
    @Timeout(600)
    void offsetFetchReturnsTheLastCommitOrAnError() throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.in(folder, 5)) {
            cluster.start();
            try (var admin = KafkaClients.admin(cluster.addresses())) {
                admin.createTopics(List.of(new NewTopic(ORDERS.topic(), 1, (short) 3))).all().get();
                for (int offset : List.of(100, 200)) {
                    for (String group : GROUPS) {
                        admin.alterConsumerGroupOffsets(
                                        group, Map.of(ORDERS, new OffsetAndMetadata(offset)))
                                .all()
                                .get();
                    }
                }
                cluster.awaitConverged();
                // Without waiting for each exit, so that the controller cannot shrink an ISR.
                IntStream.rangeClosed(1, 5).forEach(node -> cluster.node(node).process().kill());
                cluster.kill9();
            }

            cluster.inJvm().startAgain(List.of(1, 2, 3));
            Launch why = Launch.bin("mlog", "why", "cluster", "-b", cluster.node(1).address());
            Await.until(
                    LIMIT,
                    "all offsets, or a finding about the others",
                    () ->
                            servedGroups(cluster, 3) == GROUPS.size()
                                    || Commands.run(LIMIT, why).out().contains("is not loaded"));

            cluster.startAgain(List.of(4, 5));
            Await.until(LIMIT, "all offsets", () -> servedGroups(cluster, 5) == GROUPS.size());
            assertThat(returned).containsOnly(200L);
        }
    }

    /** Asks the first {@code brokers} brokers for every group's offset. */
    private int servedGroups(TestCluster cluster, int brokers) throws IOException {
        var topic =
                new OffsetFetchRequestData.OffsetFetchRequestTopic()
                        .setName(ORDERS.topic())
                        .setPartitionIndexes(List.of(0));
        int served = 0;
        for (int node = 1; node <= brokers; node++) {
            try (KafkaConnection broker = new KafkaConnection(cluster.node(node).rpcPort())) {
                for (String group : GROUPS) {
                    var response =
                            broker.call(
                                    new OffsetFetchRequestData()
                                            .setGroupId(group)
                                            .setTopics(List.of(topic)),
                                    2,
                                    OffsetFetchResponseData.class);
                    if (response.errorCode() == Errors.NONE.code()) {
                        returned.add(
                                response.topics()
                                        .getFirst()
                                        .partitions()
                                        .getFirst()
                                        .committedOffset());
                        served++;
                    }
                }
            }
        }
        return served;
    }
}
