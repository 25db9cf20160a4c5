package io.mlog.inspection;

import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.OffsetGap;
import io.mlog.services.records.OffsetWanted;
import io.mlog.services.records.PartitionStatus;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/**
 * Estimates the records below an offset in the partitions that this broker leads. It takes all
 * records of a log to have the same size. One use; blocks for at most {@value #LOOKUPS_MS} ms.
 */
final class RecordCounter {
    private static final long LOOKUPS_MS = 2000;

    private final long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LOOKUPS_MS);
    private final LedLogs logs;

    /** The totals of a number of partitions. */
    record Count(int partitions, long records, long localBytes, long remoteBytes) {
        static final Count NONE = new Count(0, 0, 0, 0);

        Count plus(Count other) {
            return new Count(
                    partitions + other.partitions,
                    records + other.records,
                    localBytes + other.localBytes,
                    remoteBytes + other.remoteBytes);
        }
    }

    RecordCounter(LedLogs logs) {
        this.logs = logs.until(endNanos);
    }

    /** Counts up to the offset that {@code end} finds, and leaves out a log that cannot be read. */
    Count count(
            TopicImage topic, Collection<Integer> partitions, ToLongFunction<PartitionStatus> end) {
        Count sum = Count.NONE;
        for (int partition : partitions) {
            PartitionStatus log =
                    logs.status(topic, partition).filter(PartitionStatus::online).orElse(null);
            try {
                sum = log == null ? sum : sum.plus(below(log, end.applyAsLong(log)));
            } catch (MlogException unreadable) {
                // The client reports a partition that no broker has counted as unknown.
            }
        }
        return sum;
    }

    /** The first offset on the leader's disk. */
    static long localStart(PartitionStatus log) {
        return Math.max(
                log.logStartOffset(),
                log.remote().map(PartitionStatus.Remote::localStartOffset).orElse(0L));
    }

    /** The first offset that is younger than {@code timeMs}. */
    long firstSince(PartitionStatus log, long timeMs) {
        if (timeMs <= 0 || log.logStartOffset() >= log.highWatermark()) {
            return log.logStartOffset();
        }
        if (System.nanoTime() - endNanos > 0) {
            throw new MlogException(ErrorCode.REQUEST_TIMED_OUT, "no time is left for a lookup");
        }
        long offset = logs.find(log.partition(), new OffsetWanted.Near(timeMs)).offset();
        return offset < 0 ? log.highWatermark() : offset;
    }

    /** The first offset of the newest {@code bytes} of a log. */
    long firstWithin(PartitionStatus log, long bytes) {
        Count all = below(log, log.highWatermark());
        long total = log.sizeBytes() + below(log, localStart(log)).remoteBytes;
        return total <= bytes
                ? log.logStartOffset()
                : OffsetGap.before(
                        logs.gaps(log.partition()),
                        log.highWatermark(),
                        share(all.records, bytes, total));
    }

    private Count below(PartitionStatus log, long offset) {
        List<OffsetGap> gaps = logs.gaps(log.partition());
        long start = log.logStartOffset();
        long end = Math.min(offset, log.highWatermark());
        long remoteEnd = log.remote().map(PartitionStatus.Remote::endOffset).orElse(0L);
        return new Count(
                1,
                OffsetGap.records(gaps, start, end),
                share(
                        log.sizeBytes(),
                        OffsetGap.records(gaps, localStart(log), end),
                        OffsetGap.records(gaps, localStart(log), log.logEndOffset())),
                share(
                        log.remote().map(PartitionStatus.Remote::bytes).orElse(0L),
                        OffsetGap.records(gaps, start, Math.min(end, remoteEnd)),
                        OffsetGap.records(gaps, start, remoteEnd)));
    }

    private static long share(long amount, long part, long whole) {
        return whole == 0 ? 0 : Math.round((double) amount * part / whole);
    }
}
