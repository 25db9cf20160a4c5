package io.mlog.partitions;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.WorkMemory;
import io.mlog.services.records.Isolation;
import io.mlog.services.records.OffsetFound;
import io.mlog.services.records.OffsetWanted;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Finds offsets by position or time. A lookup that may wait for the disk or the remote store runs
 * on another thread.
 */
final class OffsetLookups {
    private static final long MEMORY_WAIT_MS = 20_000;

    private final Executor scans;
    private final MemoryBudget memory;

    OffsetLookups(Executor scans, MemoryBudget memory) {
        this.scans = scans;
        this.memory = memory;
    }

    interface Scan<T> {
        T run() throws IOException;
    }

    CompletableFuture<OffsetFound> find(
            Partition partition, OffsetWanted wanted, Isolation isolation) {
        TieredLog tiered = partition.tiered();
        return switch (wanted) {
            case OffsetWanted.Stable(OffsetWanted stable) ->
                    find(partition, stable, Isolation.READ_COMMITTED);
            case OffsetWanted.Earliest() ->
                    now(() -> new OffsetFound(tiered.startOffset(), -1, partition.leaderEpoch()));
            case OffsetWanted.EarliestLocal() -> now(tiered::earliestLocal);
            case OffsetWanted.LatestUploaded() -> now(tiered::latestUploaded);
            case OffsetWanted.EarliestPending() ->
                    now(() -> tiered.earliestPending(partition.reader().latestOffset(isolation)));
            case OffsetWanted.Latest() ->
                    now(() ->
                            new OffsetFound(
                                    partition.reader().latestOffset(isolation),
                                    -1,
                                    partition.leaderEpoch()));
            case OffsetWanted.MaxTimestamp() ->
                    RemoteTimeLookup.isNeeded(partition, Long.MIN_VALUE)
                            ? remote(partition, isolation, RemoteTimeLookup::maxTimestamp)
                            : on(scans, () -> local(partition, isolation).maxTimestamp());
            case OffsetWanted.Near(long timestampMs) ->
                    RemoteTimeLookup.isNeeded(partition, timestampMs)
                            ? remote(partition, isolation, it -> it.near(timestampMs))
                            : find(partition, new OffsetWanted.AtOrAfter(timestampMs), isolation);
            case OffsetWanted.AtOrAfter(long timestampMs) ->
                    RemoteTimeLookup.isNeeded(partition, timestampMs)
                            ? remote(partition, isolation, it -> it.atOrAfter(timestampMs))
                            : on(scans, () -> local(partition, isolation).atOrAfter(timestampMs));
        };
    }

    private TimeLookup local(Partition partition, Isolation isolation) {
        return TimeLookup.onLeader(partition, isolation, new WorkMemory(memory, MEMORY_WAIT_MS));
    }

    private CompletableFuture<OffsetFound> remote(
            Partition partition, Isolation isolation, RemoteTimeLookup.Question question) {
        return on(
                partition.tiered().tier().lookups(),
                () ->
                        new RemoteTimeLookup(
                                        partition,
                                        local(partition, isolation),
                                        new WorkMemory(memory, MEMORY_WAIT_MS))
                                .answer(question));
    }

    private static <T> CompletableFuture<T> now(Scan<T> scan) {
        return on(Runnable::run, scan);
    }

    static <T> CompletableFuture<T> on(Executor executor, Scan<T> scan) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            executor.execute(() -> complete(result, scan));
        } catch (RejectedExecutionException full) {
            result.completeExceptionally(
                    new MlogException(
                            ErrorCode.REQUEST_TIMED_OUT,
                            "too many offset lookups are waiting for the disk; retry later"));
        }
        return result;
    }

    private static <T> void complete(CompletableFuture<T> result, Scan<T> scan) {
        try {
            result.complete(scan.run());
        } catch (IOException failure) {
            result.completeExceptionally(
                    new MlogException(
                            ErrorCode.STORAGE_ERROR,
                            "the log cannot be read: " + failure.getMessage()));
        } catch (RuntimeException refusal) {
            result.completeExceptionally(refusal);
        }
    }
}
