package io.mlog.core.transaction;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.core.clock.DeletionClock;
import io.mlog.core.producer.ProducerStates;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator of the transactional ids in one partition of {@code __transaction_state}. One
 * thread at a time owns it. It appends no record and sends no marker: it says which.
 *
 * <p>An id changes only when its record is {@link #committed}, and has at most one record pending.
 * While it has one, and while its markers are being written, the id is <i>busy</i>: a request that
 * would change it gets CONCURRENT_TRANSACTIONS and may be asked again after the id's next commit.
 * That is told before producer id and epoch are looked at, because a producer learns its next ones
 * before they count here.
 */
public final class TransactionMachine {
    private final TransactionLimits limits;
    private final TransactionTable table = new TransactionTable();
    private final SpareProducerId spare = new SpareProducerId();
    private TransactionMemory memory = TransactionMemory.UNLIMITED;

    public TransactionMachine(TransactionLimits limits) {
        this.limits = limits;
    }

    /**
     * Takes a record of the log, null for a tombstone, in place of all that was known of the id.
     */
    public void load(String id, @Nullable Transaction transaction) {
        table.load(id, transaction);
    }

    /** Takes a producer id that nobody has had. Only the latest is kept, and it is used once. */
    public void supply(long freshProducerId) {
        spare.supply(freshProducerId);
    }

    /** A transactional id with a lower producer ID gets a new one when its next producer starts. */
    public void retireProducerIdsBelow(long producerId) {
        spare.retireBelow(producerId);
    }

    /** Sets the heap that ids and transactions may take; until then there is no limit. */
    public void limitMemory(long bytes) {
        memory = new TransactionMemory(bytes);
    }

    /** The estimated heap of all ids and transactions. */
    public long usedBytes() {
        return table.usedBytes();
    }

    /** The part of {@link #usedBytes} of the ids without an open transaction. */
    public long idleBytes() {
        return table.idleBytes();
    }

    /** Whether the id has an open transaction or a pending record. */
    public boolean isActive(String id) {
        return table.isPending(id) || find(id).filter(each -> each.state().isOpen()).isPresent();
    }

    /** InitProducerId; {@code producerId} and {@code epoch} are -1 for a producer that has none. */
    public Step init(String id, int timeoutMs, long producerId, short epoch, long nowMs) {
        var asker = new TransactionalProducer(id, producerId, epoch);
        int idBytes = id.getBytes(UTF_8).length;
        if (idBytes == 0 || idBytes > TransactionRecords.MAX_ID_BYTES) {
            return Refusals.idLength(idBytes);
        }
        if ((producerId == Transaction.NONE) != (epoch == Transaction.NONE)) {
            return Refusals.halfNamed(asker);
        }
        if (timeoutMs <= 0 || timeoutMs > limits.maxTimeoutMs()) {
            return Refusals.timeout(id, timeoutMs, limits.maxTimeoutMs());
        }
        if (isBusy(id)) {
            return Refusals.busy(id);
        }
        Transaction current = table.find(id);
        return propose(
                current == null
                        ? admit(id, timeoutMs, nowMs)
                        : InitRules.init(current, asker, timeoutMs, spare, nowMs));
    }

    /** Adds partitions to the producer's transaction, which begins with the first. */
    public Step add(
            TransactionalProducer producer,
            Collection<TopicPartition> partitions,
            Map<String, Set<TopicId>> topicIds,
            TransactionVersion version,
            long nowMs) {
        String id = producer.transactionalId();
        if (isBusy(id)) {
            return Refusals.busy(id);
        }
        Transaction current = table.find(id);
        if (current == null) {
            return Refusals.unmapped(id);
        }
        if (!current.belongsTo(producer)) {
            return Refusals.stranger(current, producer);
        }
        if (current.state() == TransactionState.ONGOING
                && partitions.stream().allMatch(current::includes)
                && current.includes(topicIds)) {
            return current.done();
        }
        if (current.state() == TransactionState.ONGOING) {
            if (!memory.admitsPartitions(table)) {
                return Refusals.tooManyOpen(
                        "another partition in the transaction", id, memory.limitBytes());
            }
        } else if (!memory.admitsTransaction(table)) {
            return Refusals.tooManyOpen("the new transaction", id, memory.limitBytes());
        }
        return propose(Step.Write.of(current.extended(partitions, topicIds, version, nowMs)));
    }

    /**
     * Whether the partition is in the producer's transaction. A pending record is not waited for:
     * should it end the transaction, its marker breaks the guard of the leader that asks.
     *
     * <p>A producer of version 1 adds a name only once, so a topic that has taken the name since is
     * added here.
     */
    public Step verify(
            TransactionalProducer producer,
            TopicPartition partition,
            Map<String, Set<TopicId>> topicIds,
            long nowMs) {
        Transaction current = table.find(producer.transactionalId());
        if (current == null) {
            return Refusals.unmapped(producer.transactionalId());
        }
        if (!current.belongsTo(producer)) {
            return Refusals.stranger(current, producer);
        }
        if (current.state().isPrepared()) {
            return Refusals.busy(current.id());
        }
        if (!current.includes(partition)) {
            return Refusals.notAdded(current, partition);
        }
        return current.includes(topicIds)
                ? current.done()
                : add(producer, List.of(partition), topicIds, current.version(), nowMs);
    }

    /** EndTxn. Once its record is committed, the markers are due, and then {@link #complete}. */
    public Step end(
            TransactionalProducer producer,
            boolean commit,
            TransactionVersion version,
            long nowMs) {
        String id = producer.transactionalId();
        Transaction current = table.find(id);
        // Version 1 never learns an epoch ahead of its record, so a stranger need not wait.
        boolean mayBeOwner =
                version == TransactionVersion.V2
                        || (current != null && current.belongsTo(producer));
        if (mayBeOwner && isBusy(id)) {
            return Refusals.busy(id);
        }
        if (current == null) {
            return Refusals.unmapped(id);
        }
        if (!mayBeOwner) {
            return Refusals.stranger(current, producer);
        }
        return propose(EndRules.end(current, producer, commit, version, spare, nowMs));
    }

    /**
     * Writes the record of a known id that is not busy once more. Its commit proves that no other
     * coordinator has changed the id.
     */
    public Step restate(String id) {
        return propose(Step.Write.of(find(id).orElseThrow()));
    }

    /** All markers of a prepared transaction are written. Refused when told a second time. */
    public Step complete(String id, long nowMs) {
        if (table.isPending(id)) {
            return Refusals.busy(id);
        }
        Transaction current = table.find(id);
        if (current == null) {
            return Refusals.notFound(id);
        }
        return current.state().isPrepared()
                ? propose(Step.Write.of(current.completed(nowMs)))
                : Refusals.wrongState(current, "complete");
    }

    /** Aborts the ongoing transaction only if it is the one that began at {@code startMs}. */
    public Step abortIfBegunAt(String id, long startMs, long nowMs) {
        Transaction current = isBusy(id) ? null : table.find(id);
        return current != null
                        && (current.state() != TransactionState.ONGOING
                                || current.startMs() != startMs)
                ? Refusals.ended(id)
                : abort(id, nowMs);
    }

    /** Aborts an ongoing transaction under a raised epoch, for its time-out or an operator. */
    public Step abort(String id, long nowMs) {
        if (isBusy(id)) {
            return Refusals.busy(id);
        }
        Transaction current = table.find(id);
        if (current == null) {
            return Refusals.notFound(id);
        }
        return current.state() == TransactionState.ONGOING
                ? propose(EndRules.fence(current, spare, nowMs))
                : Refusals.wrongState(current, "abort");
    }

    /**
     * Tombstones for at most so many ids, the longest idle first: those that have expired and,
     * while memory is short, those that have been idle for the producers' retry window.
     */
    public List<Step.Write> expire(long nowMs, DeletionClock clock, int most) {
        List<Step.Write> tombstones = new ArrayList<>();
        table.visitIdle(
                clock.limit(nowMs, limits.idExpirationMs()) - limits.idExpirationMs(),
                idle -> tombstones.size() < most && tombstones.add(bury(idle)));
        table.visitIdle(
                nowMs - ProducerStates.RETRY_WINDOW_MS,
                idle ->
                        tombstones.size() < most
                                && memory.isCrowded(table)
                                && tombstones.add(bury(idle)));
        return tombstones;
    }

    private Step.Write bury(Transaction idle) {
        var tombstone = new Step.Write(idle.id(), null, idle.done());
        table.propose(tombstone);
        return tombstone;
    }

    /** The high watermark has passed the id's pending record. */
    public void committed(String id) {
        table.commit(id);
    }

    /**
     * The append of the id's pending record was refused, and nothing is in the log. A record that
     * was appended stays pending however long it takes, since it may yet count.
     */
    public void failed(String id) {
        table.withdraw(id);
    }

    /** What is committed of the id. */
    public Optional<Transaction> find(String id) {
        return Optional.ofNullable(table.find(id));
    }

    /** A copy of all that is committed, sorted by id. */
    public Collection<Transaction> all() {
        return table.all();
    }

    /** A copy of the ongoing and the prepared transactions, sorted by id. */
    public Collection<Transaction> open() {
        return List.copyOf(table.open());
    }

    private Step admit(String id, int timeoutMs, long nowMs) {
        if (!memory.admitsId(table)) {
            return Refusals.full(id, memory.limitBytes());
        }
        return spare.spend(fresh -> Step.Write.of(Transaction.first(id, fresh, timeoutMs, nowMs)));
    }

    private boolean isBusy(String id) {
        Transaction current = table.find(id);
        return table.isPending(id) || (current != null && current.state().isPrepared());
    }

    private Step propose(Step step) {
        if (step instanceof Step.Write write) {
            table.propose(write);
        }
        return step;
    }
}
