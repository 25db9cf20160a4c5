package io.mlog.groups.journal;

import io.mlog.model.Plural;
import io.mlog.services.groups.GroupEvent;
import io.mlog.services.groups.GroupEvent.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * One group's last events, and its present members, with which each record is compared to find
 * joined and departed members. Guarded by its own monitor.
 *
 * <p>A record only shows that a member is gone. The reason follows from earlier events: the member
 * asked to leave, or it was silent for its session timeout, or otherwise it did not rejoin during a
 * rebalance.
 */
final class GroupHistory {
    private static final int NO_EPOCH = -1;

    /** The Java consumer's reason when its application does not poll. */
    private static final String POLL_TIMEOUT = "poll timeout";

    /** Clients choose the ids and reasons in a sentence. */
    private static final int MAX_SENTENCE_LENGTH = 2_000;

    private static final int BYTES_PER_EVENT = 80;

    private final int maxEvents;

    /** The size of the events of all histories. */
    private AtomicLong journalBytes;

    private final Deque<GroupEvent> events = new ArrayDeque<>();
    private final Map<String, Presence> members = new LinkedHashMap<>();
    private int epoch = NO_EPOCH;
    private boolean known;
    private boolean deleted;
    private @Nullable String cause;
    private boolean somebodyGone;
    private @Nullable String actor;
    private boolean byHand;
    private @Nullable OffsetMoves moves;
    private String lacking = "";
    private long lastTouchedMs;
    private boolean loading;
    private long toldUntilMs = Long.MIN_VALUE;

    /** A present member. */
    private static final class Presence {
        private final Member member;
        private long lastSeenMs;
        private @Nullable String leaveReason;

        Presence(Member member, long lastSeenMs) {
            this.member = member;
            this.lastSeenMs = lastSeenMs;
        }
    }

    /**
     * The history of a group that is new to the journal.
     *
     * @param loading whether its records are being read, not written
     */
    GroupHistory(int maxEvents, AtomicLong journalBytes, boolean loading, long nowMs) {
        this.journalBytes = journalBytes;
        this.maxEvents = maxEvents;
        this.loading = loading;
        this.lastTouchedMs = nowMs;
    }

    // ---- what records tell

    /** A record of a classic group. */
    synchronized void generation(long atMs, Generation generation) {
        boolean baseline = !known && generation.number() > 1;
        int before = epoch;
        begin(generation.number());
        Set<String> present = new HashSet<>();
        generation.members().forEach(member -> present.add(member.id()));
        for (Presence gone : List.copyOf(members.values())) {
            if (!present.contains(gone.member.id())) {
                gone(atMs, gone);
            }
        }
        for (Member member : generation.members()) {
            present(atMs, baseline, member, "joined");
        }
        if (generation.number() != before && generation.number() > 0) {
            add(atMs, Kind.REBALANCED, described(generation) + takeCause());
        }
    }

    private static String described(Generation generation) {
        if (generation.members().isEmpty()) {
            return "generation " + generation.number() + " has no members";
        }
        return "generation "
                + generation.number()
                + ": "
                + Plural.of(generation.members().size(), "member")
                + ", assigned by "
                + generation.leader()
                + (generation.protocol().isEmpty() ? "" : " (" + generation.protocol() + ")");
    }

    /** A KIP-848 group has a new epoch. */
    synchronized void epoch(int number) {
        begin(number);
    }

    /** A KIP-848 group or a Kafka Streams application has a member, which joined like this. */
    synchronized void member(long atMs, Member member, String how) {
        present(atMs, false, member, how);
    }

    /** A KIP-848 group has lost a member. */
    synchronized void memberGone(long atMs, String memberId) {
        Presence gone = members.get(memberId);
        if (gone != null) {
            gone(atMs, gone);
        }
    }

    /** The assignment of a KIP-848 group was computed for that epoch. */
    synchronized void assigned(long atMs, int assignmentEpoch) {
        begin(assignmentEpoch);
        add(
                atMs,
                Kind.REBALANCED,
                "new assignment in epoch "
                        + assignmentEpoch
                        + " for "
                        + Plural.of(members.size(), "member")
                        + takeCause());
    }

    /**
     * The group's record was deleted; the group still exists if a record of another kind follows in
     * the same batch.
     */
    synchronized void deleted() {
        deleted = true;
    }

    /** An offset was set back, or set by hand. */
    synchronized void offsetMoved(String topic, int partition, long from, long to) {
        moves().moved(topic, partition, from, to);
    }

    /** An offset was deleted. */
    synchronized void offsetDeleted(String topic, int partition, long from) {
        moves().deleted(topic, partition, from);
    }

    private OffsetMoves moves() {
        OffsetMoves present = moves == null ? new OffsetMoves() : moves;
        moves = present;
        return present;
    }

    /** All records of one batch were passed. */
    synchronized void batchEnds(long atMs) {
        String who = actor == null ? "" : " by " + actor;
        if (deleted) {
            add(atMs, Kind.DELETED, "the group was deleted" + who);
            forget();
        } else if (moves != null) {
            add(atMs, Kind.OFFSETS_RESET, moves.sentence(who));
        }
        deleted = false;
        moves = null;
        actor = null;
        byHand = false;
    }

    /** The group's records will be read again; their events must not be added twice. */
    synchronized void loading() {
        forget();
        loading = true;
        if (!events.isEmpty()) {
            toldUntilMs = events.getLast().atMs();
        }
    }

    /** The records were read: this broker coordinates the group from now on. */
    synchronized void loaded(long atMs, String what) {
        loading = false;
        members.values().forEach(member -> member.lastSeenMs = atMs);
        if (known) {
            add(atMs, Kind.MOVED, what);
        }
    }

    /** This broker does not coordinate the group any more. */
    synchronized void givenUp(long atMs, String what) {
        if (known) {
            add(atMs, Kind.MOVED, what);
        }
    }

    private void forget() {
        members.clear();
        epoch = NO_EPOCH;
        known = false;
        takeCause();
    }

    private void begin(int number) {
        known = true;
        deleted = false;
        epoch = number;
    }

    private void present(long atMs, boolean quiet, Member member, String how) {
        Presence before = members.get(member.id());
        Presence now = new Presence(member, atMs);
        if (before != null) {
            now.lastSeenMs = before.lastSeenMs;
            now.leaveReason = before.leaveReason;
        } else if (!quiet) {
            add(atMs, Kind.JOINED, member.described() + " " + how);
            if (!loading && cause == null) {
                cause = member.described() + " joined";
            }
        }
        members.put(member.id(), now);
    }

    private void gone(long atMs, Presence gone) {
        members.remove(gone.member.id());
        String who = gone.member.described();
        String reason = gone.leaveReason;
        if (reason != null) {
            left(atMs, who, reason);
        } else if (loading) {
            add(atMs, Kind.LEFT, who + " left or was removed under a previous coordinator");
        } else if (gone.member.rebalanceTimeoutMs() == Member.NO_REBALANCE_TIMEOUT) {
            // Only silence removes such a member, whatever session timeout its group has set.
            because(
                    atMs,
                    Kind.EXPIRED,
                    who + " did not send a heartbeat for " + (atMs - gone.lastSeenMs) + " ms");
        } else if (atMs - gone.lastSeenMs >= gone.member.sessionTimeoutMs()) {
            because(
                    atMs,
                    Kind.EXPIRED,
                    who
                            + " did not send a heartbeat for "
                            + (atMs - gone.lastSeenMs)
                            + " ms (session timeout "
                            + gone.member.sessionTimeoutMs()
                            + " ms)");
        } else {
            because(
                    atMs,
                    Kind.EXPIRED,
                    who
                            + " sent heartbeats but did not take part in the rebalance within "
                            + gone.member.rebalanceTimeoutMs()
                            + " ms (rebalance timeout)");
        }
    }

    private void left(long atMs, String who, String reason) {
        if (reason.contains(POLL_TIMEOUT)) {
            because(atMs, Kind.EXPIRED, who + " exceeded max.poll.interval.ms: " + reason);
        } else {
            because(atMs, Kind.LEFT, who + " left" + (reason.isEmpty() ? "" : ": " + reason));
        }
    }

    // ---- what requests tell

    /** A member has sent a request. */
    synchronized void seen(long atMs, String memberId) {
        Presence member = members.get(memberId);
        if (member != null) {
            member.lastSeenMs = atMs;
        }
    }

    /** A member asks to join (again) with a reason, which begins a rebalance. */
    synchronized void joins(String who, String reason) {
        if (cause == null) {
            cause = shortened(who + " requested to join: " + reason);
        }
    }

    /** A member asks to leave. */
    synchronized void leaves(String memberId, String instanceId, String reason) {
        Presence member = find(memberId, instanceId);
        if (member != null) {
            member.leaveReason = shortened(reason);
        }
    }

    /** The member was allowed to leave, or not. */
    synchronized void leaveAnswered(long atMs, String memberId, String instanceId, boolean letGo) {
        Presence member = find(memberId, instanceId);
        if (member == null || member.leaveReason == null) {
            return;
        }
        if (letGo) {
            gone(atMs, member);
        } else {
            member.leaveReason = null;
        }
    }

    /** What a Kafka Streams application lacks, told once; empty when it lacks nothing. */
    synchronized void lacks(long atMs, String what) {
        if (!what.equals(lacking)) {
            lacking = what;
            if (!what.isEmpty()) {
                add(atMs, Kind.NOT_READY, "the application is not ready: " + what);
            }
        }
    }

    /** A client that repeats its request adds no further event. */
    synchronized void topicDenied(long atMs, String reason) {
        String what = "a new topic was denied: " + reason;
        List<GroupEvent> earlier = events();
        if (earlier.isEmpty() || !earlier.getLast().what().equals(what)) {
            add(atMs, Kind.NOT_READY, what);
        }
    }

    /** A client has changed start offsets of a share group; no record of the group shows that. */
    synchronized void startOffsetsChanged(long atMs, String who, OffsetMoves changes) {
        add(atMs, Kind.OFFSETS_RESET, changes.sentence(" by " + who));
    }

    private @Nullable Presence find(String memberId, String instanceId) {
        Presence member = members.get(memberId);
        if (member != null || instanceId.isEmpty()) {
            return member;
        }
        return members.values().stream()
                .filter(other -> other.member.instanceId().equals(instanceId))
                .findFirst()
                .orElse(null);
    }

    /** A client sends a request whose next batch may count as a reset or a deletion. */
    synchronized void acts(String who, boolean outside) {
        actor = who;
        byHand = outside;
    }

    /** Whether the last such client is not a member, while the group has or had members. */
    synchronized boolean setByHand() {
        return byHand && known;
    }

    // ---- events

    /** The departure of a member is the cause of the other members' next requests. */
    private void because(long atMs, Kind kind, String what) {
        if (!somebodyGone) {
            cause = what;
            somebodyGone = true;
        }
        add(atMs, kind, what);
    }

    private String takeCause() {
        String taken = cause == null ? "" : "; because " + cause;
        cause = null;
        somebodyGone = false;
        return taken;
    }

    private void add(long atMs, Kind kind, String what) {
        if (loading && atMs <= toldUntilMs) {
            return;
        }
        if (events.size() == maxEvents) {
            journalBytes.addAndGet(-bytes(events.removeFirst()));
        }
        events.addLast(new GroupEvent(atMs, kind, epoch, shortened(what)));
        journalBytes.addAndGet(bytes(events.getLast()));
        lastTouchedMs = atMs;
    }

    private static String shortened(String sentence) {
        return sentence.length() > MAX_SENTENCE_LENGTH
                ? sentence.substring(0, MAX_SENTENCE_LENGTH) + "..."
                : sentence;
    }

    private static long bytes(GroupEvent event) {
        return (long) BYTES_PER_EVENT + event.what().length();
    }

    /** The journal does not keep this history any more; later events do not count for it. */
    synchronized void dropped() {
        journalBytes.addAndGet(-events.stream().mapToLong(GroupHistory::bytes).sum());
        events.clear();
        journalBytes = new AtomicLong();
    }

    synchronized List<GroupEvent> events() {
        return new ArrayList<>(events);
    }

    synchronized int currentEpoch() {
        return epoch;
    }

    synchronized long lastTouchedMs() {
        return lastTouchedMs;
    }
}
