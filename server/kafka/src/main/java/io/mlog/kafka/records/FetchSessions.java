package io.mlog.kafka.records;

import io.mlog.kafka.api.KafkaConnection;
import io.mlog.services.MemoryBudget;
import io.mlog.services.MemoryKind;
import io.mlog.services.UserParts;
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
 * The fetch sessions of consumers (KIP-227), one for each connection at most: a client has one
 * session for each broker and drops it when it has to reconnect, so the session of a closed
 * connection can be dropped at once. Any thread; the monitor guards the list of sessions and their
 * sizes, never their content.
 *
 * <p>Both numbers are limited. When a new session does not fit, one that was silent for long is
 * dropped, otherwise one that is old and smaller than the new one. Otherwise the client gets no
 * session and continues to name all partitions in every request. That is Kafka's rule. In addition,
 * the user with the most makes room for other users, and sessions in borrowed memory are dropped
 * when that memory is needed.
 *
 * <p>A connection that lists many partitions without asking for a session gets an implicit one, so
 * that its idle partitions are not read again. Implicit sessions use only memory that no other
 * session needs.
 */
public final class FetchSessions {
    private static final int MAX_SESSIONS = 1_000;
    private static final int MAX_PARTITIONS_OF_ONE = 10_000;

    /**
     * A session visits all its partitions this often. Two changes mark nothing: a nearer replica
     * catches up, or a partition learns its remote log's start later than the session saw the
     * image.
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

    /** The session that was silent for the longest time comes first. */
    private final LinkedHashMap<Integer, Entry> byId = new LinkedHashMap<>();

    private final IdentityHashMap<KafkaConnection, Entry> byConnection = new IdentityHashMap<>();

    /** The implicit session that was silent for the longest time comes first. */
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
     * The bounds.
     *
     * @param maxSessions most sessions
     * @param maxPartitions most partitions in all sessions together, without borrowing
     * @param maxPartitionsOfOne most partitions of one session, all of which it reads after a
     *     metadata change
     * @param evictionMs age and silence from which on a session may be dropped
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

    /** No sessions yet; {@code clockMs} never goes back. */
    public FetchSessions(Limits limits, LongSupplier clockMs, LongSupplier borrowableBytes) {
        this.limits = limits;
        this.clockMs = clockMs;
        this.borrowableBytes = borrowableBytes;
    }

    /** Sessions that count against the budget. */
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
     * HTTP followers may borrow the other half of the loan, and the sessions of AwaitRecords use
     * the same share. The result is negative if they leave less than the share.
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
            return new FetchPlan.Refused(Errors.FETCH_SESSION_ID_NOT_FOUND);
        }
        if (session.isByTopicId() != byTopicId) {
            return new FetchPlan.Refused(Errors.FETCH_SESSION_TOPIC_ID_ERROR);
        }
        if (session.nextEpoch() != epoch) {
            return new FetchPlan.Refused(Errors.INVALID_FETCH_SESSION_EPOCH);
        }
        return goOn(session, requests, PartitionFetchRequest.forgotten(request), connection);
    }

    private FetchPlan withoutSession(
            List<PartitionFetchRequest> requests, boolean byTopicId, KafkaConnection connection) {
        if (requests.size() <= MAX_PARTITIONS_WITHOUT_IMPLICIT) {
            return new FetchPlan.Whole(requests);
        }
        FetchSession session = admitImplicit(requests.size(), byTopicId, connection);
        FetchPlan plan = session == null ? null : session.replace(requests);
        if (plan == null) {
            removeImplicit(connection);
            return new FetchPlan.Whole(requests);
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
            return new FetchPlan.Whole(requests);
        }
        connection.whenClosed(this, () -> closed(connection));
        return session.first();
    }

    private FetchPlan goOn(
            FetchSession session,
            List<PartitionFetchRequest> requests,
            List<PartitionFetchRequest.Key> forgotten,
            KafkaConnection connection) {
        int size = session.sizeWith(requests, forgotten);
        if (size == 0) {
            close(session.id(), connection);
            return new FetchPlan.Whole(requests);
        }
        if (!keep(session, size, connection)) {
            close(session.id(), connection);
            return new FetchPlan.Refused(Errors.FETCH_SESSION_ID_NOT_FOUND);
        }
        // The epoch comes first, so that an unanswered fetch cannot settle the changed partitions.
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

    /** Makes room for a session of that size, which then replaces the connection's earlier one. */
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
                    || (size > entry.size && !makeRoom(entry, size, nowMs))) {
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

    private boolean makeRoom(Entry entry, int size, long nowMs) {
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

    /** Drops sessions until the rest fit. Their consumers continue with a full request. */
    public void shrink() {
        synchronized (this) {
            shrinkImplicit();
            while (partitions > maxPartitions()) {
                remove(partitionsOfUsers.largest().flatMap(this::longestSilent).orElseThrow());
                evictions++;
            }
        }
        closeEnded();
    }

    private Optional<Entry> longestSilent(String principal) {
        return byId.values().stream().filter(each -> each.principal.equals(principal)).findFirst();
    }

    /** Only a listed session has a size above 0. */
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
            boolean mayGo =
                    nowMs - other.createdMs > limits.evictionMs
                            && other.size < size
                            && other.principal.equals(entry.principal);
            if (mayGo && (smallest == null || other.size < smallest.size)) {
                smallest = other;
            }
        }
        Optional<String> larger =
                sessionsWith(entry) > limits.maxSessions
                        ? sessionsOfUsers.largerThan(entry.principal, 1)
                        : partitionsOfUsers.largerThan(entry.principal, size - entry.size);
        return larger.flatMap(this::longestSilent).orElse(smallest);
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

    /** Number of sessions dropped to make room for others. */
    public synchronized long evictions() {
        return evictions;
    }
}
