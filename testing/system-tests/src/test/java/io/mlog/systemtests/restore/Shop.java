package io.mlog.systemtests.restore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.client.ConnectionConfig;
import io.mlog.client.Login;
import io.mlog.fixtures.Await;
import io.mlog.model.Acl;
import io.mlog.model.Operation;
import io.mlog.model.QuotaEntity;
import io.mlog.model.QuotaKey;
import io.mlog.model.ResourceType;
import io.mlog.systemtests.harness.KafkaClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/** An application that leaves each kind of state in a cluster, and checks it after a restore. */
final class Shop implements AutoCloseable {
    static final long GAP = 1L << 30;
    static final Set<String> UNTIERED = Set.of("scratch");
    static final Map<String, String> TIERED = Map.of("remote.storage.enable", "true");

    private static final String PASSWORD = "a-password-of-the-till";
    private static final Acl ACL =
            new Acl(ResourceType.TOPIC, "orders", false, "User:till", "*", Operation.READ, true);
    private static final QuotaEntity TILL = new QuotaEntity(Optional.of("till"), Optional.empty());
    private static final ConfigResource ALL_BROKERS =
            new ConfigResource(ConfigResource.Type.BROKER, "");
    private static final ConfigResource WORKERS =
            new ConfigResource(ConfigResource.Type.GROUP, "workers");

    final Admin kafka;
    final AdminClient mlog;
    private final String addresses;
    private final KafkaProducer<byte[], byte[]> producer;
    private final List<KafkaProducer<byte[], byte[]>> transactional = new ArrayList<>();

    Shop(String addresses) {
        this.addresses = addresses;
        this.kafka = KafkaClients.admin(addresses);
        this.mlog = AdminClient.connect(addresses);
        this.producer = KafkaClients.producer(addresses, Map.of("linger.ms", 0));
    }

    /** Creates everything. The last transaction stays open until the close. */
    void fill(short replicas) throws Exception {
        fill(replicas, () -> {});
    }

    /** Runs {@code consumers} before the open transaction, which holds back later group state. */
    void fill(short replicas, Runnable consumers) throws Exception {
        createAccess();
        set(ALL_BROKERS, "log.segment.bytes", "33554432");
        set(WORKERS, "share.auto.offset.reset", "earliest");
        Map<String, String> ofOrders = new HashMap<>(TIERED);
        ofOrders.put("min.insync.replicas", Short.toString(replicas));
        ofOrders.put("max.message.bytes", "500000");
        kafka.createTopics(
                        List.of(
                                new NewTopic("orders", 2, replicas).configs(ofOrders),
                                new NewTopic("payments", 1, replicas).configs(TIERED),
                                new NewTopic("prices", 1, replicas)
                                        .configs(
                                                Map.of(
                                                        "remote.storage.enable",
                                                        "true",
                                                        "cleanup.policy",
                                                        "compact")),
                                new NewTopic("scratch", 1, replicas)
                                        .configs(Map.of("remote.backup.enable", "false"))))
                .all()
                .get();
        for (int i = 0; i < 10; i++) {
            send("orders", "o" + i, "v");
        }
        mlog.deleteRecords(new io.mlog.model.TopicPartition("orders", 0), 2);
        send("prices", "tea", "3");
        send("prices", "milk", "2");
        send("prices", "tea", null);
        send("scratch", "lost", "v");
        kafka.alterConsumerGroupOffsets(
                        "billing",
                        Map.of(
                                new TopicPartition("orders", 0), new OffsetAndMetadata(7),
                                new TopicPartition("scratch", 0), new OffsetAndMetadata(1)))
                .all()
                .get();
        assertThat(register("orders-value", "string")).contains("\"id\":1");
        consumers.run();
        backUp();
        cutTransactions();
    }

    /** Brings the backup up to date, including the groups and the configs. */
    void backUp() {
        long run = mlog.backUp(0).run();
        Await.until(BackupStore.LIMIT, "the backup is up to date", () -> mlog.backUp(run).done());
    }

    private void createAccess() {
        mlog.setUser("till", PASSWORD);
        mlog.alterAcls(List.of(ACL), List.of());
        mlog.alterQuota(TILL, Map.of(QuotaKey.PRODUCER_BYTE_RATE, 1e6), List.of());
    }

    /** The open transaction keeps the markers of the two others from being uploaded. */
    private void cutTransactions() throws Exception {
        var aborted = begin("aborted");
        var committed = begin("committed");
        var _ = begin("open");
        aborted.abortTransaction();
        committed.commitTransaction();
        Await.eventually("both markers are written", () -> stableEnd("payments") == 2);
    }

    private long stableEnd(String topic) {
        try (var consumer = consumer(Map.of())) {
            TopicPartition partition = new TopicPartition(topic, 0);
            return consumer.endOffsets(List.of(partition)).getOrDefault(partition, 0L);
        }
    }

    private KafkaProducer<byte[], byte[]> begin(String id) throws Exception {
        var begun =
                KafkaClients.producer(
                        addresses,
                        Map.of("transactional.id", id, "transaction.timeout.ms", 600_000));
        transactional.add(begun);
        begun.initTransactions();
        begun.beginTransaction();
        begun.send(record("payments", 0, id, "v")).get();
        return begun;
    }

    /** Checks a restored cluster without writing records. */
    void verifyRestored() throws Exception {
        assertThat(read("orders"))
                .containsExactly("o2=v", "o3=v", "o4=v", "o5=v", "o6=v", "o7=v", "o8=v", "o9=v");
        assertThat(read("prices")).containsSubsequence("milk=2", "tea=null").endsWith("tea=null");
        assertThat(read("payments")).containsExactly("committed=v");
        assertThat(read("scratch")).isEmpty();
        assertThat(
                        config(
                                new ConfigResource(ConfigResource.Type.TOPIC, "orders"),
                                "max.message.bytes"))
                .isEqualTo("500000");
        assertThat(config(ALL_BROKERS, "log.segment.bytes")).isEqualTo("33554432");
        assertThat(config(WORKERS, "share.auto.offset.reset")).isEqualTo("earliest");
        assertThat(mlog.schemas().call("GET", "/schemas/ids/1", "").body()).contains("string");
        assertThat(mlog.listAcls().acls()).containsExactly(ACL);
        assertThat(mlog.listQuotas()).singleElement().asString().contains("till", "1000000");
        try (AdminClient till =
                AdminClient.connect(
                        ConnectionConfig.builder()
                                .addresses(addresses)
                                .login(Login.scram("till", PASSWORD))
                                .build())) {
            assertThat(till.listTopics()).isNotEmpty();
        }
    }

    /** Checks that producers, groups, transactions and the registry continue after a restore. */
    void verifyContinues() throws Exception {
        assertThat(send("orders", "new", "v")).isEqualTo(10 + GAP);
        assertThat(send("scratch", "new", "v")).isEqualTo(1_000_000_000_000L);
        send("prices", "milk", "4");
        begin("open").commitTransaction();
        try (var consumer =
                consumer(
                        Map.of(
                                "group.id",
                                "billing",
                                "group.protocol",
                                "consumer",
                                "auto.offset.reset",
                                "earliest"))) {
            consumer.subscribe(List.of("orders", "scratch"));
            assertThat(poll(consumer, 5))
                    .containsExactlyInAnyOrder("o7=v", "o8=v", "o9=v", "new=v", "new=v");
            consumer.commitSync();
        }
        assertThat(read("prices")).endsWith("tea=null", "milk=4");
        Await.eventually(
                "the new transaction is readable",
                () -> read("payments").equals(List.of("committed=v", "open=v")));
        assertThat(register("prices-value", "long")).contains("\"id\":1000002");
    }

    String register(String subject, String type) {
        return mlog.schemas()
                .call(
                        "POST",
                        "/subjects/" + subject + "/versions",
                        "{\"schema\":\"\\\"" + type + "\\\"\"}")
                .body();
    }

    /** Returns the record's offset in partition 0. */
    long send(String topic, String key, @Nullable String value) throws Exception {
        return send(topic, 0, key, value);
    }

    long send(String topic, int partition, String key, @Nullable String value) throws Exception {
        return producer.send(record(topic, partition, key, value)).get().offset();
    }

    String topicId(String topic) throws Exception {
        return kafka.describeTopics(List.of(topic))
                .allTopicNames()
                .get()
                .values()
                .iterator()
                .next()
                .topicId()
                .toString();
    }

    static ProducerRecord<byte[], byte[]> record(
            String topic, int partition, String key, @Nullable String value) {
        return new ProducerRecord<>(
                topic,
                partition,
                key.getBytes(UTF_8),
                value == null ? null : value.getBytes(UTF_8));
    }

    /** The committed records of partition 0. */
    List<String> read(String topic) {
        return read(topic, 0);
    }

    List<String> read(String topic, int number) {
        List<String> lines = new ArrayList<>();
        TopicPartition partition = new TopicPartition(topic, number);
        try (var consumer = consumer(Map.of())) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).getOrDefault(partition, 0L);
            Await.eventually(
                    "the end of " + topic,
                    () -> {
                        consumer.poll(Duration.ofMillis(20)).forEach(each -> lines.add(line(each)));
                        return consumer.position(partition) >= end;
                    });
        }
        return lines;
    }

    static List<String> poll(KafkaConsumer<byte[], byte[]> consumer, int count) {
        List<String> lines = new ArrayList<>();
        Await.eventually(
                () -> count + " records, but got " + lines,
                () -> {
                    consumer.poll(Duration.ofMillis(20)).forEach(each -> lines.add(line(each)));
                    return lines.size() >= count;
                });
        return lines;
    }

    KafkaConsumer<byte[], byte[]> consumer(Map<String, Object> more) {
        Map<String, Object> settings =
                new HashMap<>(
                        Map.of(
                                "isolation.level",
                                "read_committed",
                                "auto.offset.reset",
                                "none",
                                "fetch.max.wait.ms",
                                20));
        settings.putAll(more);
        return KafkaClients.consumer(addresses, settings);
    }

    static String line(ConsumerRecord<byte[], byte[]> record) {
        return new String(record.key(), UTF_8)
                + "="
                + (record.value() == null ? null : new String(record.value(), UTF_8));
    }

    void set(ConfigResource resource, String name, String value) throws Exception {
        AlterConfigOp change =
                new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
        kafka.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
    }

    String config(ConfigResource resource, String name) throws Exception {
        return kafka.describeConfigs(List.of(resource))
                .all()
                .get()
                .values()
                .iterator()
                .next()
                .get(name)
                .value();
    }

    @Override
    public void close() {
        transactional.forEach(each -> each.close(Duration.ZERO));
        producer.close(Duration.ZERO);
        kafka.close(Duration.ZERO);
        mlog.close();
    }
}
