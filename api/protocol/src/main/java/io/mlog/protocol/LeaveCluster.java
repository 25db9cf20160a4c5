package io.mlog.protocol;

import io.mlog.model.Operation;
import java.io.IOException;

/**
 * Permanently decommissions a broker. Repeat the request, on any broker, until {@code phase} is
 * {@code left}. The earlier phases are {@code moving} and {@code leaving}. An unknown node ID also
 * returns {@code left}.
 */
public final class LeaveCluster {
    private LeaveCluster() {}

    /** The phases of decommissioning. */
    public enum Phase {
        /** The broker's replicas are being reassigned to other brokers. */
        MOVING("moving"),
        /** The node is not a broker any more, but still a member of the metadata quorum. */
        LEAVING("leaving"),
        /** The node has left, or never was in the cluster. */
        LEFT("left");

        private final String word;

        Phase(String word) {
            this.word = word;
        }

        @Codec
        static void write(JsonWriter out, Phase phase) throws IOException {
            out.value(phase.word);
        }

        @Codec
        static Phase read(JsonReader in) throws IOException {
            String word = in.string();
            for (Phase phase : values()) {
                if (phase.word.equals(word)) {
                    return phase;
                }
            }
            throw in.refuse("field 'phase' is '" + word + "', but must be moving, leaving or left");
        }
    }

    /**
     * The request.
     *
     * @param node the node ID of the broker to decommission
     * @param fewerReplicas whether a partition's replication factor may be reduced if no other
     *     broker can take the replica
     */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.IDEMPOTENT_CHANGE)
    @Requires.Cluster(Operation.ALTER)
    public record Request(String node, @OmitDefault boolean fewerReplicas)
            implements RpcRequest<Response> {}

    /**
     * The progress.
     *
     * @param partitions the number of partitions that still have a replica on the broker
     */
    public record Response(String node, Phase phase, @Default int partitions)
            implements RpcResponse {}
}
