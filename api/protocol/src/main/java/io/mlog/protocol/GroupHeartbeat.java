package io.mlog.protocol;

import io.mlog.model.Operation;
import io.mlog.model.TopicPartition;
import java.util.List;
import java.util.Optional;

/** Joins a consumer group, maintains the membership, or leaves the group (KIP-848). */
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
    @Sent(to = Destination.COORDINATOR, impact = Impact.IDEMPOTENT_CHANGE)
    @Requires.Group(Operation.READ)
    @Requires.Topic(value = Operation.DESCRIBE, field = "topics")
    public record Request(
            String group,
            String memberId,
            @Between(min = LEAVE) int memberEpoch,
            @OmitDefault("GroupHeartbeat.DEFAULT_REBALANCE_TIMEOUT_MS")
                    @Between(min = 1, max = Range.MAX_WAIT_MS)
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
    }

    /**
     * The membership.
     *
     * @param memberEpoch the epoch for the next heartbeat and for commits
     * @param heartbeatIntervalMs the time until the next heartbeat is due
     * @param assignment partitions that the member may read from now on; empty when unchanged
     */
    public record Response(
            @Between(min = LEAVE) int memberEpoch,
            int heartbeatIntervalMs,
            Optional<List<TopicPartition>> assignment)
            implements RpcResponse {
        public Response {
            assignment = assignment.map(List::copyOf);
        }
    }
}
