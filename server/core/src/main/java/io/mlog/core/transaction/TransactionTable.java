package io.mlog.core.transaction;

import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The committed and the pending record of each id, with an estimate of the heap that they take.
 * Open transactions are objects; all other ids are packed.
 */
final class TransactionTable {
    /** A transaction, its id without the characters, its list, its map entry and its deadline. */
    private static final int ID_BYTES = 256;

    /** A partition and its topic's name without the characters. */
    private static final int PARTITION_BYTES = 72;

    /** A topic ID, with its set and its entry in a map. */
    private static final int TOPIC_ID_BYTES = 80;

    private final Map<String, Step.Write> pending = new TreeMap<>();
    private final Map<String, Transaction> open = new TreeMap<>();
    private final IdleIds idle = new IdleIds();

    private long openBytes;

    /** What the pending records add to {@link #openBytes}, or a new id to the idle ones. */
    private long pendingBytes;

    /** What the pending tombstones will release. */
    private long expiringBytes;

    @Nullable Transaction find(String id) {
        Transaction found = open.get(id);
        return found != null ? found : idle.find(id);
    }

    boolean isPending(String id) {
        return pending.containsKey(id);
    }

    /** A copy, sorted by id. */
    List<Transaction> all() {
        List<Transaction> all = idle.all();
        all.addAll(open.values());
        all.sort(Comparator.comparing(Transaction::id));
        return all;
    }

    Collection<Transaction> open() {
        return open.values();
    }

    /**
     * Visits the ids that are neither open nor pending and were last updated at or before that
     * time, the longest idle first, until the visitor returns false. The visitor may {@link
     * #propose}.
     */
    void visitIdle(long updatedMs, Predicate<Transaction> visitor) {
        idle.trim();
        idle.visitUpTo(updatedMs, each -> isPending(each.id()) || visitor.test(each));
    }

    /** The heap of committed and pending records. */
    long usedBytes() {
        return idle.bytes() + openBytes + pendingBytes;
    }

    long idleBytes() {
        return idle.bytes();
    }

    /** The heap once the pending tombstones are committed. */
    long settledBytes() {
        return usedBytes() - expiringBytes;
    }

    void propose(Step.Write write) {
        if (pending.putIfAbsent(write.id(), write) != null) {
            throw new IllegalStateException("'" + write.id() + "' already has a pending record");
        }
        count(write, 1);
    }

    void commit(String id) {
        replace(id, takePending(id).next());
    }

    void withdraw(String id) {
        takePending(id);
    }

    void load(String id, @Nullable Transaction transaction) {
        if (isPending(id)) {
            takePending(id);
        }
        replace(id, transaction);
    }

    private Step.Write takePending(String id) {
        Step.Write write = pending.remove(id);
        if (write == null) {
            throw new IllegalStateException("'" + id + "' has no pending record");
        }
        count(write, -1);
        return write;
    }

    /** A pending record shares its partitions with the committed one, so they count once. */
    private void count(Step.Write write, int sign) {
        if (write.next() == null) {
            expiringBytes += sign * idle.bytes(write.id());
        } else {
            pendingBytes += sign * Math.max(0, bytes(write.next()) - bytes(open.get(write.id())));
        }
    }

    private void replace(String id, @Nullable Transaction next) {
        openBytes -= bytes(open.remove(id));
        if (next != null && !next.state().isOpen()) {
            idle.put(next);
            return;
        }
        idle.remove(id);
        if (next != null) {
            open.put(id, next);
            openBytes += bytes(next);
        }
    }

    private static long bytes(@Nullable Transaction transaction) {
        if (transaction == null) {
            return 0;
        }
        long bytes = ID_BYTES + 2L * transaction.id().length();
        for (TopicPartition partition : transaction.partitions()) {
            bytes += PARTITION_BYTES + partition.topic().length();
        }
        for (Set<TopicId> ids : transaction.topicIds().values()) {
            bytes += (long) TOPIC_ID_BYTES * ids.size();
        }
        return bytes;
    }
}
