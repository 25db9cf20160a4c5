package io.mlog.groups.coordinator;

import io.mlog.groups.OffsetsTopic;
import io.mlog.groups.memory.GroupMemory;
import io.mlog.groups.memory.PartitionLedger;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ConsumerGroupDescribeRequest;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.ShareGroupDescribeRequest;
import org.apache.kafka.common.requests.StreamsGroupDescribeRequest;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory of the responses that are being built: a large one waits, in order of arrival,
 * until earlier ones are done. The first always runs, so any state can be read. The limits of the
 * connections bound how many wait. Any thread.
 */
final class LargeResponses {
    /** Smaller responses never wait. */
    private static final int SMALL_BYTES = 64 << 10;

    /** The rest of the share for short-lived work is for decompression and compaction. */
    private static final int PARTS_OF_SHARE = 4;

    /** How much a request may add to its response by naming something more than once. */
    private static final int MAX_REPEATED_BYTES = 8 << 20;

    private static final int BYTES_PER_LISTED_GROUP = 300;
    private static final int LONGEST_OFFSET_BYTES = 4_300;
    private static final long SHARE_OFFSET_BYTES = 200;

    private final GroupMemory memory;
    private final long limitBytes;
    private final Deque<Waiting> waiting = new ArrayDeque<>(); // guarded by this
    private long runningBytes; // guarded by this
    private boolean starting; // guarded by this

    private record Waiting(long bytes, CompletableFuture<Void> turn) {}

    LargeResponses(GroupMemory memory, MemoryBudget budget) {
        this.memory = memory;
        limitBytes = budget.shareBytes(MemoryKind.WORK) / PARTS_OF_SHARE;
    }

    /** An estimate for the response; negative for one that repeats too much to be built. */
    long bytesOf(AbstractRequest request) {
        return switch (request) {
            case OffsetFetchRequest fetch ->
                    checked(
                            fetch.groups().stream().mapToLong(this::bytesOf).sum(),
                            fetch.groups().stream().map(OffsetFetchRequestGroup::groupId));
            case DescribeGroupsRequest describe -> descriptions(describe.data().groups());
            case ConsumerGroupDescribeRequest describe -> descriptions(describe.data().groupIds());
            case StreamsGroupDescribeRequest describe -> descriptions(describe.data().groupIds());
            case ShareGroupDescribeRequest describe -> descriptions(describe.data().groupIds());
            case DescribeShareGroupOffsetsRequest describe ->
                    checked(
                            describe.groups().stream().mapToLong(this::bytesOf).sum(),
                            describe.groupIds().stream());
            case ListGroupsRequest _ -> bytesOfList();
            default -> 0;
        };
    }

    long bytesOfList() {
        return (long) memory.usage().groups() * BYTES_PER_LISTED_GROUP;
    }

    /** For everything about one group. */
    long bytesOf(String group) {
        PartitionLedger ledger = loaded(group);
        return ledger == null ? 0 : ledger.bytes(group);
    }

    private long bytesOf(OffsetFetchRequestGroup request) {
        String group = request.groupId();
        PartitionLedger ledger = loaded(group);
        if (ledger == null) {
            return 0;
        }
        if (request.topics() == null) {
            return ledger.bytes(group);
        }
        // Topics may be named by id, so every partition may be the one with the longest metadata.
        long partitions =
                request.topics().stream().mapToLong(topic -> topic.partitionIndexes().size()).sum();
        long distinct =
                request.topics().stream()
                        .flatMap(topic ->
                                topic.partitionIndexes().stream()
                                        .map(index ->
                                                List.of(topic.name(), topic.topicId(), index)))
                        .distinct()
                        .count();
        return Math.min(ledger.bytes(group), distinct * LONGEST_OFFSET_BYTES)
                + (partitions - distinct) * LONGEST_OFFSET_BYTES;
    }

    private long bytesOf(DescribeShareGroupOffsetsRequestGroup request) {
        if (request.topics() != null) {
            return SHARE_OFFSET_BYTES
                    * request.topics().stream().mapToLong(topic -> topic.partitions().size()).sum();
        }
        return bytesOfShareOffsets(request.groupId());
    }

    /** For all start offsets of a share group. */
    long bytesOfShareOffsets(String group) {
        PartitionLedger ledger = loaded(group);
        return ledger == null ? 0 : SHARE_OFFSET_BYTES * ledger.sharePartitions(group).count();
    }

    private long descriptions(List<String> groups) {
        long bytes = 0;
        for (String group : groups) {
            PartitionLedger ledger = loaded(group);
            bytes += ledger == null ? 0 : ledger.memberBytes(group);
        }
        return checked(bytes, groups.stream());
    }

    private long checked(long bytes, Stream<String> groups) {
        return bytes > MAX_REPEATED_BYTES
                        && bytes - groups.distinct().mapToLong(this::bytesOf).sum()
                                > MAX_REPEATED_BYTES
                ? -1
                : bytes;
    }

    private @Nullable PartitionLedger loaded(String group) {
        PartitionLedger ledger = memory.find(OffsetsTopic.partitionFor(group));
        return ledger == null || ledger.isUnloaded(group) ? null : ledger;
    }

    /** Builds a response of about that size when its turn has come. */
    <R> CompletableFuture<R> build(long bytes, Supplier<CompletableFuture<R>> response) {
        if (bytes < SMALL_BYTES) {
            return response.get();
        }
        Waiting mine = new Waiting(bytes, new CompletableFuture<>());
        CompletableFuture<R> built =
                mine.turn.thenCompose(_ -> response.get()).whenComplete((_, _) -> ended(bytes));
        synchronized (this) {
            waiting.addLast(mine);
        }
        ended(0);
        return built;
    }

    /**
     * One thread at a time starts the waiting ones, so responses that end at once do not recurse.
     */
    private void ended(long bytes) {
        synchronized (this) {
            runningBytes -= bytes;
            if (starting) {
                return;
            }
            starting = true;
        }
        for (Waiting next = next(); next != null; next = next()) {
            next.turn.complete(null);
        }
    }

    private synchronized @Nullable Waiting next() {
        Waiting first = waiting.peekFirst();
        if (first == null || (runningBytes > 0 && runningBytes + first.bytes > limitBytes)) {
            starting = false;
            return null;
        }
        runningBytes += first.bytes;
        return waiting.removeFirst();
    }
}
