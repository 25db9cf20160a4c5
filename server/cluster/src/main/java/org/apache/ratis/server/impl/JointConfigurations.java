package org.apache.ratis.server.impl;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;

/**
 * Lets a node become the leader while a change of the voters is unfinished.
 *
 * <p>The log then ends with a joint configuration, in which a node can be a voter in one half and a
 * listener in the other. A new leader of Ratis 3.3.1 creates two senders for such a node, and
 * fails. So does every later leader, even after a restart. The thread that creates the senders
 * therefore gets a configuration in which that node is only a voter. Nothing else sees it.
 */
public final class JointConfigurations extends ConfigurationManager {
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

    @Override
    synchronized RaftConfigurationImpl getCurrent() {
        RaftConfigurationImpl current = super.getCurrent();
        return current.isTransitional() && isBecomingLeader() ? withOneRoleEach(current) : current;
    }

    /** Ratis sets the role and then creates the leader's state, without releasing its lock. */
    private boolean isBecomingLeader() {
        return Thread.holdsLock(server)
                && server.getRole().getCurrentRole() == RaftPeerRole.LEADER
                && server.getRole().getLeaderState().isEmpty();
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
