package org.apache.ratis.server.impl;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.leader.SteppedAppender;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.TimeDuration;

/**
 * Nodes of Ratis as it is, without our corrections, in one process. They do nothing because of the
 * time: an hour passes before one misses its leader or sends a heartbeat.
 */
final class PlainRatis implements AutoCloseable {
    static {
        // One thread that loads it and one that loads a subclass would wait for each other for
        // ever.
        Objects.requireNonNull(LogAppender.DEFAULT_CLASS);
    }

    /** Sees the requests of leaders before their followers do. */
    @FunctionalInterface
    interface Way {
        /** May block, or fail as a connection does. */
        void pass(AppendEntriesRequestProto request) throws IOException;
    }

    /** Creates the part of a leader that sends to one follower. */
    @FunctionalInterface
    interface Appenders {
        LogAppender create(RaftServer.Division leader, LeaderState state, FollowerInfo follower);
    }

    final RaftGroupId group = RaftGroupId.randomId();

    volatile Way way = request -> {};

    /** Runs where a leader tells its transport that it leads no more. */
    volatile Runnable deposed = () -> {};

    volatile Appenders appenders = LogAppender::newLogAppenderDefault;

    /** The election timeout of the nodes that start from now on. */
    TimeDuration electionTimeout = TimeDuration.valueOf(1, TimeUnit.HOURS);

    private final Path directory;
    private final Map<RaftPeerId, RaftServer> servers = new ConcurrentHashMap<>();

    PlainRatis(Path directory) {
        this.directory = directory;
    }

    static RaftPeer voter(String name) {
        return RaftPeer.newBuilder().setId(name).build();
    }

    static RaftPeer listener(String name) {
        return RaftPeer.newBuilder().setId(name).setStartupRole(RaftPeerRole.LISTENER).build();
    }

    /**
     * @param members as far as the node does not find them on its disk; none for one that is to be
     *     added
     */
    RaftServerImpl start(String name, RaftPeer... members) throws IOException {
        RaftPeerId id = RaftPeerId.valueOf(name);
        RaftServer server =
                RaftServer.newBuilder()
                        .setServerId(id)
                        .setProperties(properties(directory.resolve(name)))
                        .setParameters(DirectRpcType.parameters(this))
                        .setStateMachineRegistry(any -> new Machine())
                        .setGroup(RaftGroup.valueOf(group, members))
                        .setOption(RaftStorage.StartupOption.RECOVER)
                        .build();
        servers.put(id, server);
        server.start();
        return (RaftServerImpl) server.getDivision(group);
    }

    void stop(String name) throws IOException {
        servers.remove(RaftPeerId.valueOf(name)).close();
    }

    RaftServer server(RaftPeerId id) throws IOException {
        RaftServer server = servers.get(id);
        if (server == null) {
            throw new IOException(id + " is not there");
        }
        return server;
    }

    /** Lets the node ask the others for their votes; without one of them nothing happens. */
    static void stand(RaftServerImpl node) {
        synchronized (node) {
            node.changeToCandidate(true);
        }
    }

    /** The state of a node that leads, once its first entry is committed and applied. */
    static LeaderStateImpl leading(RaftServerImpl node) throws Exception {
        Machine machine = (Machine) node.getStateMachine();
        done(machine.elected);
        synchronized (node) { // Held until the entry is in the log.
            node.submitUpdateCommitEvent(); // A log on disk does so.
        }
        done(machine.ready);
        return node.getRole().getLeaderStateNonNull();
    }

    /** Elects the node; its part that sends to the one other node is run by the test. */
    SteppedAppender elect(RaftServerImpl node) throws Exception {
        CompletableFuture<SteppedAppender> started = new CompletableFuture<>();
        appenders =
                (leader, state, follower) ->
                        new SteppedAppender(leader, state, follower, started::complete);
        stand(node);
        return done(started);
    }

    static <T> T done(Future<T> future) throws Exception {
        return future.get(30, TimeUnit.SECONDS);
    }

    @Override
    public void close() throws IOException {
        for (RaftServer server : servers.values()) {
            server.close();
        }
    }

    private RaftProperties properties(Path directory) {
        TimeDuration never = TimeDuration.valueOf(1, TimeUnit.HOURS);
        RaftProperties properties = new RaftProperties();
        properties.set(RaftConfigKeys.Rpc.TYPE_KEY, DirectRpcType.class.getName());
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, electionTimeout);
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, electionTimeout);
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, electionTimeout);
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, electionTimeout);
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, never);
        RaftServerConfigKeys.setCloseThreshold(properties, never);
        // As in the product: else an entry after each commit tells the followers of it.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        // A log on disk takes a second to close.
        RaftServerConfigKeys.Log.setUseMemory(properties, true);
        return properties;
    }

    private static final class Machine extends BaseStateMachine {
        final CompletableFuture<Void> elected = new CompletableFuture<>();
        final CompletableFuture<Void> ready = new CompletableFuture<>();

        @Override
        public void notifyLeaderChanged(RaftGroupMemberId node, RaftPeerId leader) {
            if (node.getPeerId().equals(leader)) {
                elected.complete(null);
            }
        }

        @Override
        public void notifyLeaderReady() {
            ready.complete(null);
        }
    }
}
