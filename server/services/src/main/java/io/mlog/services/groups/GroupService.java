package io.mlog.services.groups;

import io.mlog.model.TopicPartition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Consumer groups as the edges see them. One broker, the coordinator, answers for a group; every
 * other broker refuses with NOT_COORDINATOR and the coordinator's address, if it is known. The
 * coordinator needs no thread and no memory before the first client asks for a group's coordinator.
 * Any thread; never blocks. Futures fail with {@link io.mlog.model.MlogException}.
 */
public interface GroupService {
    /**
     * Answers a request of Kafka's protocol: body bytes in, body bytes out; refusals are answers.
     */
    CompletableFuture<ByteBuffer> handle(GroupRequest request);

    /**
     * The broker that coordinates the group. The first call ever creates {@code
     * __consumer_offsets}. Fails with COORDINATOR_NOT_AVAILABLE while the partition has no leader.
     */
    CompletableFuture<Integer> coordinatorOf(String group);

    /** Commits; completes once the offsets are as durable as a record with acks=all. */
    CompletableFuture<Void> commit(GroupCommit commit);

    /** Everything the group has committed, by partition. */
    CompletableFuture<Map<TopicPartition, CommittedOffset>> committed(String group);

    /** Joins a group, stays in it, or leaves it. */
    CompletableFuture<GroupMembership> heartbeat(GroupHeartbeat heartbeat);

    /** The groups that this broker coordinates. */
    CompletableFuture<List<GroupListing>> list();

    /** The group's present state; empty when there is no such group. */
    CompletableFuture<Optional<GroupDescription>> describe(String group);

    /** Deletes a group without members, with its offsets. */
    CompletableFuture<Void> delete(String group);

    /** The events of the group, oldest first. */
    CompletableFuture<List<GroupEvent>> journal(String group);

    /**
     * Joins a share group, stays in it, or leaves it. The rebalance timeout and the owned
     * partitions of the heartbeat are ignored.
     */
    CompletableFuture<GroupMembership> shareHeartbeat(GroupHeartbeat heartbeat);

    /**
     * The start offsets of a share group in all partitions that it has subscribed to; -1 where no
     * member has fetched yet.
     */
    CompletableFuture<Map<TopicPartition, Long>> shareOffsets(String group);

    /** Sets start offsets of a share group without members, and creates the group if necessary. */
    CompletableFuture<Void> setShareOffsets(GroupCommit offsets);

    /** Deletes a topic's committed offsets, or its start offsets if {@code share} is true. */
    CompletableFuture<Void> deleteOffsets(
            String group, String topic, boolean share, GroupCaller caller);
}
