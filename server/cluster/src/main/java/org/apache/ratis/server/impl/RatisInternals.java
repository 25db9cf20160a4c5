package org.apache.ratis.server.impl;

import java.io.IOException;
import java.lang.reflect.Field;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.LifeCycle;

/**
 * Corrections to Ratis 3.3.1 that can only be made from its own package. Most concern nodes that
 * listen before they vote; decision 5 says how to check them against a new version.
 */
public final class RatisInternals {
    private static final Field LIFE_CYCLE = lifeCycleField();

    private RatisInternals() {}

    /**
     * Marks a listener on the leader as caught up. Ratis does this only for new voters, and for all
     * members under the next leader. Until then it would treat the listener as still being added,
     * drop it with the next addition that fails, and ignore its higher terms.
     */
    public static void caughtUp(FollowerInfo follower) {
        ((FollowerInfoImpl) follower).catchUp();
    }

    /**
     * Gives this node the role that the configuration in its log gives it. Ratis makes three
     * mistakes here. It leaves a listener in its role until a change of the configuration is
     * finished, so the listener refuses its vote to a candidate that needs it to finish the change.
     * It treats a running node that was added as a listener as a voter. And a voter that is new, or
     * was restarted between the two halves of the change that made it a voter, waits for a message
     * from the leader, which may be gone and need this vote to be elected again.
     */
    public static void takeConfiguredRole(RaftServer.Division division) {
        RaftServerImpl server = (RaftServerImpl) division;
        if (configuredRole(server, false) == server.getInfo().getCurrentRole()
                && !waitsAsVoter(server)) {
            return;
        }
        synchronized (server) {
            RaftPeerRole present = server.getInfo().getCurrentRole();
            RaftPeerRole configured = configuredRole(server, false);
            if (present != configured) {
                server.getRole().transitionRole(configured);
            }
            if (waitsAsVoter(server)) {
                startElectionTimer(server);
                lifeCycleOf(server).transition(LifeCycle.State.RUNNING);
            }
        }
    }

    /** While elections are paused, a node whose timer ends waits as a candidate for a leader. */
    public static void pauseElections(RaftServer.Division division, boolean paused) {
        ((RaftServerImpl) division).getRole().setLeaderElectionPause(paused);
    }

    /**
     * Stops every role of a closed server. Ratis stops them one by one without its lock, so a role
     * that begins meanwhile survives, and ends as a follower whose timer thread never stops. A
     * server that is a follower already starts no timer when a late event makes it step down.
     */
    public static void closed(RaftServer.Division division) {
        RaftServerImpl server = (RaftServerImpl) division;
        synchronized (server) {
            RoleInfo role = server.getRole();
            role.transitionRole(RaftPeerRole.FOLLOWER);
            var _ = role.shutdownLeaderElection();
            var _ = role.shutdownLeaderState(true);
            var _ = role.shutdownFollowerState();
        }
    }

    /**
     * Restarts the election timer of a candidate. If Ratis cannot store a candidate's vote, it ends
     * the election and never starts another (RATIS-2645). Blocks.
     */
    public static void abandonElection(RaftServer.Division division) throws IOException {
        RaftServerImpl server = (RaftServerImpl) division;
        synchronized (server) {
            if (server.getInfo().isAlive() && server.getInfo().isCandidate()) {
                var _ =
                        server.changeToFollowerAndPersistMetadata(
                                server.getInfo().getCurrentTerm(), false, "the vote is not stored");
            }
        }
    }

    /**
     * Starts a leadership transfer. If the transfer fails immediately, Ratis keeps it pending, and
     * rejects every command until the leader changes (RATIS-2834). Does not block.
     */
    public static CompletableFuture<RaftClientReply> transferLeadership(
            RaftServer.Division division, TransferLeadershipRequest request) {
        RaftServerImpl server = (RaftServerImpl) division;
        return server.executeSubmitServerRequestAsync(() -> startTransfer(server, request));
    }

    private static CompletableFuture<RaftClientReply> startTransfer(
            RaftServerImpl server, TransferLeadershipRequest request) throws IOException {
        synchronized (server) {
            boolean anotherIsPending = server.isSteppingDown();
            CompletableFuture<RaftClientReply> reply = server.transferLeadershipAsync(request);
            if (reply.isDone() && !anotherIsPending) {
                server.getTransferLeadership().complete(TransferLeadership.Result.DIFFERENT_LEADER);
            }
            return reply;
        }
    }

    /**
     * Appends the leader's entries, and takes the role that they give this node.
     *
     * <p>Ratis appends outside its lock, so the node can meanwhile vote for a candidate that lacks
     * the entries. It must then not acknowledge them (RATIS-2644). The term is read under the lock,
     * because a vote compares the logs before it raises the term.
     */
    public static AppendEntriesReplyProto append(
            RaftServer.Division division, AppendEntriesRequestProto request) throws IOException {
        RaftServerImpl server = (RaftServerImpl) division;
        AppendEntriesReplyProto reply = appendAndTakeRole(server, request);
        if (reply.getResult() == AppendResult.NOT_LEADER) {
            return reply;
        }
        synchronized (server) {
            long term = server.getInfo().getCurrentTerm();
            if (term != request.getLeaderTerm()) {
                return reply.toBuilder()
                        .setServerReply(reply.getServerReply().toBuilder().setSuccess(false))
                        .setResult(AppendResult.NOT_LEADER)
                        .setTerm(term)
                        .setMatchIndex(RaftLog.INVALID_LOG_INDEX)
                        .build();
            }
            // Ratis does not repeat a failed write of the term (RATIS-2645). Otherwise a no-op.
            server.getState().persistMetadata();
            return reply;
        }
    }

    private static AppendEntriesReplyProto appendAndTakeRole(
            RaftServerImpl server, AppendEntriesRequestProto request) throws IOException {
        for (int index = request.getEntriesCount() - 1; index >= 0; index--) {
            LogEntryProto entry = request.getEntries(index);
            if (entry.hasConfigurationEntry()) {
                stopElections(server, request.getLeaderTerm(), entry);
                try {
                    return server.appendEntries(request);
                } finally {
                    resumeElections(server, request.getInitializing());
                }
            }
        }
        return server.appendEntries(request);
    }

    /** Installs a part of the leader's snapshot, and takes the role that it gives this node. */
    public static InstallSnapshotReplyProto install(
            RaftServer.Division division, InstallSnapshotRequestProto request) throws IOException {
        RaftServerImpl server = (RaftServerImpl) division;
        if (!request.hasLastRaftConfigurationLogEntryProto()) {
            return server.installSnapshot(request);
        }
        stopElections(
                server, request.getLeaderTerm(), request.getLastRaftConfigurationLogEntryProto());
        try {
            return server.installSnapshot(request);
        } finally {
            resumeElections(server, true);
        }
    }

    /**
     * Stops the election timer before a new configuration arrives, unless this node is a voter and
     * remains one. Ratis shuts down a node that stands for election after it has lost its vote. And
     * to promote a listener, Ratis waits for the timer's thread while it holds the lock that this
     * thread needs.
     */
    private static void stopElections(
            RaftServerImpl server, long leaderTerm, LogEntryProto configuration)
            throws IOException {
        boolean losesVote =
                configuration.getConfigurationEntry().getPeersList().stream()
                        .noneMatch(peer -> peer.getId().equals(server.getId().toByteString()));
        synchronized (server) {
            long term = server.getInfo().getCurrentTerm();
            if (leaderTerm < term) {
                return;
            }
            if (losesVote && server.getInfo().isCandidate()) {
                var _ =
                        server.changeToFollowerAndPersistMetadata(
                                term, true, "a leader has sent its log");
            }
            if (losesVote || server.getInfo().isListener()) {
                var _ = server.getRole().shutdownFollowerState();
            }
        }
    }

    /**
     * Takes the new role and restarts the election timer.
     *
     * @param beingAdded whether a configuration without this node precedes its addition, as for a
     *     former voter that returns. Otherwise such a configuration removes the node.
     */
    private static void resumeElections(RaftServerImpl server, boolean beingAdded) {
        synchronized (server) {
            if (server.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING
                    && (server.getInfo().isListener() || server.getInfo().isFollower())) {
                RaftPeerRole configured = configuredRole(server, beingAdded);
                if (configured != server.getInfo().getCurrentRole()) {
                    server.getRole().transitionRole(configured);
                }
                startElectionTimer(server);
            }
        }
    }

    private static void startElectionTimer(RaftServerImpl server) {
        if (server.getRole().getFollowerState().isEmpty()) {
            server.getRole().startFollowerState(server, "the configuration has changed");
        }
    }

    /**
     * Answers a candidate that asks for this node's vote. A listener votes like any other node: the
     * change that made it a voter may be in the candidate's log and not yet in its own. Ratis makes
     * a listener refuse, and then no leader can be elected while another voter is down.
     */
    public static RequestVoteReplyProto vote(
            RaftServer.Division division, RequestVoteRequestProto request) throws IOException {
        RaftServerImpl server = (RaftServerImpl) division;
        synchronized (server) {
            if (server.getInfo().isListener()) {
                return voteAsListener(server, request);
            }
        }
        return keepingListeners(server, request, JointConfigurations.requestVote(server, request));
    }

    /** The caller holds the server's lock. */
    private static RequestVoteReplyProto voteAsListener(
            RaftServerImpl server, RequestVoteRequestProto request) throws IOException {
        // A new listener would wait for one more message from the leader, which may be gone.
        if (server.getRaftConf().containsInConf(server.getId(), RaftPeerRole.LISTENER)) {
            lifeCycleOf(server)
                    .compareAndTransition(LifeCycle.State.STARTING, LifeCycle.State.RUNNING);
        }
        // In a real election, Ratis would wait for the timer's thread, which may need the lock.
        if (!request.getPreVote()) {
            var _ = server.getRole().shutdownFollowerState();
        }
        server.getRole().transitionRole(RaftPeerRole.FOLLOWER);
        try {
            return JointConfigurations.requestVote(server, request);
        } finally {
            server.getRole().transitionRole(RaftPeerRole.LISTENER);
            resumeElections(server, false);
        }
    }

    /**
     * A voter that became a listener while it was offline asks for votes when it returns. Ratis
     * takes it for a removed node and tells it to shut down.
     */
    private static RequestVoteReplyProto keepingListeners(
            RaftServerImpl server, RequestVoteRequestProto request, RequestVoteReplyProto reply) {
        RaftPeerId candidate = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
        return reply.getShouldShutdown()
                        && server.getRaftConf().containsInConf(candidate, RaftPeerRole.LISTENER)
                ? reply.toBuilder().setShouldShutdown(false).build()
                : reply;
    }

    private static boolean waitsAsVoter(RaftServerImpl server) {
        return server.getInfo().getLifeCycleState() == LifeCycle.State.STARTING
                && server.getRaftConf().containsInConf(server.getId());
    }

    /**
     * Follower or listener when the configuration contradicts the present role, else the present
     * role.
     */
    private static RaftPeerRole configuredRole(RaftServerImpl server, boolean beingAdded) {
        RaftPeerRole present = server.getInfo().getCurrentRole();
        RaftConfigurationImpl configuration = server.getRaftConf();
        // Ratis shuts down a candidate that is not a voter of the new configuration. So a voter
        // that is becoming a listener takes that role at once. It still responds to candidates.
        boolean listens = configuration.containsInConf(server.getId(), RaftPeerRole.LISTENER);
        boolean votes =
                configuration.containsInConf(server.getId())
                        || (!listens && configuration.containsInOldConf(server.getId()));
        if (present == RaftPeerRole.LISTENER && votes) {
            return RaftPeerRole.FOLLOWER;
        }
        // A joining node's election timer can start before its log has the entry that adds it.
        boolean joins =
                !votes
                        && (beingAdded
                                || server.getInfo().getLifeCycleState()
                                        == LifeCycle.State.STARTING);
        if (present == RaftPeerRole.FOLLOWER && (listens || joins)) {
            return RaftPeerRole.LISTENER;
        }
        return present;
    }

    private static LifeCycle lifeCycleOf(RaftServerImpl server) {
        try {
            return (LifeCycle) LIFE_CYCLE.get(server);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("the life cycle of Ratis cannot be read", e);
        }
    }

    private static Field lifeCycleField() {
        try {
            Field field = RaftServerImpl.class.getDeclaredField("lifeCycle");
            field.setAccessible(true);
            return field;
        } catch (NoSuchFieldException e) {
            throw new IllegalStateException("incompatible version of Apache Ratis", e);
        }
    }
}
