package io.mlog.protocol;

import io.mlog.model.Operation;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Triggers leader elections for partitions.
 *
 * <p>If an unclean election is sent to a leader that is the only ISR member and has a corrupt log,
 * that leader resigns.
 */
public final class ElectLeaders {
    private ElectLeaders() {}

    /**
     * The request.
     *
     * @param topic empty for every partition in the cluster that needs an election
     * @param partition one partition of the topic; empty for all
     * @param unclean if true, a leaderless partition may elect an out-of-sync replica, and loses
     *     the records that only other replicas have; otherwise the preferred leader is elected if
     *     it is in sync
     */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.CHANGE)
    @Requires.Cluster(Operation.ALTER)
    public record Request(
            Optional<String> topic, @RejectNull OptionalInt partition, @OmitDefault boolean unclean)
            implements RpcRequest<Response> {
        public Request {
            if (partition.isPresent()) {
                Range.check("partition", partition.getAsInt(), 0, Integer.MAX_VALUE);
                Range.check(topic.isPresent(), "field 'partition' requires field 'topic'");
            }
        }
    }

    /**
     * The result.
     *
     * @param partitions the requested ones; for the whole cluster only those that changed
     */
    public record Response(List<Elected> partitions) implements RpcResponse {
        public Response {
            partitions = List.copyOf(partitions);
        }
    }

    /**
     * A partition after the election.
     *
     * @param leaderNodeId empty when there is none
     * @param error why nothing was changed
     */
    public record Elected(
            String topic,
            int partition,
            @NullIfEmpty Optional<String> leaderNodeId,
            @RejectNull Optional<Refusal> error) {}
}
