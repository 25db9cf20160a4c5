package io.mlog.storage.log;

import io.mlog.records.AbortedTransaction;
import io.mlog.storage.compaction.CleanerOffset;
import io.mlog.storage.compaction.CompactedLog;
import io.mlog.storage.compaction.CompactionBacklog;
import io.mlog.storage.compaction.CompactionConfig;
import io.mlog.storage.compaction.CompactionRange;
import io.mlog.storage.compaction.CompactionRun;
import io.mlog.storage.file.Damage;
import io.mlog.storage.segment.CorruptBatchException;
import io.mlog.storage.segment.LogContext;
import io.mlog.storage.segment.Segment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The compaction state of a log: how far it is clean, how much is dirty, and why it cannot be
 * compacted. Plans a {@link CompactionRun}, which does the work. Any thread; only the log's writer
 * plans and reports truncations.
 *
 * <p>A closed segment is compacted only if it ends at or below the last stable offset and lies
 * wholly before the segment that contains the flushed offset. So the recovery point is never in a
 * compacted segment.
 */
final class LogCompactor implements CompactedLog {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogCompactor.class);
    private final LogState log;
    private final LogFlush flush;
    private final SegmentSwap swap;
    private volatile CleanerOffset cleaned;
    private volatile long plannedEnd;
    private volatile @Nullable Damage uncleanable;
    private final AtomicLong swaps = new AtomicLong();

    /** No compaction is planned during a repair. Guarded by this. */
    private boolean paused;

    /** Whether a repair has begun since the running compaction was planned. */
    private volatile boolean outdated;

    private int cuts; // Guarded by this.

    LogCompactor(LogState log, LogFlush flush, JournalLink journal, CleanerOffset cleaned) {
        this.log = log;
        this.flush = flush;
        this.swap = new SegmentSwap(log, journal);
        this.cleaned = cleaned.endingAt(log.endOffset());
    }

    CleanerOffset cleaned() {
        return cleaned;
    }

    /** See {@link PartitionLog#compactionReach}. */
    long reach() {
        return Math.max(cleaned.offset(), plannedEnd);
    }

    /** Why the log cannot be compacted, as long as the damaged part is still in the log. */
    Optional<Damage> uncleanable() {
        Damage present = uncleanable;
        return present != null && present.offset() >= log.startOffset()
                ? Optional.of(present)
                : Optional.empty();
    }

    /** Records at and above {@code offset} are gone. */
    synchronized void endAt(long offset) {
        cuts++;
        cleaned = cleaned.endingAt(offset);
        plannedEnd = Math.min(plannedEnd, offset);
        uncleanable = null;
    }

    /**
     * Number of truncations of the log: the result of a compaction planned before a truncation is
     * discarded.
     */
    synchronized int cuts() {
        return cuts;
    }

    @Override
    public synchronized void cleanedUpTo(CleanerOffset next, int cutsAtPlan) {
        if (cuts == cutsAtPlan) {
            // A run with a lower limit must not hide that later records were compacted.
            cleaned =
                    new CleanerOffset(
                            Math.max(cleaned.offset(), next.offset()), next.deleteHorizonMs());
        }
    }

    @Override
    public void uncleanable(Damage why) {
        uncleanable = why;
        LOGGER.error("{} cannot be compacted and is left unchanged: {}", log.topicPartition(), why);
    }

    @Override
    public LogContext context() {
        return log.context();
    }

    @Override
    public Optional<String> offlineReason() {
        return log.health().offlineReason();
    }

    @Override
    public void damaged(Damage damage) {
        log.health().damaged(damage);
    }

    @Override
    public boolean replace(List<Segment> old, Segment written) throws IOException {
        log.segments().closed().lock();
        try {
            boolean swapped = !outdated && swap.swap(old, written, false);
            if (swapped) {
                swaps.incrementAndGet();
            }
            return swapped;
        } finally {
            log.segments().closed().unlock();
        }
    }

    /** A repair relies on what compaction has removed, so none may replace a segment meanwhile. */
    void pause(boolean yes) {
        log.segments().closed().lock();
        try {
            synchronized (this) {
                paused = yes;
                outdated |= yes;
            }
        } finally {
            log.segments().closed().unlock();
        }
    }

    /**
     * Swaps in a repaired segment. Its keys count as dirty again, because a tombstone must not be
     * removed before a record that the repair has brought back.
     */
    boolean replaceRepaired(List<Segment> old, Segment written, boolean keepOld)
            throws IOException {
        synchronized (this) {
            cuts++;
            plannedEnd = reach();
            cleaned = cleaned.endingAt(written.baseOffset());
            uncleanable = null;
        }
        boolean[] swapped = {false};
        log.runs()
                .replacing(
                        written.baseOffset(),
                        written.end().offset(),
                        () -> swapped[0] = swap.swap(old, written, keepOld));
        return swapped[0];
    }

    private synchronized boolean beginRun() {
        outdated = paused;
        return !paused;
    }

    long swaps() {
        return swaps.get();
    }

    @Override
    public Optional<List<AbortedTransaction>> aborted(Segment segment)
            throws IOException, CorruptBatchException {
        return new AbortSearch(log, segment.baseOffset(), segment.end().offset()).in(segment, 0);
    }

    @Override
    public void reap() {
        log.dropped().reapGradually();
    }

    CompactionBacklog dirtiness(CompactionConfig config, long nowMs, long lastStableOffset) {
        List<Segment> cleanable = cleanable(config, nowMs, lastStableOffset);
        if (cleanable.isEmpty() || uncleanable().isPresent()) {
            return CompactionBacklog.NONE;
        }
        CleanerOffset upTo = cleaned;
        long firstDirty = firstDirty(upTo);
        long clean = 0;
        long dirty = 0;
        boolean overdue = upTo.deleteHorizonMs() <= nowMs;
        for (Segment segment : cleanable) {
            long bytes = segment.end().position();
            long dirtyPart = dirtyPart(segment, firstDirty);
            dirty += dirtyPart;
            clean += bytes - dirtyPart;
            overdue |= dirtyPart > 0 && nowMs - segment.oldestMs() >= config.maxLagMs();
        }
        return new CompactionBacklog(clean, dirty, overdue);
    }

    /** For a segment that is partly clean, the bytes are shared out by the number of offsets. */
    private static long dirtyPart(Segment segment, long firstDirty) {
        long bytes = segment.end().position();
        long end = segment.end().offset();
        if (firstDirty <= segment.baseOffset()) {
            return bytes;
        }
        double share = (double) (end - firstDirty) / (end - segment.baseOffset());
        return firstDirty >= end ? 0 : Math.max(1, (long) (bytes * share));
    }

    private long firstDirty(CleanerOffset upTo) {
        return Math.max(upTo.offset(), log.startOffset());
    }

    private List<Segment> cleanable(CompactionConfig config, long nowMs, long lastStableOffset) {
        Segment[] list = log.segments().list();
        long flushedBase = flush.flushed().segmentBase();
        List<Segment> cleanable = new ArrayList<>();
        for (int i = 0; i < list.length - 1; i++) {
            Segment segment = list[i];
            boolean settled =
                    segment.end().offset() <= lastStableOffset
                            && segment.end().offset() == list[i + 1].baseOffset()
                            && segment.baseOffset() < flushedBase
                            && hasRested(segment, config, nowMs);
            if (!settled) {
                break;
            }
            cleanable.add(segment);
        }
        return cleanable;
    }

    /** A clock that was set back does not delay segments that need no rest. */
    private static boolean hasRested(Segment segment, CompactionConfig config, long nowMs) {
        return config.minLagMs() == 0 || nowMs - segment.lastAppendMs() >= config.minLagMs();
    }

    /** The next compaction, empty when there is nothing to compact. */
    Optional<CompactionRun> plan(
            CompactionConfig config,
            long nowMs,
            long lastStableOffset,
            long markersNeededFrom,
            ProducerState producers,
            int segmentBytes) {
        List<Segment> cleanable = cleanable(config, nowMs, lastStableOffset);
        if (cleanable.isEmpty() || uncleanable().isPresent() || !beginRun()) {
            return Optional.empty();
        }
        long end = cleanable.getLast().end().offset();
        plannedEnd = Math.max(plannedEnd, end);
        CompactionRange range =
                new CompactionRange(
                        cleanable,
                        Math.min(firstDirty(cleaned), end),
                        end,
                        nowMs,
                        config.deleteRetentionMs(),
                        producers.lastBatchesBelow(end),
                        producers.lastMarkers(),
                        markersNeededFrom,
                        config.tombstonesNeededFrom(),
                        segmentBytes,
                        cuts());
        return Optional.of(new CompactionRun(this, range, log.search()));
    }
}
