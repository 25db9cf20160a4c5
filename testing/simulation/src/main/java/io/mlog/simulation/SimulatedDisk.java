package io.mlog.simulation;

import io.mlog.partitions.flush.FlushTarget;
import io.mlog.partitions.flush.Flusher;
import io.mlog.records.BatchHeader;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.memory.MemoryFileStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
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
    private MemoryFileStore files;
    private int slowMicros;
    private boolean held;
    private @Nullable GatheredFlushes flushes;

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

    /** Replaces the disk by another, empty one. */
    void replace() {
        files = new MemoryFileStore(clockMs);
    }

    /**
     * Flips a bit in a batch of the last segment of each log, and deletes the recovery points, so
     * that the next process treats everything from that batch on as a torn tail. Flips only bits
     * that a checksum protects: in Kafka's format the leader epoch of a batch has none.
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
            return true;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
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
        return files.list(partition).stream()
                .filter(file -> file.toString().endsWith(".log"))
                .max(Comparator.naturalOrder());
    }

    private boolean hasClosedSegments() throws IOException {
        for (Path partition : files.list(DATA)) {
            if (files.isDirectory(partition)
                    && files.list(partition).stream()
                                    .filter(file -> file.toString().endsWith(".log"))
                                    .count()
                            > 1) {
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

    private long flushMicros() {
        return (long) LEAST_FLUSH_MICROS
                + random.nextInt(FLUSH_SPREAD_MICROS)
                + (slowMicros == 0 ? 0 : random.nextInt(slowMicros));
    }

    /** The flusher for a new process on this disk. */
    Flusher flusher(Lifetime process) {
        GatheredFlushes begun = new GatheredFlushes(process);
        flushes = begun;
        return begun;
    }

    /**
     * Combines repeated requests for a flush until it begins. A flush takes effect at one moment,
     * at the end of its duration, and covers everything written until then.
     */
    private final class GatheredFlushes implements Flusher {
        private final Lifetime process;
        private final String what;
        private final Set<FlushTarget> wanted = new LinkedHashSet<>();
        private final Set<FlushTarget> waiting = new LinkedHashSet<>();

        GatheredFlushes(Lifetime process) {
            this.process = process;
            this.what = process.name() + " flush";
        }

        @Override
        public void schedule(FlushTarget target) {
            if (!wanted.add(target)) {
                return;
            }
            if (held) {
                waiting.add(target);
            } else {
                begin(target);
            }
        }

        private void begin(FlushTarget target) {
            process.afterMicros(
                    flushMicros(),
                    what,
                    () -> {
                        if (held) {
                            waiting.add(target);
                        } else {
                            wanted.remove(target);
                            target.flush();
                        }
                    });
        }

        private void resume() {
            waiting.forEach(this::begin);
            waiting.clear();
        }
    }
}
