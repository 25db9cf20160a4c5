package io.mlog.client;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.CommitOffset;
import io.mlog.protocol.GroupHeartbeat;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A consumer's part in a group: joins, sends heartbeats, receives its assigned partitions and
 * reports those that it reads. Owned by the event loop; {@link #current} and {@link #polled} may
 * come from any thread.
 *
 * <p>One heartbeat is under way at a time. A change of the read partitions is reported at once, or
 * right after the heartbeat under way. When the coordinator does not know the member any more, all
 * partitions are lost and the member joins again under the same id. A consumer that does not poll
 * within its maximum interval leaves, so that other members continue with its partitions, and joins
 * again at its next poll.
 */
final class Membership {
    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);

    /** Time between heartbeats until the coordinator has set one. */
    private static final long FIRST_INTERVAL_MS = 1000;

    /** Longest wait for the answer when leaving. */
    private static final Duration LEAVE_PATIENCE = Duration.ofSeconds(2);

    private final ClusterCaller caller;
    private final FetchBuffer fetchBuffer;
    private final String group;

    private final String memberId;
    private final Duration maxPollInterval;
    private volatile Optional<CommitOffset.Membership> current = Optional.empty();
    private volatile long polledNanos;
    private int epoch = GroupHeartbeat.JOIN;
    private List<TopicPartition> owned = List.of();
    private boolean ownedTold;
    private List<String> topics = List.of();
    private boolean topicsSent;
    private boolean asking;
    private boolean away;
    private boolean left;
    private @Nullable Future<?> next;

    Membership(
            ClusterCaller caller,
            FetchBuffer fetchBuffer,
            String group,
            String memberId,
            Duration maxPollInterval) {
        this.caller = caller;
        this.fetchBuffer = fetchBuffer;
        this.group = group;

        this.memberId = memberId;
        this.maxPollInterval = maxPollInterval;
    }

    /** The membership for commits; empty while the consumer is not a member. Any thread. */
    Optional<CommitOffset.Membership> current() {
        return current;
    }

    /** The consumer has polled. Any thread. */
    void polled() {
        polledNanos = caller.clock().getAsLong();
    }

    /** Sets the topics, before joining and whenever they may have changed. */
    void subscribe(List<String> newTopics) {
        if (!newTopics.equals(topics)) {
            topics = newTopics;
            topicsSent = false;
            if (current.isPresent()) {
                beat();
            }
        }
    }

    /** Joins, or joins again after an absence. */
    void join() {
        if (left || (epoch != GroupHeartbeat.JOIN && !away)) {
            return;
        }
        away = false;
        beat();
    }

    /** Sets the partitions that are read from now on, after an assignment was carried out. */
    void owns(List<TopicPartition> partitions) {
        owned = List.copyOf(partitions);
        ownedTold = false;
        beat();
    }

    /** Leaves for good; completes when the coordinator knows, or after a timeout. */
    CompletableFuture<Boolean> leave() {
        boolean member = current.isPresent();
        left = true;
        current = Optional.empty();
        cancelNext();
        return member ? tellLeaving() : CompletableFuture.completedFuture(true);
    }

    private CompletableFuture<Boolean> tellLeaving() {
        return caller.call(
                        request(GroupHeartbeat.LEAVE, Optional.empty(), Optional.empty()),
                        Deadline.in(LEAVE_PATIENCE.toMillis(), caller.clock()))
                .handle((done, failure) -> failure == null);
    }

    private void beat() {
        if (asking || away || left) {
            return;
        }
        cancelNext();
        if (pausedTooLong()) {
            goAway();
            return;
        }
        asking = true;
        boolean joining = epoch == GroupHeartbeat.JOIN;
        if (joining) {
            owned = List.of();
        }
        boolean tell = joining || !ownedTold;
        ownedTold = true;
        boolean sendTopics = joining || !topicsSent;
        topicsSent = true;
        caller.call(
                        request(
                                epoch,
                                sendTopics ? Optional.of(topics) : Optional.empty(),
                                tell ? Optional.of(owned) : Optional.empty()))
                .whenComplete(SafeCallbacks.callback(this::answered, this::broken));
    }

    private void answered(GroupHeartbeat.@Nullable Response answer, @Nullable Throwable failure) {
        asking = false;
        if (left) {
            return;
        }
        if (answer != null) {
            take(answer);
        } else {
            failed(failure);
        }
    }

    private void take(GroupHeartbeat.Response answer) {
        epoch = answer.memberEpoch();
        current = Optional.of(new CommitOffset.Membership(memberId, epoch));
        answer.assignment()
                .ifPresent(partitions -> fetchBuffer.put(new ConsumerEvent.Assignment(partitions)));
        if (ownedTold && topicsSent) {
            beatIn(answer.heartbeatIntervalMs());
        } else {
            beat();
        }
    }

    private void failed(@Nullable Throwable failure) {
        // The heartbeat may not have arrived, so the partitions and topics are sent again.
        ownedTold = false;
        topicsSent = false;
        Throwable cause = failure == null ? null : MlogException.causeOf(failure);
        if (cause instanceof MlogException refusal) {
            switch (refusal.code()) {
                case UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH -> {
                    LOG.warn("lost the membership of group {}: {}", group, refusal.reason());
                    lose();
                    beat();
                }
                case REQUEST_TIMED_OUT,
                        NOT_COORDINATOR,
                        COORDINATOR_NOT_AVAILABLE,
                        COORDINATOR_LOAD_IN_PROGRESS,
                        NOT_READY,
                        LEADER_NOT_AVAILABLE -> {
                    caller.notice(
                            "the coordinator of group %s is not available, retrying: %s"
                                    .formatted(group, refusal.reason()));
                    beatIn(FIRST_INTERVAL_MS);
                }
                default -> refused(refusal);
            }
        } else {
            broken(cause == null ? new IllegalStateException("no response") : cause);
        }
    }

    /** Final for this attempt: the poll throws it, and the next poll tries again. */
    private void refused(MlogException refusal) {
        lose();
        away = true;
        fetchBuffer.put(new ConsumerEvent.GroupTrouble(refusal));
    }

    private void broken(Throwable bug) {
        LOG.error("internal error in the membership of group {}", group, bug);
        asking = false;
        refused(
                new MlogException(
                        ErrorCode.UNKNOWN_SERVER_ERROR,
                        "internal client error in group %s: %s".formatted(group, bug)));
    }

    private void lose() {
        epoch = GroupHeartbeat.JOIN;
        current = Optional.empty();
        fetchBuffer.put(new ConsumerEvent.MembershipLost());
    }

    private boolean pausedTooLong() {
        return caller.clock().getAsLong() - polledNanos > maxPollInterval.toNanos();
    }

    private void goAway() {
        LOG.warn(
                "leaving group {} because poll was not called for more than {} ms (maxPollInterval); the partitions will be reassigned, and this consumer rejoins at its next poll",
                group,
                maxPollInterval.toMillis());
        if (current.isPresent()) {
            tellLeaving();
        }
        lose();
        away = true;
    }

    private void beatIn(long delayMs) {
        cancelNext();
        next = caller.loop().schedule(this::due, delayMs, TimeUnit.MILLISECONDS);
    }

    private void due() {
        next = null;
        SafeCallbacks.run(this::beat, this::broken);
    }

    private void cancelNext() {
        if (next != null) {
            next.cancel(false);
            next = null;
        }
    }

    private GroupHeartbeat.Request request(
            int epoch, Optional<List<String>> topics, Optional<List<TopicPartition>> partitions) {
        return new GroupHeartbeat.Request(
                group,
                memberId,
                epoch,
                Math.toIntExact(maxPollInterval.toMillis()),
                topics,
                partitions);
    }
}
