package io.mlog.storage.undelete;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.mlog.model.MlogException;
import io.mlog.records.BatchHeader;
import io.mlog.records.GapBatch;
import io.mlog.records.MarkerBatch;
import io.mlog.records.Room;
import io.mlog.storage.Disk;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import io.mlog.storage.segment.LogConfig;
import io.mlog.storage.undelete.KeptRetentionLog.Limits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A broker completes its kept segments with those of another broker. */
final class KeptRangeCopyTest {
    private static final Limits ALL = new Limits(0, Long.MIN_VALUE, Long.MAX_VALUE);
    private static final LogConfig LARGE = new LogConfig(10 << 20, 1_000_000, 100, 100_000);

    private final Disk source = holding();
    private final List<Integer> chunkSizes = new ArrayList<>();
    private Disk holder = holding();
    private Limits limits = ALL;

    KeptRangeCopyTest() throws IOException {}

    @AfterEach
    void close() {
        source.close();
        holder.close();
    }

    @Test
    void rangesAreJoinedAlthoughTheSegmentsEndAtDifferentOffsets() throws IOException {
        keep(source, 0, 3, 12, 17);
        keep(holder, 5, 10);
        keep(holder, 15, 20);
        held(holder).complete((_, _) -> List.of());

        fill(0, 5);
        fill(10, 15);

        assertThat(undelete().records()).isEqualTo(Disk.expected(0, 20));
    }

    @Test
    void aLargeSegmentIsReadOnceInChunks() throws IOException {
        for (int i = 0; i < 30; i++) {
            source.append("x".repeat(100_000));
        }
        expire(source);
        keep(holder, 30, 31);
        long readBefore = source.store.readBytes();

        fill(0, 30);
        fill(0, 30);

        assertThat(chunkSizes).hasSize(3).allMatch(size -> size < 1_200_000);
        assertThat(source.store.readBytes() - readBefore).isLessThan(7_000_000);
        assertThat(undelete().records()).hasSize(31);
    }

    @Test
    void transactionsAcrossTheJoinKeepTheirOutcomes() throws IOException {
        long nowMs = source.nowMs.get();
        source.log.append(Returned.transactional(1, nowMs), 0, nowMs);
        source.log.append(Returned.transactional(2, nowMs), 0, nowMs);
        expire(source);
        holder.log.restartAt(2);
        holder.log.append(new MarkerBatch(1, (short) 0, false, 0).encode(nowMs), 0, nowMs);
        holder.log.append(new MarkerBatch(2, (short) 0, true, 0).encode(nowMs), 0, nowMs);
        expire(holder);

        fill(0, 2);

        Returned returned = undelete();
        assertThat(returned.log().logStartOffset()).isZero();
        assertThat(returned.isAborted(0, 1)).isTrue();
        assertThat(returned.isAborted(1, 2)).isFalse();
    }

    @Test
    void offsetsThatTheHoldersFirstSegmentHidesComeBack() throws IOException {
        keep(source, 0, 8);
        holder.holds = false;
        holder.log.restartAt(5);
        holder.appendMany(5);
        holder.log.advanceLogStart(8);
        holder.holds = true;
        expire(holder);
        assertThat(ranges()).containsExactly(tuple(8L, 10L));

        fill(6, 8);
        assertThat(ranges()).containsExactly(tuple(6L, 10L));

        fill(2, 8);
        assertThat(undelete().records()).isEqualTo(Disk.expected(2, 10));
    }

    @Test
    void recordsThatWereErasedSinceThePlanStayErased() throws IOException {
        keep(source, 0, 5, 10);
        keep(holder, 10, 15);
        limits = new Limits(7, Long.MIN_VALUE, Long.MAX_VALUE);

        fill(0, 10);

        assertThat(undelete().records()).isEqualTo(Disk.expected(7, 15));
    }

    @Test
    void nothingIsCopiedBeyondTheFormerSizeLimit() throws IOException {
        keep(source, 0, 5);
        keep(holder, 5, 10);
        limits = new Limits(0, Long.MIN_VALUE, 1);

        fill(0, 5);

        assertThat(chunkSizes).isEmpty();
    }

    @Test
    void aGapBatchIsTrimmedToTheMissingOffsets() throws IOException {
        keep(holder, 0, 5);
        keep(holder, 10, 15);
        ByteBuffer gap = ByteBuffer.allocate(BatchHeader.SIZE);
        GapBatch.put(gap, 0, 3, 9, 0);

        fill(5, 10, (_, _) -> new KeptRangeCopy.Chunk(gap, 0, 0));

        assertThat(ranges()).containsExactly(tuple(0L, 15L));
        assertThat(undelete().records()).hasSize(10);
    }

    @Test
    void aBatchThatOverlapsTheHoldersIsRejected() throws IOException {
        source.append("a", "b", "c");
        expire(source);
        keep(holder, 2, 5);

        assertThatThrownBy(() -> fill(0, 2)).hasMessageContaining("different batches at offset 0");
        assertThat(ranges()).containsExactly(tuple(2L, 5L));
    }

    @Test
    void corruptionOnEitherSideFailsTheCopy() throws IOException {
        keep(source, 0, 5);
        keep(holder, 5, 10);
        KeptRangeCopy.Source garbling =
                (offset, position) -> {
                    KeptRangeCopy.Chunk chunk = read(offset, position);
                    chunk.batches().put(70, (byte) ~chunk.batches().get(70));
                    return chunk;
                };
        assertThatThrownBy(() -> fill(0, 5, garbling)).hasMessageContaining("no intact batch");

        Path file = held(source).log(held(source).labeled().getFirst());
        source.store.flipBit(file, source.sizeOf(file) - 1, 0);
        assertThatThrownBy(() -> fill(0, 5)).hasMessageContaining(file.toString());

        assertThat(ranges()).containsExactly(tuple(5L, 10L));
    }

    @Test
    void aCopyDoesNotFillTheDisk() throws IOException {
        keep(source, 0, 5);
        keep(holder, 5, 10);
        holder.faults().capacityBytes(holder.store.usedBytes() + 400);
        holder.directory.diskSpace().measure();

        assertThatThrownBy(() -> fill(0, 5)).hasMessageContaining("no room");
    }

    @ParameterizedTest
    @EnumSource(Crash.class)
    void aCopyCanBeRepeatedAfterACrashAtAnyChange(Crash kind) throws IOException {
        keep(source, 0, 4, 12);
        boolean interrupted = true;
        for (int changes = 0; interrupted; changes++) {
            holder.close();
            holder = holding();
            keep(holder, 10, 15);
            holder.checkpoint();
            holder.faults().breakAfterChanges(changes);
            try {
                fill(1, 10);
            } catch (IOException | MlogException _) {
                assertThat(holder.faults().hasBroken()).isTrue();
            }
            interrupted = holder.faults().hasBroken();
            holder.faults().breakAfterChanges(Long.MAX_VALUE);
            holder.crash(kind);

            if (interrupted) {
                fill(1, 10);
                held(holder).collect(List.of(), ALL);
            }

            assertThat(undelete().records())
                    .as("after %d changes", changes)
                    .isEqualTo(Disk.expected(1, 15));
        }
    }

    private static Disk holding() throws IOException {
        Disk disk = Disk.with(LARGE);
        disk.holds = true;
        return disk;
    }

    /** Keeps a segment between each two offsets. */
    private static void keep(Disk disk, int... offsets) throws IOException {
        if (offsets[0] > 0) {
            disk.log.restartAt(offsets[0]);
        }
        for (int i = 1; i < offsets.length; i++) {
            disk.appendMany(offsets[i] - offsets[i - 1]);
            expire(disk);
        }
    }

    private static void expire(Disk disk) throws IOException {
        disk.log.roll();
        disk.log.advanceLogStart(disk.log.logEndOffset());
        disk.log.kept().handOver(waiting -> held(disk).collect(waiting, ALL));
    }

    private static KeptRetentionLog held(Disk disk) {
        return new KeptRetentionLog(disk.directory, Returned.NAME);
    }

    private KeptRangeCopy.Chunk read(long offset, int position) throws IOException {
        KeptRangeCopy.Chunk chunk =
                new KeptRangeCopy(source.directory, held(source))
                        .read(offset, position, Room.UNSHARED);
        chunkSizes.add(chunk.batches().limit());
        return chunk;
    }

    private void fill(long from, long to) throws IOException {
        fill(from, to, this::read);
    }

    private void fill(long from, long to, KeptRangeCopy.Source other) throws IOException {
        new KeptRangeCopy(holder.directory, held(holder))
                .fill(from, to, other, change -> change.apply(limits));
    }

    private List<Tuple> ranges() throws IOException {
        return held(holder).ranges(0).stream()
                .map(it -> tuple(it.startOffset(), it.endOffset()))
                .toList();
    }

    private Returned undelete() throws IOException {
        held(holder).complete((_, _) -> List.of());
        return Returned.from(holder);
    }
}
