package io.mlog.client;

import io.mlog.model.Acks;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.FetchBatch;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.ListOffsets;
import io.mlog.protocol.LookUpKey;
import io.mlog.protocol.NewRecord;
import io.mlog.protocol.ProduceBatch;
import io.mlog.protocol.ShareAcknowledge;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * Sends single requests for records to partition leaders, without the buffers and state of {@link
 * ProducerClient} and {@link ConsumerClient}. It suits programs that serve other clients. Created
 * by {@link AdminClient#records} and uses that client's connections. Reads see only committed
 * records, except {@link #fetchOmitted}.
 *
 * <p>Thread-safe. Futures complete on the client's I/O thread, which must not be blocked, and fail
 * with {@link io.mlog.model.MlogException}. A produce or fetch request is not repeated if its
 * response is lost; it fails with REQUEST_TIMED_OUT. If a response above {@code maxFrameBytes} has
 * ended the connection, that error has a suppressed {@link java.nio.BufferOverflowException}.
 *
 * @hidden For mlog's own modules.
 */
public final class Records {
    private static final int COUNTING_FETCH_BYTES = 128 << 10;

    private final ClusterCaller caller;

    Records(ClusterCaller caller) {
        this.caller = caller;
    }

    /**
     * Describes a topic. Creates it first if it is unknown and the broker creates topics on use.
     */
    public CompletableFuture<DescribeTopic.Response> describeOrCreate(String topic) {
        return caller.topic(topic, true, caller.requestDeadline());
    }

    /**
     * Appends the records as one batch.
     *
     * @param acks LEADER or ALL
     */
    public CompletableFuture<ProduceBatch.Response> produce(
            TopicPartition partition, List<NewRecord> records, Acks acks) {
        if (acks == Acks.NONE) {
            throw new IllegalArgumentException("acks NONE has no response: use LEADER or ALL");
        }
        Deadline deadline = caller.requestDeadline();
        return caller.leader(
                partition,
                new ProduceBatch.Request(
                        partition.topic(),
                        records,
                        OptionalInt.of(partition.partition()),
                        acks,
                        Optional.empty(),
                        Math.toIntExact(deadline.allowedMs()),
                        Optional.empty()),
                RetryPolicy.IF_NOT_SENT,
                deadline);
    }

    /**
     * Reads records from an offset on. The first record is returned even if it exceeds {@code
     * maxBytes}.
     *
     * @param maxWait how long the leader waits for a record; less than the request timeout
     */
    public CompletableFuture<FetchBatch.Response> fetch(
            TopicPartition partition, long offset, int maxCount, int maxBytes, Duration maxWait) {
        return caller.leader(
                partition,
                new FetchBatch.Request(
                        partition.topic(),
                        partition.partition(),
                        offset,
                        maxCount,
                        maxBytes,
                        Math.toIntExact(maxWait.toMillis()),
                        false),
                RetryPolicy.IF_NOT_SENT,
                caller.requestDeadline());
    }

    /**
     * Waits until a {@link #fetch} at that offset is worthwhile. All waits at one broker share one
     * request. A wait also ends after a failure, and when another wait for the partition begins.
     * Cancel the result to stop waiting.
     *
     * @return false at once if waiting is not possible, so that the caller has to poll: no earlier
     *     request has found the leader, or the leader lacks the memory
     */
    public CompletableFuture<Boolean> awaitRecord(TopicPartition partition, long offset) {
        Limits.atLeast("offset", offset, 0);
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        caller.onLoop(() -> beginWait(partition, offset, result))
                .exceptionally(result::completeExceptionally);
        return result;
    }

    private CompletableFuture<Boolean> beginWait(
            TopicPartition partition, long offset, CompletableFuture<Boolean> result) {
        IdleReaders idle =
                caller.nodes()
                        .leader(partition)
                        .map(leader -> caller.idleReadersAt(leader, false, false))
                        .filter(IdleReaders::canWait)
                        .orElse(null);
        if (idle == null) {
            result.complete(false);
            return result;
        }
        IdleReaders.Reader reader = () -> result.complete(true);
        idle.add(partition, offset, reader);
        return result.exceptionallyCompose(cancelled ->
                caller.onLoop(() -> {
                    idle.remove(partition, reader);
                    return CompletableFuture.completedFuture(false);
                }));
    }

    /**
     * Reads a record that {@link ShareMember#acquire} has locked and omitted, even if its
     * transaction is open or aborted. The result is empty if compaction has removed it.
     */
    public CompletableFuture<Optional<FetchedRecord>> fetchOmitted(
            TopicPartition partition, long offset) {
        return caller.leader(
                        partition,
                        new FetchBatch.Request(
                                partition.topic(),
                                partition.partition(),
                                offset,
                                1,
                                1,
                                0,
                                false,
                                true),
                        RetryPolicy.IF_NOT_SENT,
                        caller.requestDeadline())
                .thenApply(response ->
                        response.entries().stream()
                                .filter(record -> record.offset() == offset)
                                .findFirst());
    }

    /** Reads by key. The request is repeated after a temporary error. */
    public CompletableFuture<LookUpKey.Response> lookUp(LookUpKey.Request request) {
        return caller.onLoop(() -> caller.keyRouting().send(request));
    }

    /** Looks up an offset. The result is empty if no record is at or after the requested time. */
    public CompletableFuture<OptionalLong> listOffset(TopicPartition partition, ListOffsets.At at) {
        return caller.leader(
                        partition,
                        new ListOffsets.Request(
                                partition.topic(), partition.partition(), at, false),
                        caller.requestDeadline())
                .thenApply(ListOffsets.Response::offset);
    }

    /**
     * Finds the offset at which the last {@code count} records begin. It reads them, because
     * compaction and transactions leave gaps between offsets. Cancelling or completing the future
     * stops the reading.
     */
    public CompletableFuture<Long> offsetOfLast(TopicPartition partition, int count) {
        Limits.atLeast("count", count, 1);
        AtomicBoolean ended = new AtomicBoolean();
        Function<Long, CompletableFuture<FetchBatch.Response>> read =
                offset ->
                        ended.get()
                                ? CompletableFuture.failedFuture(new CancellationException())
                                : fetch(
                                        partition,
                                        offset,
                                        1000,
                                        COUNTING_FETCH_BYTES,
                                        Duration.ZERO);
        CompletableFuture<Long> found =
                listOffset(partition, new ListOffsets.At.Earliest())
                        .thenCompose(start ->
                                listOffset(partition, new ListOffsets.At.Latest())
                                        .thenCompose(end ->
                                                LastRecords.begin(
                                                        caller,
                                                        partition,
                                                        read,
                                                        start.orElseThrow(),
                                                        end.orElseThrow(),
                                                        count)));
        found.whenComplete((offset, failure) -> ended.set(true));
        return found;
    }

    /**
     * Acknowledges records that {@link ShareMember#acquire} has locked. The future completes when
     * that is durable, and fails with the partition's error. The request is repeated after a
     * temporary error, so INVALID_RECORD_STATE can also mean that an earlier attempt was applied.
     */
    public CompletableFuture<ShareAcknowledge.Response> acknowledge(
            String group, String holderId, ShareAcknowledge.Partition acknowledgements) {
        return caller.leader(
                new TopicPartition(acknowledgements.topic(), acknowledgements.partition()),
                new ShareAcknowledge.Request(group, holderId, List.of(acknowledgements)),
                caller.requestDeadline());
    }
}
