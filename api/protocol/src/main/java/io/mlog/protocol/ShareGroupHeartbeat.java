package io.mlog.protocol;

import io.mlog.model.Operation;
import io.mlog.model.TopicPartition;
import java.util.List;
import java.util.Optional;

/**
 * Joins a share group, maintains the membership, or leaves the group (KIP-932). A new group gets
 * the configs of a work queue.
 */
public final class ShareGroupHeartbeat {
    private ShareGroupHeartbeat() {}

    /**
     * The request.
     *
     * @param memberId chosen by the member and constant for its lifetime
     * @param memberEpoch {@value GroupHeartbeat#JOIN} to join, {@value GroupHeartbeat#LEAVE} to
     *     leave, otherwise the epoch from the last response
     * @param topics the topics to read; required to join, later empty when unchanged
     */
    @Sent(to = Destination.COORDINATOR, impact = Impact.IDEMPOTENT_CHANGE)
    @Requires.Group(Operation.READ)
    @Requires.Topic(value = Operation.DESCRIBE, field = "topics")
    public record Request(
            String group,
            String memberId,
            @Between(min = GroupHeartbeat.LEAVE) int memberEpoch,
            Optional<List<String>> topics)
            implements RpcRequest<Response> {
        public Request {
            ShareFetch.checkMember(group, memberId);
            Range.check("memberEpoch", memberEpoch, GroupHeartbeat.LEAVE, Integer.MAX_VALUE);
            Range.check(
                    memberEpoch != GroupHeartbeat.JOIN || topics.isPresent(),
                    "field 'topics' is missing: it is required when joining a group (memberEpoch 0)");
            topics = topics.map(List::copyOf);
        }
    }

    /**
     * The membership.
     *
     * @param memberEpoch the epoch for the next heartbeat
     * @param heartbeatIntervalMs time until the next heartbeat is due
     * @param assignment partitions that the member must read from now on; empty when unchanged
     */
    public record Response(
            @Between(min = GroupHeartbeat.LEAVE) int memberEpoch,
            int heartbeatIntervalMs,
            Optional<List<TopicPartition>> assignment)
            implements RpcResponse {
        public Response {
            assignment = assignment.map(List::copyOf);
        }
    }
}
