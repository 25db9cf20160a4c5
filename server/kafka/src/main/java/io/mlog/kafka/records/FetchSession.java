package io.mlog.kafka.records;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.kafka.api.Call;
import io.mlog.services.records.FetchMarks;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.jspecify.annotations.Nullable;

/**
 * The partitions that one consumer fetches repeatedly, and the last answer for each, so that
 * requests and answers carry only changes (KIP-227). A request visits only the {@linkplain
 * FetchMarks marked} partitions. Guarded by its own monitor: requests come on the connection's
 * event loop, answers from the thread that found records. {@link FetchSessions} limits the number
 * of partitions.
 */
public final class FetchSession {
    private static final Comparator<SessionPartition> ORDER =
            Comparator.comparingLong(each -> each.order);

    private final int id;
    private final boolean byTopicId;
    private final Map<PartitionFetchRequest.Key, SessionPartition> partitions = new HashMap<>();
    private final FetchMarks marks = new FetchMarks();
    private int nextEpoch = 1;
    private long lastOrder;
    private @Nullable FetchConditions conditions;

    /** The fetch whose response has not been built yet. */
    private FetchMarks.@Nullable Visit visit;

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
        Set<PartitionFetchRequest.Key> named = new HashSet<>();
        int size = partitions.size();
        for (PartitionFetchRequest.Key key : forgotten) {
            size -= named.add(key) && partitions.containsKey(key) ? 1 : 0;
        }
        for (PartitionFetchRequest asked : changed) {
            size += !partitions.containsKey(asked.key()) && named.add(asked.key()) ? 1 : 0;
        }
        return size;
    }

    /** Applies a request's changes. */
    public synchronized void update(
            List<PartitionFetchRequest> changed, List<PartitionFetchRequest.Key> forgotten) {
        changed.forEach(this::ask);
        for (PartitionFetchRequest.Key key : forgotten) {
            SessionPartition removed = partitions.remove(key);
            if (removed != null) {
                removed.remove();
            }
        }
    }

    /** The plan of the request that begins the session. */
    public synchronized FetchPlan.InSession first() {
        return new FetchPlan.InSession(this, nextEpoch, true);
    }

    /** The plan of a request with the right epoch. */
    public synchronized FetchPlan.InSession next() {
        nextEpoch = nextEpoch == Integer.MAX_VALUE ? 1 : nextEpoch + 1;
        return new FetchPlan.InSession(this, nextEpoch, false);
    }

    /**
     * The plan of a request that lists all partitions, of which only those that differ from the
     * last request are marked. Null if the last request is still unanswered or this one has a
     * partition twice; the session must then be dropped.
     */
    synchronized FetchPlan.@Nullable Implicit replace(List<PartitionFetchRequest> requests) {
        if (visit != null) {
            return null;
        }
        long before = lastOrder;
        List<SessionPartition> listed = new ArrayList<>(requests.size());
        for (PartitionFetchRequest asked : requests) {
            SessionPartition partition = partitions.get(asked.key());
            if (partition != null && partition.order > before) {
                return null;
            }
            if (partition == null || !partition.asked().wantsSameAs(asked)) {
                partition = ask(asked);
            }
            partition.order = ++lastOrder;
            listed.add(partition);
        }
        if (partitions.size() > listed.size()) {
            update(
                    List.of(),
                    partitions.values().stream()
                            .filter(each -> each.order <= before)
                            .map(each -> each.asked().key())
                            .toList());
        }
        return new FetchPlan.Implicit(next(), listed);
    }

    private SessionPartition ask(PartitionFetchRequest asked) {
        SessionPartition partition =
                partitions.computeIfAbsent(
                        asked.key(), _ -> new SessionPartition(marks, asked, ++lastOrder));
        partition.ask(asked);
        return partition;
    }

    /** Marks all partitions if their last results may not apply to this request. */
    void prepare(MetadataImage image, FetchRequestData request, Call call) {
        marks.interrupt();
        synchronized (this) {
            // An overtaken fetch has taken marks, but its results never reach the consumer.
            if (visit != null || conditions == null || !conditions.match(image, request, call)) {
                conditions = new FetchConditions(image, request, call);
                partitions.values().forEach(SessionPartition::mark);
            }
        }
    }

    /** Has the next request visit all partitions. */
    synchronized void expireResults() {
        conditions = null;
    }

    /** Takes the marked partitions, in the order of serving. */
    public synchronized List<SessionPartition> due() {
        List<SessionPartition> due = new ArrayList<>();
        marks.take().forEach(each -> due.add((SessionPartition) each));
        due.sort(ORDER);
        return due;
    }

    /** Begins to read the due partitions that were not rejected. */
    synchronized FetchMarks.Visit begin(List<SessionPartition> admitted) {
        visit = marks.begin(admitted, partitions.size());
        return visit;
    }

    /** Stops watching the partitions. A waiting fetch responds, so no lock may be held. */
    void close() {
        marks.close();
        synchronized (this) {
            partitions.values().forEach(SessionPartition::unwatch);
        }
    }

    /**
     * The entries of an answer to send, by index; empty when the session has continued meanwhile,
     * which happens only with a client that does not wait for its answers. Partitions whose records
     * are sent move to the end of the order, so that every partition gets its turn when not all
     * fit.
     *
     * @param entries one for each visited partition
     */
    public synchronized Optional<BitSet> told(
            FetchPlan.InSession plan, List<SessionPartition> visited, List<PartitionData> entries) {
        if (plan.nextEpoch() != nextEpoch) {
            return Optional.empty();
        }
        if (visit != null) {
            visit.end();
            visit = null;
        }
        BitSet told = new BitSet(entries.size());
        for (int i = 0; i < entries.size(); i++) {
            SessionPartition partition = visited.get(i);
            boolean news = partition.learns(entries.get(i));
            if (news || plan.everything()) {
                told.set(i);
            }
            if (entries.get(i).records().sizeInBytes() > 0) {
                partition.order = ++lastOrder;
            }
        }
        return Optional.of(told);
    }
}
