package io.mlog.protocol;

import io.mlog.model.TopicPartition;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * A group member's heartbeat. The member also uses it to join the group, receive its assignment,
 * report the partitions that it owns, and leave. This is the JSON form of Kafka's KIP-848 protocol.
 */
public final class GroupHeartbeat {
    private GroupHeartbeat() {}

    /** The epoch to join with. */
    public static final int JOIN = 0;

    /** The epoch to leave with. */
    public static final int LEAVE = -1;

    /** The default time within which a member must release revoked partitions. */
    public static final int DEFAULT_REBALANCE_TIMEOUT_MS = 60_000;

    /**
     * The request.
     *
     * @param memberId chosen by the member and constant for its lifetime
     * @param memberEpoch {@value #JOIN} to join, {@value #LEAVE} to leave, otherwise the epoch from
     *     the last response
     * @param rebalanceTimeoutMs how long the member may take to release revoked partitions
     * @param topics the topics to read; required to join, later empty when unchanged
     * @param owned the partitions that the member currently owns; required to join and after every
     *     change
     */
    public record Request(
            String group,
            String memberId,
            int memberEpoch,
            int rebalanceTimeoutMs,
            Optional<List<String>> topics,
            Optional<List<TopicPartition>> owned)
            implements RpcRequest<Response> {
        public Request {
            Range.check("memberEpoch", memberEpoch, LEAVE, Integer.MAX_VALUE);
            Range.check("rebalanceTimeoutMs", rebalanceTimeoutMs, 1, Range.MAX_WAIT_MS);
            Range.check(
                    memberEpoch != JOIN || topics.isPresent(),
                    "field 'topics' is missing: it is required when joining a group (memberEpoch 0)");
            topics = topics.map(List::copyOf);
            owned = owned.map(List::copyOf);
        }

        @Override
        public String type() {
            return "GroupHeartbeat";
        }

        @Override
        public Class<Response> responseType() {
            return Response.class;
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.string("group", group);
            out.string("memberId", memberId);
            out.number("memberEpoch", memberEpoch);
            if (rebalanceTimeoutMs != DEFAULT_REBALANCE_TIMEOUT_MS) {
                out.number("rebalanceTimeoutMs", rebalanceTimeoutMs);
            }
            if (topics.isPresent()) {
                out.stringList("topics", topics.get());
            }
            if (owned.isPresent()) {
                out.list("owned", owned.get(), PartitionField::write);
            }
        }

        static Request read(JsonReader in) throws IOException {
            String group = null;
            String memberId = null;
            Integer memberEpoch = null;
            int rebalanceTimeoutMs = DEFAULT_REBALANCE_TIMEOUT_MS;
            Optional<List<String>> topics = Optional.empty();
            Optional<List<TopicPartition>> owned = Optional.empty();
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "group" -> group = in.string();
                    case "memberId" -> memberId = in.string();
                    case "memberEpoch" -> memberEpoch = in.int32(LEAVE, Integer.MAX_VALUE);
                    case "rebalanceTimeoutMs" ->
                            rebalanceTimeoutMs = in.int32(1, Range.MAX_WAIT_MS);
                    case "topics" ->
                            topics =
                                    in.isNull()
                                            ? Optional.empty()
                                            : Optional.of(in.list(JsonReader::string));
                    case "owned" ->
                            owned =
                                    in.isNull()
                                            ? Optional.empty()
                                            : Optional.of(in.list(PartitionField::read));
                    default -> in.skip();
                }
            }
            return new Request(
                    in.required("group", group),
                    in.required("memberId", memberId),
                    in.required("memberEpoch", memberEpoch),
                    rebalanceTimeoutMs,
                    topics,
                    owned);
        }
    }

    /**
     * The membership.
     *
     * @param memberEpoch the epoch for the next heartbeat and for commits
     * @param heartbeatIntervalMs time until the next heartbeat is due; a member that misses several
     *     of them is removed from the group
     * @param assignment partitions that the member may read from now on; empty when unchanged
     */
    public record Response(
            int memberEpoch, int heartbeatIntervalMs, Optional<List<TopicPartition>> assignment)
            implements RpcResponse {
        public Response {
            assignment = assignment.map(List::copyOf);
        }

        @Override
        public String type() {
            return "GroupHeartbeatResponse";
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.number("memberEpoch", memberEpoch);
            out.number("heartbeatIntervalMs", heartbeatIntervalMs);
            if (assignment.isPresent()) {
                out.list("assignment", assignment.get(), PartitionField::write);
            }
        }

        static Response read(JsonReader in) throws IOException {
            Integer memberEpoch = null;
            Integer heartbeatIntervalMs = null;
            Optional<List<TopicPartition>> assignment = Optional.empty();
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "memberEpoch" -> memberEpoch = in.int32(LEAVE, Integer.MAX_VALUE);
                    case "heartbeatIntervalMs" ->
                            heartbeatIntervalMs = in.int32(0, Integer.MAX_VALUE);
                    case "assignment" ->
                            assignment =
                                    in.isNull()
                                            ? Optional.empty()
                                            : Optional.of(in.list(PartitionField::read));
                    default -> in.skip();
                }
            }
            return new Response(
                    in.required("memberEpoch", memberEpoch),
                    in.required("heartbeatIntervalMs", heartbeatIntervalMs),
                    assignment);
        }
    }
}
