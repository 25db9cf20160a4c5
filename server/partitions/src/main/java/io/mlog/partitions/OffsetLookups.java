package io.mlog.partitions;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.records.HandOffException;
import io.mlog.records.LoopBudget;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.WorkMemory;
import io.mlog.services.records.Isolation;
import io.mlog.services.records.OffsetFound;
import io.mlog.services.records.OffsetWanted;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Finds offsets by position or time. A lookup that must wait for the disk or the remote store, or
 * that exceeds the request's budget, runs on another thread.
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

    private interface Search {
        OffsetFound in(TimeLookup lookup);
    }

    /**
     * Starts a lookup.
     *
     * @param budget null if the calling thread must not read records
     */
    CompletableFuture<OffsetFound> find(
            Partition partition,
            OffsetWanted wanted,
            Isolation isolation,
            @Nullable LoopBudget budget) {
        TieredLog tiered = partition.tiered();
        return switch (wanted) {
            case OffsetWanted.Stable(OffsetWanted stable) ->
                    find(partition, stable, Isolation.READ_COMMITTED, budget);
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
                            : search(partition, isolation, budget, TimeLookup::maxTimestamp);
            case OffsetWanted.Near(long timestampMs) ->
                    RemoteTimeLookup.isNeeded(partition, timestampMs)
                            ? remote(partition, isolation, it -> it.near(timestampMs))
                            : find(
                                    partition,
                                    new OffsetWanted.AtOrAfter(timestampMs),
                                    isolation,
                                    budget);
            case OffsetWanted.AtOrAfter(long timestampMs) ->
                    RemoteTimeLookup.isNeeded(partition, timestampMs)
                            ? remote(partition, isolation, it -> it.atOrAfter(timestampMs))
                            : search(partition, isolation, budget, it -> it.atOrAfter(timestampMs));
        };
    }

    private CompletableFuture<OffsetFound> search(
            Partition partition, Isolation isolation, @Nullable LoopBudget budget, Search search) {
        if (budget != null && !budget.isSpent()) {
            CompletableFuture<OffsetFound> found =
                    now(() -> search.in(TimeLookup.onLeader(partition, isolation, budget)));
            if (!found.isCompletedExceptionally()
                    || !(found.exceptionNow() instanceof HandOffException)) {
                return found;
            }
        }
        return on(scans, () -> search.in(local(partition, isolation)));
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
