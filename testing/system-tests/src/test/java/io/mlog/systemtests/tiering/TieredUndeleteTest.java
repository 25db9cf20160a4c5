package io.mlog.systemtests.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Folders;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.TestBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Records in the remote store come back after a wrong retention or a deletion. */
@Timeout(240)
class TieredUndeleteTest {
    private static final Map<String, String> WRONG = Map.of("retention.ms", "7");
    private static final Map<String, String> CORRECTED = Map.of("retention.ms", "604800000");

    @Test
    void aWrongRetentionIsUndoneAfterTheLeaderWasKilled(@TempDir Path directory) throws Exception {
        try (TieredCluster cluster = TieredCluster.start(directory)) {
            BrokerProcess doomed = cluster.process(3);
            TieredTopic orders =
                    TieredTopic.create(cluster.admin, "orders", List.of(3, 1, 2), CORRECTED);
            try (Numbered records = new Numbered(cluster.addresses(), orders)) {
                orders.awaitOnlyRemote(records.write(Numbered.PER_MIB));
                try (Repeated writer = new Repeated(50, () -> records.write(2))) {
                    orders.set(WRONG);
                    awaitRemoval(orders, records.end() + 10);
                    doomed.kill9();
                    awaitRemoval(orders, records.end() + 10);
                    orders.set(CORRECTED);
                    writer.check();
                }
                long end = records.write(10);

                TieredTopic rescued = undelete(cluster.admin, cluster.broker(1), "orders");

                long start = orders.start();
                assertThat(start).isGreaterThan(Numbered.PER_MIB);
                Numbered.verify(cluster.addresses(), rescued, 0, start);
                assertThat(records.write(1)).as("the live log continues").isEqualTo(end + 1);
                Numbered.verify(cluster.addresses(), orders, start, end + 1);

                cluster.admin.deleteTopics(List.of("orders")).all().get();
                StoreDirectory.discard(cluster.broker(1).address(), "orders");
                orders.await(
                        "its manifests are deleted",
                        () -> cluster.store.objects(orders, ".manifest").isEmpty());
                cluster.reassign(rescued, List.of(rescued.describe().leader().id() == 1 ? 2 : 1));
                Numbered.verify(cluster.addresses(), rescued, 0, start);
            }
        }
    }

    @Test
    void abortedRecordsStayHiddenAndTheUndeletedTopicUploadsAgain(@TempDir Path directory)
            throws Exception {
        StoreDirectory store = StoreDirectory.in(directory);
        try (TestBroker broker = TestBroker.in(directory.resolve("data")).flag(store.flags());
                Admin admin = KafkaClients.admin(broker.address())) {
            broker.start();
            TieredTopic payments = TieredTopic.create(admin, "payments", List.of(1), Map.of());
            commitAbortAndCommit(broker, payments);
            payments.awaitOnlyRemote(6);
            List<String> committed =
                    Reading.lines(broker.address(), payments, 0, Reading.COMMITTED);
            assertThat(committed).hasSize(2);
            payments.set(WRONG);
            awaitRemoval(payments, 6);
            payments.set(CORRECTED);

            TieredTopic rescued = undelete(admin, broker, "payments");

            assertThat(Reading.lines(broker.address(), rescued, 0, Reading.COMMITTED))
                    .isEqualTo(committed);
            rescued.awaitOnlyRemote(Numbered.write(broker.address(), rescued, 3));
            Numbered.verify(broker.address(), rescued, 6, 9);
        }
    }

    @Test
    void recordsThatWereNeverUploadedFollowTheRemoteOnes(@TempDir Path directory) throws Exception {
        StoreDirectory store = StoreDirectory.in(directory);
        try (TestBroker broker = TestBroker.in(directory.resolve("data")).flag(store.flags());
                Admin admin = KafkaClients.admin(broker.address())) {
            broker.start();
            TieredTopic paused = TieredTopic.create(admin, "paused", List.of(1), Map.of());
            paused.awaitOnlyRemote(Numbered.write(broker.address(), paused, 10));
            paused.set(
                    Map.of(
                            "remote.log.copy.disable", "true",
                            "local.retention.ms", "-2",
                            "local.retention.bytes", "-2"));
            long end = Numbered.write(broker.address(), paused, 10);
            paused.set(WRONG);
            awaitRemoval(paused, end);

            TieredTopic rescued = undelete(admin, broker, "paused");

            Numbered.verify(broker.address(), rescued, 0, end);
            assertThat(rescued.remoteEnd()).isEqualTo(10);
        }
    }

    @Test
    void deletedTopicsComeBackFromTheStoreWithoutAnyLocalReplica(@TempDir Path directory)
            throws Exception {
        StoreDirectory store = StoreDirectory.in(directory);
        Path data = directory.resolve("data");
        try (TestBroker broker = TestBroker.in(data).flag(store.flags());
                Admin admin = KafkaClients.admin(broker.address())) {
            broker.start();
            List<TieredTopic> topics =
                    List.of(
                            TieredTopic.create(admin, "tiered", List.of(1), Map.of()),
                            TieredTopic.with(
                                    admin,
                                    "compacted",
                                    List.of(1),
                                    Map.of(
                                            "remote.storage.enable", "true",
                                            "cleanup.policy", "compact")));
            for (TieredTopic topic : topics) {
                Numbered.write(broker.address(), topic, 20);
                topic.awaitUploaded();
                admin.deleteTopics(List.of(topic.name())).all().get();
            }
            Await.eventually("both logs are kept", () -> keptDirectories(data).size() == 2);
            broker.stop();
            for (Path kept : keptDirectories(data)) {
                Folders.delete(kept);
            }
            broker.start();

            for (TieredTopic topic : topics) {
                TieredTopic back = undelete(admin, broker, topic.name());

                assertThat(back.id()).isEqualTo(topic.id());
                Numbered.verify(broker.address(), back, 0, 20);
                Numbered.write(broker.address(), back, 5);
                back.awaitUploaded();
                // Nothing shows that the lost log ended where its uploads did.
                long afterGap = 20 + RemoteLog.GAP_OFFSETS;
                Numbered.verify(broker.address(), back, afterGap, afterGap + 5);
            }
        }
    }

    @Test
    void aWrongRetentionOfAnUntieredTopicIsUndoneWithItsBackup(@TempDir Path directory)
            throws Exception {
        StoreDirectory store = StoreDirectory.in(directory);
        try (TestBroker broker = TestBroker.in(directory.resolve("data")).flag(store.flags());
                Admin admin = KafkaClients.admin(broker.address())) {
            broker.start();
            TieredTopic topic = TieredTopic.with(admin, "plain", List.of(1), Map.of());
            Numbered.write(broker.address(), topic, 20);
            topic.await("it has a backup", () -> !store.objects(topic, ".manifest").isEmpty());
            Numbered.write(broker.address(), topic, 5);

            topic.set(WRONG);
            awaitRemoval(topic, 25);
            topic.set(CORRECTED);

            Numbered.verify(broker.address(), undelete(admin, broker, "plain"), 0, 25);
        }
    }

    private static void commitAbortAndCommit(TestBroker broker, TieredTopic topic) {
        try (var producer =
                KafkaClients.producer(broker.address(), Map.of("transactional.id", "pay"))) {
            producer.initTransactions();
            for (byte i = 0; i < 3; i++) {
                producer.beginTransaction();
                var _ = producer.send(new ProducerRecord<>(topic.name(), new byte[] {i}, null));
                producer.flush();
                if (i == 1) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
        }
    }

    private static List<Path> keptDirectories(Path data) throws IOException {
        try (Stream<Path> entries = Files.list(data)) {
            return entries.filter(path -> path.toString().endsWith(".kept")).toList();
        }
    }

    private static void awaitRemoval(TieredTopic topic, long offset) {
        topic.await("retention has passed offset " + offset, () -> topic.start() >= offset);
    }

    private static TieredTopic undelete(Admin admin, TestBroker broker, String topic)
            throws Exception {
        String name = topic + "-rescued";
        Commands.run(
                        TieredTopic.LIMIT,
                        Launch.bin("mlog", "topic", "undelete", topic, "--as", name, "--yes")
                                .with("-b", broker.address()))
                .ok();
        Await.eventually(
                name + " is listed", () -> admin.listTopics().names().get().contains(name));
        String id =
                admin.describeTopics(List.of(name))
                        .allTopicNames()
                        .get()
                        .get(name)
                        .topicId()
                        .toString();
        return new TieredTopic(admin, name, id);
    }
}
