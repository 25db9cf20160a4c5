package io.mlog.inspection;

import io.mlog.model.MlogException;
import io.mlog.model.OffsetGap;
import io.mlog.protocol.DescribeLag;
import io.mlog.protocol.PartitionOffset;
import io.mlog.records.LogRecord;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.records.CommittedReader;
import io.mlog.services.records.Isolation;
import io.mlog.services.records.OffsetWanted;
import io.mlog.services.records.PartitionStatus;
import io.mlog.services.security.Caller;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * One DescribeLag: reads the next record of each reader that is behind. After {@value #READ_MS} ms
 * the rest is answered in records only, as is a reader whose next record the remote store does not
 * deliver in time. One use; blocks.
 */
final class LagLookup {
    private static final long READ_MS = 2000;
    private static final long REMOTE_READ_MS = 1500;
    private static final int PIECE_BYTES = 1024;

    /** Most batches without a record for the reader that are passed. */
    private static final int MAX_SKIPS = 1000;

    private final LedLogs logs;
    private final CommittedReader reader;
    private final CommittedReader remoteReader;
    private final long remoteEndNanos =
            System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(REMOTE_READ_MS);
    private final long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(READ_MS);

    LagLookup(LedLogs logs, MemoryBudget memory) {
        this.logs = logs;
        this.reader = logs.reader(memory);
        this.remoteReader = logs.until(remoteEndNanos).reader(memory);
    }

    DescribeLag.Response run(DescribeLag.Request request, Caller caller) {
        List<DescribeLag.Lag> lags = new ArrayList<>();
        // These come last, so that a slow store does not use up the time of the local reads.
        List<Runnable> remote = new ArrayList<>();
        for (PartitionOffset at : request.offsets()) {
            PartitionStatus log =
                    caller.sees(at.topic())
                            ? logs.status(at.topicPartition())
                                    .filter(PartitionStatus::online)
                                    .orElse(null)
                            : null;
            if (log != null) {
                Runnable add = () -> lag(at, log, request.recordsOnly()).ifPresent(lags::add);
                if (isRemote(log, at.offset())) {
                    remote.add(add);
                } else {
                    add.run();
                }
            }
        }
        remote.forEach(Runnable::run);
        return new DescribeLag.Response(lags);
    }

    private static boolean isRemote(PartitionStatus log, long offset) {
        return log.remote()
                .filter(it -> Math.max(offset, log.logStartOffset()) < it.localStartOffset())
                .isPresent();
    }

    private Optional<DescribeLag.Lag> lag(
            PartitionOffset at, PartitionStatus log, boolean recordsOnly) {
        List<OffsetGap> gaps = logs.gaps(log.partition());
        long from = OffsetGap.next(gaps, Math.max(at.offset(), log.logStartOffset()));
        long end = log.highWatermark();
        long records = OffsetGap.records(gaps, from, end);
        long stable = log.lastStableOffset();
        try {
            if (from > end) {
                // Refuses on a new leader, which does not know its end yet.
                logs.find(log.partition(), new OffsetWanted.Latest());
            }
            boolean allVisible = log.stability().isEmpty() && !logs.deduplicates(at.topic());
            if (recordsOnly && (allVisible || isRemote(log, from))) {
                return Optional.of(
                        new DescribeLag.Lag(
                                at,
                                log.logStartOffset(),
                                end,
                                records,
                                OptionalLong.empty(),
                                false,
                                gaps,
                                logs.isReadOnly(at.topic())));
            }
            // Whoever stands beyond the last stable offset reads uncommitted records.
            Next next =
                    next(
                            log,
                            from,
                            from > stable ? Isolation.READ_UNCOMMITTED : Isolation.READ_COMMITTED);
            boolean heldBack = !next.mayExist && from <= stable && stable < end;
            long nextMs =
                    heldBack
                            ? next(log, stable, Isolation.READ_UNCOMMITTED).timestampMs
                            : next.timestampMs;
            return Optional.of(
                    new DescribeLag.Lag(
                            at,
                            log.logStartOffset(),
                            end,
                            next.mayExist || heldBack ? records : 0,
                            nextMs < 0 ? OptionalLong.empty() : OptionalLong.of(nextMs),
                            heldBack,
                            gaps,
                            logs.isReadOnly(at.topic())));
        } catch (MlogException unreadable) {
            return Optional.empty(); // the caller misses it, and ListFindings says why
        }
    }

    private Next next(PartitionStatus log, long from, Isolation isolation) {
        Next next = new Next(from);
        if (isRemote(log, from)) {
            readRemote(log, isolation, next);
        } else if (from < log.highWatermark()) {
            next.mayExist = isLate();
            if (!next.mayExist) {
                reader.read(log.partition(), from, isolation, PIECE_BYTES, next);
            }
        }
        return next;
    }

    /** The lag in records matters most while the store is down. */
    private void readRemote(PartitionStatus log, Isolation isolation, Next next) {
        try {
            next.mayExist = System.nanoTime() - remoteEndNanos > 0;
            if (!next.mayExist) {
                remoteReader.read(log.partition(), next.from, isolation, PIECE_BYTES, next);
            }
        } catch (MlogException unreadable) {
            next.mayExist = true;
        }
    }

    private boolean isLate() {
        return System.nanoTime() - endNanos > 0;
    }

    /** The first record at or after an offset. */
    private final class Next implements CommittedReader.Visitor {
        private final long from;
        private int skips;
        boolean mayExist;
        long timestampMs = -1;

        Next(long from) {
            this.from = from;
        }

        @Override
        public boolean visit(CommittedReader.Batch batch) {
            Iterator<LogRecord> records = batch.records();
            while (records.hasNext()) {
                LogRecord record = records.next();
                if (record.offset() >= from) {
                    timestampMs = record.timestampMs();
                    mayExist = true;
                    return false;
                }
            }
            mayExist = ++skips >= MAX_SKIPS || isLate();
            return !mayExist;
        }
    }
}
