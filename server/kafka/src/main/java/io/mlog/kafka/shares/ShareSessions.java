package io.mlog.kafka.shares;

import io.mlog.kafka.api.KafkaConnection;
import io.mlog.kafka.shares.ShareRequest.PartitionKey;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.memory.UserParts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/**
 * The share sessions of a broker: for each member, the partitions that it fetches and the epoch of
 * its next request. A session ends with the connection that opened it. Any thread; guarded by its
 * monitor. Methods throw Kafka's {@link ApiException} for an error of the whole request.
 */
final class ShareSessions {
    private static final int SESSION_BYTES = 500;
    private static final int PARTITION_BYTES = 110;

    /** The rest of the share is for the records in flight and the stored state. */
    private static final int PARTS_OF_SHARE = 4;

    /** The reserve for other users is this fraction of the limit, and lies above it. */
    private static final int RESERVE_DIVISOR = 4;

    private final MemoryBudget memory;
    private final int maxPartitions;
    private final Consumer<Ended> ended;
    private final Map<Member, Session> byMember =
            new TreeMap<>(Comparator.comparing(Member::id).thenComparing(Member::group));
    private final IdentityHashMap<KafkaConnection, Set<Session>> byConnection =
            new IdentityHashMap<>();
    private final UserParts users = new UserParts();

    /** A member of a share group. */
    record Member(String group, String id) {}

    /** A session that has ended, and whose records are to be released. */
    record Ended(Member member, List<PartitionKey> partitions) {}

    private static final class Session {
        final Member member;
        final KafkaConnection connection;
        final String principal;
        final Set<PartitionKey> partitions = new LinkedHashSet<>();
        int nextEpoch = 1;
        long bytes;
        Runnable endFetch = () -> {};

        Session(Member member, KafkaConnection connection) {
            this.member = member;
            this.connection = connection;
            this.principal = connection.login().caller().principal();
        }
    }

    /**
     * Has no sessions yet.
     *
     * @param maxPartitions of one session, because each fetch works through all of them
     * @param ended is given the sessions of a closed connection, and those beyond a limit; must not
     *     block
     */
    ShareSessions(MemoryBudget memory, int maxPartitions, Consumer<Ended> ended) {
        this.memory = memory;
        this.maxPartitions = maxPartitions;
        this.ended = ended;
    }

    /**
     * Opens or continues the session of a fetch. Called on the connection's event loop.
     *
     * @param endFetch makes this fetch respond at once; it is run when the session ends, or when
     *     the member's next fetch arrives
     * @return the partitions to read, beginning with another one in each request
     */
    synchronized List<PartitionKey> fetch(
            Member member, ShareRequest request, KafkaConnection connection, Runnable endFetch) {
        Session session =
                request.epoch() == ShareRequest.OPEN
                        ? open(member, request, connection)
                        : next(member, request.epoch());
        session.partitions.addAll(request.partitions().keySet());
        request.forgotten().forEach(session.partitions::remove);
        if (session.partitions.size() > maxPartitions) {
            throw evict(session, "a share session is limited to " + maxPartitions + " partitions");
        }
        if (!resize(session)) {
            throw evict(
                    session,
                    UserParts.rejection(
                            session.principal,
                            MemoryBudget.rejection(
                                    MemoryKind.SHARE_GROUPS, "the share session", limitBytes())));
        }
        session.endFetch.run();
        session.endFetch = endFetch;
        List<PartitionKey> partitions = new ArrayList<>(session.partitions);
        Collections.rotate(partitions, -request.epoch());
        return partitions;
    }

    private ApiException evict(Session session, String reason) {
        ended.accept(remove(session));
        return Errors.SHARE_SESSION_LIMIT_REACHED.exception(reason);
    }

    /** As in Kafka, a member that opens its session again keeps its locks. */
    private Session open(Member member, ShareRequest request, KafkaConnection connection) {
        if (request.acknowledges()) {
            throw Errors.INVALID_REQUEST.exception(
                    "the request that opens a share session cannot acknowledge records");
        }
        Session before = byMember.get(member);
        if (before != null) {
            remove(before);
        }
        Session session = new Session(member, connection);
        byMember.put(member, session);
        byConnection.computeIfAbsent(connection, _ -> new HashSet<>()).add(session);
        connection.whenClosed(this, () -> closed(connection));
        return session;
    }

    /** Continues the session of a request that only acknowledges. */
    synchronized void acknowledge(Member member, int epoch) {
        if (epoch == ShareRequest.OPEN) {
            throw Errors.INVALID_SHARE_SESSION_EPOCH.exception(
                    "only a ShareFetch request can open a share session");
        }
        next(member, epoch);
    }

    private Session next(Member member, int epoch) {
        Session session = find(member);
        if (session.nextEpoch != epoch) {
            throw Errors.INVALID_SHARE_SESSION_EPOCH.exception(
                    "the share session epoch is %d, but %d was expected"
                            .formatted(epoch, session.nextEpoch));
        }
        session.nextEpoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
        return session;
    }

    /** Ends the session at the member's request. */
    synchronized Ended close(Member member) {
        return remove(find(member));
    }

    private Session find(Member member) {
        Session session = byMember.get(member);
        if (session == null) {
            throw Errors.SHARE_SESSION_NOT_FOUND.exception();
        }
        return session;
    }

    private synchronized void closed(KafkaConnection connection) {
        for (Session session : List.copyOf(byConnection.getOrDefault(connection, Set.of()))) {
            ended.accept(remove(session));
        }
    }

    private Ended remove(Session session) {
        byMember.remove(session.member);
        byConnection.computeIfPresent(
                session.connection, (_, all) -> all.remove(session) && all.isEmpty() ? null : all);
        count(session, 0);
        session.endFetch.run();
        return new Ended(session.member, List.copyOf(session.partitions));
    }

    private boolean resize(Session session) {
        long needed =
                SESSION_BYTES
                        + 2L * (session.member.group.length() + session.member.id.length())
                        + (long) PARTITION_BYTES * session.partitions.size();
        if (needed == session.bytes) {
            return true;
        }
        long more = needed - session.bytes;
        long free = limitBytes() - users.total();
        if (more > Math.max(0, free)
                && !users.admits(session.principal, more, free + limitBytes() / RESERVE_DIVISOR)) {
            return false;
        }
        count(session, needed);
        return true;
    }

    private void count(Session session, long newBytes) {
        users.add(session.principal, newBytes - session.bytes);
        memory.add(MemoryKind.SHARE_GROUPS, newBytes - session.bytes);
        session.bytes = newBytes;
    }

    private long limitBytes() {
        return memory.shareBytes(MemoryKind.SHARE_GROUPS) / PARTS_OF_SHARE;
    }
}
