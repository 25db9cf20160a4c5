package org.apache.ratis.server.impl;

import java.io.IOException;
import java.lang.reflect.Field;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.util.LifeCycle;

/**
 * Corrections to Ratis 3.3.0 that can only be made from its own package. All concern nodes that
 * listen before they vote; see decision record 5 for what happens without them.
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
        if (configuredRole(server) == server.getInfo().getCurrentRole() && !waitsAsVoter(server)) {
            return;
        }
        synchronized (server) {
            RaftPeerRole present = server.getInfo().getCurrentRole();
            RaftPeerRole configured = configuredRole(server);
            if (present != configured) {
                server.getRole().transitionRole(configured);
            }
            if (waitsAsVoter(server)) {
                startElectionTimer(server);
                lifeCycleOf(server).transition(LifeCycle.State.RUNNING);
            }
        }
    }

    /**
     * Appends the leader's entries. If they complete a listener's promotion, Ratis waits for the
     * election timer's thread while it holds the lock that this thread needs. A listener's timer is
     * therefore stopped while the configuration changes.
     */
    public static AppendEntriesReplyProto append(
            RaftServer.Division division, AppendEntriesRequestProto request) throws IOException {
        RaftServerImpl server = (RaftServerImpl) division;
        if (request.getEntriesList().stream().noneMatch(LogEntryProto::hasConfigurationEntry)) {
            return server.appendEntries(request);
        }
        synchronized (server) {
            if (server.getInfo().isListener()) {
                var _ = server.getRole().shutdownFollowerState();
            }
        }
        try {
            return server.appendEntries(request);
        } finally {
            synchronized (server) {
                if (server.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING
                        && (server.getInfo().isListener() || server.getInfo().isFollower())) {
                    startElectionTimer(server);
                }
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
        if (server.getInfo().getCurrentRole() != RaftPeerRole.LISTENER) {
            return keepingListeners(server, request, server.requestVote(request));
        }
        synchronized (server) {
            boolean listens = server.getInfo().getCurrentRole() == RaftPeerRole.LISTENER;
            if (listens) {
                server.getRole().transitionRole(RaftPeerRole.FOLLOWER);
            }
            try {
                return server.requestVote(request);
            } finally {
                if (listens && server.getInfo().getCurrentRole() == RaftPeerRole.FOLLOWER) {
                    server.getRole().transitionRole(RaftPeerRole.LISTENER);
                }
            }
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
    private static RaftPeerRole configuredRole(RaftServerImpl server) {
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
        boolean joins = !votes && server.getInfo().getLifeCycleState() == LifeCycle.State.STARTING;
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
