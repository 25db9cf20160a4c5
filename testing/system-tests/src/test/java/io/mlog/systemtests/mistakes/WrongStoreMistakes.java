package io.mlog.systemtests.mistakes;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.protocol.Finding;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Folders;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.SeaweedFs;
import io.mlog.systemtests.harness.SharedSeaweedFs;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.harness.TestCluster;
import io.mlog.systemtests.tiering.StoreDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Brokers on a wrong remote store, and two copies of a cluster on one store. */
abstract class WrongStoreMistakes {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final String ADOPT = "mlog remote adopt";

    private static final int DELETE_DELAY_MS = 5000;

    /** Fills two segments. */
    private static final int RECORDS = 300;

    @Test
    void replicasOnDirectoriesOfTheirOwnKeepTheirSegments(@TempDir Path directory)
            throws Exception {
        try (TestCluster cluster = TestCluster.in(directory, 3, node -> node == 1)) {
            for (int node = 1; node <= 3; node++) {
                on(directory.resolve("store" + node), cluster.node(node));
            }
            // The store of the first broker that records an identity becomes the cluster's store.
            cluster.node(1).start("--bootstrap");
            awaitBackup(cluster.node(1), directory.resolve("store1"));
            cluster.startAgain(List.of(2, 3));
            cluster.awaitConverged();
            create(cluster.node(1), List.of(1, 2, 3));
            produce(cluster.node(1));
            awaitOffset(cluster.node(1), OffsetSpec.earliestLocal(), 1);
            new Why(cluster.node(1).address()).await("WRONG_STORE");

            cluster.process(1).kill9();

            assertThat(read(cluster.node(2))).hasSize(RECORDS);
            assertThat(directory.resolve("store2")).isEmptyDirectory();
            assertThat(directory.resolve("store3")).isEmptyDirectory();
        }
    }

    @Test
    void nothingIsUploadedToAnEmptyMountPoint(@TempDir Path directory) throws Exception {
        Path store = directory.resolve("store");
        try (TestBroker broker = on(store, TestBroker.in(directory.resolve("data")))) {
            startWithRemoteRecords(broker);
            Path unmounted = Files.move(store, directory.resolve("unmounted"));
            Files.createDirectory(store);
            Why why = new Why(broker.address());
            why.await("WRONG_STORE");
            List<Path> before = files(store);

            produce(broker);
            why.await("UPLOADS_BEHIND");
            assertThat(files(store)).isEqualTo(before);

            Folders.delete(store);
            Files.move(unmounted, store);
            why.awaitNo("WRONG_STORE");
            awaitOffset(broker, OffsetSpec.earliestLocal(), RECORDS);
            assertThat(read(broker)).hasSize(2 * RECORDS);
        }
    }

    @Test
    @ExtendWith(SharedSeaweedFs.class)
    void anotherPrefixOfABucketIsUsedOnlyOnceItIsAdopted(SeaweedFs server, @TempDir Path directory)
            throws Exception {
        Path data = directory.resolve("data");
        try (TestBroker broker = server.configure(prompt(TestBroker.in(data)), "first-prefix");
                ObjectStore first = server.open("first-prefix");
                Admin admin = KafkaClients.admin(broker.address())) {
            broker.start();
            String cluster = admin.describeCluster().clusterId().get();
            await("a backup", () -> !first.list(cluster + "/cluster/", "").isEmpty());
        }
        try (TestBroker broker = server.configure(prompt(TestBroker.in(data)), "other-prefix");
                ObjectStore other = server.open("other-prefix")) {
            broker.start();
            create(broker, List.of(1));
            produce(broker);
            Why why = new Why(broker.address());
            Finding wrong = why.await("WRONG_STORE");
            assertThat(other.list("", "")).isEmpty();

            assertThat(why.run(wrong, ADOPT, "--dry-run").ok().out()).contains("found nothing");
            assertThat(other.list("", "")).isEmpty();
            why.run(wrong, ADOPT, "--yes").ok();

            why.awaitNo("WRONG_STORE");
            awaitOffset(broker, OffsetSpec.earliestLocal(), 1);
            assertThat(read(broker)).hasSize(RECORDS);
        }
    }

    @Test
    void yesterdaysDataDirectoryLeavesTheBackupRestorable(@TempDir Path directory)
            throws Exception {
        Path store = directory.resolve("the store");
        Path copy = directory.resolve("copy");
        try (TestBroker broker = on(store, TestBroker.in(directory.resolve("data")))) {
            startWithRemoteRecords(broker);
            broker.stop();
            Folders.copy(broker.dataDir(), copy);
            broker.start();
            produce(broker);
            awaitOffset(broker, OffsetSpec.latestTiered(), 2 * RECORDS - 1);
            awaitBackup(broker, store);
        }
        List<Path> before = files(store);
        try (TestBroker old = on(store, TestBroker.in(copy))) {
            old.start();
            produce(old);
            Why why = new Why(old.address());
            Ran unconfirmed = why.run(why.await("FOREIGN_HISTORY"), ADOPT);
            assertThat(unconfirmed.exit()).isOne();
            assertThat(unconfirmed.out()).contains("permanently deleted: orders-0");
            old.stop();
        }
        assertThat(files(store)).isEqualTo(before);
        try (TestBroker empty = on(store, TestBroker.in(directory.resolve("empty")))) {
            empty.start();
            Why why = new Why(empty.address());
            why.run(why.await("BACKUP_AVAILABLE"), "mlog cluster restore", "--yes").ok();
            assertThat(read(empty)).hasSize(2 * RECORDS);
        }
    }

    @Test
    void aTopicThatIsDeletedOnACloneRemainsInTheOriginal(@TempDir Path directory) throws Exception {
        Path store = directory.resolve("store");
        Path copy = directory.resolve("copy");
        try (BrokerProcess original = BrokerProcess.in(directory.resolve("data"))) {
            on(store, original);
            startWithRemoteRecords(original);
            awaitBackup(original, store);
            // As in a snapshot of a machine, no file is renamed or deleted during the copy.
            original.pause();
            Folders.copy(original.dataDir(), copy);
            original.resume();
            try (TestBroker clone = on(store, TestBroker.in(copy), 60_000);
                    Admin admin = KafkaClients.admin(clone.address())) {
                clone.start();
                admin.deleteTopics(List.of(ORDERS.topic())).all().get();
                StoreDirectory.discard(clone.address(), ORDERS.topic());
                Finding foreign = new Why(clone.address()).await("FOREIGN_HISTORY");

                Why why = new Why(original.address());
                why.run(foreign, ADOPT, "--yes").ok();

                why.awaitNo("FOREIGN_HISTORY");
                produce(original);
                awaitOffset(original, OffsetSpec.earliestLocal(), RECORDS);
                assertThat(read(original)).hasSize(2 * RECORDS);
            }
        }
    }

    @Test
    void aTieredTopicWithoutAStoreIsReported(@TempDir Path directory) throws Exception {
        try (TestBroker broker = prompt(TestBroker.in(directory))) {
            broker.start();
            create(broker, List.of(1));
            produce(broker);

            assertThat(new Why(broker.address()).await("TIERING_INACTIVE").sentence())
                    .contains("set remote-store");
            assertThat(read(broker)).hasSize(RECORDS);
        }
    }

    private static TestBroker on(Path store, TestBroker broker) throws IOException {
        return on(store, broker, DELETE_DELAY_MS);
    }

    private static TestBroker on(Path store, TestBroker broker, int deleteDelayMs)
            throws IOException {
        return prompt(broker, deleteDelayMs)
                .flag("--remote-store", "file://" + Files.createDirectories(store));
    }

    private static TestBroker prompt(TestBroker broker) {
        return prompt(broker, DELETE_DELAY_MS);
    }

    private static TestBroker prompt(TestBroker broker, int deleteDelayMs) {
        return broker.flag("--remote-upload-ms", "300")
                .flag("--remote-delete-delay-ms", Integer.toString(deleteDelayMs))
                .flag("--retention-check-interval-ms", "100");
    }

    private static void startWithRemoteRecords(TestBroker broker) throws Exception {
        broker.start();
        create(broker, List.of(1));
        produce(broker);
        awaitOffset(broker, OffsetSpec.latestTiered(), RECORDS - 1);
        awaitOffset(broker, OffsetSpec.earliestLocal(), RECORDS / 2);
    }

    private static void create(TestBroker broker, List<Integer> replicas) throws Exception {
        Map<String, String> configs =
                Map.of(
                        "remote.storage.enable",
                        "true",
                        "local.retention.bytes",
                        "1",
                        "segment.bytes",
                        "1048576");
        try (Admin admin = KafkaClients.admin(broker.address())) {
            admin.createTopics(
                            List.of(
                                    new NewTopic(ORDERS.topic(), Map.of(0, replicas))
                                            .configs(configs)))
                    .all()
                    .get();
        }
    }

    private static void produce(TestBroker broker) {
        try (var producer =
                KafkaClients.producer(broker.address(), Map.of("batch.size", 100_000))) {
            for (int i = 0; i < RECORDS; i++) {
                producer.send(new ProducerRecord<>(ORDERS.topic(), new byte[8 << 10]));
            }
        }
    }

    private static List<byte[]> read(TestBroker broker) {
        return KafkaClients.readAll(broker.address(), ORDERS.topic());
    }

    private static void awaitOffset(TestBroker broker, OffsetSpec spec, long least) {
        try (Admin admin = KafkaClients.admin(broker.address())) {
            await(
                    spec + " reaches " + least,
                    () ->
                            admin.listOffsets(Map.of(ORDERS, spec))
                                            .partitionResult(ORDERS)
                                            .get()
                                            .offset()
                                    >= least);
        }
    }

    /** A backup with a new topic also has all earlier changes. */
    private static void awaitBackup(TestBroker broker, Path store) throws Exception {
        try (Admin admin = KafkaClients.admin(broker.address())) {
            admin.createTopics(List.of(new NewTopic("newest", 1, (short) 1))).all().get();
        }
        await(
                "a backup",
                () -> {
                    Path last =
                            files(store).stream()
                                    .filter(file -> file.toString().endsWith(".image"))
                                    .toList()
                                    .getLast();
                    return Files.readString(last, ISO_8859_1).contains("newest");
                });
    }

    private static void await(String what, Await.Look look) {
        Await.until(Duration.ofMinutes(1), what, look);
    }

    private static List<Path> files(Path store) throws IOException {
        try (Stream<Path> all = Files.walk(store)) {
            return all.sorted().toList();
        }
    }
}
