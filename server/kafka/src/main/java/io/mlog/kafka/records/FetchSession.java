package io.mlog.kafka.records;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;

/**
 * The partitions that one consumer fetches repeatedly, and the last answer for each, so that
 * requests and answers carry only changes (KIP-227). Guarded by its own monitor: requests come on
 * the connection's event loop, answers from the thread that found records. {@link FetchSessions}
 * limits the number of partitions.
 */
public final class FetchSession {
    private static final long UNKNOWN = -1;
    private static final int NO_REPLICA = -1;

    private final int id;
    private final boolean byTopicId;
    private final LinkedHashMap<PartitionFetchRequest.Key, Partition> partitions =
            new LinkedHashMap<>();
    private int nextEpoch = 1;

    /** The last request for a partition, and the last answer to the consumer. */
    private static final class Partition {
        private PartitionFetchRequest asked;
        private long highWatermark = UNKNOWN;
        private long lastStableOffset = UNKNOWN;
        private long logStartOffset = UNKNOWN;

        Partition(PartitionFetchRequest asked) {
            this.asked = asked;
        }

        /** Whether an answer has something new for the consumer. */
        boolean learns(PartitionData entry) {
            boolean news =
                    entry.records().sizeInBytes() > 0
                            || entry.errorCode() != 0
                            || entry.highWatermark() != highWatermark
                            || entry.lastStableOffset() != lastStableOffset
                            || entry.logStartOffset() != logStartOffset
                            || entry.preferredReadReplica() != NO_REPLICA;
            lastStableOffset = entry.lastStableOffset();
            logStartOffset = entry.logStartOffset();
            // The end of an error is news, whatever the high watermark is then.
            highWatermark = entry.errorCode() == 0 ? entry.highWatermark() : UNKNOWN;
            return news;
        }
    }

    /**
     * A session without partitions.
     *
     * @param byTopicId whether its requests name topics by id
     */
    public FetchSession(int id, boolean byTopicId) {
        this.id = id;
        this.byTopicId = byTopicId;
    }

    public int id() {
        return id;
    }

    boolean isByTopicId() {
        return byTopicId;
    }

    /** The epoch that the next request must have. */
    public synchronized int nextEpoch() {
        return nextEpoch;
    }

    synchronized int size() {
        return partitions.size();
    }

    /** The number of partitions that the session would have after {@link #update}. */
    synchronized int sizeWith(
            List<PartitionFetchRequest> changed, List<PartitionFetchRequest.Key> forgotten) {
        if (forgotten.isEmpty()
                && changed.stream().allMatch(asked -> partitions.containsKey(asked.key()))) {
            return partitions.size();
        }
        Set<PartitionFetchRequest.Key> keys = new HashSet<>(partitions.keySet());
        changed.forEach(asked -> keys.add(asked.key()));
        forgotten.forEach(keys::remove);
        return keys.size();
    }

    /** Applies a request's changes. */
    public synchronized void update(
            List<PartitionFetchRequest> changed, List<PartitionFetchRequest.Key> forgotten) {
        for (PartitionFetchRequest asked : changed) {
            Partition known = partitions.get(asked.key());
            if (known == null) {
                partitions.put(asked.key(), new Partition(asked));
            } else {
                known.asked = asked;
            }
        }
        forgotten.forEach(partitions::remove);
    }

    /** The plan of the request that begins the session. */
    public synchronized FetchPlan.InSession first() {
        return new FetchPlan.InSession(this, nextEpoch, requests(), true);
    }

    /** The plan of a request with the right epoch. */
    public synchronized FetchPlan.InSession next() {
        nextEpoch = nextEpoch == Integer.MAX_VALUE ? 1 : nextEpoch + 1;
        return new FetchPlan.InSession(this, nextEpoch, requests(), false);
    }

    private List<PartitionFetchRequest> requests() {
        List<PartitionFetchRequest> requests = new ArrayList<>(partitions.size());
        for (Partition partition : partitions.values()) {
            requests.add(partition.asked);
        }
        return requests;
    }

    /**
     * The entries of an answer to send, by index; empty when the session has continued meanwhile,
     * which happens only with a client that does not wait for its answers. Partitions whose records
     * are sent move to the end of the order, so that every partition gets its turn when not all
     * fit.
     *
     * @param entries one for each partition of the plan
     */
    public synchronized Optional<BitSet> told(
            FetchPlan.InSession plan, List<PartitionData> entries) {
        if (plan.nextEpoch() != nextEpoch) {
            return Optional.empty();
        }
        BitSet told = new BitSet(entries.size());
        for (int i = 0; i < entries.size(); i++) {
            PartitionFetchRequest.Key key = plan.requests().get(i).key();
            Partition partition = Objects.requireNonNull(partitions.get(key));
            boolean news = partition.learns(entries.get(i));
            if (news || plan.everything()) {
                told.set(i);
            }
            if (entries.get(i).records().sizeInBytes() > 0) {
                partitions.putLast(key, partition);
            }
        }
        return Optional.of(told);
    }
}
