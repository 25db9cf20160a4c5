package io.mlog.protocol;

import io.mlog.model.Operation;
import io.mlog.model.TopicPartition;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Returns a group's members, assignments, committed offsets and recent events. */
public final class DescribeGroup {
    private DescribeGroup() {}

    /** The request. */
    @Sent(to = Destination.COORDINATOR, impact = Impact.READ)
    @Requires.Group(Operation.DESCRIBE)
    public record Request(String group) implements RpcRequest<Response> {}

    /**
     * The group.
     *
     * @param coordinatorNodeId the responding broker
     * @param groupType classic, consumer (KIP-848), share (KIP-932) or streams (KIP-1071)
     * @param state as Kafka names it, such as Stable or Empty
     * @param protocolType the type of its members, such as consumer or connect
     * @param epoch generation of a classic group, group epoch of any other
     * @param assignor the assignment strategy; empty when there is none
     * @param offsets the committed offsets
     * @param events the events that the coordinator has retained, oldest first
     */
    public record Response(
            String group,
            String coordinatorNodeId,
            String groupType,
            String state,
            @Default String protocolType,
            @Default @Between(min = Integer.MIN_VALUE) int epoch,
            @Default String assignor,
            List<Member> members,
            List<Offset> offsets,
            @Default List<Event> events)
            implements RpcResponse {
        public Response {
            members = List.copyOf(members);
            offsets = List.copyOf(offsets);
            events = List.copyOf(events);
        }
    }

    /**
     * A group member.
     *
     * @param instanceId the instance ID of a static member
     * @param clientId the member's client ID
     * @param host the client's address
     * @param epoch the generation in a classic group, otherwise the member epoch
     * @param assigned the assigned partitions
     */
    public record Member(
            String memberId,
            Optional<String> instanceId,
            @Default String clientId,
            @Default String host,
            @Default @Between(min = Integer.MIN_VALUE) int epoch,
            List<TopicPartition> assigned) {
        public Member {
            assigned = List.copyOf(assigned);
        }
    }

    /**
     * A committed offset.
     *
     * @param offset the next offset to read
     * @param committedAtMs when it was committed, ms since the epoch
     */
    public record Offset(TopicPartition partition, long offset, long committedAtMs) {
        @Codec
        static Offset read(JsonReader in) throws IOException {
            in.object();
            String topic = null;
            Integer partition = null;
            Long offset = null;
            long committedAtMs = -1;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "topic" -> topic = in.string();
                    case "partition" -> partition = in.int32(0, Integer.MAX_VALUE);
                    case "offset" -> offset = in.int64();
                    case "committedAtMs" -> committedAtMs = in.int64();
                    default -> in.skip();
                }
            }
            return new Offset(
                    new TopicPartition(
                            in.required("topic", topic), in.required("partition", partition)),
                    in.required("offset", offset),
                    committedAtMs);
        }

        @Codec
        static void write(JsonWriter out, Offset element) throws IOException {
            out.beginObject();
            out.string("topic", element.partition.topic());
            out.number("partition", element.partition.partition());
            out.number("offset", element.offset);
            out.number("committedAtMs", element.committedAtMs);
            out.endObject();
        }
    }

    /**
     * An event in the group's history.
     *
     * @param atMs ms since the epoch
     * @param kind such as JOINED, LEFT, EXPIRED, REBALANCED, OFFSETS_RESET
     * @param epoch generation or group epoch after it; -1 when it has none
     * @param what a human-readable description
     */
    public record Event(
            long atMs, String kind, @Default("-1") @Between(min = -1) int epoch, String what) {}
}
