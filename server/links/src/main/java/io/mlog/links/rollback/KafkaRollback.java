package io.mlog.links.rollback;

import static io.mlog.links.cutover.MovingTopic.listed;
import static java.util.Objects.requireNonNull;

import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.image.KeySettings;
import io.mlog.core.metadata.image.LinkState;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.links.cutover.MovingTopic;
import io.mlog.links.cutover.SourceEnds;
import io.mlog.links.cutover.SourceFence;
import io.mlog.links.cutover.SwitchJob;
import io.mlog.links.source.Source;
import io.mlog.links.source.SourcePermissions;
import io.mlog.links.sync.GroupSync;
import io.mlog.links.sync.Leaders;
import io.mlog.links.sync.LocalLeaders;
import io.mlog.links.sync.SourceBrokers;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeLinkedPartitions.Partition;
import io.mlog.protocol.SwitchLink.Change;
import io.mlog.services.memory.WorkMemory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidPartitionsException;

/**
 * One rollback to Kafka. It fences this cluster, lifts Kafka's fence, replays the partitions and
 * copies the group offsets. Owned by the thread of its job or plan.
 */
final class KafkaRollback implements Rollback.Steps {
    private static final int BATCH_BYTES = 256 << 10;

    /**
     * A request whose response was lost gets this time to take effect. That covers two jobs whose
     * {@link Fillers} have drawn the same stride.
     */
    private static final long SETTLE_MS = 2_000;

    /** How long a plan reads the new records. */
    private static final long PLAN_READING_MS = 3_000;

    private final ReturningTopics topics;
    private final RollbackChecks checks;
    private final SourceFence fence;
    private final GroupSync groups;
    private final Map<TopicPartition, PartitionReplay> replays = new HashMap<>();
    private Consumer<TopicPartition> progressed = _ -> {};

    /** Whether a write of this job or of an interrupted one may still be on its way. */
    private boolean inDoubt;

    private Map<TopicPartition, Long> settlingEnds = Map.of();
    private long settlingSinceMs;
    private String lastFailure = "waiting until the end offsets on the source stop moving";

    KafkaRollback(ReturningTopics topics, SourceFence fence, GroupSync groups) {
        this.topics = topics;
        this.checks = new RollbackChecks(topics, groups);
        this.fence = fence;
        this.groups = groups;
    }

    @Override
    public void plan(List<Change> changes, List<String> warnings) {
        compareLogs(false);
        long deadlineMs = topics.context().timer().nowMs() + PLAN_READING_MS;
        checks.require(() -> topics.context().timer().nowMs() < deadlineMs, warnings::add);
        Map<TopicPartition, SourceEnds.End> there = topics.sourceEnds();
        Map<TopicPartition, Partition> here = topics.localEnds();
        List<TopicPartition> deleted = new ArrayList<>();
        for (MovingTopic topic : topics.all()) {
            topic.linked().sourceFence().stream()
                    .flatMap(recorded ->
                            SourceFence.changes(topics.link(), topic.name(), recorded).stream())
                    .forEach(change ->
                            changes.add(
                                    new Change(
                                            "remove the fence of topic " + topic.name(),
                                            change.change())));

            if (!there.keySet().containsAll(topic.partitions())) {
                changes.add(
                        new Change(
                                "raise the partition count of topic %s to %d"
                                        .formatted(topic.name(), topic.partitions().size()),
                                "none; Kafka cannot remove partitions"));
            }
            long offsets = 0;
            for (TopicPartition name : topic.partitions()) {
                Partition local = requireNonNull(here.get(name));
                offsets += Math.max(0, local.highWatermark() - logEnd(there, name));
                if (local.logStartOffset() > logEnd(there, name)) {
                    deleted.add(name);
                }
            }
            changes.add(
                    new Change(
                            "append the committed records since the cutover to topic %s (%s so far)"
                                    .formatted(topic.name(), Plural.of(offsets, "offset")),
                            "none; Kafka cannot remove the end of a log"));
        }
        changes.add(
                new Change(
                        "set the offsets of the groups that have read the link's topics in this cluster",
                        "kafka-consumer-groups.sh --reset-offsets"));
        warnings.add(
                "stop all clients of these topics first, and start them on the source only when the rollback is complete: an earlier write on the source makes it fail permanently");
        warnings.add(
                "the copies in this cluster get no further records: to keep their consumers here, delete the topics here afterwards, so that the link copies them again");
        warnings.add(
                "aborted records, and changes of configs, ACLs, quotas and users, are not returned");
        mention(
                warnings,
                "this cluster has already deleted some new records of %s, which are not returned",
                deleted);
        mention(
                warnings,
                "the source gives the returned records of %s new LogAppendTime timestamps",
                topics.where(topic ->
                                "LogAppendTime"
                                        .equals(
                                                topic.image()
                                                        .configs()
                                                        .get(TopicConfigs.MESSAGE_TIMESTAMP_TYPE)))
                        .names());
        mention(
                warnings,
                "the source does not check the partitions, conditions and IDs of new records in %s, and has no lookups by key",
                topics.where(topic -> KeySettings.of(topic.image().configs()).hasPartitioner())
                        .names());
    }

    private static void mention(List<String> sentences, String sentence, List<?> subjects) {
        if (!subjects.isEmpty()) {
            sentences.add(sentence.formatted(listed(subjects)));
        }
    }

    @Override
    public void run(SwitchJob job) {
        reportProgress(job);
        inDoubt = !MovingTopic.in(LinkState.FENCED, topics.all()).isEmpty();
        job.retry(() -> compareLogs(true));
        requireNeeds(job);
        prepare(job, !inDoubt);

        job.await(this::replay);
        job.note(
                "the source has the committed records of %s at the same offsets"
                        .formatted(listed(topics.names())));
        job.status("copying the group offsets");
        job.retry(() -> groups.copyBack(topics.link(), topics.names()));
        topics.commit(job, topic -> new LinkStep.FinishRollback(topic.id()));
        job.note(
                "copied the group offsets: restart the clients with the source's address, because running clients reject its lower leader epochs");
    }

    private void reportProgress(SwitchJob job) {
        progressed =
                name -> {
                    job.check();
                    job.progressed();
                    job.status(
                            "%s is returned up to offset %d"
                                    .formatted(name, requireNonNull(replays.get(name)).position()));
                };
    }

    private void requireNeeds(SwitchJob job) {
        job.status("checking that the source accepts the new records");
        job.retry(() ->
                checks.require(
                        () -> {
                            job.check();
                            job.progressed();
                            return true;
                        },
                        _ -> {}));
    }

    /** The steps before the first record is returned. A first attempt undoes them if one fails. */
    private void prepare(SwitchJob job, boolean first) {
        List<String> fenced = MovingTopic.names(SourceFence.recorded(topics.all()));
        boolean lifted = false;
        try {
            topics.fence(job);
            // Clients could write until now.
            requireNeeds(job);
            lifted = true;
            job.retry(() -> fence.lift(topics.link(), topics.names()));
            job.retry(this::requireWrite);
            job.await(this::addPartitions);
        } catch (MlogException failure) {
            if (first) {
                undo(job, lifted ? fenced : List.of());
            }
            throw failure;
        }
    }

    private void requireWrite() {
        List<String> denied =
                SourcePermissions.read(topics.source(), topics.names())
                        .lacking(AclOperation.WRITE, topics.names());
        if (!denied.isEmpty()) {
            throw Rollback.impossible(
                    "the source must first grant the link's user WRITE on " + listed(denied));
        }
    }

    private void undo(SwitchJob job, List<String> unfenced) {
        try {
            if (!unfenced.isEmpty()) {
                job.retry(() -> fence.apply(topics.link(), unfenced));
            }
            topics.commit(job, topic -> new LinkStep.AbortRollback(topic.id()));
            job.note(
                    "nothing was returned, so this cluster accepts writes to %s again"
                            .formatted(listed(topics.names())));
        } catch (MlogException failure) {
            job.note("the first steps could not be undone: " + failure.reason());
        }
    }

    @Override
    public List<String> blockSource(SwitchJob job) {
        job.retry(() -> fence.apply(topics.link(), topics.names()));
        job.note("fenced the source; records that were already returned stay there");
        return List.of();
    }

    /** Records the returned offsets while Kafka's log still shows who has written them. */
    @Override
    public void aborted(SwitchJob job) {
        if (topics.context().log().image().level() < MetadataLevel.RETURNED_OFFSETS) {
            return;
        }
        reportProgress(job);
        try {
            job.retry(this::findReturned);
            topics.commit(
                    job,
                    topic ->
                            new LinkStep.RecordReturned(
                                    topic.id(),
                                    topic.partitions().stream()
                                            .map(name -> replayOf(topic, name).returnedOffset())
                                            .toList()));
        } catch (MlogException failure) {
            job.note(
                    "the returned offsets could not be recorded, so 'mlog why cluster' reports them as writes after the cutover: "
                            + failure.reason());
        }
    }

    private void findReturned() {
        Map<TopicPartition, SourceEnds.End> there = topics.sourceEnds();
        Map<TopicPartition, Partition> here = topics.localEnds();
        Leaders source = new SourceBrokers(topics.source());
        for (MovingTopic topic : topics.all()) {
            for (TopicPartition name : topic.partitions()) {
                PartitionReplay replay = replayOf(topic, name);
                long localEnd = here.containsKey(name) ? here.get(name).lastStableOffset() : 0;
                long end = Math.min(logEnd(there, name), localEnd);
                try {
                    replay.begin(logEnd(there, name));
                    while (replay.position() < end) {
                        try (WorkMemory memory = topics.memory()) {
                            replay.compare(source, end, true, memory);
                        }
                    }
                } catch (MlogException failure) {
                    // A conflict ends the returned offsets, and the next rollback reports it.
                    if (failure.code() != ErrorCode.INVALID_REQUEST) {
                        throw failure;
                    }
                }
            }
        }
    }

    /**
     * Throws if the source's logs cannot be continued.
     *
     * @param fully false to compare only one fetch of each partition
     */
    private void compareLogs(boolean fully) {
        List<String> failedOver = topics.where(topic -> topic.linked().failedOver()).names();
        if (!failedOver.isEmpty()) {
            throw Rollback.impossible(
                    "a failover has promoted %s, and Kafka can neither truncate its log nor skip the failover's offsets: copy the new records back with MirrorMaker"
                            .formatted(listed(failedOver)));
        }
        Map<TopicPartition, SourceEnds.End> there = topics.sourceEnds();

        Map<TopicPartition, Partition> here = topics.localEnds();
        Leaders source = new SourceBrokers(topics.source());
        for (MovingTopic topic : MovingTopic.in(LinkState.PROMOTED, topics.all())) {
            for (TopicPartition name : topic.partitions()) {
                PartitionReplay replay = replayOf(topic, name);
                long end = logEnd(there, name);
                long localEnd = here.containsKey(name) ? here.get(name).lastStableOffset() : 0;
                replay.begin(end);
                // An aborted rollback has left its records on the source.
                for (long fetches = 0;
                        (fully || fetches == 0) && replay.position() < Math.min(end, localEnd);
                        fetches++) {
                    try (WorkMemory memory = topics.memory()) {
                        replay.compare(source, Math.min(end, localEnd), false, memory);
                    }
                }
                if (end > Math.max(localEnd, replay.position())) {
                    throw replay.taken(localEnd);
                }
                if (fully) {
                    try (WorkMemory memory = topics.memory()) {
                        replay.requireFilledReplaced(localEnd, memory);
                    }
                }
            }
        }
    }

    private Optional<String> addPartitions() {
        Set<TopicPartition> there = topics.sourceEnds().keySet();
        Map<String, NewPartitions> added = new TreeMap<>();
        for (MovingTopic topic :
                topics.where(each -> !there.containsAll(each.partitions())).all()) {
            added.put(topic.name(), NewPartitions.increaseTo(topic.partitions().size()));
        }
        if (added.isEmpty()) {
            return Optional.empty();
        }
        try {
            topics.source()
                    .await(topics.source().admin().createPartitions(added).all(), "add partitions");
        } catch (MlogException failure) {
            // The source's controller has added them already, but its brokers do not list them yet.
            if (!Source.isCausedBy(failure, InvalidPartitionsException.class)) {
                throw failure;
            }
        }
        return Optional.of(
                "waiting for the new partitions of %s on the source"
                        .formatted(listed(added.keySet())));
    }

    /** One attempt, which continues every partition at the source's end. */
    private Optional<String> replay() {
        Map<TopicPartition, Partition> here = topics.localEnds();
        Map<TopicPartition, Long> there = returnedEnds(here);
        if (inDoubt && !hasSettled(there)) {
            return Optional.of(lastFailure);
        }
        inDoubt = true;
        settlingEnds = Map.of();
        try (WorkMemory memory = topics.memory()) {
            Leaders source = new SourceBrokers(topics.source());
            for (MovingTopic topic : topics.all()) {
                int batchBytes = batchBytes(topic);
                for (TopicPartition name : topic.partitions()) {
                    replayOf(topic, name)
                            .run(
                                    source,
                                    requireNonNull(there.get(name)),
                                    requireNonNull(here.get(name)).logEndOffset(),
                                    batchBytes,
                                    memory);
                }
            }
        } catch (MlogException failure) {
            lastFailure = failure.reason();
            throw failure;
        }
        return Optional.empty();
    }

    /** The source's log ends. Clients may already write after the end of a returned partition. */
    private Map<TopicPartition, Long> returnedEnds(Map<TopicPartition, Partition> here) {
        Map<TopicPartition, SourceEnds.End> there = topics.sourceEnds();
        if (!there.keySet().containsAll(here.keySet())) {
            throw new MlogException(
                    ErrorCode.LEADER_NOT_AVAILABLE,
                    "a broker of the source does not list the new partitions yet");
        }
        Map<TopicPartition, Long> ends = new HashMap<>();
        here.forEach((name, local) ->
                ends.put(name, Math.min(logEnd(there, name), local.logEndOffset())));
        return ends;
    }

    private boolean hasSettled(Map<TopicPartition, Long> ends) {
        long nowMs = topics.context().timer().nowMs();
        if (!ends.equals(settlingEnds)) {
            settlingEnds = ends;
            settlingSinceMs = nowMs;
        }
        return nowMs - settlingSinceMs >= SETTLE_MS;
    }

    /** Half of the source's limits leaves room for a codec that enlarges the batch. */
    private int batchBytes(MovingTopic topic) {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic.name());
        var configs =
                requireNonNull(
                        topics.source()
                                .await(
                                        topics.source()
                                                .admin()
                                                .describeConfigs(List.of(resource))
                                                .all(),
                                        "read the configs of " + topic.name())
                                .get(resource));
        return Stream.of(TopicConfigs.MAX_MESSAGE_BYTES, TopicConfigs.SEGMENT_BYTES)
                .flatMap(name -> Stream.ofNullable(configs.get(name)))
                .mapToInt(limit -> Integer.parseInt(limit.value()) / 2)
                .reduce(BATCH_BYTES, Math::min);
    }

    private PartitionReplay replayOf(MovingTopic topic, TopicPartition name) {
        return replays.computeIfAbsent(
                name,
                _ ->
                        new PartitionReplay(
                                new LocalLeaders(topics.context()),
                                name,
                                topic.linked().cutoverOffset(name.partition()),
                                topic.linked().returnedOffset(name.partition()),
                                topic.isCompacted(),
                                new Fillers(
                                        1
                                                + ThreadLocalRandom.current()
                                                        .nextInt(Fillers.MAX_STRIDE)),
                                () -> progressed.accept(name)));
    }

    static long logEnd(Map<TopicPartition, SourceEnds.End> ends, TopicPartition name) {
        SourceEnds.End end = ends.get(name);
        return end == null ? 0 : end.logEnd();
    }
}
