package io.mlog.protocol;

import java.io.IOException;

/**
 * Decommissions a broker. Each request advances the process as far as possible; repeat it until the
 * broker has left the cluster. Each request may be sent to a different broker.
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
    public record Request(String node, boolean fewerReplicas) implements RpcRequest<Response> {
        @Override
        public String type() {
            return "LeaveCluster";
        }

        @Override
        public Class<Response> responseType() {
            return Response.class;
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.string("node", node);
            out.flag("fewerReplicas", fewerReplicas);
        }

        static Request read(JsonReader in) throws IOException {
            String node = null;
            boolean fewerReplicas = false;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "node" -> node = in.string();
                    case "fewerReplicas" -> fewerReplicas = in.bool();
                    default -> in.skip();
                }
            }
            return new Request(in.required("node", node), fewerReplicas);
        }
    }

    /**
     * The progress.
     *
     * @param partitions the number of partitions that still have a replica on the broker
     */
    public record Response(String node, Phase phase, int partitions) implements RpcResponse {
        @Override
        public String type() {
            return "LeaveClusterResponse";
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.string("node", node);
            out.string("phase", phase.word);
            out.number("partitions", partitions);
        }

        static Response read(JsonReader in) throws IOException {
            String node = null;
            Phase phase = null;
            int partitions = 0;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "node" -> node = in.string();
                    case "phase" -> phase = Phase.read(in);
                    case "partitions" -> partitions = in.int32(0, Integer.MAX_VALUE);
                    default -> in.skip();
                }
            }
            return new Response(in.required("node", node), in.required("phase", phase), partitions);
        }
    }
}
