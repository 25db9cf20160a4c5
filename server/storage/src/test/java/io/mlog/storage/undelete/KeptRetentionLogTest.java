package io.mlog.storage.undelete;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.mlog.model.MlogException;
import io.mlog.records.MarkerBatch;
import io.mlog.storage.Disk;
import io.mlog.storage.log.RetentionLimits;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import io.mlog.storage.undelete.KeptRetentionLog.Limits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Segments that a shortened retention removes come back as another log. */
final class KeptRetentionLogTest {
    private static final Limits ALL = new Limits(0, Long.MIN_VALUE, Long.MAX_VALUE);

    private Disk disk = holding();

    KeptRetentionLogTest() throws IOException {}

    private static Disk holding() throws IOException {
        Disk disk = Disk.small();
        disk.holds = true;
        return disk;
    }

    @AfterEach
    void close() {
        disk.close();
    }

    @Test
    void expiredRecordsComeBackAtTheirOffsetsAndTheLiveLogStays() throws IOException {
        segmentsOfFive(4);
        expireAll();
        disk.appendMany(2);

        collect(ALL);

        assertThat(ranges()).containsExactly(tuple(0L, 20L));
        assertThat(undelete().records()).isEqualTo(Disk.expected(0, 20));
        assertThat(disk.readAll()).isEqualTo(Disk.expected(20, 22));
    }

    @Test
    void nothingIsKeptWithoutAHoldOrAfterItsEnd() throws IOException {
        disk.holds = false;
        segmentsOfFive(1);
        expireAll();
        disk.holds = true;
        collect(ALL);
        assertThat(disk.directory.kept().list()).isEmpty();

        segmentsOfFive(1);
        expireAll();
        disk.holds = false;
        disk.log.reapDeleted();

        assertThat(disk.store.list(Disk.LOG_DIR)).noneMatch(f -> f.toString().endsWith(".deleted"));
    }

    @Test
    void whatTheFormerRetentionTimeWouldDeleteIsNotKept() throws IOException {
        long firstMs = disk.nowMs.get();
        segmentsOfFive(3);
        expireAll();

        collect(new Limits(0, firstMs + 1000, Long.MAX_VALUE));
        assertThat(ranges()).containsExactly(tuple(5L, 15L));

        held().collect(List.of(), new Limits(0, firstMs + 2000, Long.MAX_VALUE));
        assertThat(ranges()).containsExactly(tuple(10L, 15L));

        held().collect(List.of(), new Limits(0, firstMs + 2001, Long.MAX_VALUE));
        assertThat(disk.directory.kept().list()).isEmpty();
    }

    @Test
    void whatTheFormerSizeLimitWouldDeleteIsNotKept() throws IOException {
        segmentsOfFive(4);
        long segmentBytes = disk.sizeOf(disk.segment(0));
        expireAll();

        collect(new Limits(0, Long.MIN_VALUE, segmentBytes + 1));

        assertThat(ranges()).containsExactly(tuple(10L, 20L));
    }

    @Test
    void localRetentionKeepsNothing() throws IOException {
        segmentsOfFive(2);

        disk.log.deleteExpired(new RetentionLimits(0, -1, 10, 10, true), disk.nowMs.get(), 0);
        collect(ALL);

        assertThat(disk.log.logStartOffset()).isEqualTo(10);
        assertThat(disk.directory.kept().list()).isEmpty();
    }

    @Test
    void recordsThatWereDeletedBeforeTheHoldStayDeleted() throws IOException {
        disk.holds = false;
        segmentsOfFive(2);
        disk.log.advanceLogStart(3);
        disk.holds = true;

        expireAll();
        collect(ALL);

        assertThat(undelete().records()).isEqualTo(Disk.expected(3, 10));
    }

    @Test
    void aFloorErasesKeptRecords() throws IOException {
        segmentsOfFive(3);
        expireAll();
        collect(ALL);
        long before = held().ranges(0).getFirst().bytes();

        held().collect(List.of(), new Limits(7, Long.MIN_VALUE, Long.MAX_VALUE));

        assertThat(disk.directory.kept().sizeBytes(disk.directory.kept().list().getFirst()))
                .isEqualTo(before / 3 * 2);
        assertThat(undelete().records()).isEqualTo(Disk.expected(7, 15));
    }

    @Test
    void aTransactionEndsAsItDidInTheLiveLog() throws IOException {
        begin(1);
        begin(2);
        begin(3);
        disk.log.roll();
        end(1, false);
        end(2, true);
        begin(1);
        end(1, true);
        disk.log.advanceLogStart(3);
        collect(ALL);

        Returned returned = undelete();

        assertThat(returned.log().firstMarkers(Set.of(1L, 2L, 3L), 0, Long.MAX_VALUE))
                .as("the leader aborts the transactions without a marker")
                .containsExactly(new MarkerBatch(2, (short) 0, true, 0));
    }

    @Test
    void aMarkerInAHoleDoesNotLetALaterCommitExposeAbortedRecords() throws IOException {
        begin(1);
        disk.log.roll();
        disk.log.advanceLogStart(1);
        end(1, false);
        disk.appendMany(3);
        disk.log.restartAt(5);
        begin(1);
        end(1, true);
        disk.log.roll();
        disk.log.advanceLogStart(7);
        collect(ALL);

        assertThat(ranges()).containsExactly(tuple(0L, 1L), tuple(5L, 7L));
        Returned returned = undelete();
        assertThat(returned.isAborted(0, 1)).isTrue();
        assertThat(returned.isAborted(5, 1)).isFalse();
    }

    @Test
    void aLogThatWasCopiedAgainReturnsEachRecordOnce() throws IOException {
        segmentsOfFive(2);
        expireAll();
        collect(ALL);
        disk.log.restartAt(3);
        segmentsOfFive(2);
        expireAll();
        collect(ALL);

        held().complete(this::outcomes);

        assertThat(undelete().records()).isEqualTo(Disk.expected(0, 13));
    }

    @ParameterizedTest
    @EnumSource(Crash.class)
    void aCrashAtAnyChangeLosesNoRecord(Crash kind) throws IOException {
        boolean interrupted = true;
        for (int changes = 0; interrupted; changes++) {
            disk.close();
            disk = holding();
            segmentsOfFive(3);
            disk.log.flush();
            disk.checkpoint();
            disk.faults().breakAfterChanges(changes);
            try {
                expireAll();
                disk.checkpoint();
                collect(ALL);
                held().complete(this::outcomes);
            } catch (IOException | MlogException _) {
                assertThat(disk.faults().hasBroken()).isTrue();
            }
            interrupted = disk.faults().hasBroken();
            disk.faults().breakAfterChanges(Long.MAX_VALUE);

            disk.crash(kind);
            assertThat(disk.report.damages()).as("after %d changes", changes).isEmpty();
            expireAll();
            collect(ALL);

            assertThat(undelete().records())
                    .as("after %d changes", changes)
                    .isEqualTo(Disk.expected(0, 15));
        }
    }

    /** Each is a second newer than the one before. */
    private void segmentsOfFive(int count) {
        for (int i = 0; i < count; i++) {
            disk.appendMany(5);
            disk.log.roll();
            disk.nowMs.addAndGet(1000);
        }
    }

    private void begin(long producerId) {
        disk.log.append(Returned.transactional(producerId, disk.nowMs.get()), 0, disk.nowMs.get());
    }

    private void end(long producerId, boolean commit) {
        long nowMs = disk.nowMs.get();
        disk.log.append(new MarkerBatch(producerId, (short) 0, commit, 0).encode(nowMs), 0, nowMs);
    }

    private void expireAll() {
        disk.log.deleteExpired(
                new RetentionLimits(0, -1, disk.log.logEndOffset()), disk.nowMs.get(), 0);
        disk.log.reapDeleted();
    }

    private KeptRetentionLog held() {
        return new KeptRetentionLog(disk.directory, Returned.NAME);
    }

    private void collect(Limits limits) throws IOException {
        disk.log
                .kept()
                .handOver(waiting -> {
                    held().collect(waiting, limits);
                    for (Path file : waiting) {
                        disk.store.delete(file);
                    }
                });
    }

    private List<Tuple> ranges() throws IOException {
        return held().ranges(0).stream()
                .map(it -> tuple(it.startOffset(), it.endOffset()))
                .toList();
    }

    private List<MarkerBatch> outcomes(Set<Long> producerIds, long offset) throws IOException {
        return disk.log.firstMarkers(producerIds, offset, disk.log.logEndOffset());
    }

    private Returned undelete() throws IOException {
        held().complete(this::outcomes);
        return Returned.from(disk);
    }
}
