package io.mlog.storage.undelete;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.mlog.records.MarkerBatch;
import io.mlog.storage.Disk;
import io.mlog.storage.KeptState;
import io.mlog.storage.KeptTransitions;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Unknown directories and truncation files become logs, and no byte of them is lost on the way. */
final class SetAsideLogsTest {
    private Disk disk = Disk.small();

    SetAsideLogsTest() throws IOException {}

    @AfterEach
    void close() {
        disk.close();
    }

    @ParameterizedTest
    @EnumSource(Crash.class)
    void anUnknownDirectoryComesBackAfterACrashAtAnyChange(Crash kind) throws IOException {
        boolean interrupted = true;
        for (int changes = 0; interrupted; changes++) {
            disk.close();
            disk = Disk.small();
            disk.appendMany(25);
            disk.log.flush();
            disk.stop(Crash.PROCESS);
            Path unknown = disk.directory.setAside(disk.directory.found().getFirst());
            disk.faults().breakAfterChanges(changes);
            try {
                copy();
                assertThat(disk.store.exists(unknown)).isFalse();
            } catch (IOException _) {
                assertThat(disk.faults().hasBroken()).isTrue();
            }
            interrupted = disk.faults().hasBroken();
            disk.faults().breakAfterChanges(Long.MAX_VALUE);

            disk.stop(kind);
            if (disk.directory.kept().list().isEmpty()) {
                copy();
            }

            assertThat(Returned.from(disk).records())
                    .as("after %d changes", changes)
                    .isEqualTo(Disk.expected(0, 25));
        }
    }

    @Test
    void deletedRecordsOfAKeptLogThatWasSetAsideStayDeleted() throws IOException {
        disk.appendMany(6);
        disk.log.advanceLogStart(2);
        KeptTransitions transitions = disk.directory.keptTransitions();
        transitions.keep(transitions.close(disk.log, 6, KeptState.NOT_EXACT));
        disk.directory.kept().setAside(disk.directory.kept().list().getFirst());

        assertThat(logs().ranges(files()))
                .extracting(UndeletableRange::startOffset)
                .containsExactly(2L);
        copy();

        assertThat(Returned.from(disk).records()).isEqualTo(Disk.expected(2, 6));
    }

    @Test
    void ofDivergingTruncationFilesOneComesBackAndTheOtherStays() throws IOException {
        disk.appendMany(8);
        truncateFrom(2);
        disk.append(1, "other");
        disk.append(1, "history");
        Path diverging = truncateFrom(2);

        copy();

        assertThat(Returned.from(disk).records()).isEqualTo(Disk.expected(2, 8));
        assertThat(files()).containsExactly(diverging);
    }

    @Test
    void aTruncationFileMayBeginBelowTheOffsetInItsName() throws IOException {
        disk.append("a", "b");
        truncateFrom(1);

        copy();

        assertThat(Returned.from(disk).records()).containsExactly("0=a", "1=b");
    }

    @Test
    void aCorruptBatchIsLeftOutAndItsFileStays() throws IOException {
        disk.appendMany(7);
        Path file = truncateFrom(0);
        disk.store.flipBit(file, disk.sizeOf(file) / 2, 3);

        assertThat(logs().ranges(files()))
                .extracting(UndeletableRange::startOffset, UndeletableRange::endOffset)
                .containsExactly(tuple(0L, 3L), tuple(4L, 7L));
        copy();

        assertThat(Returned.from(disk).records())
                .isEqualTo(
                        Stream.concat(Disk.expected(0, 3).stream(), Disk.expected(4, 7).stream())
                                .toList());
        assertThat(files()).containsExactly(file);
    }

    @Test
    void aCorruptAbortMarkerExposesNoAbortedRecords() throws IOException {
        long nowMs = disk.nowMs.get();
        disk.log.append(Returned.transactional(1, nowMs), 0, nowMs);
        disk.log.append(Returned.transactional(2, nowMs), 0, nowMs);
        long markerPosition = disk.log.sizeBytes();
        disk.log.append(new MarkerBatch(2, (short) 0, false, 0).encode(nowMs), 0, nowMs);
        disk.appendMany(1);
        disk.log.append(Returned.transactional(2, nowMs), 0, nowMs);
        disk.log.append(new MarkerBatch(2, (short) 0, true, 0).encode(nowMs), 0, nowMs);
        disk.store.flipBit(truncateFrom(0), markerPosition + 65, 1);

        copy();

        Returned returned = Returned.from(disk);
        assertThat(returned.isAborted(1, 2)).isTrue();
        assertThat(returned.isAborted(4, 2)).isFalse();
    }

    @Test
    void aCopyThatDoesNotFitChangesNothing() throws IOException {
        disk.appendMany(8);
        Path file = truncateFrom(0);
        disk.faults().capacityBytes(disk.store.usedBytes(Disk.ROOT) + 100);

        assertThatThrownBy(this::copy).hasMessageContaining("free disk space");

        assertThat(files()).containsExactly(file);
        assertThat(disk.directory.kept().list()).isEmpty();
    }

    @Test
    void deletingTruncationFilesLeavesTheLog() throws IOException {
        disk.appendMany(8);
        truncateFrom(5);

        logs().delete(files());

        assertThat(files()).isEmpty();
        assertThat(disk.readAll()).isEqualTo(Disk.expected(0, 5));
    }

    private Path truncateFrom(long offset) {
        Path file = disk.log.setAsideFrom(offset);
        disk.log.truncateTo(offset);
        return file;
    }

    private SetAsideLogs logs() {
        return new SetAsideLogs(disk.directory);
    }

    private List<Path> files() throws IOException {
        return logs().files().values().stream().flatMap(List::stream).toList();
    }

    private void copy() throws IOException {
        logs().copy(files(), Returned.NAME);
    }
}
