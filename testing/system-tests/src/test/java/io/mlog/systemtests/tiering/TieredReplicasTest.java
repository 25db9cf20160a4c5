package io.mlog.systemtests.tiering;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Folders;
import io.mlog.systemtests.harness.JsonRpc;
import io.mlog.systemtests.harness.KafkaClients;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Replicas that start from the remote store: new ones, and leaders that are behind it. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class TieredReplicasTest {
    private static final int LARGE_MIB = Scale.of(80, 1024);
    private static final int TAIL_MIB = 8;
    private static final String UNCLEAN = "unclean.leader.election.enable";

    private static TieredCluster cluster;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = TieredCluster.start(directory);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    @Tag("scaled")
    void newReplicaCopiesOnlyTheTail() throws Exception {
        BrokerProcess added = cluster.process(2);
        TieredTopic topic =
                TieredTopic.create(
                        cluster.admin,
                        "large",
                        List.of(1),
                        Map.of(
                                "segment.bytes",
                                "67108864",
                                "local.retention.ms",
                                "-2",
                                "local.retention.bytes",
                                "268435456"));
        long uploaded =
                Numbered.write(cluster.addresses(), topic, (long) LARGE_MIB * Numbered.PER_MIB);
        topic.awaitUploaded();
        topic.set(Map.of("remote.copy.lag.ms", "3600000", "remote.copy.lag.bytes", "134217728"));
        long end = Numbered.write(cluster.addresses(), topic, TAIL_MIB * Numbered.PER_MIB);
        assertThat(topic.localStart()).as("the leader has more than the tail").isLessThan(uploaded);

        long before = writtenBytes(added);
        cluster.reassign(topic, List.of(2));

        // Records may be written to the journal as well as to their segment.
        assertThat(writtenBytes(added) - before)
                .isBetween((long) TAIL_MIB << 20, (8L * TAIL_MIB) << 20);
        assertThat(topic.localStart()).isEqualTo(uploaded);
        for (long from : List.of(0L, uploaded / 2, uploaded - 1000)) {
            Numbered.verify(cluster.addresses(), topic, from, from + 1000);
        }
        Numbered.verify(cluster.addresses(), topic, uploaded - 1, end);
        cluster.admin.deleteTopics(List.of(topic.name())).all().get();
        StoreDirectory.discard(cluster.addresses(), topic.name());
    }

    private static long writtenBytes(BrokerProcess broker) throws Exception {
        return Files.readAllLines(Path.of("/proc/" + broker.process().pid() + "/io")).stream()
                .filter(line -> line.startsWith("wchar: "))
                .mapToLong(line -> Long.parseLong(line.substring("wchar: ".length())))
                .sum();
    }

    @Test
    void newReplicaThatLeadsInsideATransactionMatchesAnUntieredTwin() throws Exception {
        TieredTopic tiered =
                TieredTopic.with(
                        cluster.admin,
                        "moved",
                        List.of(1),
                        Map.of("remote.storage.enable", "true"));
        TieredTopic twin = TieredTopic.with(cluster.admin, "moved-twin", List.of(1), Map.of());
        List<TieredTopic> both = List.of(tiered, twin);
        for (TieredTopic topic : both) {
            assertThat(produce(topic, 0)).contains("\"offset\":0");
            assertThat(produce(topic, 1)).contains("\"offset\":1");
        }
        try (Twins twins = new Twins(cluster.addresses(), both, 8 << 10)) {
            // Each move finds one transaction open at the remote end, and another open at present.
            for (int leader : List.of(2, 3, 1)) {
                twins.round(200);
                twins.round(200);
                tiered.awaitUploaded();
                cluster.reassign(tiered, List.of(leader));
                cluster.reassign(twin, List.of(leader));
                assertThat(tiered.localStart())
                        .isEqualTo(tiered.remoteEnd())
                        .isEqualTo(twin.stableEnd())
                        .isEqualTo(tiered.stableEnd());
                assertSameReads(tiered, twin, twins);
                for (TieredTopic topic : both) {
                    assertThat(JsonRpc.number(produce(topic, 1), "offset"))
                            .as("the offset of a duplicate")
                            .hasValue(1);
                    for (int retry = 0; retry < 3; retry++) {
                        assertThat(produce(topic, 3)).contains("but the expected sequence is 2");
                    }
                    assertThat(produce(topic, 3)).contains("OUT_OF_ORDER_SEQUENCE");
                }
            }
            twins.finish(200);
            assertSameReads(tiered, twin, twins);
        }
    }

    private static void assertSameReads(TieredTopic tiered, TieredTopic twin, Twins twins)
            throws Exception {
        for (long from : List.of(2L, tiered.localStart() - 300, tiered.localStart())) {
            assertThat(Reading.lines(cluster.addresses(), tiered, from, Reading.COMMITTED))
                    .isEqualTo(Reading.lines(cluster.addresses(), twin, from, Reading.COMMITTED))
                    .noneMatch(line -> line.contains("aborted"));
        }
        for (int record = 0; record < twins.written(); record += 191) {
            OffsetSpec time = OffsetSpec.forTimestamp(twins.firstMs + 10L * record);
            assertThat(tiered.offset(time)).isEqualTo(twin.offset(time));
        }
        assertThat(tiered.offset(OffsetSpec.maxTimestamp()))
                .isEqualTo(twin.offset(OffsetSpec.maxTimestamp()));
    }

    /** Sends a record of one idempotent producer with any sequence, which no client library can. */
    private static String produce(TieredTopic topic, int sequence) throws Exception {
        topic.end(); // waits for the leader
        return JsonRpc.call(
                topic.describe().leader().port(),
                """
                {"id":1,"type":"Produce","topic":"%s","text":"once","partition":0,"acks":2,\
                "producerId":4000000,"producerEpoch":0,"sequence":%d}\
                """
                        .formatted(topic.name(), sequence));
    }

    @Test
    void uncleanElectionLosesNothingThatWasUploaded() throws Exception {
        cluster.process(2);
        cluster.process(3);
        TieredTopic topic =
                TieredTopic.with(
                        cluster.admin,
                        "unclean",
                        List.of(2, 3),
                        Map.of(
                                "remote.storage.enable",
                                "true",
                                UNCLEAN,
                                "true",
                                "min.insync.replicas",
                                "1"));
        try (Numbered records = new Numbered(cluster.addresses(), topic)) {
            records.write(100);
            topic.awaitInSync(2);
            cluster.broker(3).kill9();
            long uploaded = records.write(300);
            topic.awaitUploaded();
            cluster.broker(2).kill9();
            cluster.broker(3).start();

            records.write(100);
            assertThat(topic.localStart()).isEqualTo(uploaded);
            records.verify();

            cluster.broker(2).start();
            topic.awaitInSync(2);
            cluster.reassign(topic, List.of(2));
            records.write(100);
            topic.awaitUploaded();
            records.verify();
        }
    }

    @Test
    void formerLeaderSavesTheRecordsThatAnUncleanElectionLost() throws Exception {
        cluster.process(3);
        TieredTopic topic =
                TieredTopic.create(
                        cluster.admin,
                        "diverged",
                        List.of(2, 3),
                        Map.of(
                                UNCLEAN,
                                "true",
                                "min.insync.replicas",
                                "1",
                                "remote.storage.enable",
                                "false"));
        Numbered.write(cluster.addresses(), topic, 100);
        topic.awaitInSync(2);
        cluster.broker(3).kill9();
        Numbered.write(cluster.addresses(), topic, 30);
        cluster.broker(2).stop();
        cluster.broker(3).start();
        topic.set(Map.of("remote.storage.enable", "true"));
        topic.awaitOnlyRemote(Numbered.write(cluster.addresses(), topic, 300));

        cluster.broker(2).start();
        topic.awaitInSync(2);

        assertThat(BrokerMetrics.of(cluster.broker(2), "mlog_lost_records")).isEqualTo(30);
        assertThat(cluster.broker(2).dataDir().resolve("diverged-0/00000000000000000100-cut-1.log"))
                .isNotEmptyFile();
    }

    /** After a leader change, a consumer checks its position against the end of its last epoch. */
    @Test
    void consumerInAnOldLeaderEpochContinuesOnANewReplica() throws Exception {
        TieredTopic topic = TieredTopic.create(cluster.admin, "epochs", List.of(1), Map.of());
        Map<String, Object> wouldSkip =
                Map.of(
                        "auto.offset.reset",
                        "latest",
                        "max.poll.records",
                        1,
                        "max.partition.fetch.bytes",
                        1);
        try (Numbered records = new Numbered(cluster.addresses(), topic);
                var consumer = Reading.consumer(cluster.addresses(), topic, 0, wouldSkip)) {
            topic.awaitOnlyRemote(records.write(300));
            Numbered.verify(consumer, 0, 10);
            long position = 10;
            for (int leader : List.of(2, 3, 1)) {
                cluster.reassign(topic, List.of(leader));
                Numbered.verify(consumer, position, position + 90);
                position += 90;
                topic.awaitOnlyRemote(records.write(10));
            }
            Numbered.verify(consumer, position, records.end());
        }
    }

    @Test
    void followerServesRemoteRecordsToItsRack() throws Exception {
        TieredTopic topic = TieredTopic.create(cluster.admin, "racks", List.of(1, 2), Map.of());
        long end = Numbered.write(cluster.addresses(), topic, 300);
        topic.awaitOnlyRemote(end);
        var partition = topic.describe();
        Node follower =
                partition.replicas().stream()
                        .filter(node -> !node.equals(partition.leader()))
                        .findFirst()
                        .orElseThrow();
        // Until then, the follower also downloads records to verify them.
        awaitEmptyDisk(topic, follower.id());
        double before =
                BrokerMetrics.of(cluster.broker(follower.id()), "mlog_remote_downloaded_bytes");
        topic.await(
                "the follower has downloaded records",
                () -> {
                    try (var consumer =
                            Reading.consumer(
                                    cluster.addresses(),
                                    topic,
                                    0,
                                    Map.of("client.rack", follower.rack()))) {
                        Numbered.verify(consumer, 0, end);
                    }
                    return BrokerMetrics.of(
                                    cluster.broker(follower.id()), "mlog_remote_downloaded_bytes")
                            > before + (1 << 20);
                });
    }

    @Test
    void aCorruptObjectIsReplacedBeforeAnyReplicaDeletesItsRecords() throws Exception {
        TieredTopic topic =
                TieredTopic.with(
                        cluster.admin,
                        "flipped",
                        TieredCluster.ALL,
                        Map.of("remote.storage.enable", "true"));
        Numbered.write(cluster.addresses(), topic, 600);
        topic.awaitUploaded();
        for (Path object : cluster.store.objects(topic, ".data")) {
            try (FileChannel file = FileChannel.open(object, StandardOpenOption.WRITE)) {
                file.write(ByteBuffer.wrap("corrupt".getBytes(UTF_8)), 100);
            } catch (NoSuchFileException _) {
                // The collector has deleted an object that was merged into another.
            }
        }

        topic.set(Map.of("local.retention.ms", "1"));

        TieredCluster.ALL.forEach(id -> awaitEmptyDisk(topic, id));
        Numbered.verify(cluster.addresses(), topic, 0, 600);
    }

    @Test
    void aManifestThatNoBrokerHasIsRebuiltFromTheDataObjects() throws Exception {
        BrokerProcess broker = cluster.process(3);
        TieredTopic topic = TieredTopic.create(cluster.admin, "unlisted", List.of(3), Map.of());
        topic.awaitOnlyRemote(Numbered.write(cluster.addresses(), topic, 300));
        broker.kill9();
        for (Path manifest : cluster.store.objects(topic, ".manifest")) {
            Files.deleteIfExists(manifest);
        }

        broker.start();

        topic.awaitOnlyRemote(Numbered.write(cluster.addresses(), topic, 100));
        Numbered.verify(cluster.addresses(), topic, 0, 400);
    }

    private static void awaitEmptyDisk(TieredTopic topic, int id) {
        Path directory = cluster.broker(id).dataDir().resolve(topic.name() + "-0");
        topic.await(
                "broker " + id + " has no local records",
                () ->
                        Folders.files(directory.getParent()).stream()
                                .filter(file -> file.startsWith(directory))
                                .filter(file -> file.toString().endsWith(".log"))
                                .allMatch(file -> file.toFile().length() == 0));
    }

    @Test
    void wipedOnlyReplicaContinuesAfterTheRemoteLog() throws Exception {
        cluster.process(3);
        TieredTopic topic =
                TieredTopic.create(cluster.admin, "wiped", List.of(3), Map.of(UNCLEAN, "true"));
        try (Numbered records = new Numbered(cluster.addresses(), topic)) {
            records.write(300);
            topic.awaitUploaded();
            cluster.wipe(3);
            topic.awaitOnlyRemote(records.write(100));
            records.verify();
        }
    }

    @Test
    void backupOfACompactedTopicIsRewrittenAndKeepsDeletedKeysDeleted() throws Exception {
        cluster.process(2);
        TieredTopic topic =
                TieredTopic.with(
                        cluster.admin,
                        "compacted",
                        List.of(2),
                        Map.of(
                                "remote.storage.enable",
                                "true",
                                UNCLEAN,
                                "true",
                                "cleanup.policy",
                                "compact",
                                "segment.ms",
                                "200",
                                "delete.retention.ms",
                                "1",
                                "min.cleanable.dirty.ratio",
                                "0.01",
                                "max.compaction.lag.ms",
                                "200"));
        Map<String, Integer> expected = new HashMap<>();
        try (var producer = KafkaClients.producer(cluster.addresses(), Map.of())) {
            for (int update = 0; update < 1000; update++) {
                byte[] value = Numbered.value(update);
                producer.send(
                        new ProducerRecord<>(
                                topic.name(), ("key-" + update % 20).getBytes(UTF_8), value));
                expected.put("key-" + update % 20, Arrays.hashCode(value));
            }
            producer.flush();
            topic.awaitUploaded();
            topic.await("the backup is rewritten", () -> cluster.store.dataBytes(topic) < 2 << 20);

            // The backup is now too small to be rewritten, so it needs the tombstones.
            for (int key = 0; key < 10; key++) {
                producer.send(
                                new ProducerRecord<>(
                                        topic.name(), ("key-" + key).getBytes(UTF_8), null))
                        .get();
                expected.remove("key-" + key);
            }
        }
        topic.await(
                "the tombstones are compacted away",
                () ->
                        Reading.lines(cluster.addresses(), topic, topic.start(), Map.of()).size()
                                == 10);
        topic.awaitUploaded();
        long end = topic.end();

        cluster.wipe(2);
        topic.await("it is rebuilt", () -> topic.end() == end);
        Map<String, Integer> table = new HashMap<>();
        KafkaClients.readRecords(
                cluster.addresses(),
                topic.name(),
                record ->
                        table.compute(
                                new String(record.key(), UTF_8),
                                (_, _) ->
                                        record.value() == null
                                                ? null
                                                : Arrays.hashCode(record.value())));
        assertThat(table).isEqualTo(expected);
    }
}
