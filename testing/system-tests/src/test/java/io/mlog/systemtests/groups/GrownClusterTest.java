package io.mlog.systemtests.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.KafkaClients;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Groups that are older than most of the cluster's brokers. */
class GrownClusterTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String OFFSETS = "__consumer_offsets";
    private static final String GROUP = "readers";
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @TempDir private Path folder;
    private final List<BrokerProcess> brokers = new ArrayList<>();

    @AfterEach
    void end() {
        brokers.forEach(BrokerProcess::close);
    }

    private BrokerProcess join(String... flags) throws Exception {
        String name = "node-" + (brokers.size() + 1);
        BrokerProcess broker = BrokerProcess.in(folder.resolve(name)).flag("--node-id", name);
        brokers.add(broker);
        broker.flag(flags).start();
        return broker;
    }

    @Test
    @Timeout(240)
    void groupsOutliveTheBrokerThatTheyBeganWith() throws Exception {
        BrokerProcess first = join();
        try (Admin admin = KafkaClients.admin(first.address())) {
            admin.createTopics(List.of(new NewTopic(ORDERS.topic(), 1, (short) 1))).all().get();
            commit(admin, 7);
        }
        String peer = first.gossipAddress();
        String others = join("--peer", peer).address() + "," + join("--peer", peer).address();
        try (Admin admin = KafkaClients.admin(others)) {
            Await.until(LIMIT, "three copies of " + OFFSETS, () -> leastInSync(admin) == 3);

            first.kill9();

            assertThat(committed(admin)).isEqualTo(7);
            commit(admin, 8);
            assertThat(committed(admin)).isEqualTo(8);
        }
    }

    private static int leastInSync(Admin admin) throws Exception {
        return admin.describeTopics(List.of(OFFSETS)).allTopicNames().get().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .mapToInt(partition -> partition.isr().size())
                .min()
                .orElse(0);
    }

    private static void commit(Admin admin, long offset) throws Exception {
        admin.alterConsumerGroupOffsets(GROUP, Map.of(ORDERS, new OffsetAndMetadata(offset)))
                .all()
                .get();
    }

    private static long committed(Admin admin) throws Exception {
        return admin
                .listConsumerGroupOffsets(GROUP)
                .partitionsToOffsetAndMetadata()
                .get()
                .values()
                .stream()
                .mapToLong(OffsetAndMetadata::offset)
                .sum();
    }
}
