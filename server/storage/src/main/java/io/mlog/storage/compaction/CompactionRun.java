package io.mlog.storage.compaction;

import io.mlog.model.MlogException;
import io.mlog.storage.compaction.CompactionReport.End;
import io.mlog.storage.file.Damage;
import io.mlog.storage.file.NoDescriptorException;
import io.mlog.storage.file.NoSpaceException;
import io.mlog.storage.segment.CorruptBatchException;
import io.mlog.storage.segment.Segment;
import io.mlog.storage.segment.SegmentSearch;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One compaction of a log, planned by {@link io.mlog.storage.log.PartitionLog#compaction}: gathers
 * the keys of the dirty part, then rewrites the segments, beginning with the first, and replaces
 * the old ones by each new one ({@link CompactedLog#replace}). Adjacent segments are joined up to
 * {@code segment.bytes}.
 *
 * <p>Runs beside appends, reads, flushes and retention, on a thread that may block; one at a time
 * for a log. Older segments are rewritten before younger ones, so that a tombstone is never removed
 * before the records that it deletes.
 */
public final class CompactionRun {
    private static final Logger LOGGER = LoggerFactory.getLogger(CompactionRun.class);
    private final CompactedLog log;
    private final CompactionRange range;
    private final SegmentSearch search;
    private final CompactedTransactions transactions;
    private long earliestHorizonMs = CleanerOffset.NO_TOMBSTONES;

    public CompactionRun(CompactedLog log, CompactionRange range, SegmentSearch search) {
        this.log = log;
        this.range = range;
        this.search = search;
        this.transactions = new CompactedTransactions(log, range);
    }

    /**
     * Runs the compaction; call it once.
     *
     * @throws MlogException STORAGE_ERROR: the log is offline
     */
    public CompactionReport run(CompactionMemory memory, CompactionPace pace) {
        CompactionMeter meter = new CompactionMeter(pace);
        try {
            long reached = new DirtyKeys(range, transactions, memory, meter, search).gather();
            rewrite(reached, memory, meter);
            log.cleanedUpTo(new CleanerOffset(reached, earliestHorizonMs), range.cuts());
            return report(End.DONE, "", memory, meter, reached == range.end());
        } catch (CompactionStoppedException e) {
            return report(End.STOPPED, String.valueOf(e.getMessage()), memory, meter, false);
        } catch (NoSpaceException e) {
            return report(End.DISK_FULL, String.valueOf(e.getMessage()), memory, meter, false);
        } catch (UncleanableException e) {
            return uncleanable(e.damage(), memory, meter);
        } catch (CorruptBatchException e) {
            log.damaged(e.damage());
            return uncleanable(e.damage(), memory, meter);
        } catch (MlogException e) {
            throw e;
        } catch (RuntimeException e) {
            LOGGER.error(
                    "compaction of {} failed with an internal error",
                    log.context().topicPartition(),
                    e);
            return failed(e, memory, meter);
        } catch (IOException e) {
            return failed(e, memory, meter);
        } finally {
            memory.trim();
        }
    }

    /**
     * Reports a file that cannot be read or written, or that belongs to a log deleted meanwhile.
     */
    private CompactionReport failed(Exception e, CompactionMemory memory, CompactionMeter meter) {
        Optional<String> ended = log.offlineReason();
        if (ended.isPresent()) {
            return report(End.STOPPED, ended.get(), memory, meter, false);
        }
        if (NoDescriptorException.isCauseOf(e)) {
            return report(End.STOPPED, String.valueOf(e.getMessage()), memory, meter, false);
        }
        Damage damage =
                new Damage(
                        log.context().directory().toString(),
                        0,
                        range.firstDirty(),
                        "a successful compaction",
                        e.toString());
        return uncleanable(damage, memory, meter);
    }

    private CompactionReport uncleanable(
            Damage damage, CompactionMemory memory, CompactionMeter meter) {
        log.uncleanable(damage);
        return report(End.UNCLEANABLE, damage.toString(), memory, meter, false);
    }

    private static CompactionReport report(
            End end, String reason, CompactionMemory memory, CompactionMeter meter, boolean whole) {
        return new CompactionReport(
                end, reason, meter.readBytes(), meter.writtenBytes(), memory.keys().size(), whole);
    }

    private void rewrite(long reached, CompactionMemory memory, CompactionMeter meter)
            throws IOException,
                    CorruptBatchException,
                    UncleanableException,
                    CompactionStoppedException {
        List<Segment> all =
                range.segments().stream()
                        .filter(segment -> segment.baseOffset() < reached)
                        .toList();
        int next = 0;
        while (next < all.size()) {
            Segment first = all.get(next);
            try (SegmentGroup group =
                    SegmentGroup.begin(log, range, transactions, reached, memory, meter, first)) {
                do {
                    group.add(all.get(next++));
                } while (next < all.size() && group.fits(all.get(next)));
                long horizonMs = group.finish();
                earliestHorizonMs = Math.min(earliestHorizonMs, horizonMs);
            }
            log.reap();
        }
    }
}
