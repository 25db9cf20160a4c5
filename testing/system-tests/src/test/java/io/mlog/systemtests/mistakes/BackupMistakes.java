package io.mlog.systemtests.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.protocol.Finding;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.harness.TestCluster;
import io.mlog.systemtests.restore.BackupStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator gives up a cluster's disks, and relies on its backup. */
abstract class BackupMistakes {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String RARELY = "600000";
    private static final String OFFSETS = "__consumer_offsets";
    private static final String AGE = "mlog_remote_backup_age_seconds";
    private static final String GROUP = "job";
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final Map<String, String> TIERED = Map.of("remote.storage.enable", "true");

    @TempDir Path directory;
    private final List<TestBroker> brokers = new ArrayList<>();
    private BackupStore store;
    private String warnings = "";

    @BeforeEach
    void createTheStore() throws IOException {
        store = BackupStore.in(directory);
    }

    @AfterEach
    void stop() {
        brokers.forEach(TestBroker::close);
    }

    @Test
    void aTopicCreatedJustBeforeACleanStopIsRestored() throws Exception {
        TestBroker source = start("source", RARELY);
        fill(source.address(), 1);

        source.stop();

        assertRestored(10);
    }

    @Test
    void brokersThatStopTogetherLeaveACompleteBackup() throws Exception {
        stopCluster(0);
    }

    @Test
    void brokersThatStopOneAfterAnotherLeaveACompleteBackup() throws Exception {
        stopCluster(2);
    }

    @Test
    void anOfflinePartitionIsNamedWhileTheBackupOfGroupsWaitsForIt() throws Exception {
        try (TestCluster cluster =
                TestCluster.in(Files.createDirectory(directory.resolve("source")), 3)) {
            for (int node = 1; node <= 3; node++) {
                cluster.node(node).flag("--remote-store", store.url(), "--remote-upload-ms", "100");
            }
            cluster.start();
            fill(cluster.addresses(), 1);
            int leader = cluster.leader(1, ORDERS.topic());
            String other = cluster.node(leader % 3 + 1).address();

            cluster.node(leader).stop();
            commit(other, 7);

            awaitOld(new Why(other), "wait for orders-0, which has no leader");
            assertRestored(10);
            cluster.node(leader).start();
            new Why(other).awaitNo("BACKUP_OLD");
        }
    }

    private void stopCluster(int oneByOne) throws Exception {
        try (TestCluster cluster =
                        TestCluster.in(Files.createDirectory(directory.resolve("source")), 3);
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Callable<Integer>> stops = new ArrayList<>();
            for (int node = 1; node <= 3; node++) {
                stops.add(cluster.node(node).flag("--remote-store", store.url())::stop);
            }
            cluster.start();
            fill(cluster.addresses(), 3);

            for (int i = 0; i < oneByOne; i++) {
                stops.removeFirst().call();
                if (i == 0) {
                    produce(cluster.addresses(), ORDERS.topic());
                }
            }
            for (var stopped : threads.invokeAll(stops)) {
                stopped.get();
            }
        }

        assertRestored(oneByOne == 0 ? 10 : 20);
    }

    @Test
    void anUnreachableStoreFailsTheCommandButNotTheStop() throws Exception {
        TestBroker source = start("source", RARELY);
        mlog(source, "cluster", "backup").ok();
        Path away = Files.move(store.root(), directory.resolve("away"));
        Files.createFile(store.root());
        fill(source.address(), 1);

        assertThat(mlog(source, "cluster", "backup", "--timeout", "1").exit()).isOne();
        assertThat(source.stop()).isZero();

        Files.delete(store.root());
        Files.move(away, store.root());
        source.start();
        // The group coordinator is still starting.
        assertThat(source.stop()).isZero();
        assertRestored(10);
    }

    @Test
    void theCommandSavesWhatWasAcknowledgedAndNamesTheRest() throws Exception {
        BrokerProcess source = start(BrokerProcess.in(directory.resolve("source")), RARELY);
        fill(source.address(), 1);
        create(source.address(), "scratch", 1, Map.of("remote.backup.enable", "false"));
        create(
                source.address(),
                "late",
                1,
                Map.of("remote.storage.enable", "true", "remote.copy.lag.ms", "3600000"));
        produce(source.address(), "late");
        assertThat(mlog(source, "cluster").ok().out()).contains("backup age: ");
        assertThat(metric(source, AGE)).isPositive();

        assertThat(mlog(source, "cluster", "backup").ok().out())
                .containsPattern("not covered.*: scratch\n");

        assertThat(metric(source, AGE)).isZero();
        source.kill9();
        assertRestored(10);
        assertThat(KafkaClients.readAll(brokers.getLast().address(), "late")).hasSize(10);
        assertThat(warnings).contains("may be newer than the records of late,");
    }

    @Test
    void restoredGroupStateIsNotAheadOfRestoredOutput() throws Exception {
        TestBroker source = start("source", "100");
        String address = source.address();
        Why why = new Why(address);
        fill(address, 1);
        create(address, "output", 1, TIERED);
        create(address, "idle", 1, TIERED);
        create(address, "jobs", 1, TIERED);
        create(address, "enabled", 1, Map.of("remote.backup.enable", "false"));
        alter(address, OFFSETS, "segment.bytes", "16384");
        mlog(source, "config", "--group", "workers", "--set", "share.auto.offset.reset=earliest")
                .ok();
        produce(address, "jobs");
        assertThat(acceptUpTo(address, 9)).isZero();
        try (var slow =
                        KafkaClients.producer(
                                address,
                                Map.of(
                                        "transactional.id",
                                        "slow",
                                        "transaction.timeout.ms",
                                        600_000));
                var job = KafkaClients.producer(address, Map.of("transactional.id", GROUP))) {
            job.initTransactions();
            process(job, 6);
            Await.until(LIMIT, "the offset is committed", () -> committed(address) == 6);
            store.awaitBackup(address, Set.of());
            // Uploads of both topics stop at this open transaction.
            slow.initTransactions();
            slow.beginTransaction();
            slow.send(new ProducerRecord<>("output", new byte[1])).get();
            slow.send(new ProducerRecord<>("enabled", new byte[1])).get();
            alter(address, "enabled", "remote.storage.enable", "true");
            process(job, 10);
            produce(address, "jobs");
            assertThat(acceptUpTo(address, 19)).isEqualTo(10);
            commitUntilCompacted(source, 10);
            // State that did not wait for the output would be in the backup by then.
            Finding old = awaitOld(why, "An open transaction");
            store.awaitBackup(address, Set.of(OFFSETS, "__share_group_state"));

            String early = restored();
            assertThat(committed(early)).isEqualTo(6);
            assertThat(acceptUpTo(early, 19)).isEqualTo(10);
            assertThat(warnings)
                    .contains("may have come back in part: orders-0 has them")
                    .contains("may be newer than the records of enabled, whose");

            assertThat(why.run(old, "mlog why partition").out())
                    .contains("mlog transaction abort --id slow");
            mlog(source, "transaction", "abort", "--id", "slow").ok();
            slow.close(Duration.ZERO);
        }
        why.awaitNo("BACKUP_OLD");
        mlog(source, "cluster", "backup").ok();

        assertThat(committed(restored("/" + store.awaitBackup(address, Set.of())))).isEqualTo(10);
        assertThat(warnings).doesNotContain("may be newer");
    }

    @Test
    void aPausedBackupThatKeepsADeletedKeyIsReported() throws Exception {
        String address = start("source", "100").address();
        Why why = new Why(address);
        create(
                address,
                "people",
                1,
                Map.of(
                        "remote.storage.enable",
                        "true",
                        "cleanup.policy",
                        "compact",
                        "max.compaction.lag.ms",
                        "200"));
        try (var producer = KafkaClients.producer(address, Map.of())) {
            producer.send(new ProducerRecord<>("people", new byte[1], new byte[1])).get();
            store.awaitBackup(address, Set.of());
            alter(address, "people", "remote.log.copy.disable", "true");
            producer.send(new ProducerRecord<>("people", new byte[1], null)).get();
        }

        why.run(why.await("ERASURE_PAUSED"), "mlog topic alter").ok();

        why.awaitNo("ERASURE_PAUSED");
        store.awaitBackup(address, Set.of());
    }

    @Test
    void theCommandFailsWhileTheStoreLacksObjects() throws Exception {
        TestBroker source = start("source", "100");
        String address = source.address();
        create(
                address,
                "orders",
                1,
                Map.of("remote.storage.enable", "true", "local.retention.ms", "1"));
        produce(address, "orders");
        try (AdminClient admin = AdminClient.connect(address)) {
            Await.until(
                    LIMIT,
                    "local retention",
                    () ->
                            admin.describeTopic("orders")
                                            .partitions()
                                            .getFirst()
                                            .log()
                                            .orElseThrow()
                                            .remote()
                                            .orElseThrow()
                                            .localStartOffset()
                                    == 10);
        }
        Files.move(
                store.root().resolve(store.awaitBackup(address, Set.of())).resolve("logs"),
                directory.resolve("lost"));
        source.stop();
        source.flag("--remote-delete-delay-ms", "1000").start();
        new Why(address).await("REMOTE_OBJECT_MISSING");

        Ran backup = mlog(source, "cluster", "backup", "--timeout", "0");

        assertThat(backup.exit()).isOne();
        assertThat(backup.out()).contains("missing objects of orders-0");
    }

    private static Finding awaitOld(Why why, String reason) {
        List<Finding> found = new ArrayList<>();
        why.await("BACKUP_OLD");
        Await.until(
                LIMIT,
                reason,
                () ->
                        found.addAll(
                                why.findings().stream()
                                        .filter(each ->
                                                each.cause().equals("BACKUP_OLD")
                                                        && each.sentence().contains(reason))
                                        .toList()));
        return found.getFirst();
    }

    /**
     * Accepts jobs up to the offset {@code last}, and returns the first offset that was delivered.
     */
    private static long acceptUpTo(String address, long last) {
        TreeSet<Long> offsets = new TreeSet<>();
        try (var worker = KafkaClients.shareConsumer(address, Map.of("group.id", "workers"))) {
            worker.subscribe(List.of("jobs"));
            Await.until(
                    LIMIT,
                    "job " + last,
                    () -> {
                        worker.poll(Duration.ofMillis(100))
                                .forEach(job -> offsets.add(job.offset()));
                        return offsets.contains(last);
                    });
            assertThat(worker.commitSync().values()).allMatch(Optional::isEmpty);
        }
        return offsets.first();
    }

    private static void commitUntilCompacted(TestBroker broker, long offset) {
        try (Admin admin = KafkaClients.admin(broker.address())) {
            var large = Map.of(ORDERS, new OffsetAndMetadata(offset, "x".repeat(4000)));
            Await.until(
                    LIMIT,
                    "a compaction of the held offsets",
                    () -> {
                        for (int i = 0; i < 10; i++) {
                            admin.alterConsumerGroupOffsets(GROUP, large).all().get();
                        }
                        return metric(broker, "mlog_cleaner_read_bytes_total") > 100_000;
                    });
        }
    }

    private static void alter(String address, String topic, String config, String value) {
        try (AdminClient admin = AdminClient.connect(address)) {
            admin.alterTopic(topic, Map.of(config, Optional.of(value)));
        }
    }

    @SuppressWarnings("removal") // The job has no consumer that could supply the group's metadata.
    private static void process(KafkaProducer<byte[], byte[]> job, long offset) throws Exception {
        job.beginTransaction();
        job.send(new ProducerRecord<>("output", new byte[1])).get();
        job.send(new ProducerRecord<>(ORDERS.topic(), new byte[1])).get();
        job.sendOffsetsToTransaction(
                Map.of(ORDERS, new OffsetAndMetadata(offset)), new ConsumerGroupMetadata(GROUP));
        job.commitTransaction();
    }

    private void assertRestored(int records) throws Exception {
        String address = restored();
        assertThat(KafkaClients.readAll(address, ORDERS.topic())).hasSize(records);
        assertThat(committed(address)).isEqualTo(5);
    }

    private String restored() throws Exception {
        return restored("");
    }

    private String restored(String urlSuffix) throws Exception {
        String address = start("restored-" + brokers.size(), RARELY).address();
        warnings = BackupStore.restore(address, store.url() + urlSuffix, "--yes").ok().err();
        return address;
    }

    private TestBroker start(String name, String uploadMs) throws Exception {
        return start(TestBroker.in(directory.resolve(name)), uploadMs);
    }

    private <B extends TestBroker> B start(B broker, String uploadMs) throws Exception {
        brokers.add(broker);
        broker.flag("--remote-store", store.url(), "--remote-upload-ms", uploadMs)
                .flag(
                        "--compaction-check-interval-ms",
                        "100",
                        "--retention-check-interval-ms",
                        "100")
                .start();
        return broker;
    }

    private static void fill(String address, int replicas) throws Exception {
        create(address, ORDERS.topic(), replicas, TIERED);
        produce(address, ORDERS.topic());
        commit(address, 5);
    }

    private static void create(
            String address, String topic, int replicas, Map<String, String> configs)
            throws Exception {
        try (Admin admin = KafkaClients.admin(address)) {
            admin.createTopics(List.of(new NewTopic(topic, 1, (short) replicas).configs(configs)))
                    .all()
                    .get();
        }
    }

    private static void produce(String address, String topic) throws Exception {
        try (var producer = KafkaClients.producer(address, Map.of())) {
            for (int i = 0; i < 10; i++) {
                producer.send(new ProducerRecord<>(topic, new byte[10])).get();
            }
        }
    }

    private static void commit(String address, long offset) throws Exception {
        try (Admin admin = KafkaClients.admin(address)) {
            admin.alterConsumerGroupOffsets(GROUP, Map.of(ORDERS, new OffsetAndMetadata(offset)))
                    .all()
                    .get();
        }
    }

    private static long committed(String address) throws Exception {
        try (Admin admin = KafkaClients.admin(address)) {
            return admin.listConsumerGroupOffsets(GROUP)
                    .partitionsToOffsetAndMetadata()
                    .get()
                    .getOrDefault(ORDERS, new OffsetAndMetadata(0))
                    .offset();
        }
    }

    private static double metric(TestBroker broker, String name) throws Exception {
        return broker.http("/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.indexOf(' '))))
                .findFirst()
                .orElseThrow();
    }

    private static Ran mlog(TestBroker broker, String... arguments) throws Exception {
        return Commands.run(LIMIT, Launch.bin("mlog", arguments).with("-b", broker.address()));
    }
}
