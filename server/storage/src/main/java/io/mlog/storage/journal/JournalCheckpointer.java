package io.mlog.storage.journal;

import io.mlog.model.MlogException;
import io.mlog.storage.file.AppendBuffer;
import io.mlog.storage.file.FileFailure;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The background work of the journal: creating it, adding and deleting files, and checkpoints. A
 * checkpoint flushes the segments of all logs with entries, writes their recovery points, moves the
 * head, and only then reuses the files before the head.
 *
 * <p>The work is divided into short steps, so that a long checkpoint does not delay a new file. A
 * round's fsync waits for everything that the disk has accepted before it, so each kind of work
 * writes small pieces and pauses between them, unless the journal is about to be full. One thread;
 * blocks.
 */
public final class JournalCheckpointer {
    private static final Logger LOG = LoggerFactory.getLogger(JournalCheckpointer.class);

    /** The result of {@link #step} when there is nothing to do before the next wake-up. */
    public static final long IDLE = Long.MAX_VALUE;

    private static final long POLL_MS = 1000;

    /** Pause after a failure of the journal's own files, before a new journal is created. */
    private static final long RECREATE_MS = 30_000;

    /** The journal takes at most this fraction of the free disk space. */
    private static final int FREE_SPACE_DIVISOR = 8;

    /** Files that are kept ready. Fewer are enough while the first file is in use. */
    private static final int SPARES = 3;

    /** Spare files that were not needed for this long are deleted. */
    private static final long SHRINK_MS = 60_000;

    private static final long SHRINK_PAUSE_MS = 100;

    // A checkpoint costs one fsync per log, so it is less frequent when there are many logs.
    private static final long MIN_DUE_BYTES = 32 << 20;
    private static final long DUE_BYTES_PER_LOG = 512 << 10;
    private static final long MIN_DUE_MS = 5000;
    private static final long MAX_DUE_MS = 30_000;
    private static final long DUE_MS_PER_LOG = 10;

    // A checkpoint flushes its logs in groups. The writes of a group reach the disk together, which
    // takes about a third of the CPU time. Groups grow once there would be more than this many.
    private static final int GROUPS = 50;
    private static final int MAX_GROUP_LOGS = 16;
    private static final int MAX_GROUP_BYTES = 4 << 20;
    private static final long GROUP_PAUSE_MS = 20;

    /** Pause between two pieces of a new file. */
    private static final long FILL_PAUSE_MS = 5;

    // The append buffer has at most 32 MiB, and at most an eighth of the journal's size.
    private static final int MAX_PAGE_BYTES = 256 << 10;
    private static final int MAX_PAGES = 128;

    private static final long NEVER = Long.MIN_VALUE;

    private final Journal journal;
    private final LiveEntries entries;
    private final long maxBytes;
    private final AppendBuffer buffer;
    private final BufferWriter bufferWriter;

    private @Nullable Checkpoint running;
    private long unflushedSinceMs = NEVER;
    private long retryAtMs = NEVER;
    private long growAtMs = NEVER;
    private long fillAtMs = NEVER;
    private long groupAtMs = NEVER;
    private long createAtMs = NEVER;
    private long shrinkAtMs = NEVER;
    private int fewestSpares;
    private int failures;
    private volatile long checkpoints;

    /**
     * A checkpoint in progress.
     *
     * @param head the new head: every entry before it belongs to one of the logs
     * @param groupLogs the most logs that one step flushes
     * @param failed the logs that could not be flushed
     */
    private record Checkpoint(
            long head, Deque<JournaledLog> logs, int groupLogs, List<MlogException> failed) {}

    /**
     * Does nothing yet.
     *
     * @param maxBytes the journal's largest size, at least {@link Journal#MIN_BYTES}
     * @param wakeUp called by other threads when {@link #step} should run soon; must not block
     */
    public JournalCheckpointer(
            Journal journal, long maxBytes, AppendBuffer.Memory memory, Runnable wakeUp) {
        this.journal = journal;
        this.entries = journal.entries();
        this.maxBytes = maxBytes;
        int pageBytes = (int) Math.min(MAX_PAGE_BYTES, maxBytes / 32);
        int pages = (int) Math.min(MAX_PAGES, maxBytes / 8 / pageBytes);
        this.buffer = new AppendBuffer(pageBytes, pages, memory, wakeUp);
        this.bufferWriter = new BufferWriter(journal, buffer, memory, 2 * maxBytes);
        journal.onWork(wakeUp);
    }

    /**
     * Does the next piece of work.
     *
     * @param nowMs a monotonic clock
     * @return the time in ms until the next step is due, or {@link #IDLE}
     */
    public long step(long nowMs) {
        return Math.min(bufferWriter.step(nowMs), stepJournal(nowMs));
    }

    private long stepJournal(long nowMs) {
        JournalRing ring = journal.ring();
        long waitMs = journal.writebacks().step(nowMs);
        if (ring != null) {
            long growMs = grow(ring, nowMs);
            if (growMs == 0) {
                return 0;
            }
            waitMs = Math.min(waitMs, growMs);
        }
        return Math.min(waitMs, advance(ring, nowMs));
    }

    private long advance(@Nullable JournalRing ring, long nowMs) {
        if (nowMs < retryAtMs) {
            return retryAtMs - nowMs;
        }
        try {
            if (running != null) {
                return proceed(running, ring, nowMs);
            }
            if (ring != null) {
                return maintain(ring, nowMs);
            }
            return journal.isPresent() ? drain() : create(nowMs);
        } catch (IOException e) {
            failed(FileFailure.reason(e), nowMs);
            return POLL_MS;
        }
    }

    /** A single failure is normal, for example while a partition is being deleted. */
    private void failed(String reason, long nowMs) {
        retryAtMs = nowMs + POLL_MS;
        if (++failures == 2) {
            LOG.warn(
                    "cannot reuse the journal's space: {}. While the journal is full, each partition is fsynced separately",
                    reason);
        }
    }

    // ---- phases

    private long create(long nowMs) throws IOException {
        if (nowMs < createAtMs) {
            return createAtMs - nowMs;
        }
        if (!journal.takeWanted()) {
            return IDLE;
        }
        long bytes = Math.min(maxBytes, journal.owner().freeBytes() / FREE_SPACE_DIVISOR);
        if (bytes < Journal.MIN_BYTES) {
            createAtMs = nowMs + POLL_MS;
            return POLL_MS;
        }
        createAtMs = nowMs + RECREATE_MS;
        try {
            journal.activate(bytes, buffer);
        } catch (IOException e) {
            LOG.warn(
                    "cannot create the journal, so each partition is fsynced separately: {}",
                    FileFailure.reason(e));
        }
        return 0;
    }

    private long maintain(JournalRing ring, long nowMs) throws IOException {
        if (isDue(ring, nowMs)) {
            // The tail is read first: the logs of all rounds before it are then registered.
            begin(ring.tail());
            return 0;
        }
        return shrink(ring, nowMs);
    }

    private long drain() throws IOException {
        if (entries.unflushedCount() > 0) {
            begin(journal.head());
            return 0;
        }
        if (entries.hasUnrecovered()) {
            return POLL_MS;
        }
        journal.owner().writeRecoveryPoints();
        journal.remove();
        return 0;
    }

    // ---- files

    /** Adds a piece of a file if one is needed and permitted; returns the time until the next. */
    private long grow(JournalRing ring, long nowMs) {
        int spares = ring.spares();
        fewestSpares = Math.min(fewestSpares, spares);
        long wanted = Math.min(SPARES, ring.bytesAfter(0) / (ring.fileBytes() / 2));
        if (spares >= wanted || ring.sizeBytes() >= ring.maxBytes() || nowMs < growAtMs) {
            return IDLE;
        }
        boolean urgent = ring.roomBytes() < (2 * wanted - 1) * ring.fileBytes() / 4;
        if (!urgent && nowMs < fillAtMs) {
            return fillAtMs - nowMs;
        }
        try {
            long needed = (ring.sizeBytes() + ring.fileBytes()) * FREE_SPACE_DIVISOR;
            if (needed - ring.sizeBytes() <= journal.owner().freeBytes()) {
                if (ring.grow() || urgent) {
                    return 0;
                }
                fillAtMs = nowMs + FILL_PAUSE_MS;
                return FILL_PAUSE_MS;
            }
        } catch (IOException e) {
            LOG.debug("cannot add a file to the journal: {}", e.toString());
        }
        growAtMs = nowMs + POLL_MS;
        return IDLE;
    }

    /** Deletes some of the files that were not needed; returns the time until the next step. */
    private long shrink(JournalRing ring, long nowMs) throws IOException {
        if (nowMs < shrinkAtMs) {
            return Math.min(POLL_MS, shrinkAtMs - nowMs);
        }
        for (int bytes = 0; fewestSpares > SPARES; bytes += ring.fileBytes()) {
            if (bytes >= JournalDirectory.MAX_FILE_BYTES) {
                shrinkAtMs = nowMs + SHRINK_PAUSE_MS;
                return SHRINK_PAUSE_MS;
            }
            ring.shrink();
            fewestSpares--;
        }
        fewestSpares = ring.spares();
        shrinkAtMs = nowMs + SHRINK_MS;
        return POLL_MS;
    }

    // ---- checkpoints

    private boolean isDue(JournalRing ring, long nowMs) {
        int logs = entries.unflushedCount();
        long bytes = ring.bytesAfter(journal.head());
        if (logs == 0 && bytes == 0) {
            return false;
        }
        if (unflushedSinceMs == NEVER) {
            unflushedSinceMs = nowMs;
        }
        long possible = possibleBytes(ring, nowMs);
        return bytes >= Math.min(possible / 2, Math.max(MIN_DUE_BYTES, logs * DUE_BYTES_PER_LOG))
                || nowMs - unflushedSinceMs
                        >= Math.clamp(logs * DUE_MS_PER_LOG, MIN_DUE_MS, MAX_DUE_MS);
    }

    private long possibleBytes(JournalRing ring, long nowMs) {
        return nowMs < growAtMs ? ring.sizeBytes() : ring.maxBytes();
    }

    private void begin(long head) {
        List<JournaledLog> logs = entries.takeUnflushed();
        int groupLogs = Math.min(MAX_GROUP_LOGS, 1 + logs.size() / GROUPS);
        running = new Checkpoint(head, new ArrayDeque<>(logs), groupLogs, new ArrayList<>());
        unflushedSinceMs = NEVER;
    }

    /** Flushes a group of logs or ends the checkpoint; returns the pause before the next step. */
    private long proceed(Checkpoint checkpoint, @Nullable JournalRing ring, long nowMs)
            throws IOException {
        if (checkpoint.logs().isEmpty()) {
            running = null;
            groupAtMs = NEVER;
            finish(checkpoint, ring, nowMs);
            return 0;
        }
        boolean urgent = ring == null || isNearlyFull(ring, nowMs);
        if (!urgent && nowMs < groupAtMs) {
            return groupAtMs - nowMs;
        }
        for (JournaledLog log : startGroup(checkpoint)) {
            try {
                log.flushSegments();
            } catch (MlogException e) {
                checkpoint.failed().add(e);
                entries.stillUnflushed(log);
            }
        }
        groupAtMs = nowMs + GROUP_PAUSE_MS;
        return urgent || checkpoint.logs().isEmpty() ? 0 : GROUP_PAUSE_MS;
    }

    private boolean isNearlyFull(JournalRing ring, long nowMs) {
        return ring.bytesAfter(journal.head()) >= possibleBytes(ring, nowMs) / 8 * 5;
    }

    /** Takes the next logs of the checkpoint, and starts the writeback of all of them. */
    private static List<JournaledLog> startGroup(Checkpoint checkpoint) {
        List<JournaledLog> group = new ArrayList<>();
        long bytes = 0;
        while (group.size() < checkpoint.groupLogs()
                && bytes < MAX_GROUP_BYTES
                && !checkpoint.logs().isEmpty()) {
            JournaledLog log = checkpoint.logs().remove();
            group.add(log);
            if (checkpoint.groupLogs() > 1) {
                bytes += log.startWriteback(true);
            }
        }
        return group;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only this thread writes the counter.
    private void finish(Checkpoint checkpoint, @Nullable JournalRing ring, long nowMs)
            throws IOException {
        journal.owner().writeRecoveryPoints();
        if (!checkpoint.failed().isEmpty()) {
            failed(checkpoint.failed().getFirst().reason(), nowMs);
            return;
        }
        if (ring != null) {
            journal.moveHead(checkpoint.head());
            try {
                ring.reuseBefore(checkpoint.head());
            } catch (IOException e) {
                journal.failed(ring, e);
            }
        }
        failures = 0;
        checkpoints++;
    }

    /** Number of completed checkpoints. Any thread. */
    public long checkpoints() {
        return checkpoints;
    }

    /**
     * Ends the checkpoints, and returns the logs whose segments a clean stop has to flush. The
     * caller can flush them in parallel.
     */
    public List<JournaledLog> stop() {
        if (running != null) {
            running.logs().forEach(entries::stillUnflushed);
            running = null;
        }
        return entries.takeUnflushed();
    }
}
