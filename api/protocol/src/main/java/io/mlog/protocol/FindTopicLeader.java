package io.mlog.protocol;

import io.mlog.model.HostPort;
import io.mlog.model.Operation;

/** Finds the broker that leads a partition. */
public final class FindTopicLeader {
    private FindTopicLeader() {}

    /** The request. */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.READ)
    @Requires.Topic(Operation.DESCRIBE)
    public record Request(String topic, @Default int partition) implements RpcRequest<Response> {
        public Request {
            Range.check("partition", partition, 0, Integer.MAX_VALUE);
        }
    }

    /**
     * The leader. If there is none, the broker returns LEADER_NOT_AVAILABLE instead.
     *
     * @param leaderAddr the address at which this client can reach the leader
     */
    public record Response(String leaderNodeId, HostPort leaderAddr) implements RpcResponse {}
}
