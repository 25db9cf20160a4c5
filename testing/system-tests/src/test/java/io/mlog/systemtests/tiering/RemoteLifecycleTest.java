package io.mlog.systemtests.tiering;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.KafkaClients;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** When records enter the remote store, and when their objects leave it. */
@Timeout(180)
class RemoteLifecycleTest {
    /** A little more than a segment. */
    private static final int PER_OBJECT = Numbered.PER_MIB + 16;

    private static BrokerProcess broker;
    private static Admin admin;
    private static StoreDirectory store;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        store = StoreDirectory.in(directory);
        broker = BrokerProcess.in(directory.resolve("data")).flag(store.flags()).inJvm();
        broker.start();
        admin = KafkaClients.admin(broker.address());
    }

    @AfterAll
    static void stop() {
        admin.close();
        broker.close();
    }

    /**
     * A topic with at least three objects. Those that have left the local disk are never merged.
     */
    private static TieredTopic filled(String name) throws Exception {
        TieredTopic topic = TieredTopic.create(admin, name, List.of(1), Map.of());
        try (Numbered records = new Numbered(broker.address(), topic)) {
            for (int i = 0; i < 3; i++) {
                topic.awaitOnlyRemote(records.write(PER_OBJECT));
            }
        }
        return topic;
    }

    @Test
    void quietPartitionIsUploadedWithoutRollingItsSegment() throws Exception {
        TieredTopic topic =
                TieredTopic.with(
                        admin, "quiet", List.of(1), Map.of("remote.storage.enable", "true"));
        Numbered.write(broker.address(), topic, 1);
        topic.awaitUploaded();
        assertThat(store.dataBytes(topic)).isGreaterThan(Numbered.RECORD_BYTES);
        assertThat(topic.localStart()).isZero();
    }

    @Test
    void retentionByTimeRemovesTheObjects() throws Exception {
        TieredTopic topic = filled("by-time");
        topic.set(Map.of("retention.ms", "1"));
        topic.await("its records are removed", () -> topic.start() == 3 * PER_OBJECT);
        assertThat(store.dataBytes(topic)).as("kept for an undeletion").isGreaterThan(3 << 20);
        StoreDirectory.discard(broker.address(), topic.name());
        topic.await("its objects are deleted", () -> store.dataBytes(topic) == 0);

        topic.set(Map.of("retention.ms", "-1"));
        long end = Numbered.write(broker.address(), topic, 5);
        topic.awaitOnlyRemote(end);
        Numbered.verify(broker.address(), topic, 3 * PER_OBJECT, end);
    }

    @Test
    void retentionBySizeRemovesTheOldestObjects() throws Exception {
        TieredTopic topic = filled("by-size");
        topic.set(Map.of("retention.bytes", Integer.toString(1 << 20)));
        StoreDirectory.discard(broker.address(), topic.name());
        topic.await("its oldest objects are deleted", () -> store.dataBytes(topic) < 2 << 20);
        assertThat(topic.start()).isBetween(1L, 3L * PER_OBJECT - Numbered.PER_MIB);
        Numbered.verify(broker.address(), topic, topic.start(), 3 * PER_OBJECT);
    }

    @Test
    void deleteRecordsHidesRecordsAtOnceAndThenRemovesTheirObjects() throws Exception {
        TieredTopic topic = filled("deleted-records");
        long start = 2 * PER_OBJECT + 3;
        Numbered.verify(broker.address(), topic, 0, start);
        admin.deleteRecords(Map.of(topic.partition(), RecordsToDelete.beforeOffset(start)))
                .all()
                .get();

        assertThat(topic.start()).isEqualTo(start);
        assertThat(topic.offset(OffsetSpec.forTimestamp(0))).isEqualTo(start);
        assertThatThrownBy(() -> Numbered.verify(broker.address(), topic, start - 1, start))
                .isInstanceOf(OffsetOutOfRangeException.class);
        topic.await("its oldest objects are deleted", () -> store.dataBytes(topic) < 2 << 20);
        Numbered.verify(broker.address(), topic, start, 3 * PER_OBJECT);
    }

    @Test
    void topicDeletionRemovesTheObjectsButNotThoseOfItsSuccessor() throws Exception {
        TieredTopic deleted = filled("recreated");
        assertThat(store.dataBytes(deleted)).isPositive();
        admin.deleteTopics(List.of(deleted.name())).all().get();
        TieredTopic successor = filled("recreated");
        StoreDirectory.discard(broker.address(), deleted.name());
        deleted.await("its objects are deleted", () -> store.objects(deleted, "").isEmpty());
        Numbered.verify(broker.address(), successor, 0, 3 * PER_OBJECT);
    }

    @Test
    void orphanIsCollectedAndAForeignFileIsNot() throws Exception {
        TieredTopic topic = TieredTopic.create(admin, "orphaned", List.of(1), Map.of());
        topic.awaitOnlyRemote(Numbered.write(broker.address(), topic, 1));
        Path object = store.objects(topic, ".data").getFirst();
        Path orphan =
                object.resolveSibling(
                        object.getFileName()
                                .toString()
                                .replaceFirst("-\\p{XDigit}{16}-", "-0123456789abcdef-"));
        Files.copy(object, orphan);
        Path foreign = Files.writeString(object.resolveSibling("notes.txt"), "of an operator");

        topic.awaitOnlyRemote(Numbered.write(broker.address(), topic, 1));
        topic.await("the orphan is deleted", () -> !Files.exists(orphan));
        assertThat(foreign).exists();
        Numbered.verify(broker.address(), topic, 0, 2);
    }

    @Test
    void killedBrokerServesAndContinuesItsRemoteLog() throws Exception {
        broker.asProcess();
        TieredTopic topic = filled("killed");
        try (Numbered records = new Numbered(broker.address(), topic)) {
            records.write(PER_OBJECT);
            broker.kill9();
            broker.inJvm().start();
            topic.awaitOnlyRemote(records.write(PER_OBJECT));
            records.verify();
        }
    }
}
