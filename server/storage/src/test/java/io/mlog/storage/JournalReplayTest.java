package io.mlog.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.storage.journal.JournalRound;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.log.ProducerState;
import io.mlog.storage.log.RetentionLimits;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The replay of the journal agrees with everything that changes a log. */
class JournalReplayTest {
    private static final TopicPartition OTHER = new TopicPartition("other", 0);

    @Test
    void truncatedRecordsAreNotReplayed() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            journaled.produce(6);

            journaled.disk.log.truncateTo(2);
            assertThat(journaled.disk.log.flushedOffset()).isEqualTo(2);
            List<String> expected = Disk.expected(0, 2);
            expected.add(journaled.appendLarge());

            assertThat(journaled.after(Crash.POWER)).isEqualTo(expected);
            assertThat(journaled.disk.directory.guaranteedOffset(Disk.ORDERS, Disk.ORDERS_ID))
                    .isLessThanOrEqualTo(3);
        }
    }

    @Test
    void recordsAfterATruncationAreReplayed() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            journaled.produce(6);
            journaled.disk.log.truncateTo(2);

            assertThat(journaled.produce(2)).isEqualTo(2);

            assertThat(journaled.after(Crash.POWER)).isEqualTo(Disk.expected(0, 4));
        }
    }

    @Test
    void aRoundThatBeganBeforeATruncationMakesNothingDurable() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            PartitionLog log = journaled.disk.log;
            journaled.disk.appendMany(6);
            JournalRound round = Objects.requireNonNull(journaled.journal().begin(1));
            Runnable ending = Objects.requireNonNull(log.addTo(round, () -> {}));

            log.truncateTo(2);
            journaled.disk.append(1, "not flushed");
            assertThat(log.addTo(round, () -> {})).as("its entry would be discarded").isNull();
            assertThat(round.write() && round.fsync()).isTrue();
            ending.run();

            assertThat(log.flushedOffset()).isEqualTo(2);
            assertThat(journaled.after(Crash.POWER)).isEqualTo(Disk.expected(0, 2));
        }
    }

    @Test
    void aTruncationAfterAReplayDiscardsTheInheritedEntries() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            journaled.produce(6);
            journaled.disk.crash(Crash.POWER);

            journaled.disk.log.truncateTo(2);

            assertThat(journaled.after(Crash.POWER)).isEqualTo(Disk.expected(0, 2));
        }
    }

    @Test
    void aDiscardingThatACrashInterruptedIsMadeDurableBeforeItIsReliedOn() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            Disk disk = journaled.disk;
            journaled.produce(6);
            disk.faults().failForces(JournaledDisk.JOURNAL::equals);
            assertThatThrownBy(() -> disk.log.truncateTo(2)).isInstanceOf(MlogException.class);
            disk.faults().failForces(file -> false);
            disk.crash(Crash.PROCESS);

            disk.log.truncateTo(2);

            assertThat(journaled.after(Crash.POWER)).isEqualTo(Disk.expected(0, 2));
        }
    }

    @Test
    void aTruncationOnAFullDiskChangesNothing() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            Disk disk = journaled.disk;
            journaled.produce(6);
            disk.log.flush();
            disk.faults().capacityBytes(disk.store.usedBytes());

            assertThatThrownBy(() -> disk.log.truncateTo(2))
                    .isInstanceOfSatisfying(
                            MlogException.class,
                            e -> assertThat(e.code()).isEqualTo(ErrorCode.DISK_FULL));
            assertThat(disk.readAll()).isEqualTo(Disk.expected(0, 6));

            disk.faults().capacityBytes(Long.MAX_VALUE);
            disk.log.truncateTo(2);
            assertThat(journaled.after(Crash.POWER)).isEqualTo(Disk.expected(0, 2));
        }
    }

    @Test
    void aReplicaThatIsCopiedAgainGetsNoOldRecords() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            journaled.produce(6);

            journaled.disk.log.restartAt(0);
            String copied = journaled.appendLarge();

            assertThat(journaled.after(Crash.POWER)).containsExactly(copied);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPartitionThatIsDeletedAndCreatedAgainGetsNoOldRecords(boolean sameTopicId)
            throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            Disk disk = journaled.disk;
            journaled.produce(6);

            disk.directory.deleteLog(disk.log);
            TopicId id = sameTopicId ? Disk.ORDERS_ID : new TopicId(9, 9);
            disk.log = disk.directory.createLog(Disk.ORDERS, id, disk.config, ProducerState.NONE);
            assertThat(journaled.produce(1)).isEqualTo(1);

            assertThat(journaled.after(Crash.POWER)).isEqualTo(Disk.expected(0, 1));
            journaled.maintain();
            assertThat(journaled.format()).as("nothing keeps the journal").isEqualTo(1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplicaThatIsMovedAwayAndBackDoesNotInheritItsRecoveryPoint(boolean checkpointBetween)
            throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            Disk disk = journaled.disk;
            journaled.produce(6);
            disk.log.flush();
            disk.checkpoint();

            disk.directory.deleteLog(disk.log);
            if (checkpointBetween) {
                disk.directory.writeCheckpoints(Map.of());
            }
            disk.log =
                    disk.directory.createLog(
                            Disk.ORDERS, Disk.ORDERS_ID, disk.config, ProducerState.NONE);
            assertThat(journaled.produce(8)).isEqualTo(8);

            assertThat(journaled.after(Crash.POWER)).isEqualTo(Disk.expected(0, 8));
        }
    }

    @Test
    void aDeletedLogDoesNotKeepItsJournalSpace() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            Disk disk = journaled.disk;
            PartitionLog other =
                    disk.directory.createLog(
                            OTHER, Disk.ORDERS_ID, disk.config, ProducerState.NONE);
            other.append(Batches.batch(disk.nowMs.get(), "v"), 0, disk.nowMs.get());
            assertThat(journaled.flush(other)).isTrue();

            disk.directory.deleteLog(other);

            assertThat(journaled.produce(100)).isEqualTo(100);
        }
    }

    @ParameterizedTest
    @EnumSource(Crash.class)
    void recordsInManySegmentsSurvive(Crash crash) throws IOException {
        try (JournaledDisk journaled = new JournaledDisk(Disk.small())) {
            assertThat(journaled.produce(45)).isBetween(35, 44);

            assertThat(journaled.after(crash)).isEqualTo(Disk.expected(0, 45));
        }
    }

    @ParameterizedTest
    @EnumSource(Crash.class)
    void aSegmentThatRetentionDroppedBeforeItsFsyncIsNotCorruption(Crash crash) throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            Disk disk = journaled.disk;
            journaled.produce(3);
            disk.nowMs.addAndGet(10);

            assertThat(disk.log.deleteExpired(new RetentionLimits(1, -1, 3), disk.nowMs.get(), 0))
                    .isEqualTo(1);
            journaled.produce(2);

            assertThat(journaled.after(crash)).isEqualTo(Disk.expected(3, 5));
            assertThat(disk.report.damages()).isEmpty();
        }
    }

    @Test
    void deletedRecordsStayDeleted() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            journaled.produce(5);

            journaled.disk.log.advanceLogStart(3);
            journaled.disk.log.lifecycle().saveLogStart();
            journaled.produce(2);

            assertThat(journaled.after(Crash.POWER)).isEqualTo(Disk.expected(3, 7));
        }
    }

    @Test
    void nothingIsReplayedIntoACompactedSegmentEvenWithoutRecoveryPoints() throws IOException {
        try (KeyedDisk keyed = KeyedDisk.small()) {
            JournaledDisk journaled = new JournaledDisk(keyed.disk, 1 << 20);
            for (int i = 0; i < 30; i++) {
                keyed.append("k" + i % 3 + "=v" + i);
                journaled.flush(keyed.disk.log);
            }
            keyed.rollAndFlush();
            keyed.compact();
            List<KeyedDisk.Keyed> compacted = keyed.read();
            assertThat(compacted).hasSize(3);

            keyed.disk.store.delete(Disk.ROOT.resolve(Checkpoints.RECOVERY_POINTS));
            keyed.disk.crash(Crash.PROCESS);

            assertThat(keyed.disk.report.damages()).isEmpty();
            assertThat(keyed.read()).isEqualTo(compacted);
        }
    }
}
