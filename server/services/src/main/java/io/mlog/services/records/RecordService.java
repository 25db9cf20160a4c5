package io.mlog.services.records;

import io.mlog.core.producer.SavedProducer;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.OffsetAndEpoch;
import io.mlog.model.TopicPartition;
import io.mlog.records.LoopBudget;
import io.mlog.services.keys.KeyService;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/**
 * Reads and writes records. Every method may be called on an event loop: it does not wait for
 * fsync, the network or locks held for long.
 */
public interface RecordService {
    /** How long {@link #deleteRecords} waits when the request states no timeout. */
    long DELETE_TIMEOUT_MS = 20_000;

    /**
     * Appends and answers, in the order of the command. When this returns the batches are appended,
     * or copied until the coordinator of their transaction has answered, and their buffers are no
     * longer needed. {@code done} runs exactly once, on this thread when there is nothing to wait
     * for, otherwise on another (which must not be blocked).
     */
    void produce(ProduceCommand command, Consumer<List<PartitionProduced>> done);

    /**
     * Reports that a produce request for these partitions got a retriable error without reaching
     * this service, so that later batches of its producer may arrive first. Does not block.
     */
    default void rejected(List<TopicPartition> partitions) {}

    /**
     * Reads, waits as long as the command allows, and answers with one result for every partition,
     * in the order of the command or of its {@linkplain FetchCommand#visit visit}. {@code done}
     * runs at most once (not at all when cancelled), on this thread or another (which must not be
     * blocked), and then owns the slices.
     */
    WaitingFetch fetch(FetchCommand command, Consumer<List<PartitionFetched>> done);

    /** The reads by key. */
    default KeyService keys() {
        throw new MlogException(ErrorCode.INVALID_CONFIG, "this broker has no key indexes");
    }

    /** Counts bytes of records that were sent to a consumer, for the broker's history. */
    default void countSent(TopicPartition partition, long bytes) {}

    /** Finds an offset; fails with {@link io.mlog.model.MlogException}. */
    CompletableFuture<OffsetFound> findOffset(TopicPartition partition, OffsetWanted wanted);

    /**
     * The same, but the calling thread may search cached records.
     *
     * @param budget shared by all lookups of a request
     */
    default CompletableFuture<OffsetFound> findOffset(
            TopicPartition partition, OffsetWanted wanted, LoopBudget budget) {
        return findOffset(partition, wanted);
    }

    /**
     * The end of a leader epoch, from the partition's leader: the largest epoch at or below {@code
     * leaderEpoch} in its log, and the offset after it; (-1, -1) when there is none.
     *
     * @param currentLeaderEpoch the epoch that the client believes to be the present one, {@link
     *     PartitionFetch#NO_EPOCH} to skip the check
     * @throws io.mlog.model.MlogException when this broker does not lead in that epoch
     */
    OffsetAndEpoch endOfEpoch(TopicPartition partition, int currentLeaderEpoch, int leaderEpoch);

    /**
     * The last idempotent producers that have written to a partition, at most {@code most}, the
     * least recently active first.
     *
     * @throws io.mlog.model.MlogException when this broker has no replica of the partition
     */
    List<SavedProducer> producers(TopicPartition partition, int most);

    /**
     * Raises the log start offset to {@code beforeOffset} (-1: the high watermark). Completes with
     * the new one when it is durable on all in-sync replicas; fails with {@link
     * io.mlog.model.MlogException}.
     *
     * @param timeoutMs after this time the result is REQUEST_TIMED_OUT; the deletion continues
     */
    CompletableFuture<Long> deleteRecords(
            TopicPartition partition, long beforeOffset, long timeoutMs);

    /** The state of a replica that this broker hosts. */
    Optional<PartitionStatus> status(TopicPartition partition);

    /** The same in short. */
    default Optional<LogSummary> summary(TopicPartition partition) {
        return status(partition)
                .map(log ->
                        new LogSummary(
                                log.logStartOffset(), log.highWatermark(), log.sizeBytes(), false));
    }

    /**
     * Another broker from which a consumer may read a partition that this one leads: it has an
     * in-sync replica with {@code offset}, and {@code wanted} accepts it.
     */
    Optional<Integer> readerOf(TopicPartition partition, long offset, IntPredicate wanted);

    /**
     * The lag of the brokers that follow this one: by broker id, the largest number of records that
     * it lacks in any partition led here.
     */
    Map<Integer, Long> lags();
}
