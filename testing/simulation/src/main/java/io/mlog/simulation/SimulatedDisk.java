package io.mlog.simulation;

import io.mlog.records.BatchHeader;
import io.mlog.storage.KeptState;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.journal.Journal;
import io.mlog.storage.journal.JournalDirectory;
import io.mlog.storage.memory.MemoryFileStore;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A machine's disk, which outlives its processes: in memory, whose flush duration and free space
 * are set by faults.
 */
final class SimulatedDisk {
    private static final int LEAST_FLUSH_MICROS = 200;
    private static final int FLUSH_SPREAD_MICROS = 4000;

    /** The data directory of a broker. */
    static final Path DATA = Path.of("/data");

    /** Index in a batch from which the checksum covers its bytes. */
    private static final int CHECKED_FROM = 17;

    private final LongSupplier clockMs;
    private final RandomGenerator random;
    private final Counts done = new Counts();
    private MemoryFileStore files;
    private int slowMicros;
    private boolean held;
    private @Nullable SimulatedFlusher flushes;

    SimulatedDisk(LongSupplier clockMs, RandomGenerator random) {
        this.clockMs = clockMs;
        this.random = random;
        this.files = new MemoryFileStore(clockMs);
    }

    MemoryFileStore files() {
        return files;
    }

    void crash(MemoryFileStore.Crash kind) {
        files = files.crash(kind, random);
        flushes = null;
    }

    /** Whether no broker has ever started on this disk. */
    boolean isNew() {
        return !files.exists(DATA.resolve("boot-epoch"));
    }

    /** How many files of logs have that ending. */
    long count(String ending) {
        try {
            long count = 0;
            for (Path partition : files.list(DATA)) {
                if (files.isDirectory(partition)) {
                    count +=
                            files.list(partition).stream()
                                    .filter(file -> file.toString().endsWith(ending))
                                    .count();
                }
            }
            return count;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** How many kept logs were set aside together with records that a truncation had saved. */
    long countSetAsideWithSavedRecords() {
        try {
            long count = 0;
            for (Path directory : files.list(DATA)) {
                if (directory.toString().contains(".kept.unknown.")
                        && files.exists(directory.resolve(KeptState.FILE))
                        && files.list(directory).stream().anyMatch(SegmentFiles::isCutFile)) {
                    count++;
                }
            }
            return count;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Replaces the disk by another, empty one. */
    void replace() {
        files = new MemoryFileStore(clockMs);
    }

    /**
     * Flips a bit in a batch of the last segment of each log, and deletes the recovery points and
     * the journal's rounds, so that the next process treats everything from that batch on as a torn
     * tail. Flips only bits that a checksum protects: in Kafka's format the leader epoch of a batch
     * has none.
     *
     * @return whether it did; false when a log has several segments: without recovery points a torn
     *     segment in the middle would count as damage and not as a tail
     */
    boolean damageTails(RandomGenerator dice) {
        try {
            if (!files.exists(DATA) || hasClosedSegments()) {
                return false;
            }
            Path points = DATA.resolve("recovery-point");
            if (files.exists(points)) {
                files.delete(points);
            }
            for (Path partition : files.list(DATA)) {
                if (files.isDirectory(partition)) {
                    damageTail(partition, dice);
                }
            }
            eraseJournal();
            return true;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Otherwise the replay would repair the segments. Unlike a truncation, zeros go unnoticed. */
    private void eraseJournal() throws IOException {
        long capacityBytes = files.faults().capacityBytes();
        files.faults().capacityBytes(Long.MAX_VALUE); // Damage needs no free space.
        Path journal = DATA.resolve(JournalDirectory.NAME);
        for (Path path : files.isDirectory(journal) ? files.list(journal) : List.<Path>of()) {
            if (JournalDirectory.number(path).isPresent()) {
                try (StoreFile file = files.open(path, FileStore.Open.WRITE)) {
                    file.write(ByteBuffer.allocate((int) file.size()), 0);
                }
            }
        }
        files.faults().capacityBytes(capacityBytes);
        files.syncAll();
    }

    /** Flips a bit in the last batch of each log; the recovery point after it stays. */
    void damageSafeEnds() {
        try {
            for (Path partition : files.list(DATA)) {
                Optional<Path> last =
                        files.isDirectory(partition) ? lastSegment(partition) : Optional.empty();
                if (last.isPresent()) {
                    files.flipBit(last.get(), read(last.get()).limit() - 1, 0);
                }
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private Optional<Path> lastSegment(Path partition) throws IOException {
        return SegmentFiles.list(files, partition, "").stream()
                .map(SegmentFiles::log)
                .max(Comparator.naturalOrder());
    }

    private boolean hasClosedSegments() throws IOException {
        for (Path partition : files.list(DATA)) {
            if (files.isDirectory(partition)
                    && SegmentFiles.list(files, partition, "").size() > 1) {
                return true;
            }
        }
        return false;
    }

    private void damageTail(Path partition, RandomGenerator dice) throws IOException {
        Optional<Path> last = lastSegment(partition);
        if (last.isPresent()) {
            ByteBuffer batches = read(last.get());
            List<Integer> starts = new ArrayList<>();
            for (int at = 0; isWhole(batches, at); at += BatchHeader.sizeBytes(batches, at)) {
                starts.add(at);
            }
            if (!starts.isEmpty()) {
                int at = starts.get(dice.nextInt(starts.size()));
                int size = BatchHeader.sizeBytes(batches, at);
                int position = at + dice.nextInt(CHECKED_FROM, size);
                files.flipBit(last.get(), position, dice.nextInt(8));
            }
        }
    }

    private ByteBuffer read(Path log) throws IOException {
        try (StoreFile file = files.open(log, FileStore.Open.READ)) {
            ByteBuffer all = ByteBuffer.allocate(Math.toIntExact(file.size()));
            file.read(all, 0);
            return all.flip();
        }
    }

    private static boolean isWhole(ByteBuffer batches, int at) {
        return batches.limit() - at >= BatchHeader.SIZE
                && BatchHeader.sizeBytes(batches, at) >= BatchHeader.SIZE
                && batches.limit() - at >= BatchHeader.sizeBytes(batches, at);
    }

    /** Every flush takes up to this much longer; 0 ends that. */
    void slow(int micros) {
        slowMicros = micros;
    }

    /** No further flush begins until {@link #release}. */
    void hold() {
        held = true;
    }

    void release() {
        held = false;
        if (flushes != null) {
            flushes.resume();
        }
    }

    void fill(long spareBytes) {
        files.faults().capacityBytes(files.usedBytes() + spareBytes);
    }

    void free() {
        files.faults().capacityBytes(Long.MAX_VALUE);
    }

    /** Whether flushes are held back. */
    boolean isHeld() {
        return held;
    }

    /** Every fsync of the journal fails, or none. */
    void failJournal(boolean yes) {
        files.faults().failForces(file -> yes && file.toString().endsWith(JournalDirectory.ENDING));
    }

    /** The duration of the next fsync. */
    long flushMicros() {
        return (long) LEAST_FLUSH_MICROS
                + random.nextInt(FLUSH_SPREAD_MICROS)
                + (slowMicros == 0 ? 0 : random.nextInt(slowMicros));
    }

    /** The flusher for a new process on this disk. */
    SimulatedFlusher flusher(Lifetime process, Journal journal, int journalBytes) {
        SimulatedFlusher begun = new SimulatedFlusher(this, process, journal, journalBytes, done);
        flushes = begun;
        return begun;
    }

    /** What the journals on this disk have done. */
    Counts journalCounts() {
        return done;
    }
}
