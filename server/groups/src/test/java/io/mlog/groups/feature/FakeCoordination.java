package io.mlog.groups.feature;

import io.mlog.groups.GroupCoordination;
import io.mlog.groups.GroupTopics;
import io.mlog.groups.GroupUsage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** A coordinator that notes what it is told, and knows what was committed through it. */
final class FakeCoordination implements GroupCoordination {
    final List<String> told = new ArrayList<>();
    final List<Set<String>> published = new ArrayList<>();
    private final Map<TopicPartition, CommittedOffset> offsets = new HashMap<>();
    private ErrorCode refusal = ErrorCode.NONE;

    /** What is asked for offsets is refused, until {@code NONE} is given. */
    void refuse(ErrorCode code) {
        refusal = code;
    }

    @Override
    public CompletableFuture<ByteBuffer> handle(GroupRequest request) {
        return CompletableFuture.completedFuture(ByteBuffer.wrap(new byte[] {1}));
    }

    @Override
    public int partitionFor(String group) {
        throw new AssertionError("the broker counts itself");
    }

    @Override
    public void metadataChanged(GroupTopics topics) {
        told.add("topics " + topics.topics().keySet().stream().sorted().toList());
    }

    @Override
    public void topicsPublished(GroupTopics topics) {
        published.add(topics.topics().keySet());
    }

    @Override
    public void configure(String group, Map<String, String> configs) {
        told.add("configures " + group + " " + configs);
    }

    @Override
    public void becomeLeader(int partition, int leaderEpoch) {
        told.add("leads " + partition + " in " + leaderEpoch);
    }

    @Override
    public void stopLeading(int partition, OptionalInt newEpoch) {
        told.add(
                "ends "
                        + partition
                        + (newEpoch.isPresent() ? " by " + newEpoch.getAsInt() : " for good"));
    }

    @Override
    public CompletableFuture<Void> commit(GroupCommit commit) {
        commit.offsets()
                .forEach((partition, offset) ->
                        offsets.put(partition, new CommittedOffset(offset, 1)));
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Map<TopicPartition, CommittedOffset>> committed(String group) {
        if (refusal != ErrorCode.NONE) {
            return CompletableFuture.failedFuture(new MlogException(refusal, "as the test wants"));
        }
        return CompletableFuture.completedFuture(Map.copyOf(offsets));
    }

    @Override
    public CompletableFuture<GroupMembership> heartbeat(GroupHeartbeat heartbeat) {
        return CompletableFuture.completedFuture(
                new GroupMembership(heartbeat.memberId(), 1, 1000, Optional.empty()));
    }

    @Override
    public CompletableFuture<List<GroupListing>> list() {
        return CompletableFuture.completedFuture(
                List.of(new GroupListing("g", "classic", "consumer", "Stable")));
    }

    @Override
    public CompletableFuture<Optional<GroupDescription>> describe(String group) {
        return CompletableFuture.completedFuture(
                Optional.of(
                        new GroupDescription(
                                new GroupListing(group, "classic", "consumer", "Stable"),
                                1,
                                "range",
                                List.of())));
    }

    @Override
    public CompletableFuture<Void> delete(String group) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public List<GroupEvent> journal(String group) {
        return List.of(new GroupEvent(1, GroupEvent.Kind.JOINED, 1, group));
    }

    @Override
    public GroupUsage usage() {
        return GroupUsage.NONE;
    }

    @Override
    public void close() {
        told.add("closed");
    }

    @Override
    public CompletableFuture<Void> complete(MarkerCommand marker) {
        throw new AssertionError("no transaction has offsets here");
    }

    @Override
    public CompletableFuture<GroupMembership> shareHeartbeat(GroupHeartbeat heartbeat) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Map<TopicPartition, Long>> shareOffsets(String group) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> setShareOffsets(GroupCommit offsets) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> deleteOffsets(
            String group, String topic, boolean share, GroupCaller caller) {
        throw new UnsupportedOperationException();
    }
}
