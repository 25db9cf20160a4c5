package io.mlog.protocol;

import io.mlog.model.Operation;
import java.io.IOException;
import java.util.Optional;

/**
 * Commits a group's offset in a partition. The commit is as durable as a record written with {@code
 * acks=all}.
 */
public final class CommitOffset {
    private CommitOffset() {}

    /**
     * The request.
     *
     * @param partition 0 if omitted
     * @param consumerId the consumer ID, which shares its namespace with Kafka's group IDs
     * @param offset the next offset to read, 0 or more
     * @param member the committing member; empty for a standalone consumer, whose commit is
     *     rejected while the group has members
     * @param metadata text that is stored with the offset
     */
    @Sent(to = Destination.COORDINATOR, impact = Impact.IDEMPOTENT_CHANGE)
    @Requires.Group(value = Operation.READ, field = "consumerId")
    @Requires.Topic(Operation.READ)
    public record Request(
            String topic,
            int partition,
            String consumerId,
            long offset,
            Optional<Membership> member,
            Optional<String> metadata)
            implements RpcRequest<Response> {
        public Request {
            Range.check("partition", partition, 0, Integer.MAX_VALUE);
            Range.check("offset", offset, 0, Long.MAX_VALUE);
        }

        /** A commit by a consumer that is not a member. */
        public Request(String topic, int partition, String consumerId, long offset) {
            this(topic, partition, consumerId, offset, Optional.empty(), Optional.empty());
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.string("topic", topic);
            out.number("partition", partition);
            out.string("consumerId", consumerId);
            out.number("offset", offset);
            if (member.isPresent()) {
                out.string("memberId", member.get().memberId());
                out.number("memberEpoch", member.get().epoch());
            }
            if (metadata.isPresent()) {
                out.string("metadata", metadata.get());
            }
        }

        @Codec
        static Request read(JsonReader in) throws IOException {
            String topic = null;
            int partition = 0;
            String consumerId = null;
            Long offset = null;
            String memberId = null;
            Integer memberEpoch = null;
            String metadata = null;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "topic" -> topic = in.string();
                    case "partition" -> partition = in.int32(0, Integer.MAX_VALUE);
                    case "consumerId" -> consumerId = in.string();
                    case "offset" -> offset = in.int64(0, Long.MAX_VALUE);
                    case "memberId" -> memberId = in.stringOrNull();
                    case "memberEpoch" -> memberEpoch = in.int32(0, Integer.MAX_VALUE);
                    case "metadata" -> metadata = in.stringOrNull();
                    default -> in.skip();
                }
            }
            return new Request(
                    in.required("topic", topic),
                    partition,
                    in.required("consumerId", consumerId),
                    in.required("offset", offset),
                    memberId == null
                            ? Optional.empty()
                            : Optional.of(
                                    new Membership(
                                            memberId, in.required("memberEpoch", memberEpoch))),
                    Optional.ofNullable(metadata));
        }
    }

    /**
     * A group membership, as returned in a heartbeat response.
     *
     * @param epoch the member epoch
     */
    public record Membership(String memberId, int epoch) {}

    /**
     * The offset is stored and survives a restart.
     *
     * @param success always true
     */
    public record Response(boolean success) implements RpcResponse {}
}
