package io.mlog.rpc;

import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.FetchBatch;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.Refusal;
import io.mlog.protocol.ShareFetch;
import io.mlog.records.BatchIterator;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.WorkMemory;
import io.mlog.services.records.ErrorMessage;
import io.mlog.services.records.WaitingFetch;
import io.mlog.services.shares.Acknowledgement;
import io.mlog.services.shares.AcquiredRecords;
import io.mlog.services.shares.ShareFetchCommand;
import io.mlog.services.shares.ShareService;
import io.mlog.services.topics.TopicService;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One ShareFetch until its response. Runs on the connection's event loop, except that a worker
 * opens compressed batches. Records that are acquired but not returned do not count as delivered.
 * Those that cannot be read stay locked, so that the next fetch gets the records after them.
 */
final class ShareFetchCall {
    private static final Logger LOG = LoggerFactory.getLogger(ShareFetchCall.class);

    /** How long even a fetch that does not wait continues past offsets without a record. */
    private static final long SKIP_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A response with more than this is encoded outside the heap. */
    private static final int SMALL_BYTES = 8 << 10;

    private final Context context;
    private final ShareFetch.Request request;
    private final Call call;
    private final long startedNanos = System.nanoTime();

    /** Acquired records that wait for their next attempt. */
    private final AtomicReference<List<AcquiredRecords>> parked = new AtomicReference<>(List.of());

    private volatile WaitingFetch waiting = WaitingFetch.NOT_WAITING;
    private volatile boolean abandoned;

    /** What a fetch needs from the broker. */
    record Context(
            ShareService shares,
            TopicService topics,
            RpcLimits limits,
            Executor workers,
            MemoryBudget memory) {}

    private record Extracted(
            TopicPartition partition, AcquiredSlice slice, Optional<Refusal> error) {}

    ShareFetchCall(Context context, ShareFetch.Request request, Call call) {
        this.context = context;
        this.request = request;
        this.call = call;
    }

    void start() {
        call.whenAbandoned(() -> {
            abandoned = true;
            waiting.cancel();
            giveBack(parked.getAndSet(List.of()));
        });
        acquire();
    }

    private void acquire() {
        if (abandoned) {
            return;
        }
        if (!call.hasRoomForLargeAnswer()) {
            call.executeAfterPause(this::acquire);
            return;
        }
        ShareFetchCommand command =
                new ShareFetchCommand(
                        request.group(),
                        request.memberId(),
                        request.partitions(),
                        remainingWaitMs(),
                        1,
                        call.fetchBytes(
                                Math.min(request.maxBytes(), context.limits.maxFetchBytes())),
                        request.maxRecords(),
                        request.maxRecords(),
                        request.exact(),
                        request.opening(),
                        () -> call.denial() == null,
                        call.caller().principal());
        waiting = context.shares.fetch(command, acquired -> call.execute(() -> deliver(acquired)));
    }

    private int remainingWaitMs() {
        long waitedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNanos);
        return (int)
                Math.max(
                        0,
                        Math.min(request.maxWaitMs(), context.limits.maxFetchWaitMs()) - waitedMs);
    }

    private void deliver(List<AcquiredRecords> acquired) {
        if (abandoned) {
            giveBack(acquired);
        } else if (storedBytes(acquired) > 0 && !call.hasRoomForLargeAnswer()) {
            park(acquired);
        } else if (!respond(acquired, false)) {
            try {
                context.workers.execute(() -> {
                    if (!respond(acquired, true)) {
                        park(acquired);
                    }
                });
            } catch (RejectedExecutionException full) {
                park(acquired);
            }
        }
    }

    private void park(List<AcquiredRecords> acquired) {
        parked.set(acquired);
        if (abandoned) {
            giveBack(parked.getAndSet(List.of()));
        } else {
            call.executeAfterPause(() -> deliver(parked.getAndSet(List.of())));
        }
    }

    /**
     * Responds and releases the slices. Returns false instead, and keeps the slices, if it gets no
     * memory or would have to decompress on the event loop.
     */
    private boolean respond(List<AcquiredRecords> acquired, boolean onWorker) {
        try (WorkMemory room =
                new WorkMemory(context.memory, onWorker ? FetchHandler.MEMORY_WAIT_MS : 0)) {
            AcquiredSlice.Space space =
                    new AcquiredSlice.Space(
                            Math.min(
                                    request.maxResponseBytes().orElse(Integer.MAX_VALUE),
                                    FetchBatch.MAX_BYTES),
                            request.maxResponseBytes().isPresent());
            List<Extracted> all = new ArrayList<>();
            for (AcquiredRecords each : acquired) {
                Optional<Extracted> extracted = extract(each, space, room, onWorker);
                if (extracted.isEmpty()) {
                    return false;
                }
                all.add(extracted.get());
            }
            if (abandoned) {
                giveBack(acquired);
                return true;
            }
            MlogException denial = call.denial();
            if (denial != null) {
                giveBack(acquired);
                call.fail(denial);
                return true;
            }
            // Even a few records are views that keep their whole batches on the heap.
            answer(
                    all,
                    call.acceptsBatches() && space.usedBytes() > SMALL_BYTES
                            ? batches(all, room)
                            : List.of(),
                    space.usedBytes() > SMALL_BYTES
                            || storedBytes(acquired) > BatchIterator.PIECE_BYTES);
            acquired.forEach(each -> each.records().release());
        } catch (RuntimeException e) {
            acquired.forEach(each -> each.records().release());
            call.fail(e);
        }
        return true;
    }

    /** Empty if it needs a worker, or memory that other work holds. */
    private static Optional<Extracted> extract(
            AcquiredRecords acquired,
            AcquiredSlice.Space space,
            WorkMemory room,
            boolean onWorker) {
        AcquiredSlice slice = new AcquiredSlice(acquired);
        Refusal error = null;
        try {
            if (acquired.error() != ErrorCode.NONE) {
                error =
                        new Refusal(
                                acquired.error(),
                                ErrorMessage.of(acquired.error(), acquired.message()));
            } else if (!slice.read(space, room, onWorker)) {
                return Optional.empty();
            }
        } catch (IOException e) {
            LOG.error("records of {} cannot be read", acquired.partition(), e);
            error =
                    new Refusal(
                            ErrorCode.STORAGE_ERROR,
                            "records of "
                                    + acquired.partition()
                                    + " cannot be read from disk: "
                                    + e);
        } catch (MlogException e) {
            if (WorkMemory.isBusy(e)) {
                return Optional.empty();
            }
            error = new Refusal(e.code(), e.reason());
        }
        return Optional.of(new Extracted(acquired.partition(), slice, Optional.ofNullable(error)));
    }

    /** A batch for each partition that has records, or none if any of them needs JSON. */
    private static List<ByteBuffer> batches(List<Extracted> all, WorkMemory room) {
        List<ByteBuffer> batches = new ArrayList<>();
        for (Extracted each : all) {
            if (!each.slice.records().isEmpty()) {
                Optional<ByteBuffer> batch =
                        RebuiltBatch.of(
                                each.slice.records().stream()
                                        .map(ShareFetch.Acquired::record)
                                        .toList(),
                                room);
                if (batch.isEmpty()) {
                    return List.of();
                }
                batches.add(batch.get());
            }
        }
        return List.copyOf(batches);
    }

    private void answer(List<Extracted> all, List<ByteBuffer> batches, boolean large) {
        List<ShareFetch.Partition> partitions = new ArrayList<>();
        boolean skipped = false;
        for (Extracted each : all) {
            List<Acknowledgement> rest = each.slice.notReturned(each.error.isEmpty());
            acknowledge(each.partition, rest);
            skipped |= !rest.isEmpty();
            if (!each.slice.records().isEmpty() || each.error.isPresent()) {
                partitions.add(result(each, !batches.isEmpty()));
            }
        }
        ShareFetch.Response response =
                new ShareFetch.Response(partitions, context.shares.lockDurationMs(request.group()));
        if (partitions.isEmpty()
                && skipped
                && (remainingWaitMs() > 0 || System.nanoTime() - startedNanos < SKIP_NANOS)) {
            call.executeLater(this::acquire);
        } else if (large) {
            call.answerLarge(response, batches);
        } else {
            call.answer(response, batches);
        }
    }

    private ShareFetch.Partition result(Extracted extracted, boolean inBatch) {
        String topic = extracted.partition.topic();
        return new ShareFetch.Partition(
                topic,
                extracted.partition.partition(),
                context.topics.metadata().topic(topic).map(TopicImage::id).orElse(TopicId.ZERO),
                inBatch
                        ? extracted.slice.records().stream()
                                .map(ShareFetchCall::withoutContent)
                                .toList()
                        : extracted.slice.records(),
                extracted.error);
    }

    private static ShareFetch.Acquired withoutContent(ShareFetch.Acquired acquired) {
        return new ShareFetch.Acquired(
                new FetchedRecord(acquired.record().offset(), -1, null, null, List.of()),
                acquired.deliveryCount(),
                acquired.omitted());
    }

    private void giveBack(List<AcquiredRecords> acquired) {
        for (AcquiredRecords each : acquired) {
            each.records().release();
            acknowledge(each.partition(), new AcquiredSlice(each).notReturned(true));
        }
    }

    /** Nothing waits for the result: after a failure the locks expire. */
    private void acknowledge(TopicPartition partition, List<Acknowledgement> acknowledgements) {
        if (!acknowledgements.isEmpty()) {
            var _ =
                    context.shares
                            .acknowledge(
                                    request.group(),
                                    request.memberId(),
                                    partition,
                                    acknowledgements,
                                    true)
                            .exceptionally(failure -> {
                                LOG.debug(
                                        "cannot acknowledge the unreturned offsets of {}",
                                        partition,
                                        failure);
                                return null;
                            });
        }
    }

    private static long storedBytes(List<AcquiredRecords> acquired) {
        return acquired.stream().mapToLong(each -> each.records().sizeBytes()).sum();
    }
}
