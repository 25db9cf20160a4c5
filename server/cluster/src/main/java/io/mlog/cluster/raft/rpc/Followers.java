package io.mlog.cluster.raft.rpc;

import io.mlog.model.PeerId;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;

/**
 * The followers of this node while it leads: how far each is, and when each last confirmed the
 * leadership. Any thread.
 *
 * <p>A confirmation counts from the time when its request was sent, and only when the follower
 * answered in the leader's own term: an answer that names a higher term confirms nothing.
 */
public final class Followers {
    private final Map<PeerId, Receiver> receivers = new ConcurrentHashMap<>();
    private final Map<PeerId, Confirmation> confirmations = new ConcurrentHashMap<>();
    private final CopyOnWriteArrayList<Runnable> waiting = new CopyOnWriteArrayList<>();

    private record Receiver(LogAppender appender, CommitNews news) {}

    private record Confirmation(long term, long sentNanos) {
        Confirmation later(Confirmation other) {
            boolean newer =
                    other.term > term || (other.term == term && other.sentNanos - sentNanos > 0);
            return newer ? other : this;
        }
    }

    /** The state of the peer, if this node sends or has sent its log to it. */
    public Optional<FollowerInfo> info(PeerId peer) {
        return Optional.ofNullable(receivers.get(peer))
                .map(receiver -> receiver.appender().getFollower());
    }

    /** Asks every follower for a confirmation now. */
    public void heartbeat() {
        receivers.values().forEach(receiver -> receiver.appender().triggerHeartbeat());
    }

    /**
     * Everything up to that entry is committed: sends a heartbeat to followers that would not learn
     * it soon.
     */
    public void tellCommitted(long index) {
        receivers.values().forEach(receiver -> receiver.news().committed(index));
    }

    /**
     * Time, in {@link System#nanoTime}, of the peer's last confirmation that this node leads in
     * that term; empty when there was none.
     */
    public Optional<Long> confirmedNanos(PeerId peer, long term) {
        return Optional.ofNullable(confirmations.get(peer))
                .filter(confirmation -> confirmation.term() == term)
                .map(Confirmation::sentNanos);
    }

    /**
     * Peers that confirmed the leadership of that term in answer to a request sent at {@code
     * sinceNanos} or later.
     */
    public Predicate<PeerId> confirmedSince(long term, long sinceNanos) {
        return peer ->
                confirmedNanos(peer, term).filter(sent -> sent - sinceNanos >= 0).isPresent();
    }

    /** Runs {@code check} at every confirmation, until {@link #forget}; it must not block. */
    public void onConfirmation(Runnable check) {
        waiting.add(check);
    }

    /** Ends {@link #onConfirmation}. */
    public void forget(Runnable check) {
        waiting.remove(check);
    }

    void appending(LogAppender appender) {
        CommitNews news =
                new CommitNews(
                        () -> appender.getRaftLog().getNextIndex(), appender::triggerHeartbeat);
        receivers.put(RaftIds.of(appender.getFollowerId()), new Receiver(appender, news));
    }

    void sending(PeerId peer, AppendEntriesRequestProto request) {
        Receiver receiver = receivers.get(peer);
        if (receiver != null) {
            receiver.news().sending(request);
        }
    }

    void confirmed(PeerId peer, long term, long sentNanos) {
        Confirmation confirmation = new Confirmation(term, sentNanos);
        confirmations.merge(peer, confirmation, Confirmation::later);
        waiting.forEach(Runnable::run);
        Receiver receiver = receivers.get(peer);
        if (receiver != null) {
            creditCommitted(receiver.appender());
        }
    }

    /**
     * Ratis learns the progress of a node only from new entries, so it would not add a node that
     * has the whole log from a failed addition. A node has every entry that it reports as
     * committed.
     */
    private static void creditCommitted(LogAppender appender) {
        FollowerInfo follower = appender.getFollower();
        if (appender.getLeaderState().isFollowerBootstrapping(follower)
                && appender.getServer()
                                .getRaftConf()
                                .getPeer(
                                        follower.getId(),
                                        RaftPeerRole.FOLLOWER,
                                        RaftPeerRole.LISTENER)
                        == null
                && follower.getCommitIndex() < follower.getNextIndex()
                && follower.updateMatchIndex(follower.getCommitIndex())) {
            appender.getLeaderState().onFollowerSuccessAppendEntries(follower);
        }
    }
}
