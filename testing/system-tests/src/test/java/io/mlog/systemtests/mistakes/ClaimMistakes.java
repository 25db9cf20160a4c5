package io.mlog.systemtests.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.protocol.Finding;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.SeaweedFs;
import io.mlog.systemtests.harness.SharedSeaweedFs;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.restore.BackupStore;
import io.mlog.systemtests.tiering.StoreDirectory;
import io.mlog.tiering.backup.Backup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Mistakes with clusters that share objects after a restore. The records are only in the store. */
@ExtendWith(SharedSeaweedFs.class)
abstract class ClaimMistakes {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String TOPIC = "orders";
    private static final int RECORDS = 600;
    private static final String ON_S3 = "s3";

    @TempDir Path directory;
    private final List<TestBroker> brokers = new ArrayList<>();
    private TestStore store;
    private BrokerProcess source;
    private String sourceId;

    @BeforeEach
    void fillTheSource(SeaweedFs server, TestInfo test) throws Exception {
        store = test.getTags().contains(ON_S3) ? TestStore.on(server) : TestStore.in(directory);
        source = start(BrokerProcess.in(directory.resolve("source")));
        try (Admin admin = KafkaClients.admin(source.address());
                var producer = KafkaClients.producer(source.address(), Map.of())) {
            Map<String, String> tiered =
                    Map.of("remote.storage.enable", "true", "local.retention.ms", "1");
            admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1).configs(tiered)))
                    .all()
                    .get();
            for (int i = 0; i < RECORDS; i++) {
                var _ = producer.send(new ProducerRecord<>(TOPIC, new byte[10]));
            }
            producer.flush();
            TopicPartition partition = new TopicPartition(TOPIC, 0);
            Await.until(
                    LIMIT,
                    "the records are only in the store",
                    () ->
                            admin.listOffsets(Map.of(partition, OffsetSpec.earliestLocal()))
                                            .partitionResult(partition)
                                            .get()
                                            .offset()
                                    == RECORDS);
        }
        sourceId = BackupStore.awaitBackup(store.objects(), source.address(), Set.of());
    }

    @AfterEach
    void stop() throws IOException {
        brokers.forEach(TestBroker::close);
        store.close();
    }

    @Test
    @Tag(ON_S3)
    void aSourceThatReturnsKeepsTheRecordsOfTheRestoredCluster() throws Exception {
        source.kill9();
        TestBroker restored = restored("restored");
        source.inJvm().start();

        deleteTopicAndCollect(source);

        assertServes(restored);
        assertThat(release(source, "OBJECTS_CLAIMED").sentence()).containsPattern("KB .* ago");
    }

    @Test
    void aTakeOverKeepsTheRecordsOfASourceThatStillRuns() throws Exception {
        TestBroker drill = restored("drill");
        awaitRound(source, "after-the-restore");
        restore(drill, "--yes", "--take-over").ok();

        deleteTopicAndCollect(drill);

        assertServes(source);
        source.kill9();
        release(drill, "TAKE_OVER_HELD");
    }

    @Test
    void aTakeOverKeepsTheRecordsOfAnotherRestoredCluster() throws Exception {
        source.kill9();
        TestBroker other = restored("other");
        TestBroker heir = start("heir");
        restore(heir, "--yes", "--take-over").ok();

        deleteTopicAndCollect(heir);

        assertServes(other);
        release(heir, "OBJECTS_CLAIMED");
    }

    @Test
    @Tag(ON_S3)
    void aDryRunFailsIfALifecycleRuleHasDeletedObjects() throws Exception {
        source.kill9();
        TestBroker empty = start("empty");
        restore(empty, "--dry-run").ok();
        store.lose(sourceId + "/logs/", ".data");

        Ran ran = restore(empty, "--dry-run");

        assertThat(ran.exit()).isOne();
        assertThat(ran.err()).contains("orders-0 is incomplete", "--without-records orders:0");
    }

    private TestBroker start(String name) throws Exception {
        return start(TestBroker.in(directory.resolve(name)));
    }

    private <B extends TestBroker> B start(B broker) throws Exception {
        brokers.add(broker);
        store.configure(broker).start();
        return broker;
    }

    private TestBroker restored(String name) throws Exception {
        TestBroker broker = start(name);
        restore(broker, "--yes").ok();
        return broker;
    }

    private Ran restore(TestBroker broker, String... flags) throws Exception {
        return BackupStore.restore(broker.address(), store.url() + "/" + sourceId, flags);
    }

    private void deleteTopicAndCollect(TestBroker broker) throws Exception {
        try (AdminClient admin = AdminClient.connect(broker.address())) {
            admin.deleteTopic(TOPIC);
        }
        StoreDirectory.discard(broker.address(), TOPIC);
        for (String step : List.of("noticed", "collecting", "collected")) {
            awaitRound(broker, step);
        }
    }

    /** Creates a topic, and waits for a round of the collector whose horizon has it. */
    private void awaitRound(TestBroker broker, String topic) throws Exception {
        ObjectStore objects = store.objects();
        try (Admin admin = KafkaClients.admin(broker.address())) {
            String cluster = admin.describeCluster().clusterId().get();
            admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
            Await.until(
                    LIMIT,
                    "the oldest backup has " + topic,
                    () ->
                            Backup.list(objects, cluster)
                                    .getFirst()
                                    .read(objects)
                                    .topic(topic)
                                    .isPresent());
        }
    }

    private void assertServes(TestBroker broker) throws IOException {
        assertThat(dataOfSource()).as("the only copy of the records").isNotEmpty();
        assertThat(KafkaClients.readAll(broker.address(), TOPIC)).hasSize(RECORDS);
    }

    private Finding release(TestBroker broker, String cause) throws Exception {
        Why why = new Why(broker.address());
        Finding finding = why.await(cause);
        why.run(finding, "mlog remote release").ok();
        Await.until(LIMIT, "the released objects are deleted", () -> dataOfSource().isEmpty());
        why.awaitNo(cause);
        return finding;
    }

    private List<String> dataOfSource() throws IOException {
        return store.keys(sourceId + "/logs/", ".data");
    }
}
