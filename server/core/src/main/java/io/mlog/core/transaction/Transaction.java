package io.mlog.core.transaction;

import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A transactional id with its producer and its latest transaction: one record of {@code
 * __transaction_state}. While it is prepared, producer id, epoch and version are those of its
 * markers. The transitions here check nothing; the rules decide which one is made.
 *
 * @param partitions sorted, each once
 * @param startMs when the transaction began; -1 in {@code EMPTY}
 * @param updatedMs when this record was made
 * @param previousProducerId the producer id before this record: another one only right after the
 *     epochs ran out
 * @param previousEpoch the epoch with which a repeated init may come, or -1; the log does not keep
 *     it
 * @param nextProducerId what replaces the producer id once the markers are written, or -1
 * @param topicIds by name, the topics that may have records of the transaction. A name has several
 *     if its topic was replaced, and none in a record of release 0.4.0.
 */
public record Transaction(
        String id,
        long producerId,
        short epoch,
        int timeoutMs,
        TransactionState state,
        List<TopicPartition> partitions,
        long startMs,
        long updatedMs,
        TransactionVersion version,
        long previousProducerId,
        short previousEpoch,
        long nextProducerId,
        Map<String, Set<TopicId>> topicIds) {
    /** No producer id, no epoch, no time. */
    static final short NONE = -1;

    /**
     * The highest epoch that a producer gets: the one above is kept for the marker that fences it.
     */
    static final short LAST_EPOCH = Short.MAX_VALUE - 1;

    public Transaction {
        partitions = List.copyOf(new TreeSet<>(partitions));
        topicIds = Map.copyOf(topicIds);
    }

    /** A transaction without topic IDs. */
    public Transaction(
            String id,
            long producerId,
            short epoch,
            int timeoutMs,
            TransactionState state,
            List<TopicPartition> partitions,
            long startMs,
            long updatedMs,
            TransactionVersion version,
            long previousProducerId,
            short previousEpoch,
            long nextProducerId) {
        this(
                id,
                producerId,
                epoch,
                timeoutMs,
                state,
                partitions,
                startMs,
                updatedMs,
                version,
                previousProducerId,
                previousEpoch,
                nextProducerId,
                Map.of());
    }

    static Transaction first(String id, long producerId, int timeoutMs, long nowMs) {
        return new Transaction(
                id,
                producerId,
                (short) 0,
                timeoutMs,
                TransactionState.EMPTY,
                List.of(),
                NONE,
                nowMs,
                TransactionVersion.V1,
                producerId,
                NONE,
                NONE);
    }

    /** The same with other partitions, such as those that still lack their marker. */
    public Transaction withPartitions(Collection<TopicPartition> others) {
        return new Transaction(
                id,
                producerId,
                epoch,
                timeoutMs,
                state,
                List.copyOf(others),
                startMs,
                updatedMs,
                version,
                previousProducerId,
                previousEpoch,
                nextProducerId,
                topicIds);
    }

    /**
     * How long it may stay ongoing; negative once it has timed out. Never more than its time-out,
     * whatever clock its start was taken from.
     */
    public long leftMs(long nowMs) {
        return timeoutMs - Math.max(0, nowMs - startMs);
    }

    boolean belongsTo(TransactionalProducer asker) {
        return asker.producerId() == producerId && asker.epoch() == epoch;
    }

    /** Whether the asker had the last epoch of the producer id that has just been given up. */
    boolean replaced(TransactionalProducer asker) {
        return epoch == 0
                && asker.producerId() == previousProducerId
                && asker.epoch() == LAST_EPOCH;
    }

    boolean includes(TopicPartition partition) {
        return Collections.binarySearch(partitions, partition) >= 0;
    }

    boolean includes(Map<String, Set<TopicId>> topics) {
        return topics.entrySet().stream()
                .allMatch(each -> idsOf(each.getKey()).containsAll(each.getValue()));
    }

    /** The IDs of the topics that had this name when the transaction wrote to them. */
    public Set<TopicId> idsOf(String topic) {
        return topicIds.getOrDefault(topic, Set.of());
    }

    boolean isExhausted() {
        return epoch >= LAST_EPOCH;
    }

    /** The answer that tells the producer what it goes on with. */
    Step.Done done() {
        return nextProducerId == NONE
                ? new Step.Done(producerId, epoch)
                : new Step.Done(nextProducerId, (short) 0);
    }

    Transaction initialized(
            long newProducerId, short newEpoch, short askedEpoch, int newTimeoutMs, long nowMs) {
        return new Transaction(
                id,
                newProducerId,
                newEpoch,
                newTimeoutMs,
                TransactionState.EMPTY,
                List.of(),
                NONE,
                nowMs,
                version,
                producerId,
                askedEpoch,
                NONE);
    }

    Transaction extended(
            Collection<TopicPartition> added,
            Map<String, Set<TopicId>> addedIds,
            TransactionVersion by,
            long nowMs) {
        List<TopicPartition> all = new ArrayList<>(partitions);
        all.addAll(added);
        Map<String, Set<TopicId>> ids = new HashMap<>(topicIds);
        addedIds.forEach((topic, more) ->
                ids.put(
                        topic,
                        Stream.concat(idsOf(topic).stream(), more.stream())
                                .collect(Collectors.toUnmodifiableSet())));
        return new Transaction(
                id,
                producerId,
                epoch,
                timeoutMs,
                TransactionState.ONGOING,
                all,
                startOr(nowMs),
                nowMs,
                by,
                producerId,
                previousEpoch,
                NONE,
                ids);
    }

    Transaction prepared(boolean commit, TransactionVersion by, long successorId, long nowMs) {
        boolean raise = by == TransactionVersion.V2;
        return new Transaction(
                id,
                producerId,
                raise ? (short) Math.min(epoch + 1, Short.MAX_VALUE) : epoch,
                timeoutMs,
                commit ? TransactionState.PREPARE_COMMIT : TransactionState.PREPARE_ABORT,
                partitions,
                startOr(nowMs),
                nowMs,
                by,
                producerId,
                raise ? epoch : previousEpoch,
                successorId,
                topicIds);
    }

    Transaction completed(long nowMs) {
        Step.Done told = done();
        return new Transaction(
                id,
                told.producerId(),
                told.epoch(),
                timeoutMs,
                state == TransactionState.PREPARE_COMMIT
                        ? TransactionState.COMPLETE_COMMIT
                        : TransactionState.COMPLETE_ABORT,
                List.of(),
                startMs,
                nowMs,
                version,
                producerId,
                previousEpoch,
                NONE);
    }

    private long startOr(long nowMs) {
        return state == TransactionState.ONGOING ? startMs : nowMs;
    }
}
