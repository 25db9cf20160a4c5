package io.mlog.groups.coordinator;

import io.mlog.groups.CoordinatorLogs;
import io.mlog.groups.GroupCoordination;
import io.mlog.groups.GroupTopics;
import io.mlog.groups.GroupUsage;
import io.mlog.groups.GroupsConfig;
import io.mlog.groups.OffsetsClock;
import io.mlog.groups.OffsetsTopic;
import io.mlog.groups.TopicCreation;
import io.mlog.groups.api.ParsedRequest;
import io.mlog.groups.embed.CoordinatorTime;
import io.mlog.groups.embed.EmbeddedCoordinator;
import io.mlog.groups.embed.LazyShareStorage;
import io.mlog.groups.embed.ShareStorage;
import io.mlog.groups.journal.GroupJournal;
import io.mlog.groups.memory.GroupMemory;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.services.coordinator.TopicLoads;
import io.mlog.services.groups.CommittedOffset;
import io.mlog.services.groups.GroupCaller;
import io.mlog.services.groups.GroupCommit;
import io.mlog.services.groups.GroupDescription;
import io.mlog.services.groups.GroupEvent;
import io.mlog.services.groups.GroupHeartbeat;
import io.mlog.services.groups.GroupListing;
import io.mlog.services.groups.GroupMembership;
import io.mlog.services.groups.GroupRequest;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.runtime.Workers;
import io.mlog.services.transactions.MarkerCommand;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.server.util.timer.SystemTimer;
import org.apache.kafka.server.util.timer.SystemTimerReaper;
import org.apache.kafka.server.util.timer.Timer;

/** Runs Kafka's group coordinator: {@link #start} creates it for the broker. */
public final class KafkaGroups implements GroupCoordination {
    private static final Duration GIVE_UP = Duration.ofSeconds(5);

    /** The journal keeps events in this fraction of the share, on top of it. */
    private static final int JOURNAL_PARTS_OF_SHARE = 10;

    private final GroupJournal journal;
    private final Duration giveUp;
    private final EmbeddedCoordinator coordinator;
    private final GroupAnswers answers;
    private final JsonCommits commits;
    private final JsonHeartbeats heartbeats;
    private final JsonShares shares;
    private final JsonDescriptions descriptions;
    private final TransactionalOffsets markers;
    private final GroupMemory memory;
    private final LargeResponses large;
    private volatile boolean closed;
    private volatile TopicDirectory topics = new TopicDirectory(new GroupTopics(0, Map.of()));

    /**
     * Starts a coordinator on any clock. {@link #close} waits for queued work no longer than {@code
     * giveUp}, by the system's clock.
     */
    KafkaGroups(
            GroupsConfig config,
            CoordinatorLogs logs,
            TopicLoads loads,
            Workers workers,
            TopicCreation creation,
            ShareStorage storage,
            MemoryBudget budget,
            Time time,
            OffsetsClock offsetsClock,
            Timer timer,
            Duration giveUp) {
        this.giveUp = giveUp;
        journal =
                new GroupJournal(
                        time::milliseconds,
                        budget.shareBytes(MemoryKind.GROUPS) / JOURNAL_PARTS_OF_SHARE);
        memory = new GroupMemory(budget, time::hiResClockMs);
        large = new LargeResponses(memory, budget);
        LazyShareStorage lazy = new LazyShareStorage(storage, workers);
        ShareStates states = new ShareStates(lazy::persister, memory, () -> topics);
        coordinator =
                new EmbeddedCoordinator(
                        config,
                        logs,
                        loads,
                        workers,
                        new JournalRecorder(journal, config.consumerSessionTimeoutMs()),
                        memory,
                        states,
                        lazy,
                        time,
                        offsetsClock,
                        timer);
        GroupCoordinator service = coordinator.requests();
        GroupAdmission admission =
                new GroupAdmission(
                        memory,
                        coordinator.kept(),
                        coordinator::reload,
                        time::hiResClockMs,
                        config.offsetMetadataMaxBytes());
        ShareAdmission growth = new ShareAdmission(service, admission, () -> topics);
        JournaledRequests requests =
                new JournaledRequests(service, journal, admission, growth, () -> topics);
        NewShareTopics newTopics = new NewShareTopics(storage, admission, journal);
        ShareHeartbeats members =
                new ShareHeartbeats(
                        requests, memory, newTopics, coordinator::forgetTopics, time::hiResClockMs);
        Descriptions described = new Descriptions(service, memory);
        Deletions deletions = new Deletions(requests, memory, coordinator, states);
        ShareOffsets startOffsets =
                new ShareOffsets(service, storage, admission, growth, newTopics, journal);
        answers =
                new GroupAnswers(
                        service,
                        requests,
                        admission,
                        described,
                        deletions,
                        new StreamsHeartbeats(requests, journal, creation, time::hiResClockMs),
                        new ShareAnswers(members, described, startOffsets),
                        coordinator.ownThreads());
        shares = new JsonShares(members, admission, states, startOffsets);
        markers = new TransactionalOffsets(service, admission);
        commits =
                new JsonCommits(
                        service,
                        requests,
                        journal,
                        admission,
                        deletions,
                        config.offsetsRetentionMinutes() != GroupsConfig.KEEP_OFFSETS);
        heartbeats = new JsonHeartbeats(requests);
        descriptions = new JsonDescriptions(service, described, deletions, memory, journal);
    }

    /**
     * Starts a coordinator with its threads; it takes half a second the first time in a process. It
     * coordinates no group before {@link #becomeLeader} is called.
     *
     * @param creation of what Kafka Streams applications need
     */
    public static GroupCoordination start(
            GroupsConfig config,
            CoordinatorLogs logs,
            TopicLoads loads,
            Workers workers,
            TopicCreation creation,
            ShareStorage shares,
            MemoryBudget budget,
            InstantSource clock,
            OffsetsClock offsetsClock) {
        return new KafkaGroups(
                config,
                logs,
                loads,
                workers,
                creation,
                shares,
                budget,
                new CoordinatorTime(clock),
                offsetsClock,
                new SystemTimerReaper("group-timer", new SystemTimer("group")),
                GIVE_UP);
    }

    @Override
    public CompletableFuture<ByteBuffer> handle(GroupRequest request) {
        ParsedRequest parsed;
        try {
            parsed = ParsedRequest.of(request);
        } catch (MlogException e) {
            return CompletableFuture.failedFuture(e);
        }
        if (closed) {
            return CompletableFuture.completedFuture(
                    parsed.write(parsed.refusal(Errors.COORDINATOR_NOT_AVAILABLE)));
        }
        long bytes = large.bytesOf(parsed.message());
        if (bytes < 0) {
            return CompletableFuture.completedFuture(
                    parsed.write(parsed.refusal(Errors.INVALID_REQUEST)));
        }
        return large.build(bytes, () -> answers.answer(parsed, topics).thenApply(parsed::write));
    }

    @Override
    public int partitionFor(String group) {
        return OffsetsTopic.partitionFor(group);
    }

    @Override
    public void metadataChanged(GroupTopics view) {
        topicsPublished(view);
        coordinator.metadataChanged(view);
    }

    @Override
    public synchronized void topicsPublished(GroupTopics view) {
        if (view.version() >= topics.version()) {
            coordinator.kept().topicsChanged(view);
            topics = new TopicDirectory(view);
        }
    }

    @Override
    public void configure(String group, Map<String, String> configs) {
        coordinator.configure(group, configs);
    }

    @Override
    public void becomeLeader(int partition, int leaderEpoch) {
        coordinator.becomeLeader(partition, leaderEpoch);
    }

    @Override
    public void stopLeading(int partition, OptionalInt newEpoch) {
        if (coordinator.stopLeading(partition, newEpoch)) {
            journal.givenUp(partition);
        }
    }

    @Override
    public CompletableFuture<Void> complete(MarkerCommand marker) {
        return markers.complete(marker);
    }

    @Override
    public CompletableFuture<Void> commit(GroupCommit commit) {
        return commits.commit(commit, topics);
    }

    @Override
    public CompletableFuture<Map<TopicPartition, CommittedOffset>> committed(String group) {
        return large.build(large.bytesOf(group), () -> commits.committed(group));
    }

    @Override
    public CompletableFuture<GroupMembership> heartbeat(GroupHeartbeat heartbeat) {
        return heartbeats.heartbeat(heartbeat, topics);
    }

    @Override
    public CompletableFuture<GroupMembership> shareHeartbeat(GroupHeartbeat heartbeat) {
        return shares.heartbeat(heartbeat, topics);
    }

    @Override
    public CompletableFuture<Map<TopicPartition, Long>> shareOffsets(String group) {
        return large.build(large.bytesOfShareOffsets(group), () -> shares.offsets(group));
    }

    @Override
    public CompletableFuture<Void> setShareOffsets(GroupCommit offsets) {
        return shares.setOffsets(offsets, topics);
    }

    @Override
    public CompletableFuture<Void> deleteOffsets(
            String group, String topic, boolean share, GroupCaller caller) {
        return share
                ? shares.deleteOffsets(group, topic, caller)
                : commits.delete(group, topic, caller, topics);
    }

    @Override
    public CompletableFuture<List<GroupListing>> list() {
        return large.build(large.bytesOfList(), descriptions::list);
    }

    @Override
    public GroupUsage usage() {
        return memory.usage();
    }

    @Override
    public CompletableFuture<Optional<GroupDescription>> describe(String group) {
        return large.build(large.bytesOf(group), () -> descriptions.describe(group, topics));
    }

    @Override
    public CompletableFuture<Void> delete(String group) {
        return descriptions.delete(group);
    }

    @Override
    public List<GroupEvent> journal(String group) {
        return journal.events(group);
    }

    /**
     * Gives up the partitions before the coordinator ends: otherwise the requests in its queues
     * would get an error that clients treat as a bug. The request for the list of groups is queued
     * after all of them, so its answer shows that they are done.
     */
    @Override
    public void close() {
        closed = true;
        coordinator.stopLeading();
        descriptions
                .list()
                .handle((groups, refusal) -> Boolean.TRUE)
                .completeOnTimeout(Boolean.FALSE, giveUp.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        coordinator.close();
    }
}
