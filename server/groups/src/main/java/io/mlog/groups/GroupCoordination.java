package io.mlog.groups;

import io.mlog.model.TopicPartition;
import io.mlog.services.groups.CommittedOffset;
import io.mlog.services.groups.GroupCaller;
import io.mlog.services.groups.GroupCommit;
import io.mlog.services.groups.GroupDescription;
import io.mlog.services.groups.GroupEvent;
import io.mlog.services.groups.GroupHeartbeat;
import io.mlog.services.groups.GroupListing;
import io.mlog.services.groups.GroupMembership;
import io.mlog.services.groups.GroupRequest;
import io.mlog.services.transactions.MarkerCommand;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/**
 * The coordinators of the groups whose partitions of {@code __consumer_offsets} this broker leads.
 * It has its own threads. Requests may come on any thread and are not blocked; futures complete on
 * the coordinator's threads, which must not be blocked either. The order of calls: {@link
 * #metadataChanged} before the first {@link #becomeLeader}.
 */
public interface GroupCoordination extends AutoCloseable {
    /**
     * Answers a request of Kafka's protocol: body bytes in, body bytes out, without headers. Fails
     * only for a body that cannot be read ({@link io.mlog.model.MlogException} INVALID_REQUEST);
     * refusals are answers.
     */
    CompletableFuture<ByteBuffer> handle(GroupRequest request);

    /** The partition of {@code __consumer_offsets} that coordinates the group. */
    int partitionFor(String group);

    /**
     * Takes the cluster's topics; called in order by one thread, which it may block for seconds
     * when a topic was deleted.
     */
    void metadataChanged(GroupTopics topics);

    /**
     * Takes topics that {@link #metadataChanged} has not reported yet, so that requests may already
     * name them. Any thread; does not block.
     */
    default void topicsPublished(GroupTopics topics) {}

    /** The group has exactly these configs from now on; called by the same thread. */
    void configure(String group, Map<String, String> configs);

    /**
     * This broker begins to lead that partition; called by one thread for each partition, in order.
     */
    void becomeLeader(int partition, int leaderEpoch);

    /**
     * This broker does not lead the partition any more.
     *
     * @param newEpoch the leader epoch that ended its leadership; empty when the partition is gone
     */
    void stopLeading(int partition, OptionalInt newEpoch);

    /**
     * Writes a marker to {@code __consumer_offsets}; completes when the offsets of its transaction
     * count, or are gone. Fails as a partition's leader would.
     */
    CompletableFuture<Void> complete(MarkerCommand marker);

    // ---- the same for the JSON RPC

    /** Commits; fails with {@link io.mlog.model.MlogException}. */
    CompletableFuture<Void> commit(GroupCommit commit);

    /** Everything the group has committed, by partition; empty for an unknown group. */
    CompletableFuture<Map<TopicPartition, CommittedOffset>> committed(String group);

    /** Joins a group, stays in it, or leaves it; fails with {@link io.mlog.model.MlogException}. */
    CompletableFuture<GroupMembership> heartbeat(GroupHeartbeat heartbeat);

    /** The same for a share group. */
    CompletableFuture<GroupMembership> shareHeartbeat(GroupHeartbeat heartbeat);

    /** See {@link io.mlog.services.groups.GroupService#shareOffsets}. */
    CompletableFuture<Map<TopicPartition, Long>> shareOffsets(String group);

    /** Sets start offsets of a share group without members, and creates the group if necessary. */
    CompletableFuture<Void> setShareOffsets(GroupCommit offsets);

    /** Deletes a topic's committed offsets, or its start offsets if {@code share} is true. */
    CompletableFuture<Void> deleteOffsets(
            String group, String topic, boolean share, GroupCaller caller);

    /** The groups that are coordinated here. */
    CompletableFuture<List<GroupListing>> list();

    /** The number of groups, and how close they are to the memory limit. */
    GroupUsage usage();

    /** The group's present state; empty when there is no such group. */
    CompletableFuture<Optional<GroupDescription>> describe(String group);

    /** Deletes a group without members, with its offsets. */
    CompletableFuture<Void> delete(String group);

    /** The events of the group that this broker's bounded journal still has, oldest first. */
    List<GroupEvent> journal(String group);

    /**
     * Ends the coordinator: waiting requests are answered with "coordinator not available". Blocks
     * until its threads have ended.
     */
    @Override
    void close();
}
