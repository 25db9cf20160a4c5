package io.mlog.rpc;

import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.AwaitRecords;
import io.mlog.protocol.Fetch;
import io.mlog.protocol.FetchBatch;
import io.mlog.protocol.RpcResponse;
import io.mlog.records.BatchIterator;
import io.mlog.services.Services;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.WorkMemory;
import io.mlog.services.records.ErrorMessage;
import io.mlog.services.records.FetchCommand;
import io.mlog.services.records.Isolation;
import io.mlog.services.records.OffsetWanted;
import io.mlog.services.records.PartitionFetch;
import io.mlog.services.records.PartitionFetched;
import io.mlog.services.records.WaitingFetch;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetch and FetchBatch: reads batches of one partition and extracts their records, on the event
 * loop of the connection; compressed batches are opened on {@code workers}, since a few bytes may
 * become very many. A waiting fetch is registered with the partition and holds no thread.
 */
final class FetchHandler {
    private static final Logger LOG = LoggerFactory.getLogger(FetchHandler.class);

    /** Bytes that are read at once behind batches without a record to show. */
    private static final int SKIP_BYTES = 1 << 20;

    /** After so many such reads a FetchBatch says how far it has come. */
    private static final int MAX_SKIPS = 16;

    /** How long a worker waits for the memory that other work holds. */
    static final long MEMORY_WAIT_MS = 20_000;

    private final Services services;
    private final GroupAnswers groups;
    private final RpcLimits limits;
    private final LongAdder followerReads = new LongAdder();
    private final Executor workers;
    private final MemoryBudget memory;

    FetchHandler(Services services, RpcLimits limits, Executor workers, MemoryBudget memory) {
        this.memory = memory;
        this.services = services;
        this.groups = new GroupAnswers(services);
        this.limits = limits;
        this.workers = workers;
    }

    void addTo(RequestHandlers requests) {
        requests.on(Fetch.Request.class, this::fetch)
                .on(FetchBatch.Request.class, this::fetchBatch)
                .on(AwaitRecords.Request.class, this::awaitRecords);
    }

    private void awaitRecords(AwaitRecords.Request request, Call call) {
        if (request.begin()) {
            call.awaitSlot().replace(new AwaitSession(services, memory, request, call));
        }
        AwaitSession session = call.awaitSlot().session();
        if (session == null) {
            AwaitSession.rejectWithoutSession(call);
        } else {
            int maxWaitMs = Math.min(request.maxWaitMs(), limits.maxFetchWaitMs());
            session.await(request.partitions(), maxWaitMs, call);
        }
    }

    /**
     * What one call reads; {@code tellsNextOffset} when its response can move the client on without
     * a record.
     */
    private record Source(
            TopicPartition partition,
            boolean allowFollower,
            boolean uncommitted,
            boolean tellsNextOffset) {}

    /** One read for one call, after {@code skips} reads that found nothing to show. */
    private record Reading(
            Source source,
            RecordsFound.Wanted wanted,
            long untilMs,
            int skips,
            Call call,
            Response response) {
        Reading from(long offset, int newSkips) {
            return new Reading(
                    source,
                    new RecordsFound.Wanted(offset, wanted.maxCount(), wanted.maxBytes()),
                    untilMs,
                    newSkips,
                    call,
                    response);
        }

        int sliceBytes() {
            return skips == 0 ? wanted.maxBytes() : Math.max(wanted.maxBytes(), SKIP_BYTES);
        }

        int waitMs() {
            return skips > 0 && source.tellsNextOffset
                    ? 0
                    : (int) Math.max(0, untilMs - risingMs());
        }
    }

    private static long risingMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    private long until(int maxWaitMs) {
        return risingMs() + Math.min(maxWaitMs, limits.maxFetchWaitMs());
    }

    /** Makes the response from the found records. */
    private interface Response {
        RpcResponse of(RecordsFound found, PartitionFetched fetched);
    }

    void fetch(Fetch.Request request, Call call) {
        TopicPartition partition = new TopicPartition(request.topic(), request.partition());
        Reading reading =
                new Reading(
                        new Source(
                                partition, request.allowFollower(), request.uncommitted(), false),
                        new RecordsFound.Wanted(request.offset().orElse(0), 1, 1),
                        until(request.maxWaitMs()),
                        0,
                        call,
                        (found, fetched) ->
                                new Fetch.Response(
                                        found.entries().stream().findFirst(),
                                        fetched.highWatermark()));
        if (request.offset().isPresent()) {
            read(reading);
        } else {
            call.continueWhenDone(
                    groups.committed(request.consumerId().orElseThrow(), partition),
                    committed -> readFrom(committed, reading));
        }
    }

    void fetchBatch(FetchBatch.Request request, Call call) {
        read(
                new Reading(
                        new Source(
                                new TopicPartition(request.topic(), request.partition()),
                                request.allowFollower(),
                                request.uncommitted(),
                                true),
                        new RecordsFound.Wanted(
                                request.offset(),
                                request.maxCount(),
                                call.fetchBytes(request.maxBytes())),
                        until(request.maxWaitMs()),
                        0,
                        call,
                        (found, fetched) ->
                                new FetchBatch.Response(
                                        found.entries(),
                                        found.nextOffset(),
                                        fetched.highWatermark(),
                                        fetched.logStartOffset(),
                                        services.topics()
                                                .metadata()
                                                .topic(request.topic())
                                                .map(TopicImage::id))));
    }

    private void readFrom(OptionalLong committed, Reading reading) {
        if (committed.isPresent()) {
            read(reading.from(committed.getAsLong(), 0));
        } else {
            reading.call.continueWhenDone(
                    services.records()
                            .findOffset(reading.source.partition, new OffsetWanted.Earliest()),
                    earliest -> read(reading.from(earliest.offset(), 0)));
        }
    }

    private void read(Reading reading) {
        FetchCommand command =
                new FetchCommand(
                        reading.source.uncommitted
                                ? Isolation.READ_UNCOMMITTED
                                : Isolation.READ_COMMITTED,
                        reading.source.allowFollower,
                        reading.waitMs(),
                        1,
                        Math.min(reading.sliceBytes(), limits.maxFetchBytes()),
                        List.of(
                                PartitionFetch.ofConsumer(
                                        reading.source.partition,
                                        reading.wanted.offset(),
                                        Math.min(reading.sliceBytes(), limits.maxFetchBytes()),
                                        PartitionFetch.NO_EPOCH)));
        WaitingFetch waiting =
                services.records()
                        .fetch(
                                command,
                                fetched ->
                                        reading.call.execute(
                                                () -> answer(fetched.getFirst(), reading)));
        reading.call.whenAbandoned(waiting::cancel);
    }

    private void answer(PartitionFetched fetched, Reading reading) {
        if (fetched.error() != ErrorCode.NONE) {
            fetched.records().release();
            refuse(fetched, reading.call);
        } else if (!search(false, fetched, reading)) {
            try {
                workers.execute(() -> search(true, fetched, reading));
            } catch (RejectedExecutionException full) {
                fetched.records().release();
                readAgainSoon(reading);
            }
        }
    }

    private void readAgainSoon(Reading reading) {
        reading.call.executeAfterPause(() -> {
            if (reading.call.hasRoomForLargeAnswer()) {
                read(reading);
            } else {
                readAgainSoon(reading);
            }
        });
    }

    /**
     * Finds the records, answers and releases the slice. On the event loop it returns false
     * instead, and keeps the slice, if it would have to decompress or wait for memory.
     */
    private boolean search(boolean onWorker, PartitionFetched fetched, Reading reading) {
        boolean over = true;
        try (WorkMemory room = new WorkMemory(memory, onWorker ? MEMORY_WAIT_MS : 0)) {
            // The workers are few, so a response for nobody would delay the other clients.
            if (onWorker && reading.call.isAbandoned()) {
                return true;
            }
            if (fetched.records().sizeBytes() > BatchIterator.PIECE_BYTES
                    && !reading.call.hasRoomForLargeAnswer()) {
                readAgainSoon(reading);
                return true;
            }
            RecordsFound.Search search =
                    new RecordsFound.Search(
                            fetched.records(),
                            fetched.aborted(),
                            reading.wanted,
                            room,
                            reading.source.tellsNextOffset && reading.call.acceptsBatches());
            over = search.goOn(onWorker);
            if (over) {
                answerFound(search.found(), fetched, reading);
            }
        } catch (IOException e) {
            LOG.error("records of {} cannot be read", reading.source.partition, e);
            reading.call.refuse(
                    ErrorCode.STORAGE_ERROR,
                    "records of " + reading.source.partition + " cannot be read from disk: " + e);
        } catch (RuntimeException e) {
            over = onWorker || !(e instanceof MlogException failure && WorkMemory.isBusy(failure));
            if (over) {
                reading.call.fail(e);
            }
        } finally {
            if (over) {
                fetched.records().release();
            }
        }
        return over;
    }

    /** Continues behind markers, aborted batches, and those that compaction has emptied. */
    private void answerFound(RecordsFound found, PartitionFetched fetched, Reading reading) {
        boolean skipped = found.count() == 0 && found.nextOffset() > reading.wanted.offset();
        if (skipped && (reading.skips < MAX_SKIPS || !reading.source.tellsNextOffset)) {
            reading.call.executeLater(
                    () -> read(reading.from(found.nextOffset(), reading.skips + 1)));
        } else if (found.isLarge() && !reading.call.hasRoomForLargeAnswer()) {
            readAgainSoon(reading);
        } else {
            countFollowerRead(reading.source.partition, found.count());
            services.records().countSent(reading.source.partition, found.sizeBytes());
            RpcResponse response = reading.response.of(found, fetched);
            // Even a few records are views that keep their whole batches on the heap.
            if (found.isLarge() || fetched.records().sizeBytes() > BatchIterator.PIECE_BYTES) {
                reading.call.answerLarge(response, found.batches());
            } else {
                reading.call.answer(response, found.batches());
            }
        }
    }

    private void countFollowerRead(TopicPartition partition, int records) {
        boolean follows =
                services.topics()
                        .metadata()
                        .partition(partition)
                        .filter(known -> known.leader() != services.broker().brokerId())
                        .isPresent();
        if (follows) {
            followerReads.add(records);
        }
    }

    /** Number of records that were read from a follower. */
    long followerReads() {
        return followerReads.sum();
    }

    private void refuse(PartitionFetched fetched, Call call) {
        call.answer(
                new AdvertisedNodes(services.broker(), services.topics().metadata(), call)
                        .refusal(
                                fetched.error(),
                                ErrorMessage.of(fetched.error(), fetched.message()),
                                fetched.partition()));
    }
}
