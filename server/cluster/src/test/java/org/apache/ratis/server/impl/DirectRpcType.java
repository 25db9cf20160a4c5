package org.apache.ratis.server.impl;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/** Calls between the nodes of a {@link PlainRatis}, as calls of methods. */
public final class DirectRpcType implements RpcType {
    /** Called by Ratis, by reflection. */
    public DirectRpcType() {}

    static Parameters parameters(PlainRatis nodes) {
        Parameters parameters = new Parameters();
        parameters.put(DirectRpcType.class.getName(), nodes, PlainRatis.class);
        return parameters;
    }

    @Override
    public String name() {
        return DirectRpcType.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return new Factory(this, parameters.getNonNull(name(), PlainRatis.class));
    }

    private record Factory(RpcType type, PlainRatis nodes) implements ServerFactory {
        @Override
        public RpcType getRpcType() {
            return type;
        }

        @Override
        public RaftServerRpc newRaftServerRpc(RaftServer server) {
            return new Calls(type, nodes);
        }

        @Override
        public LogAppender newLogAppender(
                RaftServer.Division leader, LeaderState state, FollowerInfo follower) {
            return nodes.appenders.create(leader, state, follower);
        }
    }

    private record Calls(RpcType type, PlainRatis nodes) implements RaftServerRpc {
        @Override
        public RequestVoteReplyProto requestVote(RequestVoteRequestProto request)
                throws IOException {
            return receiver(request.getServerRequest()).requestVote(request);
        }

        @Override
        public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request)
                throws IOException {
            nodes.way.pass(request);
            return receiver(request.getServerRequest()).appendEntries(request);
        }

        @Override
        public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request)
                throws IOException {
            return receiver(request.getServerRequest()).installSnapshot(request);
        }

        @Override
        public StartLeaderElectionReplyProto startLeaderElection(
                StartLeaderElectionRequestProto request) throws IOException {
            return receiver(request.getServerRequest()).startLeaderElection(request);
        }

        @Override
        public void notifyNotLeader(RaftGroupId group) {
            nodes.deposed.run();
        }

        @Override
        public RpcType getRpcType() {
            return type;
        }

        @Override
        public InetSocketAddress getInetSocketAddress() {
            return InetSocketAddress.createUnresolved("nowhere", 1);
        }

        @Override
        public void start() {}

        @Override
        public void addRaftPeers(Collection<RaftPeer> peers) {}

        @Override
        public void handleException(RaftPeerId peer, Exception e, boolean reconnect) {}

        @Override
        public void close() {}

        private RaftServer receiver(RaftRpcRequestProto header) throws IOException {
            return nodes.server(RaftPeerId.valueOf(header.getReplyId()));
        }
    }
}
