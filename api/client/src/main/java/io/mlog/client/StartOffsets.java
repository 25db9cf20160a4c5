package io.mlog.client;

import io.mlog.model.TopicPartition;
import io.mlog.protocol.FetchBatch;
import io.mlog.protocol.FetchOffset;
import io.mlog.protocol.ListOffsets;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Finds the offset at which a consumer begins in a partition. Stateless; any thread. */
final class StartOffsets {
    private final ClusterCaller caller;
    private final ConsumerConfig config;

    StartOffsets(ClusterCaller caller, ConsumerConfig config) {
        this.caller = caller;
        this.config = config;
    }

    CompletableFuture<Long> of(TopicPartition partition) {
        StartAt start = config.start();
        if (start instanceof StartAt.Committed) {
            return committed(partition);
        }
        if (start instanceof StartAt.Beginning) {
            return beginning(partition);
        }
        if (start instanceof StartAt.End) {
            return end(partition);
        }
        if (start instanceof StartAt.Offset at) {
            return CompletableFuture.completedFuture(at.offset());
        }
        if (start instanceof StartAt.Last last) {
            return last(partition, last.count());
        }
        return find(partition, new ListOffsets.At.AtOrAfter(((StartAt.Time) start).timestampMs()))
                .thenCompose(found -> found.isPresent() ? done(found) : end(partition));
    }

    /** For a partition added while the topic was being read: none of its records may be missed. */
    CompletableFuture<Long> ofAdded(TopicPartition partition) {
        return config.id().isPresent() ? committed(partition) : beginning(partition);
    }

    private CompletableFuture<Long> committed(TopicPartition partition) {
        String id = config.id().orElseThrow();
        return caller.call(new FetchOffset.Request(partition.topic(), partition.partition(), id))
                .thenCompose(found ->
                        found.offset().isPresent() ? done(found.offset()) : beginning(partition));
    }

    private CompletableFuture<Long> beginning(TopicPartition partition) {
        return find(partition, new ListOffsets.At.Earliest()).thenApply(OptionalLong::orElseThrow);
    }

    private CompletableFuture<Long> end(TopicPartition partition) {
        return find(partition, new ListOffsets.At.Latest()).thenApply(OptionalLong::orElseThrow);
    }

    private CompletableFuture<Long> last(TopicPartition partition, long count) {
        return beginning(partition)
                .thenCombine(end(partition), (start, end) -> lastOf(partition, start, end, count))
                .thenCompose(found -> found);
    }

    private CompletableFuture<Long> lastOf(
            TopicPartition partition, long start, long end, long count) {
        return LastRecords.begin(
                caller, partition, offset -> read(partition, offset), start, end, count);
    }

    private CompletableFuture<FetchBatch.Response> read(TopicPartition partition, long offset) {
        FetchBatch.Request request =
                new FetchBatch.Request(
                        partition.topic(),
                        partition.partition(),
                        offset,
                        config.fetchMaxRecords(),
                        config.fetchMaxBytes(),
                        0,
                        config.allowFollower(),
                        config.uncommitted());
        return config.allowFollower()
                ? caller.replica(partition, request, caller.requestDeadline())
                : caller.leader(partition, request, caller.requestDeadline());
    }

    private CompletableFuture<OptionalLong> find(TopicPartition partition, ListOffsets.At at) {
        ListOffsets.Request request =
                new ListOffsets.Request(
                        partition.topic(),
                        partition.partition(),
                        at,
                        config.allowFollower(),
                        config.uncommitted());
        CompletableFuture<ListOffsets.Response> found =
                config.allowFollower()
                        ? caller.replica(partition, request, caller.requestDeadline())
                        : caller.leader(partition, request, caller.requestDeadline());
        return found.thenApply(ListOffsets.Response::offset);
    }

    private static CompletableFuture<Long> done(OptionalLong offset) {
        return CompletableFuture.completedFuture(offset.orElseThrow());
    }
}
