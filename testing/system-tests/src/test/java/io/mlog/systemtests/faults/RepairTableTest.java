package io.mlog.systemtests.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.admin.Inspector;
import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.model.InternalTopic;
import io.mlog.protocol.Finding;
import io.mlog.scale.Scale;
import io.mlog.systemtests.disk.FailingFileStore;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestCluster;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Corrupt files in a cluster of three brokers. Each row of the table has its own partition. */
@Timeout(3600)
final class RepairTableTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String OFFSETS = "__consumer_offsets";
    private static final int OFFSETS_PARTITIONS = InternalTopic.CONSUMER_OFFSETS.partitions();
    private static final List<String> VALUES =
            IntStream.range(0, 30)
                    .mapToObj(i -> "pay %06d ".formatted(i) + "x".repeat(60))
                    .toList();

    private static TestCluster cluster;
    private static Admin admin;
    private static Path store;

    enum Topic {
        PLAIN,
        COMPACTED,
        TRANSACTIONAL,
        TIERED,
        INTERNAL
    }

    enum Fault {
        FLIPPED_BIT,
        ZEROED_BLOCK,
        TRUNCATED,
        DELETED,
        READ_ERROR
    }

    enum File {
        FIRST_SEGMENT(".log"),
        LAST_SEGMENT(".log"),
        INDEX(".idx"),
        TIME_INDEX(".timeidx"),
        TRANSACTION_INDEX(".txnidx"),
        LEADER_EPOCHS("leader-epochs"),
        METADATA("partition.metadata"),
        SNAPSHOT(".snapshot");

        private final String ending;

        File(String ending) {
            this.ending = ending;
        }

        boolean existsIn(Topic topic) {
            return switch (this) {
                case TRANSACTION_INDEX -> topic == Topic.TRANSACTIONAL;
                case LAST_SEGMENT -> topic != Topic.INTERNAL; // It has only one segment.
                default -> true;
            };
        }
    }

    private record Row(Topic topic, File file, Fault fault, boolean leader, boolean running) {
        String name() {
            return "%s.%s.%s.%s.%s"
                    .formatted(
                            topic,
                            file,
                            fault,
                            leader ? "leader" : "follower",
                            running ? "running" : "stopped");
        }
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = TestCluster.in(directory, 3);
        store = Files.createDirectory(directory.resolve("store"));
        for (int node : cluster.nodes()) {
            cluster.node(node)
                    .disk("failing")
                    .flag(
                            "--remote-store",
                            store.toUri().toString(),
                            "--retention-check-interval-ms",
                            "1000",
                            "--remote-upload-ms",
                            "1000",
                            "--balance",
                            "off");
        }
        cluster.start();
        admin = KafkaClients.admin(cluster.addresses());
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
    }

    @Test
    @Tag("scaled")
    void everyRecordIsServedAndEveryReplicaIsRepaired() throws Exception {
        // The rows of the internal topic share its partitions, so they can need several rounds.
        Map<Row, TopicPartition> round = new LinkedHashMap<>();
        int internal = 0;
        for (Row row : sample()) {
            if (row.topic == Topic.INTERNAL && internal == OFFSETS_PARTITIONS) {
                run(round);
                round.clear();
                internal = 0;
            }
            round.put(
                    row,
                    row.topic == Topic.INTERNAL
                            ? new TopicPartition(OFFSETS, internal++)
                            : first(row.name()));
        }
        run(round);
    }

    private static void run(Map<Row, TopicPartition> rows) throws Exception {
        Map<String, Topic> topics = new HashMap<>();
        rows.keySet().forEach(row -> topics.put(row.name(), row.topic));
        fill(topics);
        Map<Row, Integer> victims = new HashMap<>();
        for (Row row : rows.keySet()) {
            if (row.topic == Topic.INTERNAL) {
                commit(row, rows.get(row));
            }
        }
        cluster.awaitConverged();
        for (Row row : rows.keySet()) {
            victims.put(row, victim(row, rows.get(row)));
        }

        for (int node : cluster.nodes()) {
            cluster.node(node).stop();
            for (Row row : rows.keySet()) {
                if (!row.running && victims.get(row) == node) {
                    strike(node, rows.get(row), row);
                }
            }
            cluster.node(node).start();
            cluster.awaitConverged();
        }
        for (Row row : rows.keySet()) {
            if (row.running) {
                strike(victim(row, rows.get(row)), rows.get(row), row);
            }
        }

        assertThat(mlog("cluster", "scrub").ok().out())
                .contains("node-1: checked", "node-3: checked");
        for (Row row : rows.keySet()) {
            if (row.topic != Topic.INTERNAL) {
                assertThat(read(row.name())).as(row.name()).isEqualTo(VALUES);
            }
            assertReplicasAreEqual(rows.get(row));
        }
        assertThat(findings("LOG_REPAIRED")).isNotEmpty();
        assertThat(findings("DAMAGED_LOG")).isEmpty();
        for (int node : cluster.nodes()) {
            cluster.node(node).stop();
            Ran verified =
                    Commands.run(
                            LIMIT,
                            Launch.bin("mlog", "verify", cluster.node(node).dataDir().toString()));
            cluster.node(node).start();
            cluster.awaitConverged();
            verified.ok();
        }
        // The restarts have made the coordinators load their logs.
        for (Row row : rows.keySet()) {
            if (row.topic == Topic.INTERNAL) {
                assertCommitted(row, rows.get(row));
            }
        }
    }

    private static int victim(Row row, TopicPartition partition) throws Exception {
        int leader =
                cluster.view().leader(1, partition.topic(), partition.partition()).orElseThrow();
        return row.leader ? leader : leader % 3 + 1;
    }

    /** Groups whose commits are in this partition. */
    private static List<String> groups(Row row, TopicPartition partition) {
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> row.name() + i)
                .filter(group ->
                        Math.abs(group.hashCode() % OFFSETS_PARTITIONS) == partition.partition())
                .limit(10)
                .toList();
    }

    /** Large enough that ten commits need index entries. */
    private static Map<TopicPartition, OffsetAndMetadata> offsets(Row row) {
        return Map.of(first(row.name()), new OffsetAndMetadata(17, "x".repeat(1000)));
    }

    private static void commit(Row row, TopicPartition partition) throws Exception {
        for (String group : groups(row, partition)) {
            admin.alterConsumerGroupOffsets(group, offsets(row)).all().get();
        }
    }

    private static void assertCommitted(Row row, TopicPartition partition) throws Exception {
        for (String group : groups(row, partition)) {
            assertThat(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get())
                    .as(group)
                    .isEqualTo(offsets(row));
        }
    }

    private static List<Row> sample() {
        List<Row> rows = new ArrayList<>();
        for (Topic topic : Topic.values()) {
            for (File file : File.values()) {
                for (Fault fault : Fault.values()) {
                    for (boolean leader : List.of(true, false)) {
                        if (file.existsIn(topic)) {
                            rows.add(new Row(topic, file, fault, leader, false));
                            rows.add(new Row(topic, file, fault, leader, true));
                        }
                    }
                }
            }
        }
        Collections.shuffle(rows, new Random(Scale.seed(1)));
        return rows.subList(0, Scale.of(30, rows.size()));
    }

    @Test
    void threeReplicasThatAreCorruptAtDifferentOffsetsServeEveryRecord() throws Exception {
        fill(Map.of("three", Topic.PLAIN));
        for (int node : cluster.nodes()) {
            flipValue(node, "three", node);
        }
        // Until then, a broker may trust the bytes that it has written.
        mlog("cluster", "scrub");

        assertThat(read("three")).isEqualTo(VALUES);
        Await.until(LIMIT, "the repairs", () -> findings("DAMAGED_LOG").isEmpty());
        assertReplicasAreEqual(first("three"));
    }

    @Test
    void theStoreRepairsABatchThatIsCorruptOnEveryReplica() throws Exception {
        fill(Map.of("uploaded", Topic.TIERED));
        mlog("cluster", "backup").ok();
        for (int node : cluster.nodes()) {
            flipValue(node, "uploaded", 2);
        }

        assertThat(mlog("cluster", "scrub").ok().out())
                .containsPattern("did not check [1-9].* in the remote store");

        assertThat(read("uploaded")).isEqualTo(VALUES);
    }

    @Test
    void oneCommandGivesUpOnlyTheCorruptBatchOfARemoteObject() throws Exception {
        fill(Map.of("remote", Topic.TIERED));
        mlog("cluster", "backup").ok();
        mlog("topic", "alter", "remote", "--config", "local.retention.ms=1", "--yes").ok();
        Await.until(
                LIMIT,
                "local retention",
                () -> {
                    for (int node : cluster.nodes()) {
                        if (log(node, first("remote")).contains(VALUES.get(2))) {
                            return false;
                        }
                    }
                    return true;
                });
        Uuid id =
                admin.describeTopics(List.of("remote"))
                        .allTopicNames()
                        .get()
                        .get("remote")
                        .topicId();
        try (Stream<Path> files = Files.walk(store)) {
            for (Path object :
                    files.filter(file ->
                                    file.toString().contains(id.toString())
                                            && file.toString().endsWith(".data"))
                            .toList()) {
                flipText(List.of(object), VALUES.get(2));
            }
        }

        try (var stalled = KafkaClients.consumer(cluster.addresses(), Map.of())) {
            stalled.assign(List.of(first("remote")));
            stalled.seek(first("remote"), 0);
            Await.until(
                    LIMIT,
                    "the finding",
                    () -> {
                        assertThat(stalled.poll(Duration.ofMillis(200)))
                                .extracting(ConsumerRecord::offset)
                                .allMatch(offset -> offset < 2);
                        return findings("REMOTE_OBJECT_MISSING").toString().contains("The repair");
                    });
        }
        assertThat(findings("REMOTE_OBJECT_MISSING"))
                .singleElement()
                .asString()
                .contains("no copy of offset 2.", "mlog topic accept-loss remote --partition 0");

        assertThat(mlog("topic", "accept-loss", "remote", "--partition", "0").ok().out())
                .contains("gave up offset 2");
        assertThat(read("remote"))
                .isEqualTo(VALUES.stream().filter(value -> !value.equals(VALUES.get(2))).toList());
        assertThat(findings("REMOTE_OBJECT_MISSING")).isEmpty();
        assertThat(cluster.node(cluster.leader(1, "remote")).http("/metrics").body())
                .containsPattern("mlog_remote_repairs_total [1-9]");
    }

    @Test
    void withoutAnyCopyOneCommandGivesUpOnlyTheCorruptBatch() throws Exception {
        fill(Map.of("lost", Topic.PLAIN));
        for (int node : cluster.nodes()) {
            flipValue(node, "lost", 2);
        }
        assertThat(mlog("cluster", "scrub").exit()).isOne();
        Await.until(
                LIMIT,
                "the finding",
                () ->
                        findings("DAMAGED_LOG").stream()
                                .anyMatch(each ->
                                        each.contains(
                                                "offset 2. To accept the loss, run mlog topic accept-loss lost --partition 0")));
        assertThat(mlog("why", "topic", "lost").out())
                .contains("needs attention", "mlog topic accept-loss lost");
        try (var producer = KafkaClients.producer(cluster.addresses(), Map.of())) {
            producer.send(new ProducerRecord<>("lost", "later".getBytes(UTF_8))).get();
        }

        int follower = cluster.leader(1, "lost") % 3 + 1;
        cluster.node(follower).stop();
        Ran rejected = mlog("topic", "accept-loss", "lost", "--partition", "0");
        cluster.node(follower).start();
        cluster.awaitConverged();
        assertThat(rejected.exit()).isOne();
        assertThat(rejected.err()).contains("node-" + follower, "--force");

        mlog("cluster", "scrub");
        assertThat(mlog("topic", "accept-loss", "lost", "--partition", "0").ok().out())
                .contains("gave up offset 2");

        assertThat(read("lost"))
                .containsExactlyElementsOf(
                        Stream.concat(
                                        VALUES.stream()
                                                .filter(value -> !value.equals(VALUES.get(2))),
                                        Stream.of("later"))
                                .toList());
        mlog("cluster", "scrub").ok();
        assertThat(directory(follower, first("lost")).resolve("00000000000000000002-cut-1.log"))
                .isNotEmptyFile();
    }

    @Test
    void aCoordinatorWithACorruptLogRepairsItAndLoadsItsGroups() throws Exception {
        fill(Map.of("committed", Topic.PLAIN));
        var offsets =
                Map.of(new TopicPartition("committed", 0), new OffsetAndMetadata(17, "the commit"));
        admin.alterConsumerGroupOffsets("readers", offsets).all().get();
        cluster.awaitConverged();
        int port =
                admin.describeConsumerGroups(List.of("readers"))
                        .all()
                        .get()
                        .get("readers")
                        .coordinator()
                        .port();
        int coordinator =
                cluster.nodes().stream()
                        .filter(node -> cluster.node(node).rpcPort() == port)
                        .findFirst()
                        .orElseThrow();
        for (int node : cluster.nodes()) {
            cluster.node(node).stop();
        }
        for (int node : cluster.nodes()) {
            if (node != coordinator) {
                try (Stream<Path> files = Files.walk(cluster.node(node).dataDir())) {
                    List<Path> segments =
                            files.filter(file ->
                                            file.toString().matches(".*__consumer_offsets-.*log"))
                                    .toList();
                    assertThat(flipText(segments, "the commit")).isTrue();
                }
            }
        }
        cluster.startAgain();
        cluster.node(coordinator).stop();
        var loaded = admin.listConsumerGroupOffsets("readers").partitionsToOffsetAndMetadata();
        cluster.node(coordinator).start();
        cluster.awaitConverged();

        assertThat(loaded.get()).isEqualTo(offsets);
        mlog("cluster", "scrub").ok();
    }

    private static void fill(Map<String, Topic> topics) throws Exception {
        List<NewTopic> created = new ArrayList<>();
        topics.forEach((name, topic) ->
                created.add(
                        new NewTopic(name, 1, (short) 3)
                                .configs(
                                        Map.of(
                                                "segment.bytes",
                                                "1024",
                                                "index.interval.bytes",
                                                "200",
                                                "cleanup.policy",
                                                topic == Topic.COMPACTED ? "compact" : "delete",
                                                "remote.storage.enable",
                                                Boolean.toString(topic == Topic.TIERED)))));
        admin.createTopics(created).all().get();
        cluster.awaitConverged();
        try (var plain = KafkaClients.producer(cluster.addresses(), Map.of("linger.ms", 0));
                var transactional =
                        KafkaClients.producer(
                                cluster.addresses(), Map.of("transactional.id", "filler"))) {
            boolean transactions = topics.containsValue(Topic.TRANSACTIONAL);
            if (transactions) {
                transactional.initTransactions();
            }
            for (int i = 0; i < VALUES.size(); i++) {
                byte[] value = VALUES.get(i).getBytes(UTF_8);
                if (transactions) {
                    transactional.beginTransaction();
                }
                topics.forEach((name, topic) -> {
                    var _ =
                            (topic == Topic.TRANSACTIONAL ? transactional : plain)
                                    .send(new ProducerRecord<>(name, value, value));
                });
                plain.flush();
                if (transactions) {
                    transactional.commitTransaction();
                }
            }
        }
        cluster.awaitConverged();
        cluster.nodes().forEach(node -> cluster.node(node).awaitSegmentsWritten());
    }

    private static List<String> read(String topic) {
        List<String> values = new ArrayList<>();
        try (var consumer =
                KafkaClients.consumer(
                        cluster.addresses(),
                        Map.of(
                                "isolation.level",
                                "read_committed",
                                "fetch.max.wait.ms",
                                10,
                                "check.crcs",
                                false))) {
            KafkaClients.readToEnd(
                    consumer,
                    List.of(new TopicPartition(topic, 0)),
                    record -> values.add(new String(record.value(), UTF_8)));
        }
        return values;
    }

    private static void assertReplicasAreEqual(TopicPartition partition) throws IOException {
        cluster.nodes().forEach(node -> cluster.node(node).awaitSegmentsWritten());
        for (int node : List.of(2, 3)) {
            assertThat(log(node, partition))
                    .as("%s on node-%d", partition, node)
                    .isEqualTo(log(1, partition));
        }
    }

    private static String log(int node, TopicPartition partition) throws IOException {
        StringBuilder bytes = new StringBuilder();
        for (Path segment : files(node, partition, ".log")) {
            assertThat(Files.getAttribute(segment, "unix:nlink"))
                    .as("%s is readable", segment)
                    .isEqualTo(1);
            bytes.append(Files.readString(segment, StandardCharsets.ISO_8859_1));
        }
        return bytes.toString();
    }

    /** Without the saved files. */
    private static List<Path> files(int node, TopicPartition partition, String ending)
            throws IOException {
        try (Stream<Path> files = Files.list(directory(node, partition))) {
            return files.filter(file ->
                            file.toString().endsWith(ending)
                                    && !file.getFileName().toString().contains("-cut-"))
                    .sorted()
                    .toList();
        }
    }

    private static TopicPartition first(String topic) {
        return new TopicPartition(topic, 0);
    }

    private static Path directory(int node, TopicPartition partition) {
        return cluster.node(node).dataDir().resolve(partition.toString());
    }

    private static void strike(int node, TopicPartition partition, Row row) throws IOException {
        List<Path> files =
                files(node, partition, row.file.ending).stream()
                        .filter(file -> file.toFile().length() > 0)
                        .toList();
        assertThat(files)
                .as(
                        "%s in %s",
                        row.name(),
                        files(node, partition, "").stream()
                                .map(file -> file + ": " + file.toFile().length())
                                .toList())
                .isNotEmpty();
        Path path = row.file == File.LAST_SEGMENT ? files.getLast() : files.getFirst();
        int size = (int) Files.size(path);
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            switch (row.fault) {
                case FLIPPED_BIT -> flip(path, size / 2);
                case ZEROED_BLOCK -> {
                    file.seek(size / 3);
                    file.write(new byte[size / 3]);
                }
                case TRUNCATED -> file.setLength(size / 2);
                case DELETED -> Files.delete(path);
                case READ_ERROR ->
                        FailingFileStore.makeUnreadable(cluster.node(node).dataDir(), path);
            }
        }
    }

    private static void flipValue(int node, String topic, int offset) throws IOException {
        assertThat(flipText(files(node, first(topic), ".log"), VALUES.get(offset))).isTrue();
    }

    private static boolean flipText(List<Path> files, String text) throws IOException {
        for (Path file : files) {
            int position = Files.readString(file, StandardCharsets.ISO_8859_1).indexOf(text);
            if (position >= 0) {
                flip(file, position + 4);
                return true;
            }
        }
        return false;
    }

    private static void flip(Path path, int position) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.seek(position);
            int found = file.read();
            file.seek(position);
            file.write(found ^ 1);
        }
    }

    private static List<String> findings(String cause) {
        try (AdminClient client = AdminClient.connect(cluster.addresses())) {
            var survey = new Inspector(client).survey(_ -> false);
            return Stream.concat(survey.findings().stream(), survey.notes().stream())
                    .filter(each -> each.cause().equals(cause))
                    .map(Finding::sentence)
                    .toList();
        }
    }

    private static Ran mlog(String... words) throws IOException, InterruptedException {
        return Commands.run(
                LIMIT, Launch.bin("mlog", words).env("MLOG_ADDRS", cluster.addresses()));
    }
}
