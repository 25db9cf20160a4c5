package io.mlog.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.producer.SavedProducer;
import io.mlog.fixtures.LogLines;
import io.mlog.fixtures.ManualTimer;
import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** R14 on real logs: a leader that is behind the remote store stops or crashes in its rebuild. */
@Tag("long")
class RebuildingLeaderTest {
    private static final long PRODUCER = 7;
    private static final int REMOTE_END = 6;

    /**
     * A log to be rebuilt. The remote log has offsets 3 to 5.
     *
     * @param compacted whether the remote log is downloaded
     * @param records how many records of an earlier leader epoch the local log has
     * @param perSegment how many of them are in each segment
     */
    record Before(boolean compacted, int records, int perSegment) {}

    static Stream<Before> logs() {
        return Stream.of(false, true)
                .flatMap(compacted ->
                        Stream.of(
                                new Before(compacted, 0, 1),
                                new Before(compacted, 4, 2),
                                new Before(compacted, 9, 99),
                                new Before(compacted, 9, 6),
                                new Before(compacted, 9, 7),
                                new Before(compacted, 9, 2)));
    }

    @Test
    void aCompactedLogStaysWhileItsBackupIsIncomplete() {
        FakeRemoteTier tier = new FakeRemoteTier();
        tier.missingFrom = 5;
        try (Node node = elected(new Before(true, 4, 2), tier)) {
            tier.work();

            assertThat(node.log()).containsExactly("0=old", "1=old", "2=old", "3=old");
        }
    }

    @Test
    void aCompactedLogStaysWhileItsBackupIsCorrupt() {
        FakeRemoteTier tier = new FakeRemoteTier();
        tier.corruptAt = 5;
        try (Node node = elected(new Before(true, 4, 2), tier)) {
            tier.work();

            assertThat(node.log()).containsExactly("0=old", "1=old", "2=old", "3=old");
        }
    }

    @Test
    void localRecordsSurviveABackupThatFailsAfterItsCheck() throws IOException {
        FakeRemoteTier tier = new FakeRemoteTier();
        try (Node node = electedWithoutLastRecord(tier)) {
            ByteBuffer third = Node.bytes(node.partition.log().read(2, 1, 3, true));
            tier.intactDownloads = 1;
            tier.corruptAt = 2;

            tier.work();
            node.partition.log().flush();

            assertThat(node.log()).containsExactly("0=a", "1=b");
            assertThat(keptAfterCleanup(node)).containsExactly(third);
            node.crash(Crash.POWER);
            assertThat(keptAfterCleanup(node)).contains(third);
        }
    }

    @Test
    void noOldSegmentRemainsAfterARepeatedDownloadSucceeds() throws IOException {
        FakeRemoteTier tier = new FakeRemoteTier();
        try (Node node = electedWithoutLastRecord(tier)) {
            tier.intactDownloads = 1;
            tier.corruptAt = 2;
            tier.work();
            assertThat(keptAfterCleanup(node)).isNotEmpty();

            tier.corruptAt = -1;
            node.time.pass(1000);
            tier.work();

            assertThat(node.log()).containsExactly("0=a", "1=b", "2=c", "3=d");
            assertThat(keptAfterCleanup(node)).isEmpty();
        }
    }

    @Test
    void repeatedlyFailingDownloadsLeaveNoFurtherCopies() throws IOException {
        FakeRemoteTier tier = new FakeRemoteTier();
        try (Node node = electedWithoutLastRecord(tier)) {
            tier.corruptAt = 2;
            for (int attempt = 0; attempt < 5; attempt++) {
                tier.intactDownloads = 1;
                node.time.pass(1000);
                tier.work();

                assertThat(node.savedFiles()).as("the three original segments").hasSize(3);
            }
            assertThat(node.log()).containsExactly("0=a", "1=b", "2=c", "3=d");
        }
    }

    /** The backup has four records. The compacted log has the first three, one in each segment. */
    private static Node electedWithoutLastRecord(FakeRemoteTier tier) {
        Node node = new Node(1, new ManualTimer(), tier);
        node.compacted(true);
        try (Node other = new Node(2, node.time)) {
            other.image(2, 2, 2, 1, 2);
            Stream.of("a", "b", "c", "d").forEach(value -> other.produce(Acks.LEADER, value));
            for (int offset = 0; offset < 3; offset++) {
                ByteBuffer batch = Node.bytes(other.partition.log().read(offset, 1, 3, true));
                node.partition.log().appendAsFollower(batch, node.time.millis());
                node.partition.log().roll();
            }
            node.partition.log().flush();
            tier.upload(other, 4);
        }
        return node.image(1, 3, 3, 1, 1);
    }

    private static List<ByteBuffer> keptAfterCleanup(Node node) throws IOException {
        node.partition.maintenance().clean();
        return node.savedFiles();
    }

    @ParameterizedTest
    @MethodSource("logs")
    void allRemoteRecordsAreCommittedAfterTheRebuild(Before before) {
        FakeRemoteTier tier = new FakeRemoteTier();
        try (Node node = elected(before, tier)) {
            tier.work();
            node.image(1, 4, 4, 2, 1);

            assertThat(node.partition.leadsNow()).isTrue();
            assertThat(node.hw()).as("below min.insync.replicas").isEqualTo(REMOTE_END);
        }
    }

    @Test
    void recordsThatTheStoreLacksAreSavedBeforeTheRebuild() {
        FakeRemoteTier tier = new FakeRemoteTier();
        tier.missingFrom = 3;
        try (Node node = elected(new Before(false, 4, 2), tier);
                LogLines lines = LogLines.of(Partition.class)) {
            tier.work();

            assertThat(lines.has("from offset 3 on", "are set aside in")).isTrue();
            assertThat(node.logEnd()).isEqualTo(REMOTE_END);
        }
    }

    @Test
    void aShutdownWaitsForTheLogChangeInProgress() throws InterruptedException {
        assertWaitsForTheLogChange(node -> {
            node.partition.stop(ErrorCode.NOT_READY, "stopping");
            node.partition.awaitLogChange();
        });
    }

    @Test
    void aDeletionWaitsForTheLogChangeInProgress() throws InterruptedException {
        assertWaitsForTheLogChange(node -> node.hosted.remove(node.partition));
    }

    private static void assertWaitsForTheLogChange(Consumer<Node> stop)
            throws InterruptedException {
        FakeRemoteTier tier = new FakeRemoteTier();
        try (Node node = elected(new Before(true, 0, 1), tier)) {
            Thread stopping = new Thread(() -> stop.accept(node));
            AtomicBoolean waited = new AtomicBoolean();
            node.disk
                    .faults()
                    .duringForce(() -> {
                        if (stopping.getState() == Thread.State.NEW) {
                            stopping.start();
                        }
                        waited.set(blocks(stopping));
                    });

            tier.work();
            stopping.join();

            assertThat(waited).isTrue();
            assertThat(node.log()).as("no further step begins").containsExactly("3=new");
            node.disk.faults().duringForce(() -> {});
        }
    }

    /** Returns when the thread has ended or is parked. */
    private static boolean blocks(Thread thread) {
        while (thread.isAlive() && thread.getState() != Thread.State.WAITING) {
            Thread.onSpinWait();
        }
        return thread.isAlive();
    }

    @ParameterizedTest
    @EnumSource(Crash.class)
    void theOldHighWatermarkDoesNotApplyToTheRebuiltLog(Crash crash) {
        FakeRemoteTier tier = new FakeRemoteTier();
        try (Node node = elected(new Before(false, 9, 99), tier)) {
            tier.work();
            node.image(1, 4, 4, 1, 1, 2);
            node.produce(Acks.LEADER, "not committed");
            node.flush();

            node.crash(crash);

            assertThat(node.logEnd()).isEqualTo(REMOTE_END + 1);
            assertThat(node.hw()).isEqualTo(REMOTE_END);
            assertThat(node.promised()).isLessThanOrEqualTo(node.logEnd());
        }
    }

    @ParameterizedTest
    @MethodSource("logs")
    void aCrashAtAnyStepLeavesALogThatIsRebuiltAgain(Before before) {
        for (Crash crash : Crash.values()) {
            int changes = 0;
            while (crashesAfter(changes, before, crash)) {
                changes++;
            }
            assertThat(changes).isGreaterThan(5);
        }
    }

    /** Returns whether the rebuild needed more than that many changes of the disk. */
    private static boolean crashesAfter(int changes, Before before, Crash crash) {
        FakeRemoteTier tier = new FakeRemoteTier();
        String when = crash + " crash after " + changes + " changes";
        try (Node node = elected(before, tier)) {
            node.disk.faults().breakAfterChanges(changes);
            tier.work();
            boolean interrupted = node.disk.faults().hasBroken();
            node.disk.faults().breakAfterChanges(Long.MAX_VALUE);
            node.crash(crash);
            assertThat(node.partition.log().corruptions()).as(when).isEmpty();
            assertThat(node.promised()).as(when).isLessThanOrEqualTo(node.logEnd());

            node.image(1, 4, 4, 1, 1);
            tier.work();
            node.image(1, 5, 5, 1, 1);

            assertThat(node.partition.leadsNow()).as(when).isTrue();
            assertThat(node.logEnd()).as(when).isEqualTo(REMOTE_END);
            assertThat(node.log())
                    .as(when)
                    .isEqualTo(before.compacted ? List.of("3=new", "4=new", "5=new") : List.of());
            assertThat(node.partition.producers(10))
                    .as(when)
                    .extracting(SavedProducer::producerId)
                    .containsExactly(PRODUCER);
            return interrupted;
        }
    }

    /**
     * Broker 1 commits records in epoch 1. Broker 2 is elected without them and uploads its own in
     * epoch 2. Broker 1 is elected in epoch 3, and its rebuild waits for {@link
     * FakeRemoteTier#work}.
     */
    private static Node elected(Before before, FakeRemoteTier tier) {
        ManualTimer time = new ManualTimer();
        Node node = new Node(1, time, tier);
        node.compacted(before.compacted);
        node.image(1, 1, 1, 1, 1);
        for (int offset = 0; offset < before.records; offset++) {
            if (offset % before.perSegment == 0) {
                node.partition.log().roll();
            }
            node.partition.log().append(PartitionFixture.batch("old"), 1, time.millis());
        }
        node.partition.maintenance().flush();
        node.checkpoint();
        assertThat(node.hw()).isEqualTo(before.records);
        try (Node other = new Node(2, time)) {
            other.image(2, 2, 2, 1, 2);
            for (int sequence = 0; sequence < REMOTE_END; sequence++) {
                other.produce(Acks.LEADER, PartitionFixture.batch(PRODUCER, 0, sequence, "new"));
            }
            tier.upload(other, REMOTE_END);
            tier.deleteBefore(3);
        }
        return node.image(1, 3, 3, 1, 1);
    }
}
