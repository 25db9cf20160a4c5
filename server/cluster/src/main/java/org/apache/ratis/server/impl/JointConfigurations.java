package org.apache.ratis.server.impl;

import java.io.IOException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.LifeCycle;

/**
 * Lets a node become the leader while a change of the voters is unfinished.
 *
 * <p>The log then ends with a joint configuration, in which a node can be a voter in one half and a
 * listener in the other. A new leader of Ratis 3.3.1 creates two senders for such a node, and
 * fails. So does every later leader, even after a restart. The thread that creates the senders
 * therefore gets a configuration in which that node is only a voter. Nothing else sees it.
 *
 * <p>A candidate can also need the vote of a node that has missed the change. Raft lets that node
 * vote, but Ratis rejects every candidate that is not a voter in the node's own configuration. The
 * thread that handles the request therefore gets a configuration in which the candidate is a voter.
 */
public final class JointConfigurations extends ConfigurationManager {
    /** The candidate whose promotion this node may have missed. */
    private static final ScopedValue<RaftPeerId> CANDIDATE = ScopedValue.newInstance();

    private final RaftServerImpl server;

    private JointConfigurations(RaftServerImpl server) {
        super(server.getId(), server.getRaftConf());
        this.server = server;
    }

    /** Call this before the server starts, because the start reads the stored configurations. */
    public static void install(RaftServer.Division division) {
        RaftServerImpl server = (RaftServerImpl) division;
        try {
            Field field = ServerState.class.getDeclaredField("configurationManager");
            field.setAccessible(true);
            field.set(server.getState(), new JointConfigurations(server));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("incompatible version of Apache Ratis", e);
        }
    }

    /**
     * Responds to a candidate. Ratis still checks the term, the log and the previous vote. A
     * candidate without newer entries cannot know of a later change, so it must be a known voter.
     */
    static RequestVoteReplyProto requestVote(RaftServerImpl server, RequestVoteRequestProto request)
            throws IOException {
        RaftPeerId candidate = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
        if (server.getRaftConf().containsInConf(candidate) || !hasNewerEntries(request, server)) {
            return server.requestVote(request);
        }
        return ScopedValue.where(CANDIDATE, candidate).call(() -> server.requestVote(request));
    }

    private static boolean hasNewerEntries(RequestVoteRequestProto request, RaftServerImpl server) {
        TermIndex last = TermIndex.valueOf(request.getCandidateLastEntry());
        return server.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING
                && ServerState.compareLog(server.getState().getLastEntry(), last) < 0;
    }

    @Override
    synchronized RaftConfigurationImpl getCurrent() {
        RaftConfigurationImpl current = super.getCurrent();
        // A leader counts its majority while it handles the request, so it needs the real voters.
        if (CANDIDATE.isBound() && server.getRole().getCurrentRole() != RaftPeerRole.LEADER) {
            return withVoter(current, CANDIDATE.get());
        }
        return current.isTransitional() && isBecomingLeader() ? withOneRoleEach(current) : current;
    }

    /** Ratis sets the role and then creates the leader's state, without releasing its lock. */
    private boolean isBecomingLeader() {
        return Thread.holdsLock(server)
                && server.getRole().getCurrentRole() == RaftPeerRole.LEADER
                && server.getRole().getLeaderState().isEmpty();
    }

    private static RaftConfigurationImpl withVoter(RaftConfigurationImpl current, RaftPeerId id) {
        if (current.containsInConf(id)) {
            return current;
        }
        List<RaftPeer> voters = new ArrayList<>(current.getCurrentPeers());
        voters.add(RaftPeer.newBuilder().setId(id).build());
        return RaftConfigurationImpl.newBuilder().setConf(voters).build();
    }

    private static RaftConfigurationImpl withOneRoleEach(RaftConfigurationImpl joint) {
        List<RaftPeer> listeners = new ArrayList<>(joint.getAllPeers(RaftPeerRole.LISTENER));
        listeners.removeAll(joint.getAllPeers(RaftPeerRole.FOLLOWER));
        return RaftConfigurationImpl.newBuilder()
                .setConf(joint.getCurrentPeers(), listeners)
                .setOldConf(joint.getPreviousPeers(), List.of())
                .setLogEntryIndex(joint.getLogEntryIndex())
                .build();
    }
}
