package io.mlog.kafka.records;

import io.mlog.kafka.api.KafkaConnection;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.memory.UserParts;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The fetch session cache for consumers (KIP-227). A connection has at most one session: a client
 * has one session for each broker and drops it when it reconnects, so the session of a closed
 * connection can be removed immediately. Thread-safe; the monitor guards the list of sessions and
 * their sizes, but never their content.
 *
 * <p>The number of sessions and the number of their partitions are both limited. If a new session
 * does not fit, a session that has been idle for long is evicted, or else one that is old and
 * smaller than the new session. If there is none, the client gets no session and continues to list
 * all partitions in every request. That is Kafka's rule. In addition, sessions of the user with the
 * largest share are evicted in favor of other users, and sessions in borrowed memory are evicted
 * when that memory is needed.
 *
 * <p>A connection that lists many partitions without requesting a session gets an implicit one, so
 * that its idle partitions are not read again. Implicit sessions use only memory that no other
 * session needs.
 */
public final class FetchSessions {
    private static final int MAX_SESSIONS = 1_000;
    private static final int MAX_PARTITIONS_OF_ONE = 10_000;

    /**
     * A session visits all its partitions this often, because two changes do not mark a partition
     * as changed: a nearer replica catches up, or a partition learns the start of its remote log
     * after the session has seen the image.
     */
    private static final long FULL_VISIT_MS = 10_000;

    /** Reading this many partitions costs little more than comparing them. */
    private static final int MAX_PARTITIONS_WITHOUT_IMPLICIT = 16;

    private static final int NEW = 0;
    private static final int CLOSED = -1;

    /** The heap of one partition in a session. */
    private static final int PARTITION_BYTES = 200;

    private final Limits limits;
    private final LongSupplier clockMs;
    private final LongSupplier borrowableBytes;
    private final UserParts sessionsOfUsers = new UserParts();
    private final UserParts partitionsOfUsers = new UserParts();

    /** The least recently used session comes first. */
    private final LinkedHashMap<Integer, Entry> byId = new LinkedHashMap<>();

    private final IdentityHashMap<KafkaConnection, Entry> byConnection = new IdentityHashMap<>();

    /** The least recently used implicit session comes first. */
    private final LinkedHashMap<KafkaConnection, Entry> implicit = new LinkedHashMap<>();

    /** Written under the monitor. */
    private volatile int implicitPartitions;

    /** Removed sessions, which are closed after the monitor is released. */
    private final Queue<FetchSession> ended = new ConcurrentLinkedQueue<>();

    private int lastId;

    /** Written under the monitor. */
    private volatile int partitions;

    private long evictions;

    /**
     * The limits of the cache.
     *
     * @param maxSessions the maximum number of sessions
     * @param maxPartitions the maximum number of partitions in all sessions, without borrowed
     *     memory
     * @param maxPartitionsOfOne the maximum number of partitions in one session, which reads all of
     *     them after a metadata change
     * @param evictionMs the age or idle time after which a session may be evicted
     */
    public record Limits(
            int maxSessions, int maxPartitions, int maxPartitionsOfOne, long evictionMs) {
        /** Kafka's 1,000 sessions and 2 minutes, and as many partitions as fit into the memory. */
        public static Limits within(long heapBytes) {
            int partitions = (int) Math.min(Integer.MAX_VALUE / 2, heapBytes / PARTITION_BYTES);
            return new Limits(MAX_SESSIONS, partitions, MAX_PARTITIONS_OF_ONE, 120_000);
        }
    }

    private static final class Entry {
        private final FetchSession session;
        private final KafkaConnection connection;
        private final String principal;
        private final long createdMs;
        private long usedMs;
        private int size;

        Entry(FetchSession session, KafkaConnection connection, long nowMs) {
            this.session = session;
            this.connection = connection;
            this.principal = connection.login().caller().principal();
            this.createdMs = nowMs;
            this.usedMs = nowMs;
        }

        void used(long nowMs) {
            if ((nowMs - createdMs) / FULL_VISIT_MS != (usedMs - createdMs) / FULL_VISIT_MS) {
                session.expireResults();
            }
            usedMs = nowMs;
        }
    }

    /** Creates an empty cache. {@code clockMs} must be monotonic. */
    public FetchSessions(Limits limits, LongSupplier clockMs, LongSupplier borrowableBytes) {
        this.limits = limits;
        this.clockMs = clockMs;
        this.borrowableBytes = borrowableBytes;
    }

    /** Creates a cache whose sessions count against the memory budget. */
    public static FetchSessions within(MemoryBudget memory, LongSupplier clockMs) {
        MemoryKind kind = MemoryKind.FETCH_SESSIONS;
        long shareBytes = memory.shareBytes(kind);
        FetchSessions sessions =
                new FetchSessions(Limits.within(shareBytes), clockMs, () -> borrowable(memory));
        memory.measure(kind, sessions::heapBytes);
        memory.onShortage(kind, sessions::shrink);
        return sessions;
    }

    /**
     * The memory that the sessions may borrow beyond their share. HTTP clients that follow a topic
     * may borrow the other half of what is available, and the sessions of AwaitRecords use the same
     * share. The result is negative if these leave less than the share.
     */
    private static long borrowable(MemoryBudget memory) {
        MemoryKind kind = MemoryKind.FETCH_SESSIONS;
        long loanBytes = memory.limitBytes(kind) - memory.shareBytes(kind);
        return Math.min(loanBytes / 2, loanBytes - memory.addedBytes(kind));
    }

    /** The plan for a request; called on the connection's event loop. */
    public FetchPlan plan(FetchRequestData request, boolean byTopicId, KafkaConnection connection) {
        FetchPlan plan = choose(request, byTopicId, connection);
        closeEnded();
        return plan;
    }

    private void closeEnded() {
        for (FetchSession each = ended.poll(); each != null; each = ended.poll()) {
            each.close();
        }
    }

    private FetchPlan choose(
            FetchRequestData request, boolean byTopicId, KafkaConnection connection) {
        List<PartitionFetchRequest> requests = PartitionFetchRequest.of(request);
        int epoch = request.sessionEpoch();
        if (epoch == NEW || epoch == CLOSED) {
            close(request.sessionId(), connection);
            return epoch == NEW
                    ? begin(requests, byTopicId, connection)
                    : withoutSession(requests, byTopicId, connection);
        }
        FetchSession session = find(request.sessionId(), connection);
        if (session == null) {
            return new FetchPlan.Rejected(Errors.FETCH_SESSION_ID_NOT_FOUND);
        }
        if (session.isByTopicId() != byTopicId) {
            return new FetchPlan.Rejected(Errors.FETCH_SESSION_TOPIC_ID_ERROR);
        }
        if (session.nextEpoch() != epoch) {
            return new FetchPlan.Rejected(Errors.INVALID_FETCH_SESSION_EPOCH);
        }
        return continueSession(
                session, requests, PartitionFetchRequest.forgotten(request), connection);
    }

    private FetchPlan withoutSession(
            List<PartitionFetchRequest> requests, boolean byTopicId, KafkaConnection connection) {
        if (requests.size() <= MAX_PARTITIONS_WITHOUT_IMPLICIT) {
            return new FetchPlan.Sessionless(requests);
        }
        FetchSession session = admitImplicit(requests.size(), byTopicId, connection);
        FetchPlan plan = session == null ? null : session.replace(requests);
        if (plan == null) {
            removeImplicit(connection);
            return new FetchPlan.Sessionless(requests);
        }
        connection.whenClosed(this, () -> closed(connection));
        return plan;
    }

    private synchronized @Nullable FetchSession admitImplicit(
            int size, boolean byTopicId, KafkaConnection connection) {
        long nowMs = clockMs.getAsLong();
        Entry entry = implicit.get(connection);
        if (entry == null) {
            entry = new Entry(new FetchSession(NEW, byTopicId), connection, nowMs);
        }
        int total = implicitPartitions - entry.size + size;
        if (entry.session.isByTopicId() != byTopicId
                || size > limits.maxPartitionsOfOne
                || (size > entry.size && partitions + total > maxPartitions())) {
            return null;
        }
        implicitPartitions = total;
        entry.size = size;
        entry.used(nowMs);
        implicit.putLast(connection, entry);
        return entry.session;
    }

    private synchronized void removeImplicit(KafkaConnection connection) {
        Entry entry = implicit.remove(connection);
        if (entry != null) {
            implicitPartitions -= entry.size;
            ended.add(entry.session);
        }
    }

    private void shrinkImplicit() {
        while (!implicit.isEmpty() && partitions + implicitPartitions > maxPartitions()) {
            removeImplicit(implicit.keySet().iterator().next());
        }
    }

    private FetchPlan begin(
            List<PartitionFetchRequest> requests, boolean byTopicId, KafkaConnection connection) {
        FetchSession session = new FetchSession(nextId(), byTopicId);
        session.update(requests, List.of());
        if (session.size() == 0 || !admit(session, session.size(), connection)) {
            return new FetchPlan.Sessionless(requests);
        }
        connection.whenClosed(this, () -> closed(connection));
        return session.first();
    }

    private FetchPlan continueSession(
            FetchSession session,
            List<PartitionFetchRequest> requests,
            List<PartitionFetchRequest.Key> forgotten,
            KafkaConnection connection) {
        int size = session.sizeWith(requests, forgotten);
        if (size == 0) {
            close(session.id(), connection);
            return new FetchPlan.Sessionless(requests);
        }
        if (!keep(session, size, connection)) {
            close(session.id(), connection);
            return new FetchPlan.Rejected(Errors.FETCH_SESSION_ID_NOT_FOUND);
        }
        // Advance the epoch first, so that an earlier fetch that is still pending cannot mark the
        // changed partitions as up to date.
        FetchPlan plan = session.next();
        session.update(requests, forgotten);
        return plan;
    }

    private synchronized int nextId() {
        lastId = lastId == Integer.MAX_VALUE ? 1 : lastId + 1;
        return lastId;
    }

    private synchronized @Nullable FetchSession find(int id, KafkaConnection connection) {
        Entry entry = byConnection.get(connection);
        return entry == null || entry.session.id() != id ? null : entry.session;
    }

    private synchronized void close(int id, KafkaConnection connection) {
        Entry entry = byConnection.get(connection);
        if (entry != null && entry.session.id() == id) {
            remove(entry);
        }
    }

    private void closed(KafkaConnection connection) {
        synchronized (this) {
            removeImplicit(connection);
            Entry entry = byConnection.get(connection);
            if (entry != null) {
                remove(entry);
            }
        }
        closeEnded();
    }

    /** False also if another thread has evicted the session meanwhile. */
    private synchronized boolean keep(FetchSession session, int size, KafkaConnection connection) {
        return byId.containsKey(session.id()) && admit(session, size, connection);
    }

    /**
     * Admits a session of that size, evicting others if necessary, and returns whether it fits. The
     * session replaces the connection's earlier one.
     */
    private synchronized boolean admit(FetchSession session, int size, KafkaConnection connection) {
        long nowMs = clockMs.getAsLong();
        Entry entry = byConnection.get(connection);
        if (entry == null || entry.session != session) {
            if (entry != null) {
                remove(entry);
            }
            entry = new Entry(session, connection, nowMs);
        }
        if (size != entry.size) {
            if (size > limits.maxPartitionsOfOne
                    || (size > entry.size && !evictToFit(entry, size, nowMs))) {
                return false;
            }
            resize(entry, size);
            shrinkImplicit();
        }
        entry.used(nowMs);
        byId.putLast(session.id(), entry);
        byConnection.put(connection, entry);
        return true;
    }

    private boolean evictToFit(Entry entry, int size, long nowMs) {
        while (sessionsWith(entry) > limits.maxSessions
                || partitions - entry.size + size > maxPartitions()) {
            Entry victim = victim(entry, size, nowMs);
            if (victim == null) {
                return false;
            }
            remove(victim);
            evictions++;
        }
        return true;
    }

    private long maxPartitions() {
        return Math.max(0, limits.maxPartitions + borrowableBytes.getAsLong() / PARTITION_BYTES);
    }

    /** Evicts sessions until the rest fit. Their consumers continue with a full fetch request. */
    public void shrink() {
        synchronized (this) {
            shrinkImplicit();
            while (partitions > maxPartitions()) {
                remove(partitionsOfUsers.largest().flatMap(this::leastRecentlyUsed).orElseThrow());
                evictions++;
            }
        }
        closeEnded();
    }

    private Optional<Entry> leastRecentlyUsed(String principal) {
        return byId.values().stream().filter(each -> each.principal.equals(principal)).findFirst();
    }

    /** Only a session in the cache has a size above 0. */
    private synchronized void resize(Entry entry, int size) {
        sessionsOfUsers.add(entry.principal, Integer.signum(size) - Integer.signum(entry.size));
        partitionsOfUsers.add(entry.principal, size - entry.size);
        partitions += size - entry.size;
        entry.size = size;
    }

    private int sessionsWith(Entry entry) {
        return byId.size() + (byId.containsKey(entry.session.id()) ? 0 : 1);
    }

    private @Nullable Entry victim(Entry entry, int size, long nowMs) {
        Entry smallest = null;
        for (Entry other : byId.values()) {
            if (other == entry) {
                continue;
            }
            if (nowMs - other.usedMs > limits.evictionMs) {
                return other;
            }
            boolean evictable =
                    nowMs - other.createdMs > limits.evictionMs
                            && other.size < size
                            && other.principal.equals(entry.principal);
            if (evictable && (smallest == null || other.size < smallest.size)) {
                smallest = other;
            }
        }
        Optional<String> larger =
                sessionsWith(entry) > limits.maxSessions
                        ? sessionsOfUsers.largerThan(entry.principal, 1)
                        : partitionsOfUsers.largerThan(entry.principal, size - entry.size);
        return larger.flatMap(this::leastRecentlyUsed).orElse(smallest);
    }

    private void remove(Entry entry) {
        if (byId.remove(entry.session.id()) != null) {
            byConnection.remove(entry.connection);
            resize(entry, 0);
            ended.add(entry.session);
        }
    }

    /** Number of sessions. */
    public synchronized int size() {
        return byId.size();
    }

    /** Number of partitions in all sessions. */
    public int partitions() {
        return partitions;
    }

    /** The estimated heap of all sessions. */
    public long heapBytes() {
        return ((long) partitions + implicitPartitions) * PARTITION_BYTES;
    }

    /** Number of sessions that were evicted. */
    public synchronized long evictions() {
        return evictions;
    }
}
