package io.mlog.systemtests.tiering;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.ConsumedRecord;
import io.mlog.client.KeyClient;
import io.mlog.fixtures.Await;
import io.mlog.model.MlogException;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Folders;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.restore.BackupStore;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Lookups by key stay correct while a topic's records move between disks, stores and clusters. */
@Timeout(300)
class TravelingIndexTest {
    private static final String TOPIC = "accounts";
    private static final int KEYS = 20;

    /** The offset of each key's last committed record. */
    private final Map<String, Long> expected = new HashMap<>();

    @TempDir private Path directory;

    @Test
    void throughTieringReassignmentUndeletionALinkAndARestore() throws Exception {
        Path store;
        try (TieredCluster cluster = TieredCluster.start(directory);
                TestBroker standby = TestBroker.in(directory.resolve("standby"))) {
            store = cluster.store.root();
            String addresses = cluster.addresses();
            TieredTopic topic = TieredTopic.create(cluster.admin, TOPIC, List.of(1, 2), Map.of());
            topic.awaitOnlyRemote(write(addresses, KEYS));
            topic.set(Map.of("key.partitioner", "murmur2", "key.index", "true"));
            assertLookups(addresses);

            write(addresses, KEYS / 2);
            cluster.reassign(topic, List.of(3));
            assertLookups(addresses);

            mlog(addresses, "topic", "delete", TOPIC, "--yes").ok();
            mlog(addresses, "topic", "undelete", TOPIC).ok();
            write(addresses, KEYS / 4);
            assertLookups(addresses);

            standby.start();
            mlog(standby.address(), "link", "create", "copy", "--from", addresses).ok();
            Await.until(
                    TieredTopic.LIMIT,
                    "the link has copied the last key",
                    () -> hasLastKey(standby.address()));
            assertLookups(standby.address());
            mlog(addresses, "cluster", "backup").ok();
        }
        try (TestBroker restored = TestBroker.in(directory.resolve("restored"))) {
            restored.start("--remote-store", "file://" + store);
            BackupStore.restore(restored.address(), "file://" + store, "--yes").ok();
            write(restored.address(), 1);
            assertLookups(restored.address());
            restored.stop();

            assertThat(Folders.files(restored.dataDir().resolve(TOPIC + "-0")))
                    .anyMatch(file -> file.toString().endsWith(".keyidx"));
            Launch verify = Launch.bin("mlog", "verify", restored.dataDir().toString());
            Commands.run(TieredTopic.LIMIT, verify).ok();
        }
    }

    /** Commits a record for the first keys, and aborts another one. Returns the last offset. */
    private long write(String addresses, int keys) throws Exception {
        try (var producer = KafkaClients.producer(addresses, Map.of("transactional.id", "till"))) {
            producer.initTransactions();
            producer.beginTransaction();
            long last = 0;
            for (int i = keys - 1; i >= 0; i--) {
                last = send(producer, "k" + i).get().offset();
                expected.put("k" + i, last);
            }
            producer.commitTransaction();
            producer.beginTransaction();
            send(producer, "k0").get();
            producer.abortTransaction();
            return last;
        }
    }

    private static Future<RecordMetadata> send(KafkaProducer<byte[], byte[]> producer, String key) {
        return producer.send(new ProducerRecord<>(TOPIC, key.getBytes(UTF_8), new byte[100]));
    }

    private boolean hasLastKey(String addresses) {
        try (KeyClient keys = KeyClient.connect(addresses)) {
            return keys.latest(TOPIC, "k0")
                    .filter(record -> record.offset() == expected.get("k0"))
                    .isPresent();
        } catch (MlogException notCopiedYet) {
            return false;
        }
    }

    /** The client repeats a lookup while the index is incomplete. */
    private void assertLookups(String addresses) {
        try (KeyClient keys = KeyClient.connect(addresses)) {
            expected.forEach((key, offset) ->
                    assertThat(keys.latest(TOPIC, key).map(ConsumedRecord::offset))
                            .as(key)
                            .hasValue(offset));
            assertThat(keys.latest(TOPIC, "unknown")).isEmpty();
            assertThat(keys.currentValues(TOPIC).map(ConsumedRecord::offset))
                    .containsExactlyInAnyOrderElementsOf(expected.values());
        }
    }

    private static Ran mlog(String addresses, String... words) throws Exception {
        return Commands.run(TieredTopic.LIMIT, Launch.bin("mlog", words).with("-b", addresses));
    }
}
