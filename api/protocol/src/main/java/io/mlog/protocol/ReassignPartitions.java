package io.mlog.protocol;

import io.mlog.model.Operation;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * Reassigns the replicas of partitions to other brokers, or changes the replication factor. The
 * copying continues after the response.
 */
public final class ReassignPartitions {
    private ReassignPartitions() {}

    /**
     * The request.
     *
     * @param partition one partition; empty for all partitions of the topic
     * @param target the new replica assignment
     */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.CHANGE)
    @Requires.Cluster(Operation.ALTER)
    public record Request(String topic, OptionalInt partition, Target target)
            implements RpcRequest<Response> {
        public Request {
            if (partition.isPresent()) {
                Range.check("partition", partition.getAsInt(), 0, Integer.MAX_VALUE);
            }
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.string("topic", topic);
            out.optional("partition", partition);
            switch (target) {
                case Target.Nodes nodes -> {
                    out.field("replicas");
                    out.list(nodes.nodes(), out::value);
                }
                case Target.Count count -> out.number("replicaCount", count.count());
                case Target.Unpin _ -> out.bool("unpin", true);
                case Target.Cancel _ -> out.bool("cancel", true);
            }
        }

        @Codec
        static Request read(JsonReader in) throws IOException {
            String topic = null;
            OptionalInt partition = OptionalInt.empty();
            Target nodes = null;
            Target count = null;
            Target cancel = null;
            Target unpin = null;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "topic" -> topic = in.string();
                    case "partition" -> partition = OptionalInt.of(in.int32(0, Integer.MAX_VALUE));
                    case "replicas" -> nodes = new Target.Nodes(in.list(in::string));
                    case "replicaCount" -> count = new Target.Count(in.int32(1, Integer.MAX_VALUE));
                    case "cancel" -> cancel = in.bool() ? new Target.Cancel() : null;
                    case "unpin" -> unpin = in.bool() ? new Target.Unpin() : null;
                    default -> in.skip();
                }
            }
            List<Target> given =
                    Stream.of(
                                    Optional.ofNullable(nodes),
                                    Optional.ofNullable(count),
                                    Optional.ofNullable(cancel),
                                    Optional.ofNullable(unpin))
                            .flatMap(Optional::stream)
                            .toList();
            Range.check(
                    given.size() == 1,
                    "exactly one of 'replicas', 'replicaCount', 'cancel' and 'unpin' is required, but %s are set"
                            .formatted(given.size()));
            return new Request(in.required("topic", topic), partition, given.get(0));
        }
    }

    /** The new replica assignment. */
    public sealed interface Target {
        /**
         * Assigns the replicas to the brokers with these node IDs, preferred leader first, and pins
         * the partition against balancing.
         */
        record Nodes(List<String> nodes) implements Target {
            public Nodes {
                nodes = List.copyOf(nodes);
                Range.check(
                        !nodes.isEmpty(), "field 'replicas' is empty: list at least one node ID");
            }
        }

        /**
         * Sets the replication factor and lets the cluster choose the brokers. Existing replicas
         * stay where they are.
         */
        record Count(int count) implements Target {
            public Count {
                Range.check("replicaCount", count, 1, Integer.MAX_VALUE);
            }
        }

        /** Cancels the reassignment in progress and restores the previous assignment. */
        record Cancel() implements Target {}

        /** Keeps the replicas, and lets the balancer move them again. */
        record Unpin() implements Target {}
    }

    /**
     * The accepted reassignments. Replication continues after the response.
     *
     * @param partitions sorted by partition number
     */
    public record Response(String topic, List<Moved> partitions) implements RpcResponse {
        public Response {
            partitions = List.copyOf(partitions);
        }
    }

    /**
     * A partition after the request.
     *
     * @param replicas the node IDs of all current and new replicas
     * @param adding the new replicas that are still catching up
     * @param removing the replicas that will be removed when the new ones are in sync
     * @param error why the partition was not changed; the lists are then empty
     */
    public record Moved(
            int partition,
            @Default List<String> replicas,
            @Default List<String> adding,
            @Default List<String> removing,
            @RejectNull Optional<Refusal> error) {
        public Moved {
            replicas = List.copyOf(replicas);
            adding = List.copyOf(adding);
            removing = List.copyOf(removing);
        }

        /** Whether replicas are being added or removed. */
        public boolean underWay() {
            return !adding.isEmpty() || !removing.isEmpty();
        }
    }
}
