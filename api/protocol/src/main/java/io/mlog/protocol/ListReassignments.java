package io.mlog.protocol;

import io.mlog.model.AccessCheck;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import java.util.List;
import java.util.Optional;

/** Lists the partition reassignments in progress. */
public final class ListReassignments {
    private ListReassignments() {}

    /**
     * The request.
     *
     * @param topic empty for all topics
     */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.READ)
    public record Request(Optional<String> topic) implements RpcRequest<Response> {
        @Override
        public void authorize(AccessCheck access) {
            if (topic.isPresent() && !access.isGrantedOnCluster(Operation.DESCRIBE)) {
                access.require(Operation.DESCRIBE, ResourceType.TOPIC, topic.get());
            } else {
                access.requireCluster(Operation.DESCRIBE);
            }
        }
    }

    /**
     * The reassignments.
     *
     * @param moves sorted by topic and partition
     */
    public record Response(List<Move> moves) implements RpcResponse {
        public Response {
            moves = List.copyOf(moves);
        }
    }

    /**
     * A partition that is being reassigned.
     *
     * @param replicas the node IDs of all current and new replicas
     * @param isr the in-sync replicas
     * @param adding the new replicas that are still catching up
     * @param removing the replicas that will be removed when the new ones are in sync
     */
    public record Move(
            String topic,
            int partition,
            @Default List<String> replicas,
            @Default List<String> isr,
            @Default List<String> adding,
            @Default List<String> removing) {
        public Move {
            replicas = List.copyOf(replicas);
            isr = List.copyOf(isr);
            adding = List.copyOf(adding);
            removing = List.copyOf(removing);
        }
    }
}
