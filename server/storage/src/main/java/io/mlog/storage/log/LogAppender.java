package io.mlog.storage.log;

import io.mlog.records.BatchHeader;
import io.mlog.storage.file.DescriptorWait;
import io.mlog.storage.file.DiskShare;
import io.mlog.storage.file.NoDescriptorException;
import io.mlog.storage.file.NoSpaceException;
import io.mlog.storage.segment.BatchBoundary;
import io.mlog.storage.segment.LeaderEpochs;
import io.mlog.storage.segment.LogConfig;
import io.mlog.storage.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Appends batches to a log. On the leader, the batches get their offsets here. On a follower, the
 * fetched batches keep the leader's offsets. Owned by the log's writer, which is the thread that
 * holds the partition lock.
 */
final class LogAppender {
    private final LogState log;
    private final LogFlush flush;
    private final JournalLink journal;
    private final ProducerState producers;
    private final ProducerSnapshots snapshots;
    private volatile LogConfig config;
    private long bytesSinceSnapshot;

    LogAppender(
            LogState log,
            LogFlush flush,
            JournalLink journal,
            ProducerState producers,
            ProducerSnapshots snapshots,
            LogConfig config) {
        this.log = log;
        this.flush = flush;
        this.journal = journal;
        this.producers = producers;
        this.snapshots = snapshots;
        this.config = config;
    }

    LogConfig config() {
        return config;
    }

    void config(LogConfig next) {
        config = next;
    }

    long append(ByteBuffer batches, int leaderEpoch, long nowMs, boolean mayBuffer) {
        log.health().check();
        BatchRun run = BatchRun.of(batches, log.topicPartition());
        LeaderEpochs before = log.epochs();
        if (leaderEpoch < before.latest()) {
            throw new IllegalStateException(
                    "cannot append to "
                            + log.topicPartition()
                            + " in leader epoch "
                            + leaderEpoch
                            + " after an append in epoch "
                            + before.latest());
        }
        reserveDiskSpace(batches, nowMs);
        Segment active = activeFor(run.sizeBytes(), log.endOffset() + run.offsets(), nowMs);
        long baseOffset = active.end().offset();
        run.assign(batches, baseOffset, leaderEpoch);
        log.epochs(before.with(leaderEpoch, baseOffset));
        takeSnapshotWhenDue(run.sizeBytes(), baseOffset);
        write(active, batches, nowMs, before, mayBuffer);
        return baseOffset;
    }

    /**
     * Appends a follower's batches in chunks that each fit into a segment. Each chunk is added to
     * the producer state before the next one is written.
     */
    void appendAsFollower(ByteBuffer batches, long nowMs, boolean mayBuffer) {
        log.health().check();
        CopiedBatches.check(batches, log.topicPartition(), log.endOffset(), log.epochs().latest());
        reserveDiskSpace(batches, nowMs);
        int limit = batches.limit();
        while (batches.position() < limit) {
            int first = batches.position();
            int size = BatchHeader.sizeBytes(batches, first);
            Segment active = activeFor(size, BatchHeader.lastOffset(batches, first) + 1, nowMs);
            int to = CopiedBatches.fitting(batches, active, segmentBytes());
            batches.limit(to);
            LeaderEpochs before = log.epochs();
            log.epochs(CopiedBatches.epochs(before, batches));
            takeSnapshotWhenDue(to - first, log.endOffset());
            write(active, batches, nowMs, before, mayBuffer);
            for (int at = first; at < to; at += BatchHeader.sizeBytes(batches, at)) {
                producers.copied(batches, at);
            }
            batches.limit(limit);
        }
    }

    /** Rolls a new segment, unless the active segment is empty. */
    void roll() {
        if (log.segments().active().end().position() > 0) {
            rollActive();
        }
    }

    private void reserveDiskSpace(ByteBuffer batches, long nowMs) {
        DiskShare share = areMarkers(batches) ? log.disk().forMarkers() : log.disk();
        if (!share.take(batches.remaining(), nowMs)) {
            throw share.refusal();
        }
    }

    private static boolean areMarkers(ByteBuffer batches) {
        int at = batches.position();
        while (at < batches.limit() && BatchHeader.control(batches, at)) {
            at += BatchHeader.sizeBytes(batches, at);
        }
        return at == batches.limit();
    }

    /**
     * Returns the segment for an append of {@code bytes} that ends at {@code endOffset}. Rolls a
     * new segment if necessary.
     */
    private Segment activeFor(int bytes, long endOffset, long nowMs) {
        Segment active = log.segments().active();
        BatchBoundary end = active.end();
        boolean tooLarge =
                (long) end.position() + bytes > segmentBytes() || active.transactions().isFull();
        boolean offsetOverflows = endOffset - active.baseOffset() > Integer.MAX_VALUE;
        if (end.position() > 0
                && (tooLarge
                        || offsetOverflows
                        || isTooOld(active, nowMs)
                        || beganInFuture(active, nowMs))) {
            rollActive();
        }
        return log.segments().active();
    }

    /** Whether the segment, which is not empty, has reached {@code segment.ms}. */
    boolean isTooOld(Segment active, long nowMs) {
        long jitterSeed = active.baseOffset() + ((long) log.topicPartition().hashCode() << 32);
        long ageMs = nowMs - active.firstAppendMs();
        return ageMs >= config.segmentMs(jitterSeed)
                && (!log.context().largeSegments().get() || ageMs >= LogConfig.DEFAULT.segmentMs());
    }

    /** A segment that a fast clock has begun would not reach {@code segment.ms} in time. */
    private static boolean beganInFuture(Segment active, long nowMs) {
        return active.firstAppendMs() > nowMs + Retention.FUTURE_MS;
    }

    private int segmentBytes() {
        int minBytes = log.context().largeSegments().get() ? LogConfig.DEFAULT.segmentBytes() : 0;
        return log.disk().segmentBytes(Math.max(minBytes, config.segmentBytes()));
    }

    private void rollActive() {
        Segment old = log.segments().active();
        log.writeBuffered();
        try {
            Segment next = Segment.create(log.store(), log.context().files(old.end().offset()));
            flush.markDirectoryDirty();
            old.seal();
            log.segments().add(next);
        } catch (NoSpaceException e) {
            if (!log.disk().reclaim(1)) {
                throw log.disk().exhausted();
            }
            rollActive();
            return;
        } catch (NoDescriptorException e) {
            throw e.retriable();
        } catch (IOException e) {
            throw log.health().fail("rolling a segment failed", e);
        }
        takeSnapshot(old.end().offset());
    }

    private void write(
            Segment active,
            ByteBuffer batches,
            long nowMs,
            LeaderEpochs before,
            boolean mayBuffer) {
        int first = batches.position();
        try {
            int interval = config.indexIntervalBytes();
            if (!mayBuffer || !journal.appendToBuffer(active, batches, nowMs, interval)) {
                active.append(batches, nowMs, interval);
                journal.appended(active, batches, first);
            }
            log.written(active);
            log.moved();
        } catch (NoDescriptorException nothingWritten) {
            log.epochs(before);
            throw nothingWritten.retriable();
        } catch (IOException e) {
            LeaderEpochs after = log.epochs();
            log.epochs(before);
            undo(active);
            if (!(e instanceof NoSpaceException)) {
                throw log.health().fail("a write failed", e);
            }
            if (!log.disk().reclaim(batches.limit() - first)) {
                throw log.disk().exhausted();
            }
            log.epochs(after);
            write(active, batches.position(first), nowMs, before, mayBuffer);
        }
    }

    private void undo(Segment active) {
        try {
            log.context().synced().withdraw(); // This truncation is not fsynced now.
            DescriptorWait.run(active::truncateToEnd);
            log.written(active);
        } catch (IOException e) {
            throw log.health().fail("a write failed and could not be undone", e);
        }
    }

    private void takeSnapshotWhenDue(int appendedBytes, long offset) {
        if (bytesSinceSnapshot >= config.snapshotIntervalBytes()) {
            takeSnapshot(offset);
        }
        bytesSinceSnapshot += appendedBytes;
    }

    private void takeSnapshot(long offset) {
        snapshots.take(offset, producers.deferredSnapshot());
        bytesSinceSnapshot = 0;
    }
}
