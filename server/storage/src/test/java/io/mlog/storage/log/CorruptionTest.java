package io.mlog.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.storage.Batches;
import io.mlog.storage.Disk;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.segment.IndexEntries;
import io.mlog.storage.segment.LogConfig;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CorruptionTest {
    /** Offsets of the records in the closed segment whose bytes are flipped. */
    private static final int RECORDS = 10;

    @Test
    void noFlippedByteAnywhereInAClosedSegmentReachesAConsumerAfterARestart() throws IOException {
        int size = closedSegmentBytes();
        for (int position = 0; position < size; position++) {
            try (Disk disk = closedSegment()) {
                disk.stopCleanly();
                disk.store.flipBit(disk.segment(0), position, position % 8);
                disk.reopen();

                assertDamagedAt(disk, position * RECORDS / size, "byte " + position);
            }
        }
    }

    @Test
    void noFlippedBitInATimeIndexMakesRetentionDeleteRecordsEarly() throws IOException {
        Path index = new SegmentFiles(Disk.LOG_DIR, 0).timeIndex();
        for (int records : new int[] {1, 3}) {
            for (int bit = 0; bit < 8 * IndexEntries.TIME_INDEX_BYTES * records; bit++) {
                try (Disk disk = stoppedWithOneRecordAnHour(records)) {
                    disk.store.flipBit(index, bit / 8, bit % 8);
                    disk.reopen();

                    assertExpiresOnTime(disk, "bit " + bit + " with " + records + " records");
                }
            }
        }
    }

    @Test
    void theRecordsAfterACorruptHeaderDoNotExpireWithThoseBeforeIt() throws IOException {
        try (Disk disk = stoppedWithOneRecordAnHour(3)) {
            disk.store.flipBit(disk.segment(0), disk.sizeOf(disk.segment(0)) / 3, 0);
            disk.store.delete(new SegmentFiles(Disk.LOG_DIR, 0).timeIndex());
            disk.reopen();

            assertExpiresOnTime(disk, "corrupt base offset");
        }
    }

    @Test
    void aTimeLookupDoesNotSkipASegmentWhoseLargestTimestampIsCorrupt() throws IOException {
        try (Disk disk = stoppedWithOneRecordAnHour(3)) {
            Path index = new SegmentFiles(Disk.LOG_DIR, 0).timeIndex();
            disk.store.flipBit(index, disk.sizeOf(index) - 10, 0); // Subtracts 2^40 ms.
            disk.reopen();

            assertThat(disk.log.offsetForTimestamp(disk.nowMs.get(), 0, 3))
                    .hasValueSatisfying(found -> assertThat(found.baseOffset()).isEqualTo(2));
        }
    }

    /** The records are in one closed segment, and the last one has the present time. */
    private static Disk stoppedWithOneRecordAnHour(int records) throws IOException {
        Disk disk = Disk.with(new LogConfig(1000, 86_400_000, 1, 100_000));
        for (int i = 0; i < records; i++) {
            disk.nowMs.addAndGet(3_600_000);
            disk.appendMany(1);
        }
        disk.log.rollIfOlder(disk.nowMs.get(), 0, records);
        disk.stopCleanly();
        return disk;
    }

    private static void assertExpiresOnTime(Disk disk, String fault) {
        RetentionLimits limits = new RetentionLimits(1000, -1, Long.MAX_VALUE);
        assertThat(disk.log.deleteExpired(limits, disk.nowMs.get() + 1000, 0)).as(fault).isZero();
        assertThat(disk.log.deleteExpired(limits, disk.nowMs.get() + 1001, 0)).as(fault).isOne();
    }

    @Test
    void aByteThatIsFlippedByAProgramWhileTheBrokerRunsIsFoundByTheNextRead() throws IOException {
        try (Disk disk = closedSegment()) {
            assertThat(disk.readAll()).hasSize(RECORDS + 1);
            disk.nowMs.addAndGet(5);
            try (StoreFile file = disk.store.open(disk.segment(0), FileStore.Open.WRITE)) {
                file.write(ByteBuffer.wrap(new byte[] {'?'}), 80);
            }

            assertDamagedAt(disk, 0, "overwritten");
        }
    }

    @Test
    void aByteThatRotsWhileTheBrokerRunsIsFoundByTheScrubberAndThenRefused() throws IOException {
        int size = closedSegmentBytes();
        for (int position = 0; position < size; position += 7) {
            try (Disk disk = closedSegment()) {
                disk.store.flipBit(disk.segment(0), position, 2);

                for (int i = 0; i < 2 * RECORDS; i++) {
                    disk.log.scrub(size / 5);
                }

                assertThat(disk.log.corruptions()).as("byte %d", position).hasSize(1);
                assertDamagedAt(disk, position * RECORDS / size, "byte " + position);
            }
        }
    }

    @Test
    void theScrubberGoesRoundAllSegmentsAndStaysBelowItsMostBytes() throws IOException {
        try (Disk disk = Disk.small()) {
            disk.appendMany(100);
            long all = disk.log.sizeBytes();

            for (int round = 0; round < 3; round++) {
                long scrubbed = 0;
                while (scrubbed < all) {
                    long some = disk.log.scrub(300);
                    assertThat(some).isBetween(1L, 300L);
                    scrubbed += some;
                }
                assertThat(scrubbed).isEqualTo(all);
            }
            assertThat(disk.log.corruptions()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noByteThatRottedTenSecondsAgoIsServedAlthoughItWasWrittenAndRead(boolean closed)
            throws IOException {
        int size = closedSegmentBytes();
        for (int position = 0; position < size; position += 3) {
            try (Disk disk = closed ? closedSegment() : activeSegment()) {
                disk.nowMs.addAndGet(position * 37L);
                assertThat(disk.readAll()).hasSize(RECORDS + 1);
                disk.store.flipBit(disk.segment(0), position, position % 8);

                disk.nowMs.addAndGet(10_000);

                assertDamagedAt(disk, position * RECORDS / size, "byte " + position);
                assertThat(disk.log.isCorrupt()).isTrue();
            }
        }
    }

    @Test
    void appendsAndReadsAtTheEndDoNotExtendTheTrustInOlderBytes() throws IOException {
        try (Disk disk = activeSegment()) {
            disk.store.flipBit(disk.segment(0), 80, 0);

            for (int second = 0; second < 10; second++) {
                disk.appendMany(1);
                disk.nowMs.addAndGet(1000);
                long last = disk.log.logEndOffset() - 1;
                assertThat(disk.readFrom(last)).isEqualTo(Disk.expected(last, last + 1));
            }

            assertThat(disk.log.isCorrupt()).isFalse();
            assertDamagedAt(disk, 0, "the first batch");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"flipped", "shortened", "unreadable"})
    void theScrubberFindsAFaultOfTheActiveSegment(String fault) throws IOException {
        try (Disk disk = activeSegment()) {
            switch (fault) {
                case "flipped" -> disk.store.flipBit(disk.segment(0), 80, 0);
                case "unreadable" -> disk.faults().failReads(disk.segment(0)::equals);
                default -> {
                    try (StoreFile file = disk.store.open(disk.segment(0), FileStore.Open.WRITE)) {
                        file.truncate(200);
                    }
                }
            }

            disk.log.scrub(1 << 20);

            assertThat(disk.log.isCorrupt()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTruncationDuringACheckIsNoCorruption(boolean scrubbing) throws IOException {
        try (Disk disk = activeSegment()) {
            disk.nowMs.addAndGet(10_000);
            AtomicBoolean truncated = new AtomicBoolean();
            disk.faults()
                    .failReads(_ -> {
                        if (truncated.compareAndSet(false, true)) {
                            disk.log.truncateTo(0);
                            disk.append(1, "another");
                        }
                        return false;
                    });

            if (scrubbing) {
                disk.log.scrub(1 << 20);
            } else {
                assertThat(Batches.records(disk.log.read(0, 1 << 20, RECORDS + 1, true)))
                        .containsExactly("0=another");
            }

            assertThat(truncated).isTrue();
            assertThat(disk.log.corruptions()).isEmpty();
        }
    }

    @Test
    void whatIsLeftGoodAroundADamagedBatchIsStillServed() throws IOException {
        try (Disk disk = closedSegment()) {
            int one = closedSegmentBytes() / RECORDS;
            disk.stopCleanly();
            disk.store.flipBit(disk.segment(0), 4 * one + 70, 1);
            disk.reopen();

            assertThat(Batches.records(disk.log.read(0, 100_000, RECORDS, true)))
                    .isEqualTo(Disk.expected(0, 4));
            assertThat(disk.log.corruptions()).hasSize(1);
            assertThat(Batches.records(disk.log.read(5, 100_000, RECORDS, true)))
                    .isEqualTo(Disk.expected(5, RECORDS));
        }
    }

    @Test
    void anIndexThatPointsWrongIsMadeAgainWhileReading() throws IOException {
        try (Disk disk = withIndexesThatPointWrong()) {
            for (long offset = 0; offset < 200; offset++) {
                assertThat(disk.readRange(offset, Math.min(200, offset + 5)))
                        .isEqualTo(Disk.expected(offset, Math.min(200, offset + 5)));
            }
            assertThat(disk.log.corruptions()).isEmpty();
        }
    }

    @Test
    void anIndexThatPointsWrongKeepsNoLogFromBeingCut() throws IOException {
        try (Disk disk = withIndexesThatPointWrong()) {
            for (long offset = 199; offset > 0; offset -= 2) {
                assertThat(disk.log.truncateTo(offset)).isEqualTo(offset);
            }
            assertThat(disk.log.corruptions()).isEmpty();
        }
    }

    private static Disk withIndexesThatPointWrong() throws IOException {
        Disk disk = Disk.with(new LogConfig(4000, 1_000_000, 300, 100_000));
        disk.appendMany(200);
        disk.stopCleanly();
        for (long base = 0; base < 160; ) {
            SegmentFiles files = new SegmentFiles(Disk.LOG_DIR, base);
            long entries = disk.sizeOf(files.index()) / IndexEntries.INDEX_BYTES;
            for (int i = 0; i < entries; i += 2) {
                disk.store.flipBit(files.index(), i * 8L + 7, 1);
            }
            base += 4000 / Batches.batch(0, Disk.value(0)).remaining();
        }
        disk.reopen();
        return disk;
    }

    @Test
    void aReadErrorCountsAsCorruptionButDoesNotPreventLaterReads() throws IOException {
        try (Disk disk = closedSegment()) {
            disk.stopCleanlyAndReopen();
            disk.faults().failReads(path -> path.equals(disk.segment(0)));
            assertThatThrownBy(() -> disk.log.read(3, 100, RECORDS, true))
                    .isInstanceOfSatisfying(
                            MlogException.class,
                            e -> assertThat(e.code()).isEqualTo(ErrorCode.STORAGE_ERROR));

            assertThat(disk.log.isCorrupt()).isTrue();
            disk.faults().failReads(path -> false);

            assertThat(disk.readRange(3, 5)).isEqualTo(Disk.expected(3, 5));
        }
    }

    private static Disk closedSegment() throws IOException {
        Disk disk = Disk.with(new LogConfig(1 << 20, 1_000_000, 250, 100_000));
        disk.appendMany(RECORDS);
        disk.log.roll();
        disk.appendMany(1);
        disk.log.flush();
        return disk;
    }

    private static Disk activeSegment() throws IOException {
        Disk disk = Disk.with(new LogConfig(1 << 20, 1_000_000, 250, 100_000));
        disk.appendMany(RECORDS + 1);
        disk.log.flush();
        return disk;
    }

    private static int closedSegmentBytes() {
        return RECORDS * Batches.batch(0, Disk.value(0)).remaining();
    }

    /** The damaged record is refused, however it is asked for; no other value is ever returned. */
    private static void assertDamagedAt(Disk disk, long damaged, String what) throws IOException {
        for (int maxBytes : new int[] {1, 350, 100_000}) {
            for (long offset = 0; offset <= RECORDS; offset++) {
                try {
                    for (String record :
                            Batches.records(disk.log.read(offset, maxBytes, RECORDS + 1, true))) {
                        long at = Long.parseLong(record.substring(0, record.indexOf('=')));
                        assertThat(record).as(what).isEqualTo(at + "=" + Disk.value(at));
                        assertThat(at).as(what).isNotEqualTo(damaged);
                    }
                    assertThat(offset).as(what).isNotEqualTo(damaged);
                } catch (MlogException e) {
                    assertThat(e.code()).as(what).isEqualTo(ErrorCode.CORRUPT_MESSAGE);
                    assertThat(e.reason()).contains("00000000000000000000.log at position");
                    assertThat(offset)
                            .as(what)
                            .isLessThan(disk.log.segmentCount() > 1 ? RECORDS : RECORDS + 1);
                }
            }
        }
    }
}
