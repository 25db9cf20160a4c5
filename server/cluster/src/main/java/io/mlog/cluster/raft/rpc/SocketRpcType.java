package io.mlog.cluster.raft.rpc;

import io.mlog.model.PeerId;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.UUID;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Our transport; Ratis finds it by the name of this class. It exists because Ratis's own transports
 * never learn that a peer has moved to another address.
 */
public final class SocketRpcType implements RpcType {
    private static final String WIRING = "mlog.raft.rpc";

    /** Called by Ratis, by reflection. */
    public SocketRpcType() {}

    /**
     * The objects that the transport of one server needs; passed through Ratis in its parameters.
     *
     * @param group id of the cluster in our own calls
     * @param self this node
     * @param port on which it listens; closed with the server
     * @param lines to its peers; closed with the server
     * @param followers receives the progress of the followers
     * @param guard checks votes and entries
     * @param service answers other nodes
     * @param callTimeoutMs how long a follower may take to answer
     * @param voteTimeoutMs how long a voter may take
     */
    public record Wiring(
            UUID group,
            PeerId self,
            Set<PeerId> lostVoters,
            RaftPort port,
            PeerLines lines,
            Followers followers,
            SocketPings pings,
            VoteGuard guard,
            LeaderService service,
            TransportEvents events,
            int callTimeoutMs,
            int voteTimeoutMs) {
        /** Ratis parameters that contain this object for {@link SocketRpcType}. */
        public Parameters toParameters() {
            Parameters parameters = new Parameters();
            parameters.put(WIRING, this, Wiring.class);
            return parameters;
        }

        QuorumCodec.Receiver receiver() {
            return new QuorumCodec.Receiver(group, self);
        }
    }

    @Override
    public String name() {
        return SocketRpcType.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return new Factory(this, parameters.getNonNull(WIRING, Wiring.class));
    }

    private record Factory(SocketRpcType type, Wiring wiring) implements ServerFactory {
        @Override
        public RpcType getRpcType() {
            return type;
        }

        @Override
        public RaftServerRpc newRaftServerRpc(RaftServer server) {
            return new SocketRpc(type, server, wiring);
        }

        @Override
        public LogAppender newLogAppender(
                RaftServer.Division division, LeaderState state, FollowerInfo follower) {
            LogAppender appender =
                    LogAppender.newLogAppenderDefault(ownMonitor(division), state, follower);
            wiring.followers().appending(appender);
            return appender;
        }
    }

    /**
     * Wraps the division in an object with its own monitor. Ratis's appender locks its division to
     * report a higher term, while the thread that ends a leadership holds that lock and waits for
     * the appenders to end: with one monitor for both they would wait for each other for five
     * seconds.
     */
    private static RaftServer.Division ownMonitor(RaftServer.Division division) {
        return (RaftServer.Division)
                Proxy.newProxyInstance(
                        RaftServer.Division.class.getClassLoader(),
                        new Class<?>[] {RaftServer.Division.class},
                        (proxy, method, arguments) -> {
                            try {
                                return method.invoke(division, arguments);
                            } catch (InvocationTargetException e) {
                                throw e.getCause() == null ? e : e.getCause();
                            }
                        });
    }
}
