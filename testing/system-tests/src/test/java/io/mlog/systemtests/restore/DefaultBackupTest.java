package io.mlog.systemtests.restore;

import static io.mlog.systemtests.restore.BackupStore.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.protocol.DescribeTopic;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a backup covers if the brokers have a remote store, and no other setting. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
class DefaultBackupTest {
    private static final int RECORDS = 100;
    private static final String FINDING = "TOPICS_NOT_BACKED_UP";

    @TempDir private Path directory;
    private BackupStore store;

    @BeforeEach
    void createStore() throws IOException {
        store = BackupStore.in(directory);
    }

    @Test
    void aStoreThatIsAddedBacksUpEveryTopicThatDoesNotOptOut() throws Exception {
        try (TestBroker source = TestBroker.in(directory.resolve("source"))) {
            source.start();
            fill(source, "earlier", Map.of());
            source.stop();
            source.flag("--remote-store", store.url()).start();
            fill(source, "orders", Map.of());
            fill(source, "prices", Map.of("cleanup.policy", "compact"));
            fill(source, "scratch", Map.of("remote.backup.enable", "false"));

            assertThat(mlog(source, "cluster backup").ok().out())
                    .containsPattern("not covered.*: scratch\n");

            assertThat(findings(source)).doesNotContain(FINDING);
            assertDescribedAsDefault(source);
            assertThat(mlog(source, "export").ok().out()).containsOnlyOnce("remote.");
            mlog(source, "topic alter earlier --config cleanup.policy=compact --yes").ok();
            mlog(source, "topic delete orders --yes").ok();
            mlog(source, "topic undelete orders").ok();
            mlog(source, "cluster backup").ok();
        }

        try (TestBroker target = withStore("target")) {
            target.start();
            assertThat(BackupStore.restore(target.address(), store.url(), "--yes").ok().out())
                    .contains("the backup has no records of: scratch\n");

            for (String topic : List.of("earlier", "orders", "prices")) {
                assertThat(KafkaClients.readAll(target.address(), topic))
                        .as(topic)
                        .hasSize(RECORDS);
                assertThat(remote(target, topic).localStartOffset()).isZero();
            }
            assertThat(mlog(target, "cluster backup").ok().out())
                    .containsPattern("not covered.*: scratch\n");
        }
    }

    @Test
    void anAddedReplicaCopiesTheRecordsThatAreBackedUp() throws Exception {
        try (TestCluster cluster = TestCluster.in(directory.resolve("cluster"), 2)) {
            cluster.node(1).flag("--remote-store", store.url());
            cluster.node(2).flag("--remote-store", store.url());
            cluster.start();
            TestBroker broker = cluster.node(1);
            fill(broker, "orders", Map.of());
            mlog(broker, "cluster backup").ok();

            try (Admin admin = KafkaClients.admin(broker.address())) {
                int other = 3 - leader(admin);
                admin.alterPartitionReassignments(
                                Map.of(
                                        new TopicPartition("orders", 0),
                                        Optional.of(new NewPartitionReassignment(List.of(other)))))
                        .all()
                        .get();
                Await.until(LIMIT, "the new replica leads", () -> leader(admin) == other);
            }

            Await.until(
                    LIMIT,
                    "the new leader reports its log",
                    () -> remote(broker, "orders").endOffset() == RECORDS);
            assertThat(remote(broker, "orders").localStartOffset()).isZero();
        }
    }

    private TestBroker withStore(String name) throws IOException {
        return TestBroker.in(directory.resolve(name)).flag("--remote-store", store.url());
    }

    private static void fill(TestBroker broker, String topic, Map<String, String> configs) {
        try (AdminClient admin = AdminClient.connect(broker.address());
                var producer = KafkaClients.producer(broker.address(), Map.of())) {
            admin.createTopic(topic, 1, 1, configs);
            for (int i = 0; i < RECORDS; i++) {
                var _ =
                        producer.send(
                                new ProducerRecord<>(
                                        topic, Integer.toString(i).getBytes(UTF_8), new byte[10]));
            }
        }
    }

    /** Tools that manage a topic's own configs must find nothing to change. */
    private static void assertDescribedAsDefault(TestBroker broker) throws Exception {
        ConfigResource orders = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
        try (Admin admin = KafkaClients.admin(broker.address())) {
            var configs = admin.describeConfigs(List.of(orders)).all().get().get(orders);
            List<ConfigEntry> entries =
                    List.of(
                            configs.get("remote.backup.enable"),
                            configs.get("remote.storage.enable"));
            assertThat(entries)
                    .allMatch(ConfigEntry::isDefault)
                    .extracting(ConfigEntry::value)
                    .containsExactly("true", "false");
        }
    }

    private static DescribeTopic.Remote remote(TestBroker broker, String topic) {
        try (AdminClient admin = AdminClient.connect(broker.address())) {
            return admin.describeTopicByLeaders(topic)
                    .partitions()
                    .getFirst()
                    .log()
                    .orElseThrow()
                    .remote()
                    .orElseThrow();
        }
    }

    private static int leader(Admin admin) throws Exception {
        return admin.describeTopics(List.of("orders"))
                .allTopicNames()
                .get()
                .get("orders")
                .partitions()
                .getFirst()
                .leader()
                .id();
    }

    private static String findings(TestBroker broker) throws Exception {
        return mlog(broker, "why cluster --output json").out();
    }

    private static Ran mlog(TestBroker broker, String words) throws Exception {
        return Commands.run(
                LIMIT, Launch.bin("mlog", words.split(" ", -1)).with("-b", broker.address()));
    }
}
