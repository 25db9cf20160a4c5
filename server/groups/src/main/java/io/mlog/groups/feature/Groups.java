package io.mlog.groups.feature;

import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.features.InternalTopicCreation;
import io.mlog.groups.GroupCoordination;
import io.mlog.groups.OffsetsTopic;
import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopics;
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
import io.mlog.services.groups.GroupService;
import io.mlog.services.runtime.Retry;
import io.mlog.services.runtime.Timer;
import io.mlog.services.topics.NewTopic;
import io.mlog.services.topics.TopicService;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Answers requests about consumer groups: finds the broker that coordinates a group, and passes
 * requests for this broker's groups to its coordinator. No state; any thread.
 *
 * <p>Requests that arrive while this broker's coordinator starts wait for it; the limits of the
 * connections bound their number.
 */
public final class Groups implements GroupService {
    /** How long a FindCoordinator request waits for this broker's coordinator to start. */
    private static final long START_WAIT_MS = 5_000;

    /** How long a JSON request waits for a coordinator that is still loading here. */
    private static final long BEGIN_WAIT_MS = 5_000;

    private static final Retry WHILE_LOADING = Retry.every(10);

    /** Kafka's API key of OffsetFetch. */
    private static final short OFFSET_FETCH = 9;

    private static final short LIST_GROUPS = 16;

    /** See {@link io.mlog.groups.api.NoGroups#whileLoading}. */
    @FunctionalInterface
    public interface WhileLoading {
        Optional<ByteBuffer> respond(GroupRequest request, IntPredicate loading, IntPredicate here);
    }

    private final int brokerId;
    private final TopicService topics;
    private final LocalCoordinator local;
    private final Function<GroupRequest, ByteBuffer> nobodyHere;
    private final WhileLoading whileLoading;
    private final Timer timer;
    private final InternalTopicCreation offsetsTopic;
    private final Standing standing;

    /**
     * Answers with {@code local}.
     *
     * @param topics may create {@code __consumer_offsets}
     * @param wanted settings for its creation
     * @param nobodyHere answers on a broker that coordinates no group
     * @param whileLoading answers while groups of this broker cannot be read yet
     * @param barrier catches up with the metadata, or fails
     * @param timer for the wait until a coordinator has loaded
     */
    public Groups(
            int brokerId,
            TopicService topics,
            NewTopic wanted,
            LocalCoordinator local,
            Function<GroupRequest, ByteBuffer> nobodyHere,
            WhileLoading whileLoading,
            Supplier<CompletableFuture<Long>> barrier,
            Timer timer) {
        this.brokerId = brokerId;
        this.topics = topics;
        this.local = local;
        this.nobodyHere = nobodyHere;
        this.whileLoading = whileLoading;
        this.timer = timer;
        this.offsetsTopic = new InternalTopicCreation(topics, wanted);
        this.standing = new Standing(barrier, topics, local, timer);
    }

    @Override
    public CompletableFuture<ByteBuffer> handle(GroupRequest request) {
        return switch (request.apiKey()) {
            case OFFSET_FETCH -> standing.check().thenCompose(verdict -> offsets(request, verdict));
            case LIST_GROUPS -> local.running().thenCompose(_ -> unlessLoading(request));
            default -> answer(request);
        };
    }

    /**
     * librdkafka does not send an OffsetFetch request again after NOT_COORDINATOR unless the
     * coordinator changes, so that error is returned only when another coordinator is likely.
     */
    private CompletableFuture<ByteBuffer> offsets(GroupRequest request, Standing.Verdict verdict) {
        return switch (verdict) {
            case KNOWN -> local.running().thenCompose(_ -> unlessLoading(request));
            case UNDECIDED ->
                    CompletableFuture.completedFuture(
                            whileLoading
                                    .respond(request, this::isHere, this::isHere)
                                    .orElseGet(() -> nobodyHere.apply(request)));
            case ISOLATED -> CompletableFuture.completedFuture(nobodyHere.apply(request));
        };
    }

    /** The coordinator itself knows only the partitions that it was told to lead. */
    private CompletableFuture<ByteBuffer> unlessLoading(GroupRequest request) {
        Optional<ByteBuffer> loading =
                IntStream.range(0, OffsetsTopic.PARTITIONS).anyMatch(this::isAwaited)
                        ? whileLoading.respond(request, this::isAwaited, this::isHere)
                        : Optional.empty();
        return loading.map(CompletableFuture::completedFuture).orElseGet(() -> answer(request));
    }

    /** Whether this broker leads the partition of the offsets topic, or may be elected next. */
    private boolean isHere(int number) {
        return !local.isClosed()
                && partition(number)
                        .filter(partition ->
                                partition.leader() == brokerId
                                        || (partition.leader() == PartitionImage.NO_LEADER
                                                && partition.replicas().contains(brokerId)))
                        .isPresent();
    }

    /** Whether the partition is here, and the coordinator has not begun to load it. */
    private boolean isAwaited(int number) {
        return isHere(number)
                && partition(number)
                        .filter(partition -> !local.leads(number, partition.leaderEpoch()))
                        .isPresent();
    }

    private boolean isLeader(int number) {
        return partition(number).filter(partition -> partition.leader() == brokerId).isPresent();
    }

    private Optional<PartitionImage> partition(int number) {
        return topics.metadata()
                .topic(InternalTopics.CONSUMER_OFFSETS)
                .filter(topic -> number < topic.partitions().size())
                .map(topic -> topic.partitions().get(number));
    }

    private CompletableFuture<ByteBuffer> answer(GroupRequest request) {
        return local.running(topics.metadata())
                .thenCompose(here ->
                        here.isPresent()
                                ? here.get().handle(request)
                                : CompletableFuture.completedFuture(nobodyHere.apply(request)));
    }

    @Override
    public CompletableFuture<Integer> coordinatorOf(String group) {
        return offsetsTopic.topic().thenCompose(topic -> leaderOf(group, topic));
    }

    private CompletableFuture<Integer> leaderOf(String group, TopicImage topic) {
        PartitionImage partition = topic.partitions().get(OffsetsTopic.partitionFor(group));
        int leader = partition.leader();
        if (leader == PartitionImage.NO_LEADER) {
            return CompletableFuture.failedFuture(
                    new MlogException(
                            ErrorCode.COORDINATOR_NOT_AVAILABLE,
                            "group '%s' is stored in %s-%d, which has no leader: its in-sync replicas %s are offline"
                                    .formatted(
                                            group,
                                            InternalTopics.CONSUMER_OFFSETS,
                                            partition.partition(),
                                            partition.isr())));
        }
        return leader == brokerId
                ? local.running()
                        .thenApply(started -> leader)
                        .completeOnTimeout(leader, START_WAIT_MS, TimeUnit.MILLISECONDS)
                : CompletableFuture.completedFuture(leader);
    }

    @Override
    public CompletableFuture<Void> commit(GroupCommit commit) {
        return here(commit.group(), coordination -> coordination.commit(commit));
    }

    @Override
    public CompletableFuture<Map<TopicPartition, CommittedOffset>> committed(String group) {
        if (!local.isPresent()) {
            return here(group, coordination -> coordination.committed(group));
        }
        return standing.check()
                .thenCompose(verdict ->
                        verdict == Standing.Verdict.KNOWN
                                ? here(group, coordination -> coordination.committed(group))
                                : CompletableFuture.failedFuture(cutOff(group)));
    }

    @Override
    public CompletableFuture<GroupMembership> heartbeat(GroupHeartbeat heartbeat) {
        return here(heartbeat.group(), coordination -> coordination.heartbeat(heartbeat));
    }

    @Override
    public CompletableFuture<GroupMembership> shareHeartbeat(GroupHeartbeat heartbeat) {
        return here(heartbeat.group(), coordination -> coordination.shareHeartbeat(heartbeat));
    }

    @Override
    public CompletableFuture<Map<TopicPartition, Long>> shareOffsets(String group) {
        return here(group, coordination -> coordination.shareOffsets(group));
    }

    @Override
    public CompletableFuture<Void> setShareOffsets(GroupCommit offsets) {
        return here(offsets.group(), coordination -> coordination.setShareOffsets(offsets));
    }

    @Override
    public CompletableFuture<Void> deleteOffsets(
            String group, String topic, boolean share, GroupCaller caller) {
        return here(group, coordination -> coordination.deleteOffsets(group, topic, share, caller));
    }

    @Override
    public CompletableFuture<List<GroupListing>> list() {
        return local.running()
                .thenCompose(here -> {
                    if (IntStream.range(0, OffsetsTopic.PARTITIONS)
                            .anyMatch(number -> isLeader(number) && isAwaited(number))) {
                        throw new MlogException(
                                ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
                                "this broker is still loading its consumer groups: try again");
                    }
                    return here.map(GroupCoordination::list)
                            .orElseGet(() -> CompletableFuture.completedFuture(List.of()));
                });
    }

    @Override
    public CompletableFuture<Optional<GroupDescription>> describe(String group) {
        return noGroupsYet()
                ? CompletableFuture.completedFuture(Optional.empty())
                : here(group, coordination -> coordination.describe(group));
    }

    @Override
    public CompletableFuture<Void> delete(String group) {
        return noGroupsYet()
                ? CompletableFuture.failedFuture(
                        new MlogException(
                                ErrorCode.GROUP_ID_NOT_FOUND, "there is no group '" + group + "'"))
                : here(group, coordination -> coordination.delete(group));
    }

    @Override
    public CompletableFuture<List<GroupEvent>> journal(String group) {
        return noGroupsYet()
                ? CompletableFuture.completedFuture(List.of())
                : here(
                        group,
                        coordination ->
                                CompletableFuture.completedFuture(coordination.journal(group)));
    }

    /** No group was ever used in the cluster: requests about groups must not create the topic. */
    private boolean noGroupsYet() {
        return topics.metadata().topic(InternalTopics.CONSUMER_OFFSETS).isEmpty();
    }

    /**
     * Retries while the coordinator is still loading, after the first question ever or after an
     * election, so that JSON clients need not.
     */
    private <T> CompletableFuture<T> here(
            String group, Function<GroupCoordination, CompletableFuture<T>> call) {
        AtomicBoolean elsewhere = new AtomicBoolean();
        return WHILE_LOADING.whileFailing(
                timer,
                BEGIN_WAIT_MS,
                () ->
                        coordinatorOf(group)
                                .thenCompose(coordinator -> {
                                    elsewhere.set(coordinator != brokerId);
                                    return elsewhere.get()
                                            ? CompletableFuture.failedFuture(
                                                    notHere(group, coordinator))
                                            : once(group, call);
                                }),
                failure -> !elsewhere.get() && isBeginning(failure));
    }

    private <T> CompletableFuture<T> once(
            String group, Function<GroupCoordination, CompletableFuture<T>> call) {
        return local.running(topics.metadata())
                .thenCompose(started ->
                        started.map(call)
                                .orElseGet(() ->
                                        CompletableFuture.failedFuture(notHere(group, brokerId))));
    }

    /** The coordinator is loading the group's records, or does not know yet that it leads. */
    private boolean isBeginning(Throwable failure) {
        Throwable cause = MlogException.causeOf(failure);
        return cause instanceof MlogException refusal
                && (refusal.code() == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
                        || (refusal.code() == ErrorCode.NOT_COORDINATOR && local.isPresent()));
    }

    private static MlogException cutOff(String group) {
        return new MlogException(
                ErrorCode.COORDINATOR_NOT_AVAILABLE,
                "this broker cannot reach the controller to confirm that it still coordinates group '%s': retry, or try another broker"
                        .formatted(group));
    }

    private static MlogException notHere(String group, int coordinator) {
        return new MlogException(
                ErrorCode.NOT_COORDINATOR,
                "group '%s' is coordinated by broker %d".formatted(group, coordinator));
    }
}
