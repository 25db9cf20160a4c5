package io.mlog.systemtests.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.harness.TestCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Local records come back after a wrong retention, and after a broker has set them aside. */
@Timeout(200)
class UndeletedRecordsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @TempDir private Path directory;

    @Test
    void aBrokerThatMissedAPurgeAndAWrongRetentionKeepsOnlyWhatWasNotPurged() throws Exception {
        try (TestCluster cluster = TestCluster.in(directory, 3)) {
            cluster.nodes()
                    .forEach(
                            node -> cluster.node(node).flag("--retention-check-interval-ms", "50"));
            cluster.start();
            String address = cluster.node(1).address();
            try (Admin admin = KafkaClients.admin(address)) {
                admin.createTopics(List.of(new NewTopic("orders", 1, (short) 3))).all().get();
                new Workload(address).write("orders", 0, 30);
                cluster.node(3).stop();
                deleteBefore(admin, 10);
                set(admin, "retention.ms", "7");
                awaitKeptSegment(cluster.node(1));
                awaitKeptSegment(cluster.node(2));
                set(admin, "retention.ms", "-1");
                new Workload(address).write("orders", 30, 32);
            }
            cluster.node(3).start();
            awaitKeptSegment(cluster.node(3));
            assertThat(new Why(address).await("DATA_KEPT").sentence())
                    .contains("retention of orders", "mlog topic undelete orders --id=");

            undelete(address, "orders", "rescued");

            assertThat(numbers(address, "rescued")).isEqualTo(range(10, 30));
            assertThat(numbers(address, "orders")).isEqualTo(range(30, 32));
        }
    }

    @Test
    void theRangesFromBeforeAndAfterAReassignmentAreJoined() throws Exception {
        try (TestCluster cluster = TestCluster.in(directory, 2)) {
            cluster.nodes()
                    .forEach(
                            node -> cluster.node(node).flag("--retention-check-interval-ms", "50"));
            cluster.start();
            String address = cluster.node(1).address();
            try (Admin admin = KafkaClients.admin(address);
                    var committing =
                            KafkaClients.producer(address, Map.of("transactional.id", "a"));
                    var aborting =
                            KafkaClients.producer(address, Map.of("transactional.id", "b"))) {
                List<Integer> first = List.of(brokerId(admin, cluster.node(1)));
                admin.createTopics(List.of(new NewTopic("orders", Map.of(0, first)))).all().get();
                new Workload(address).write("orders", 0, 10);
                int number = 10;
                for (var producer : List.of(aborting, committing)) {
                    producer.initTransactions();
                    producer.beginTransaction();
                    byte[] value = ByteBuffer.allocate(4).putInt(number++).array();
                    producer.send(new ProducerRecord<>("orders", 0, null, value)).get();
                }
                set(admin, "retention.ms", "7");
                awaitKeptSegment(cluster.node(1));

                var move = new NewPartitionReassignment(List.of(brokerId(admin, cluster.node(2))));
                admin.alterPartitionReassignments(Map.of(ORDERS, Optional.of(move))).all().get();
                Await.until(
                        LIMIT,
                        "the reassignment",
                        () -> !Files.exists(cluster.node(1).dataDir().resolve("orders-0")));
                aborting.abortTransaction();
                committing.commitTransaction();
                new Workload(address).write("orders", 12, 20);
                Await.until(
                        LIMIT,
                        "the removal of 20 records and 2 markers",
                        () ->
                                admin.listOffsets(Map.of(ORDERS, OffsetSpec.earliest()))
                                                .partitionResult(ORDERS)
                                                .get()
                                                .offset()
                                        == 22);
                set(admin, "retention.ms", "-1");
                deleteBefore(admin, 3);
            }

            undelete(address, "orders", "rescued");

            assertThat(numbers(address, "rescued"))
                    .isEqualTo(range(3, 20).stream().filter(number -> number != 10).toList());
        }
    }

    @Test
    void deleteRecordsErasesKeptRecordsAndAbortedOnesStayHidden() throws Exception {
        try (TestBroker broker =
                TestBroker.in(directory)
                        .flag("--create-topics", "orders")
                        .flag("--retention-check-interval-ms", "50")) {
            broker.start();
            String address = broker.address();
            new Workload(address).write("orders", 0, 10);
            try (Admin admin = KafkaClients.admin(address);
                    var committing =
                            KafkaClients.producer(address, Map.of("transactional.id", "a"));
                    var aborting =
                            KafkaClients.producer(address, Map.of("transactional.id", "b"))) {
                int number = 10;
                for (var producer : List.of(aborting, committing)) {
                    producer.initTransactions();
                    producer.beginTransaction();
                    byte[] value = ByteBuffer.allocate(4).putInt(number++).array();
                    producer.send(new ProducerRecord<>("orders", 0, null, value)).get();
                }
                set(admin, "retention.ms", "7");
                awaitKeptSegment(broker);
                set(admin, "retention.ms", "-1");
                aborting.abortTransaction();
                committing.commitTransaction();
                committing.beginTransaction(); // Waits for the marker of the last transaction.
                committing.send(new ProducerRecord<>("orders", 0, null, new byte[4])).get();
                committing.abortTransaction();
                deleteBefore(admin, 8);
            }

            undelete(address, "orders", "rescued");

            assertThat(numbers(address, "rescued")).containsExactly(8, 9, 11);
        }
    }

    @Test
    void theUndeletionNamesRemovedOffsetsThatAreNoLongerKept() throws Exception {
        try (TestBroker broker =
                TestBroker.in(directory)
                        .flag("--create-topics", "orders")
                        .flag("--retention-check-interval-ms", "50")) {
            broker.start();
            new Workload(broker.address()).write("orders", 0, 10);
            try (Admin admin = KafkaClients.admin(broker.address())) {
                set(admin, "retention.ms", "7");
                awaitKeptSegment(broker);
            }
            Why why = new Why(broker.address());
            // One rename, because the broker itself deletes a kept directory that becomes empty.
            why.shell("cd '%s' && mv ./*.kept removed".formatted(broker.dataDir())).ok();

            assertThat(why.shell("mlog topic undelete orders").err())
                    .contains("the offsets 0 to 9 do not come back", "add --yes");
        }
    }

    @Test
    void theCommandInTheFindingBringsAnUnknownPartitionBack() throws Exception {
        try (TestBroker other =
                        TestBroker.in(directory.resolve("other"))
                                .flag("--create-topics", "orders");
                TestBroker broker = TestBroker.in(directory.resolve("own"))) {
            other.start();
            new Workload(other.address()).write("orders", 0, 30);
            other.stop();
            broker.start();
            broker.stop();
            Path moved = broker.dataDir().resolve("orders-0");
            Files.move(other.dataDir().resolve("orders-0"), moved);
            Files.copy(
                    moved.resolve("0".repeat(20) + ".log"),
                    moved.resolve("0".repeat(20) + "-cut-1.log"));
            broker.start();
            Why why = new Why(broker.address());
            try (AdminClient admin = AdminClient.connect(broker.address())) {
                var truncated =
                        admin.deletedTopics().list(Optional.empty()).entries().stream()
                                .filter(entry -> entry.cause().equals("truncation"))
                                .toList();
                assertThat(truncated).hasSize(1);
                String id = truncated.getFirst().topicId().toString();
                why.shell("mlog topic discard orders --set-aside --yes --id=" + id).ok();
                Await.until(
                        LIMIT,
                        "a finding without the discarded file",
                        () -> !why.await("DATA_SET_ASIDE").sentence().contains(id));
            }

            why.run(why.await("DATA_SET_ASIDE"), "mlog topic undelete", "--yes").ok();

            new Workload(broker.address()).assertHas("orders-undeleted", 30);
            why.awaitNo("DATA_SET_ASIDE");
        }
    }

    private static void undelete(String address, String topic, String name) throws Exception {
        new Why(address).shell("mlog topic undelete %s --as %s".formatted(topic, name)).ok();
    }

    private static int brokerId(Admin admin, TestBroker broker) throws Exception {
        return admin.describeCluster().nodes().get().stream()
                .filter(node -> broker.address().endsWith(":" + node.port()))
                .findAny()
                .orElseThrow()
                .id();
    }

    private static void deleteBefore(Admin admin, long offset) throws Exception {
        admin.deleteRecords(Map.of(ORDERS, RecordsToDelete.beforeOffset(offset))).all().get();
    }

    private static void set(Admin admin, String config, String value) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry(config, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(
                        Map.of(
                                new ConfigResource(ConfigResource.Type.TOPIC, "orders"),
                                List.of(change)))
                .all()
                .get();
    }

    private static void awaitKeptSegment(TestBroker broker) {
        Await.until(LIMIT, "a kept segment in " + broker.dataDir(), () -> hasKeptSegment(broker));
    }

    private static boolean hasKeptSegment(TestBroker broker) throws IOException {
        try (Stream<Path> children = Files.list(broker.dataDir())) {
            return children.filter(child -> child.toString().endsWith(".kept"))
                    .anyMatch(kept -> Files.exists(kept.resolve("0".repeat(20) + ".log")));
        }
    }

    /** What a consumer of committed records reads, once no transaction holds it back. */
    private static List<Integer> numbers(String address, String topic) {
        List<TopicPartition> partition = List.of(new TopicPartition(topic, 0));
        List<Integer> numbers = new ArrayList<>();
        try (var all =
                        KafkaClients.consumer(
                                address, Map.of("isolation.level", "read_uncommitted"));
                var committed =
                        KafkaClients.consumer(
                                address, Map.of("isolation.level", "read_committed"))) {
            long end = all.endOffsets(partition).get(partition.getFirst());
            committed.assign(partition);
            committed.seekToBeginning(partition);
            Await.until(
                    LIMIT,
                    "the end of " + topic,
                    () -> {
                        committed
                                .poll(Duration.ofMillis(100))
                                .forEach(it -> numbers.add(ByteBuffer.wrap(it.value()).getInt()));
                        return committed.position(partition.getFirst()) >= end;
                    });
        }
        return numbers;
    }

    private static List<Integer> range(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }
}
