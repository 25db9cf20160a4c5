package io.mlog.systemtests.archives;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.archives.Writer.Written;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Leaves each kind of state in a cluster, as far as its release has the feature, and notes what the
 * cluster has acknowledged. One thread at a time.
 */
final class Workload implements AutoCloseable {
    static final Set<String> TIERED = Set.of("history", "jobs");
    static final int JOBS = 10;

    /** This topic is created after the last metadata snapshot. */
    static final String LATE_TOPIC = "latecomers";

    private static final String CENTURY_MS = Long.toString(Duration.ofDays(36_500).toMillis());
    private static final String SMALL_SEGMENTS = "segment.bytes=1024";
    private static final String REMOTE = "remote.storage.enable=true";
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    /** Lines that the {@link Contents} must have. */
    final List<String> acknowledged = new ArrayList<>();

    private final Archive archive;
    private final TestCluster cluster;
    private final Clients clients;
    private final Admin admin;
    private final List<Writer> writers = new ArrayList<>();
    private final Writer plain;

    Workload(Archive archive, TestCluster cluster) {
        this.archive = archive;
        this.cluster = cluster;
        this.clients = new Clients(cluster.node(1).address());
        this.admin = clients.admin;
        this.plain = writer(Map.of());
    }

    /** The state that a restart then moves into the metadata snapshot and the checkpoint files. */
    void beforeRestart() throws Exception {
        create("orders", 3, SMALL_SEGMENTS, "retention.ms=" + CENTURY_MS);
        create("events", 3);
        create("receipts", 1);
        lastWrites("first");
        orders();
        if (archive.scenario() == Scenario.CLUSTER && !archive.has(Feature.REPLICATED_LOG_START)) {
            // These followers learn the log start offset with the next record, and store it at a
            // clean
            // stop. Without it, the contents would depend on which replica is elected.
            deleteFirstOrders();
            note(plain.write("orders", 0, 1, "after the deletion"));
        }
        receipts();
        compaction();
        commitAsMember("classic", 11);
        if (archive.has(Feature.ACCESS)) {
            access("ann", ScramMechanism.SCRAM_SHA_256);
        }
        if (archive.has(Feature.REMOTE_STORE)) {
            create("history", 1, SMALL_SEGMENTS, REMOTE, "local.retention.bytes=1");
        }
        if (archive.has(Feature.TRANSACTIONS)) {
            create("payments", 1, SMALL_SEGMENTS);
            transactions("early");
        }
        if (archive.has(Feature.SCHEMAS)) {
            register("orders-value", 1, "AVRO", "\"int\"");
            register("prices-value", 1, "JSON", "{\"type\":\"number\"}");
        }
        create("drafts", 1, "max.message.bytes=70000");
        List<Written> drafts = plain.write("drafts", 0, 3, "draft");
        commit("editors", new TopicPartition("drafts", 0), 2);
        admin.deleteTopics(List.of("drafts")).all().get();
        if (archive.has(Feature.KEPT_DATA)) {
            note(drafts);
            acknowledged.add("offset editors drafts-0 2 \"\"");
        }
    }

    /** The state whose metadata commands follow the snapshot. */
    void afterRestart() throws Exception {
        create(LATE_TOPIC, 2, "message.timestamp.type=LogAppendTime");
        note(plain.write(LATE_TOPIC, 0, 2, "late"));
        set(ConfigResource.Type.TOPIC, "events", "max.message.bytes", "50000");
        acknowledged.add("configs events [max.message.bytes=50000]");
        orders();
        receipts();
        deleteFirstOrders();
        acknowledged.removeIf(line -> line.matches("record orders-0 [012] .*"));
        acknowledged.add("log start orders-0 3");
        commitAsMember("consumer", 22);
        if (archive.has(Feature.ACCESS)) {
            access("bob", ScramMechanism.SCRAM_SHA_512);
        }
        if (archive.has(Feature.TRANSACTIONS)) {
            transactions("late");
        }
        if (archive.has(Feature.SCHEMAS)) {
            clients.registry("PUT", "/config/orders-value", Map.of("compatibility", "NONE"));
            acknowledged.add("compatibility orders-value NONE");
            register("orders-value", 2, "AVRO", "\"string\"");
        }
        if (archive.has(Feature.SHARE_GROUPS)) {
            jobs();
        }
        if (archive.has(Feature.REMOTE_STORE)) {
            history();
        }
        if (archive.has(Feature.KEPT_DATA)) {
            shortenRetention();
        }
        if (archive.has(Feature.TRANSACTIONS)) {
            leaveTransactionOpen();
        }
    }

    /** Writes a few records with this label, and commits the offset after them. Repeatable. */
    void lastWrites(String label) throws Exception {
        note(plain.write("events", 2, 2, label));
        note(plain.write("events", 1, 2, label));
        List<Written> last = plain.write("events", 0, 2, label);
        note(last);
        long offset = last.getLast().metadata().offset() + 1;
        commit("billing", new TopicPartition("events", 0), offset);
        acknowledged.removeIf(line -> line.startsWith("offset billing events-0"));
        acknowledged.add("offset billing events-0 %d \"\"".formatted(offset));
    }

    private void deleteFirstOrders() throws Exception {
        admin.deleteRecords(Map.of(ORDERS, RecordsToDelete.beforeOffset(3))).all().get();
    }

    private void orders() throws Exception {
        for (String codec : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
            Writer writer = writer(Map.of("compression.type", codec, "linger.ms", 1000));
            note(writer.write("orders", 0, 5, codec));
            note(writer.write("orders", 1, 4, codec));
            note(writer.write("orders", 2, 1, codec));
        }
    }

    /** The producer's last batch has one record, so that {@link Contents} can repeat it. */
    private void receipts() throws Exception {
        Writer writer = writer(Map.of());
        note(writer.write("receipts", 0, 2, "receipt"));
        List<Written> last = writer.write("receipts", 0, 1, "receipt");
        note(last);
        acknowledged.add("retry receipts-0 returns offset " + last.getFirst().metadata().offset());
    }

    /** Waits until only the latest records remain, so that no later compaction changes the log. */
    private void compaction() throws Exception {
        create(
                "prices",
                1,
                SMALL_SEGMENTS,
                "cleanup.policy=compact",
                "min.cleanable.dirty.ratio=0",
                "delete.retention.ms=" + CENTURY_MS);
        List<Written> latest = new ArrayList<>(plain.write("prices", 0, 1, "price"));
        for (int price = 0; price < 6; price++) {
            plain.put("prices", "tea", "old price " + price);
            plain.put("prices", "milk", "old price " + price);
        }
        latest.add(plain.put("prices", "tea", "latest price"));
        latest.add(plain.put("prices", "milk", null));
        for (int i = 0; i < 10; i++) {
            latest.addAll(plain.write("prices", 0, 1, "price"));
        }
        note(latest);
        for (int node : cluster.nodes()) {
            Path log = cluster.node(node).dataDir().resolve("prices-0");
            Await.until(
                    Archive.LIMIT,
                    "the compaction of " + log,
                    () -> !Crash.contains(log, ".*\\.log", "old price"));
        }
    }

    /** Stores the group's metadata as well as an offset. The group is named after its protocol. */
    private void commitAsMember(String protocol, long offset) {
        Map<String, Object> settings =
                Map.of(
                        "group.id",
                        protocol,
                        "group.protocol",
                        protocol,
                        "enable.auto.commit",
                        false);
        try (var member = KafkaClients.consumer(clients.address, settings)) {
            member.subscribe(List.of("orders"));
            Await.until(
                    Archive.LIMIT,
                    "an assignment",
                    () ->
                            member.poll(Duration.ofMillis(50)).isEmpty()
                                    && !member.assignment().isEmpty());
            member.commitSync(Map.of(ORDERS, new OffsetAndMetadata(offset, "a note")));
        }
        acknowledged.add("offset %s %s %d \"a note\"".formatted(protocol, ORDERS, offset));
    }

    private void access(String user, ScramMechanism mechanism) throws Exception {
        createUser(admin, user, mechanism);
        acknowledged.add(
                "user %s authenticates with %s".formatted(user, mechanism.mechanismName()));
        allowReading("User:" + user);
        var quota =
                new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of("user", user)),
                        List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e6)));
        admin.alterClientQuotas(List.of(quota)).all().get();
        acknowledged.add("quota {user=%s} {producer_byte_rate=1000000.0}".formatted(user));
        if (archive.has(Feature.ROLES)) {
            clients.mlog("role", "add", "team-" + user, "--member", "User:" + user);
            acknowledged.add("role team-%s User:%s".formatted(user, user));
            allowReading("Role:team-" + user);
        }
    }

    static void createUser(Admin admin, String user, ScramMechanism mechanism) throws Exception {
        var credential =
                new UserScramCredentialUpsertion(
                        user, new ScramCredentialInfo(mechanism, 4096), Clients.password(user));
        admin.alterUserScramCredentials(List.of(credential)).all().get();
    }

    private void allowReading(String principal) throws Exception {
        var acl =
                new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "ord", PatternType.PREFIXED),
                        new AccessControlEntry(
                                principal, "*", AclOperation.READ, AclPermissionType.ALLOW));
        admin.createAcls(List.of(acl)).all().get();
        acknowledged.add("acl %s ALLOW READ TOPIC PREFIXED ord from *".formatted(principal));
    }

    /** Aborts one transaction, and commits another with an offset. */
    private void transactions(String id) throws Exception {
        List<String> topics =
                archive.has(Feature.REMOTE_STORE)
                        ? List.of("payments", "history")
                        : List.of("payments");
        Writer writer = begin(id);
        for (String topic : topics) {
            note(writer.write(topic, 0, 2, "aborted"));
        }
        writer.producer.abortTransaction();
        writer.producer.beginTransaction();
        for (String topic : topics) {
            List<Written> committed = writer.write(topic, 0, 2, "committed");
            note(committed);
            committed.forEach(each -> acknowledged.add(each.committedLine()));
        }
        TopicPartition input = new TopicPartition("orders", id.equals("early") ? 1 : 2);
        try (var group = KafkaClients.consumer(clients.address, Map.of("group.id", "billing"))) {
            writer.producer.sendOffsetsToTransaction(
                    Map.of(input, new OffsetAndMetadata(4)), group.groupMetadata());
        }
        commit(writer, id);
        acknowledged.add("offset billing %s 4 \"\"".formatted(input));
    }

    /** The open transaction hides a later one, which has committed. */
    private void leaveTransactionOpen() throws Exception {
        note(begin("open").write("payments", 0, 2, "open"));
        Writer hidden = begin("hidden");
        List<Written> committed = hidden.write("payments", 0, 1, "committed");
        commit(hidden, "hidden");
        note(committed);
        acknowledged.add(committed.getFirst().committedLine());
    }

    private Writer begin(String id) {
        Writer writer = writer(Map.of("transactional.id", id, "transaction.timeout.ms", 900_000));
        writer.producer.initTransactions();
        writer.producer.beginTransaction();
        return writer;
    }

    private void commit(Writer writer, String id) {
        writer.producer.commitTransaction();
        Await.until(
                Archive.LIMIT,
                "the markers of " + id,
                () ->
                        admin.describeTransactions(List.of(id)).description(id).get().state()
                                == TransactionState.COMPLETE_COMMIT);
    }

    private void register(String subject, int version, String type, String schema)
            throws Exception {
        int id = clients.register(subject, type, schema);
        acknowledged.add(
                "schema %s version %d id %d \"%s\""
                        .formatted(subject, version, id, schema.replace("\"", "\\\"")));
    }

    /** Of the first eight jobs, the worker accepts five, rejects one and releases two. */
    private void jobs() throws Exception {
        create("jobs", 1, REMOTE);
        set(ConfigResource.Type.GROUP, "workers", "share.auto.offset.reset", "earliest");
        note(writer(Map.of("linger.ms", 1000)).write("jobs", 0, JOBS - 2, "job"));
        Map<Long, AcknowledgeType> unusual =
                Map.of(
                        2L, AcknowledgeType.RELEASE,
                        4L, AcknowledgeType.REJECT,
                        6L, AcknowledgeType.RELEASE);
        try (var worker = worker(clients.address, "explicit")) {
            Await.until(
                    Archive.LIMIT,
                    "the jobs",
                    () -> {
                        var jobs = worker.poll(Duration.ofMillis(200));
                        for (var job : jobs) {
                            worker.acknowledge(
                                    job,
                                    unusual.getOrDefault(job.offset(), AcknowledgeType.ACCEPT));
                        }
                        return !jobs.isEmpty();
                    });
            assertThat(worker.commitSync().values()).containsExactly(Optional.empty());
        }
        note(plain.write("jobs", 0, 2, "job"));
        acknowledged.add("delivered jobs [2, 6, 8, 9]");
    }

    static KafkaShareConsumer<byte[], byte[]> worker(String address, String acknowledgementMode) {
        var worker =
                KafkaClients.shareConsumer(
                        address,
                        Map.of(
                                "group.id",
                                "workers",
                                "share.acknowledgement.mode",
                                acknowledgementMode,
                                "fetch.max.wait.ms",
                                50));
        worker.subscribe(List.of("jobs"));
        return worker;
    }

    /** Waits until the oldest records are only in the remote store. */
    private void history() throws Exception {
        fillSegments("history");
        for (int node : cluster.nodes()) {
            Path log = cluster.node(node).dataDir().resolve("history-0");
            Await.until(
                    Archive.LIMIT,
                    "the local retention of " + log,
                    () -> Files.notExists(log.resolve("00000000000000000000.log")));
        }
    }

    private void shortenRetention() throws Exception {
        TopicPartition partition = new TopicPartition("shortened", 0);
        create(partition.topic(), 1, SMALL_SEGMENTS);
        List<Written> written = fillSegments(partition.topic());
        set(ConfigResource.Type.TOPIC, partition.topic(), "retention.bytes", "1024");
        Await.until(Archive.LIMIT, "the retention", () -> logStart(partition) > 0);
        set(ConfigResource.Type.TOPIC, partition.topic(), "retention.bytes", "-1");
        cluster.awaitConverged();
        for (Written removed : written.subList(0, (int) logStart(partition))) {
            acknowledged.remove(removed.line());
            acknowledged.add(removed.line().replace("record shortened-0", "record rescued-0"));
        }
    }

    private List<Written> fillSegments(String topic) throws Exception {
        List<Written> written = new ArrayList<>();
        for (int batch = 0; batch < 8; batch++) {
            written.addAll(plain.write(topic, 0, 5, topic));
        }
        note(written);
        return written;
    }

    private long logStart(TopicPartition partition) throws Exception {
        return admin.listOffsets(Map.of(partition, OffsetSpec.earliest()))
                .partitionResult(partition)
                .get()
                .offset();
    }

    private void create(String name, int partitions, String... configs) throws Exception {
        Map<String, String> values = new HashMap<>();
        Stream.of(configs)
                .map(config -> config.split("=", 2))
                .forEach(pair -> values.put(pair[0], pair[1]));
        NewTopic topic = new NewTopic(name, partitions, (short) cluster.size()).configs(values);
        admin.createTopics(List.of(topic)).all().get();
        cluster.awaitConverged();
    }

    private void set(ConfigResource.Type type, String name, String config, String value)
            throws Exception {
        var change = new AlterConfigOp(new ConfigEntry(config, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(type, name), List.of(change)))
                .all()
                .get();
    }

    private void commit(String group, TopicPartition partition, long offset) throws Exception {
        admin.alterConsumerGroupOffsets(group, Map.of(partition, new OffsetAndMetadata(offset)))
                .all()
                .get();
    }

    private Writer writer(Map<String, Object> settings) {
        writers.add(new Writer(clients.address, settings));
        return writers.getLast();
    }

    void note(List<Written> written) {
        written.forEach(each -> acknowledged.add(each.line()));
    }

    @Override
    public void close() {
        writers.forEach(Writer::close);
        clients.close();
    }
}
