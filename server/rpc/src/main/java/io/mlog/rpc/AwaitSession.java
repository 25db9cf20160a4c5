package io.mlog.rpc;

import io.mlog.core.access.AccessImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.AwaitRecords;
import io.mlog.protocol.PartitionOffset;
import io.mlog.services.Services;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.records.FetchCommand;
import io.mlog.services.records.FetchMarks;
import io.mlog.services.records.Isolation;
import io.mlog.services.records.PartitionFetch;
import io.mlog.services.records.PartitionFetched;
import io.mlog.services.records.WatchedPartition;
import io.mlog.services.security.Caller;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The partitions for which one connection awaits records. A request visits only the {@linkplain
 * FetchMarks marked} partitions, as in a Kafka fetch session (decision 32). One request waits at a
 * time. Owned by the connection's event loop.
 */
final class AwaitSession {
    private static final MemoryKind KIND = MemoryKind.FETCH_SESSIONS;

    /** The heap of one partition, without the name of its topic. */
    private static final int PARTITION_BYTES = 250;

    /** All partitions are visited this often, in case a change has set no mark. */
    private static final long FULL_VISIT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Services services;
    private final MemoryBudget memory;
    private final Isolation isolation;
    private final boolean allowFollower;
    private final Caller caller;
    private final WeakReference<AccessImage> access;
    private final FetchMarks marks = new FetchMarks();
    private final Map<TopicPartition, Awaited> partitions = new HashMap<>();
    private long countedBytes;
    private long visitedIndex = -1;
    private long visitedNanos;
    private boolean fetching;
    private boolean closed;

    /** The request that waits for the end of the interrupted one. */
    private @Nullable Waiting next;

    private record Waiting(Call call, int maxWaitMs) {}

    private static final class Awaited extends WatchedPartition {
        private volatile PartitionFetch wanted;

        Awaited(FetchMarks marks, PartitionFetch wanted) {
            super(marks);
            this.wanted = wanted;
        }

        @Override
        protected PartitionFetch wanted() {
            return wanted;
        }
    }

    AwaitSession(Services services, MemoryBudget memory, AwaitRecords.Request first, Call call) {
        this.services = services;
        this.memory = memory;
        this.isolation =
                first.uncommitted() ? Isolation.READ_UNCOMMITTED : Isolation.READ_COMMITTED;
        this.allowFollower = first.allowFollower();
        this.caller = call.caller();
        this.access = new WeakReference<>(call.checkedAccess());
    }

    /** Adds the partitions, and responds when any partition is ready or the time has passed. */
    void await(List<PartitionOffset> added, int maxWaitMs, Call call) {
        MetadataImage image = services.topics().metadata();
        added.forEach(each -> add(each, image));
        Waiting waiting = new Waiting(call, maxWaitMs);
        if (!fetching) {
            fetch(waiting);
            return;
        }
        if (next != null) {
            respond(next.call, List.of());
        }
        next = waiting;
        marks.interrupt();
    }

    private void add(PartitionOffset position, MetadataImage image) {
        TopicPartition name = position.topicPartition();
        TopicId id = image.topic(name.topic()).map(TopicImage::id).orElse(TopicId.ZERO);
        var wanted = new PartitionFetch(name, id, position.offset(), 1, PartitionFetch.NO_EPOCH);
        Awaited partition = partitions.get(name);
        if (partition == null) {
            take(heapBytes(name));
            partition = new Awaited(marks, wanted);
            partitions.put(name, partition);
        }
        partition.wanted = wanted;
        partition.mark();
    }

    private void take(long bytes) {
        // Kafka's sessions keep their own count, which only usedBytes includes.
        if (memory.usedBytes(KIND) + bytes > memory.shareBytes(KIND)) {
            close();
            throw new MlogException(
                    ErrorCode.POLICY_VIOLATION,
                    MemoryBudget.rejection(KIND, "the session", memory.shareBytes(KIND)));
        }
        count(bytes);
    }

    private void count(long bytes) {
        countedBytes += bytes;
        memory.add(KIND, bytes);
    }

    private static long heapBytes(TopicPartition name) {
        return PARTITION_BYTES + 2L * name.topic().length();
    }

    private void fetch(Waiting waiting) {
        if (endIfOutdated(waiting.call)) {
            return;
        }
        long index = services.topics().metadata().appliedIndex();
        if (index != visitedIndex || System.nanoTime() - visitedNanos > FULL_VISIT_NANOS) {
            visitedIndex = index;
            visitedNanos = System.nanoTime();
            partitions.values().forEach(Awaited::mark);
        }
        List<WatchedPartition> due = marks.take();
        FetchMarks.Visit visit = marks.begin(due, partitions.size());
        FetchCommand command =
                new FetchCommand(
                        isolation,
                        allowFollower,
                        waiting.maxWaitMs,
                        1,
                        1,
                        due.stream().map(each -> ((Awaited) each).wanted).toList(),
                        FetchCommand.Gaps.AS_STORED,
                        caller.principal(),
                        visit);
        fetching = true;
        // The end of the connection closes the marks, which ends this wait.
        var _ =
                services.records()
                        .fetch(
                                command,
                                results -> {
                                    results.forEach(each -> each.records().release());
                                    waiting.call.execute(
                                            () -> fetched(visit, results, waiting.call));
                                });
    }

    private void fetched(FetchMarks.Visit visit, List<PartitionFetched> results, Call call) {
        fetching = false;
        visit.end();
        List<TopicPartition> ready = new ArrayList<>();
        for (PartitionFetched result : results) {
            Awaited partition = partitions.get(result.partition());
            if (partition != null && isReady(result, partition.wanted.offset())) {
                partitions.remove(result.partition());
                partition.remove();
                count(-heapBytes(result.partition()));
                ready.add(result.partition());
            }
        }
        Waiting waiting = next;
        next = null;
        respond(call, ready);
        if (waiting != null) {
            waiting.call.execute(() -> await(List.of(), waiting.maxWaitMs, waiting.call));
        }
    }

    private boolean isReady(PartitionFetched result, long offset) {
        long end =
                isolation == Isolation.READ_COMMITTED
                        ? result.lastStableOffset()
                        : result.highWatermark();
        // A new leader serves committed records before it reports a high watermark (R8).
        return result.error() != ErrorCode.NONE || offset < end || result.records().sizeBytes() > 0;
    }

    private void respond(Call call, List<TopicPartition> ready) {
        if (!endIfOutdated(call)) {
            call.answer(new AwaitRecords.Response(ready));
        }
    }

    /** A partition is authorized only when it is added, so no session outlives its permissions. */
    private boolean endIfOutdated(Call call) {
        AccessImage checked = access.get();
        if (checked == null || call.login().needsRecheck(checked, caller)) {
            close();
        }
        if (closed) {
            rejectWithoutSession(call);
        }
        return closed;
    }

    static void rejectWithoutSession(Call call) {
        call.refuse(
                ErrorCode.FETCH_SESSION_ID_NOT_FOUND,
                "this connection has no session of AwaitRecords: set 'begin' and add all partitions again");
    }

    boolean isClosed() {
        return closed;
    }

    /** Releases the partitions. Waiting requests get an error. */
    void close() {
        closed = true;
        marks.close();
        partitions.values().forEach(Awaited::unwatch);
        partitions.clear();
        count(-countedBytes);
    }
}
