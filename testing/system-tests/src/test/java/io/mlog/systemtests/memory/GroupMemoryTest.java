package io.mlog.systemtests.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.LongTest;
import io.mlog.systemtests.harness.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Groups and offsets against the memory limit of a real process. */
@LongTest
class GroupMemoryTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** The metadata of so many offsets would fill {@link #SMALL_HEAP}. */
    private static final int LARGE_OFFSETS = Scale.of(13_500, 54_000);

    private static final String SMALL_HEAP = Scale.of(64, 256) + "m";

    @TempDir private Path folder;
    @TempDir private Path output;

    @Test
    @Tag("scaled")
    @Timeout(400)
    void abandonedGroupsAreRejectedWhileAnExistingGroupContinuesAcrossARestart() throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(folder).environment("MLOG_HEAP", "256m")) {
            broker.start();
            assertThat(AbandonedGroups.run(broker.address(), 1).accepted()).isOne();

            CommitLoad load = AbandonedGroups.run(broker.address(), Scale.of(2_500, 25_000));

            assertThat(load.accepted()).isGreaterThan(1_000);
            assertThat(load.rejected()).isPositive();
            assertThat(broker.process().output()).contains("MLOG_HEAP");
            assertThat(broker.http("/metrics").body())
                    .containsPattern("mlog_memory_usage_ratio\\{kind=\"groups\"} (0\\.[89]|1)");
            Launch why = Launch.bin("mlog", "why", "cluster", "--addrs", broker.address());
            Commands.run(LIMIT, why.to(output.resolve("why.txt"))).ok();
            assertThat(output.resolve("why.txt"))
                    .content()
                    .contains("consumer groups", "MLOG_HEAP");
            commitsAfter(broker, "abandoned-0", 1);

            broker.kill9();
            broker.start();

            assertThat(listedByCommand(broker)).isEqualTo(load.accepted());
            commitsAfter(broker, "abandoned-0", 2);
        }
    }

    @Test
    @Tag("scaled")
    @Timeout(180)
    void offsetsBeyondTheLimitAreRejectedAndTheAcceptedOnesRestart() throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(folder).environment("MLOG_HEAP", SMALL_HEAP)) {
            broker.start();
            CommitLoad load = LargeOffsetMetadata.run(broker.address(), LARGE_OFFSETS);
            assertThat(load.accepted()).isPositive();
            assertThat(load.rejected()).isPositive();

            broker.kill9();
            broker.start();

            try (Admin admin = KafkaClients.admin(broker.address())) {
                assertThat(groups(admin)).hasSize(load.accepted());
            }
            assertThat(LargeOffsetMetadata.run(broker.address(), 50).accepted()).isOne();
        }
    }

    @Test
    @Tag("scaled")
    @Timeout(180)
    void groupsThatExceedTheHeapOpenAndCanBeReadAndDeleted() throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(folder).environment("MLOG_HEAP", "3g")) {
            broker.start();
            assertThat(LargeOffsetMetadata.run(broker.address(), LARGE_OFFSETS).rejected())
                    .isZero();
            broker.kill9();

            broker.environment("MLOG_HEAP", SMALL_HEAP).start();

            try (Admin admin = KafkaClients.admin(broker.address())) {
                List<String> groups = groups(admin);
                assertThat(groups).hasSize(LARGE_OFFSETS / CommitLoad.PARTITIONS);
                assertThat(broker.http("/metrics").body())
                        .containsPattern("mlog_groups_unloaded [1-9]");
                assertThat(
                                admin.listConsumerGroupOffsets("large-7")
                                        .partitionsToOffsetAndMetadata()
                                        .get())
                        .hasSize(CommitLoad.PARTITIONS);
                admin.deleteConsumerGroups(groups).all().get();
            }
            assertThat(AbandonedGroups.run(broker.address(), 16).rejected()).isZero();
            broker.kill9();
            broker.start();
            try (Admin admin = KafkaClients.admin(broker.address())) {
                assertThat(groups(admin)).hasSize(16);
            }
        }
    }

    @Test
    @Timeout(180)
    void theListOfGroupsFailsWhileAnOffsetsPartitionHasNoLeader() throws Exception {
        try (TestCluster cluster = TestCluster.in(folder, 3)) {
            for (int node = 1; node <= 3; node++) {
                cluster.node(node).flag("--offsets-replicas", "1");
            }
            cluster.start();
            AbandonedGroups.run(cluster.addresses(), 16);
            cluster.node(3).stop();
            // A stopped broker leads its unreplicated partitions until the controller fences it.
            Await.until(
                    LIMIT,
                    "node-1 to know that node-3 leads no offsets partition",
                    () ->
                            !cluster.describeTopic(1, "__consumer_offsets")
                                    .contains("\"leaderNodeId\":\"node-3\""));

            Launch list = Launch.bin("mlog", "group", "list", "--timeout", "3s");
            var listed = Commands.run(LIMIT, list.with("--addrs", cluster.node(1).address()));

            assertThat(listed.exit()).isNotZero();
            assertThat(listed.err()).contains("there is no leader for", "of __consumer_offsets");
        }
    }

    /** A member joins the group, finds that offset committed, and commits the next one. */
    private static void commitsAfter(BrokerProcess broker, String group, long offset) {
        TopicPartition partition = new TopicPartition(CommitLoad.TOPIC, 0);
        try (KafkaConsumer<byte[], byte[]> consumer =
                KafkaClients.consumer(
                        broker.address(), Map.of("group.id", group, "enable.auto.commit", false))) {
            consumer.subscribe(List.of(CommitLoad.TOPIC));
            Await.until(
                    LIMIT,
                    "a member of " + group + " has its partitions",
                    () -> {
                        consumer.poll(Duration.ofMillis(100));
                        return consumer.assignment().contains(partition);
                    });
            assertThat(consumer.committed(Set.of(partition)))
                    .extractingByKey(partition)
                    .returns(offset, OffsetAndMetadata::offset);
            consumer.commitSync(Map.of(partition, new OffsetAndMetadata(offset + 1)));
        }
    }

    /** The number of abandoned groups that {@code mlog group list} prints. */
    private long listedByCommand(BrokerProcess broker) throws Exception {
        Path list = output.resolve("groups.txt");
        Launch command = Launch.bin("mlog", "group", "list", "--addrs", broker.address());
        Commands.run(LIMIT, command.to(list)).ok();
        assertThat(list).content().doesNotContain("no groups");
        return Files.readAllLines(list).stream()
                .filter(line -> line.contains("abandoned-"))
                .count();
    }

    private static List<String> groups(Admin admin) throws Exception {
        return admin.listGroups().all().get().stream().map(GroupListing::groupId).toList();
    }
}
