package io.mlog.systemtests.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.restore.BackupStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
    private static final String GROUP = "job";
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final Map<String, String> TIERED = Map.of("remote.storage.enable", "true");

    @TempDir Path directory;
    private final List<BrokerProcess> brokers = new ArrayList<>();
    private BackupStore store;
    private String warnings = "";

    @BeforeEach
    void createTheStore() throws IOException {
        store = BackupStore.in(directory);
    }

    @AfterEach
    void stop() {
        brokers.forEach(BrokerProcess::close);
    }

    @Test
    void aTopicCreatedJustBeforeACleanStopIsRestored() throws Exception {
        BrokerProcess source = start("source", RARELY);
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

    private void stopCluster(int oneByOne) throws Exception {
        try (ClusterProcesses cluster =
                        ClusterProcesses.in(Files.createDirectory(directory.resolve("source")), 3);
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
        BrokerProcess source = start("source", RARELY);
        mlog(source, "cluster", "backup").ok();
        Path away = Files.move(store.root(), directory.resolve("away"));
        Files.createFile(store.root());
        fill(source.address(), 1);

        assertThat(mlog(source, "cluster", "backup", "--timeout", "1").exit()).isOne();
        assertThat(source.stop()).isZero();

        Files.delete(store.root());
        Files.move(away, store.root());
        source.start();
        source.stop();
        assertRestored(10);
    }

    @Test
    void theCommandSavesWhatWasAcknowledgedAndNamesTheRest() throws Exception {
        BrokerProcess source = start("source", RARELY);
        fill(source.address(), 1);
        create(source.address(), "scratch", 1, Map.of());
        create(
                source.address(),
                "late",
                1,
                Map.of("remote.storage.enable", "true", "remote.copy.lag.ms", "3600000"));
        produce(source.address(), "late");
        assertThat(mlog(source, "cluster").ok().out()).contains("backup age: ");
        assertThat(ageSeconds(source)).isPositive();

        assertThat(mlog(source, "cluster", "backup").ok().out())
                .containsPattern("not covered.*: scratch\n");

        assertThat(ageSeconds(source)).isZero();
        source.kill9();
        assertRestored(10);
        assertThat(KafkaClients.readAll(brokers.getLast().address(), "late")).hasSize(10);
        assertThat(warnings).contains("may be newer than the records of late,");
    }

    @Test
    void restoredOffsetsAreNotAheadOfRestoredOutput() throws Exception {
        BrokerProcess source = start("source", "200");
        String address = source.address();
        fill(address, 1);
        create(address, "output", 1, TIERED);
        create(address, "idle", 1, TIERED);
        try (var slow = KafkaClients.producer(address, Map.of("transactional.id", "slow"));
                var job = KafkaClients.producer(address, Map.of("transactional.id", GROUP))) {
            job.initTransactions();
            process(job, 6);
            Await.until(LIMIT, "the offset is committed", () -> committed(address) == 6);
            store.awaitBackup(address, Set.of());
            // Uploads of the output stop at this open transaction.
            slow.initTransactions();
            slow.beginTransaction();
            slow.send(new ProducerRecord<>("output", new byte[1])).get();
            process(job, 10);
            // Offsets that did not wait for the output would be in one of these backups.
            for (int i = 0; i < 3; i++) {
                produce(address, ORDERS.topic());
                store.awaitBackup(address, Set.of("__consumer_offsets"));
            }
            source.kill9();
            slow.close(Duration.ZERO);
        }

        assertThat(committed(restored())).isEqualTo(6);
        assertThat(warnings).contains("may have come back in part: orders-0 has them");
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
        String address = start("restored", RARELY).address();
        warnings = BackupStore.restore(address, store.url(), "--yes").ok().err();
        return address;
    }

    private BrokerProcess start(String name, String uploadMs) throws Exception {
        BrokerProcess broker = BrokerProcess.in(directory.resolve(name));
        brokers.add(broker);
        broker.flag("--remote-store", store.url(), "--remote-upload-ms", uploadMs).start();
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

    private static double ageSeconds(BrokerProcess broker) throws Exception {
        return broker.http("/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith("mlog_remote_backup_age_seconds "))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.indexOf(' '))))
                .findFirst()
                .orElseThrow();
    }

    private static Ran mlog(BrokerProcess broker, String... arguments) throws Exception {
        return Commands.run(LIMIT, Launch.bin("mlog", arguments).with("-b", broker.address()));
    }
}
