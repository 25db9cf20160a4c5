import io.mlog.client.AdminClient;
import io.mlog.client.ClientSettings;
import io.mlog.client.ConnectionConfig;
import io.mlog.client.ConsumedRecord;
import io.mlog.client.ConsumerClient;
import io.mlog.client.ConsumerConfig;
import io.mlog.client.Login;
import io.mlog.client.ProducerClient;
import io.mlog.client.ProducerConfig;
import io.mlog.client.ShareConsumer;
import io.mlog.client.ShareStart;
import io.mlog.client.Subscription;
import io.mlog.client.Tls;
import io.mlog.model.Acl;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.QuotaEntity;
import io.mlog.model.QuotaKey;
import io.mlog.protocol.NewRecord;
import io.mlog.protocol.ReassignPartitions;
import io.mlog.protocol.ShareAcknowledge;
import io.mlog.test.MlogBroker;
import io.mlog.test.MlogCluster;
import io.mlog.test.MlogTest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Every use of mlog's libraries in the fragments, the prose and the example projects of 0.4.0.
 * This file is only compiled.
 */
class Fragments {
    // docs/guides/java-client.md, transactions.md and examples/client
    void produceAndConsume(ConnectionConfig connection) {
        ProducerConfig producing =
                ProducerConfig.builder()
                        .connection(connection)
                        .linger(Duration.ofMillis(5))
                        .maxBatchRecords(100)
                        .maxBatchBytes(65_536)
                        .compression("zstd")
                        .deliveryTimeout(Duration.ofSeconds(30))
                        .notices(System.err::println)
                        .build();
        try (ProducerClient producer = ProducerClient.connect(producing)) {
            producer.send("orders", NewRecord.of("user-1", "two apples")).join();
        } catch (MlogException e) {
            ErrorCode code = e.code();
            String message = e.getMessage();
        }

        ConsumerConfig.builder().subscription(Subscription.of(List.of("orders", "payments")));
        ConsumerConfig consuming =
                ConsumerConfig.builder()
                        .connection(connection)
                        .subscription(Subscription.matching(Pattern.compile("orders-.*")))
                        .group("billing")
                        .uncommitted(true)
                        .build();
        try (ConsumerClient consumer = ConsumerClient.connect(consuming)) {
            List<ConsumedRecord> records = consumer.poll(Duration.ofSeconds(10));
        }
    }

    // docs/guides/java-client.md
    void shareRecords(ConnectionConfig connection, AdminClient admin) {
        try (ShareConsumer consumer = ShareConsumer.connect(connection, "workers", "jobs")) {
            ShareStart.atBeginning(admin, "workers", "jobs");
            var records = consumer.poll(Duration.ofSeconds(1), 10);
            consumer.acknowledge(records, ShareAcknowledge.Action.ACCEPT);
            consumer.acknowledge(records, ShareAcknowledge.Action.RELEASE);
            consumer.acknowledge(records, ShareAcknowledge.Action.REJECT);
            consumer.acknowledge(records, ShareAcknowledge.Action.RENEW);
            consumer.release(records, Duration.ofSeconds(10));
        }
    }

    // docs/guides/java-client.md lists the areas that AdminClient manages.
    void administer(AdminClient admin, ReassignPartitions.Request move, Acl acl, QuotaEntity user) {
        admin.listGroups();
        admin.describeGroup("billing");
        admin.deleteGroup("billing");
        admin.listTransactions(true);
        admin.describeTransaction("payments");
        admin.abortTransaction("payments");
        admin.reassign(move);
        admin.reassignments(Optional.empty());
        admin.links();
        admin.listUsers();
        admin.setUser("alice", "secret");
        admin.deleteUser("alice");
        admin.listAcls();
        admin.alterAcls(List.of(acl), List.of());
        admin.listQuotas();
        admin.alterQuota(user, Map.of(QuotaKey.PRODUCER_BYTE_RATE, 1e6), List.of());
        admin.deletedTopics();
    }

    // docs/guides/client-configuration.md, operations/failures.md and reference/json-rpc.md
    void configure(String password) {
        ConnectionConfig config = ClientSettings.read(Path.of("client.conf")).builder().build();
        config = ClientSettings.ofEnvironment(System.getenv()).builder().build();
        config = ConnectionConfig.builder().addresses("log1:9094")
                .tls(Tls.trusting(Path.of("ca.pem"))).login(Login.scram("shop", password)).build();
        AdminClient.connect(config).close();

        ConnectionConfig.builder().notices(System.err::println).requestTimeout(Duration.ofSeconds(3));
        Duration timeout = config.requestTimeout();
        Map<String, String> properties = ClientSettings.read(Path.of("client.conf")).linkProperties();
    }

    // docs/guides/mlog-test.md and examples/
    void startWithoutJUnit(Map<String, Object> settings) {
        try (var kafka = MlogBroker.with().topic("orders", 3).port(9092).start()) {
            settings.put("bootstrap.servers", kafka.bootstrapServers());
        }
        try (MlogCluster cluster = MlogBroker.with().queue("jobs").setting("flush", "os").startCluster(3)) {
            String addresses = cluster.bootstrapServers();
            String urls = cluster.schemaRegistryUrl();
            cluster.leaderOf("orders", 0).kill();
            for (MlogBroker broker : cluster.brokers()) {
                int id = broker.id();
                broker.stop();
                broker.restart();
                cluster.awaitInSync();
            }
        }
    }

    void connect(MlogBroker kafka) {
        String address = kafka.bootstrapServers();
        String url = kafka.schemaRegistryUrl();
        Map<String, Object> shop = kafka.clientSettings("shop");
        Map<String, Object> settings = kafka.clientSettings();
        settings.putAll(kafka.schemaRegistrySettings());
    }

    @MlogTest(schemaRegistryProperty = "schema.registry.url")
    class WithRegistryProperty {}

    // ExampleTest requires that an example project has each annotation below, and so runs it.
    @MlogTest(topics = "orders")
    class ClientOrders {}

    @MlogTest(topics = {"orders:2", "bills"})
    class FlinkBilling {}

    @MlogTest(topics = {"lines:2", "counts"})
    class KafkaStreamsWordCount {}

    @MlogTest(brokers = 3, topics = "orders")
    class MlogTestFailover {}

    @MlogTest(topics = "orders:3")
    class MlogTestOrders {}

    @MlogTest(tls = true, users = "shop:secret", acls = "allow shop create,write topic orders")
    class MlogTestRights {}

    @MlogTest
    class MlogTestSchemas {}

    @MlogTest(
            brokers = 3,
            topics = {"debits", "credits"})
    class MlogTestTransfer {}

    @MlogTest(property = "kafka.bootstrap.servers")
    class QuarkusShop {}

    @MlogTest(
            queues = "jobs:workers",
            queueConfigs = {"share.delivery.count.limit=3", "share.retry.backoff.ms=10"})
    class ShareGroupsJobs {}

    @MlogTest(property = "spring.kafka.bootstrap-servers")
    class SpringShop {}
}
