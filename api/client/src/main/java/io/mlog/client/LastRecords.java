package io.mlog.client;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.OffsetGap;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.FetchBatch;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Finds the offset at which the last records of a partition begin. Offsets do not tell how many
 * records there are, since compaction leaves gaps, so the records are counted: backwards from the
 * end, in stretches that grow while they hold too few. Immutable; any thread.
 *
 * @param fetch reads the records from an offset on, without waiting for any
 * @param start the log start offset
 * @param gaps a stretch that grew to the size of a gap would make it read the whole log
 */
record LastRecords(
        Function<Long, CompletableFuture<FetchBatch.Response>> fetch,
        long start,
        List<OffsetGap> gaps) {
    private static final long LEAST_SECOND_STRETCH = 1000;

    /** A restore skips this many offsets, so a shorter log needs no request for its gaps. */
    private static final long GAP_OFFSETS = 1L << 30;

    /** The offset from which there are {@code count} records up to {@code end}, or all. */
    static CompletableFuture<Long> begin(
            ClusterCaller caller,
            TopicPartition partition,
            Function<Long, CompletableFuture<FetchBatch.Response>> fetch,
            long start,
            long end,
            long count) {
        CompletableFuture<List<OffsetGap>> gaps =
                end - start < GAP_OFFSETS
                        ? CompletableFuture.completedFuture(List.of())
                        : caller.topic(partition.topic(), false, caller.requestDeadline())
                                .thenApply(topic ->
                                        topic.partitions().get(partition.partition()).gaps());
        return gaps.thenApply(found -> new LastRecords(fetch, start, found))
                .thenCompose(last ->
                        last.before(end, count, count)
                                .exceptionallyCompose(last::deletedMeanwhile));
    }

    private CompletableFuture<Long> before(long end, long count, long stretch) {
        long from = Math.max(start, OffsetGap.before(gaps, end, stretch));
        if (from >= end) {
            return CompletableFuture.completedFuture(start);
        }
        return count(from, end, 0)
                .thenCompose(found -> {
                    if (found < count) {
                        long next =
                                Math.max(
                                        LEAST_SECOND_STRETCH,
                                        4 * OffsetGap.records(gaps, from, end));
                        return before(from, count - found, next);
                    }
                    return found == count
                            ? CompletableFuture.completedFuture(from)
                            : skip(from, found - count);
                });
    }

    private CompletableFuture<Long> count(long from, long end, long before) {
        return fetch.apply(from)
                .thenCompose(read -> {
                    long found =
                            before
                                    + read.entries().stream()
                                            .filter(each -> each.offset() < end)
                                            .count();
                    return read.nextOffset() >= end || read.nextOffset() <= from
                            ? CompletableFuture.completedFuture(found)
                            : count(read.nextOffset(), end, found);
                });
    }

    /** The offset behind {@code count} records, which are there. */
    private CompletableFuture<Long> skip(long from, long count) {
        return fetch.apply(from)
                .thenCompose(read -> {
                    int found = read.entries().size();
                    if (found >= count) {
                        return CompletableFuture.completedFuture(
                                read.entries().get((int) count - 1).offset() + 1);
                    }
                    return read.nextOffset() <= from
                            ? CompletableFuture.completedFuture(from)
                            : skip(read.nextOffset(), count - found);
                });
    }

    /** Retention has taken the first of them while they were counted: the rest is what is left. */
    private CompletableFuture<Long> deletedMeanwhile(Throwable failure) {
        return MlogException.causeOf(failure) instanceof MlogException refusal
                        && refusal.code() == ErrorCode.OFFSET_OUT_OF_RANGE
                ? CompletableFuture.completedFuture(start)
                : CompletableFuture.failedFuture(failure);
    }
}
