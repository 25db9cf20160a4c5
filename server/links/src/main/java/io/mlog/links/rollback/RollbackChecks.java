package io.mlog.links.rollback;

import static io.mlog.links.cutover.MovingTopic.listed;
import static java.util.Objects.requireNonNull;

import io.mlog.core.links.SourceConfigs;
import io.mlog.links.cutover.MovingTopic;
import io.mlog.links.cutover.SourceEnds;
import io.mlog.links.cutover.SourceFence;
import io.mlog.links.setup.RollbackNeeds;
import io.mlog.links.source.SourcePermissions;
import io.mlog.links.sync.GroupSync;
import io.mlog.links.sync.LocalLeaders;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeLinkedPartitions.Partition;
import io.mlog.services.memory.WorkMemory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Finds out whether Kafka will take everything that a rollback has to return. It changes nothing. A
 * repeated check reads only the new records. One thread; blocks.
 */
final class RollbackChecks {
    private static final int MAX_REASONS = 10;

    private final ReturningTopics topics;
    private final GroupSync groups;
    private final Map<TopicPartition, RecordSurvey> surveys = new HashMap<>();

    RollbackChecks(ReturningTopics topics, GroupSync groups) {
        this.topics = topics;
        this.groups = groups;
    }

    /**
     * Throws if the rollback could not finish.
     *
     * @param goOn is called before each fetch, and ends the reading of records with false
     * @param unknown receives sentences about what was not checked
     */
    void require(BooleanSupplier goOn, Consumer<String> unknown) {
        Map<TopicPartition, SourceEnds.End> there = topics.sourceEnds();
        RollbackNeeds needs = new RollbackNeeds(topics.source(), topics.names());
        List<String> reasons = needs.lacking(SourceFence.byAcl(topics.all()), unknown);
        List<String> growing =
                topics.where(topic -> !there.keySet().containsAll(topic.partitions())).names();
        List<String> fixed =
                SourcePermissions.read(topics.source(), growing)
                        .lacking(AclOperation.ALTER, growing);
        if (!fixed.isEmpty()) {
            reasons.add("the source must first grant the link's user ALTER on " + listed(fixed));
        }
        // Reading records counts as progress, so the checks that are retried come first.
        if (reasons.isEmpty()) {
            requireMinIsr(needs);
            groups.checkCopyBack(topics.link(), topics.names());
        }
        checkRecords(needs, there, goOn, reasons, unknown);
        if (!reasons.isEmpty()) {
            throw Rollback.impossible(String.join("; ", reasons));
        }
    }

    private static void requireMinIsr(RollbackNeeds needs) {
        Optional<String> partition = needs.underMinIsr();
        if (partition.isPresent()) {
            throw new MlogException(
                    ErrorCode.LEADER_NOT_AVAILABLE,
                    partition.get()
                            + " has fewer than min.insync.replicas replicas in sync on the source");
        }
    }

    private void checkRecords(
            RollbackNeeds needs,
            Map<TopicPartition, SourceEnds.End> there,
            BooleanSupplier goOn,
            List<String> reasons,
            Consumer<String> unknown) {
        Map<TopicPartition, Partition> here = topics.localEnds();
        List<TopicPartition> withHoles = new ArrayList<>();
        List<TopicPartition> unread = new ArrayList<>();
        for (MovingTopic topic : topics.all()) {
            Optional<String> rejection = Optional.empty();
            long maxMessageBytes = -1;
            for (TopicPartition name : topic.partitions()) {
                Partition local = requireNonNull(here.get(name));
                long from = KafkaRollback.logEnd(there, name);
                if (from >= local.highWatermark()) {
                    continue;
                }
                RecordSurvey survey = survey(name, from, local.lastStableOffset(), goOn);
                if (survey.position() < local.lastStableOffset()) {
                    unread.add(name);
                }
                // Compaction continues during a rollback, and an open transaction gets a marker.
                if (survey.hasHoles()
                        || topic.isCompacted()
                        || local.lastStableOffset() < local.highWatermark()) {
                    withHoles.add(name);
                }
                maxMessageBytes =
                        maxMessageBytes < 0 ? maxMessageBytes(needs, topic) : maxMessageBytes;
                if (rejection.isEmpty()) {
                    rejection =
                            survey.rejection(
                                    needs.limitsOf(topic.name()),
                                    maxMessageBytes,
                                    System.currentTimeMillis());
                }
            }
            rejection.filter(_ -> reasons.size() < MAX_REASONS).ifPresent(reasons::add);
        }
        if (!withHoles.isEmpty()) {
            needs.lackOfMarkers()
                    .ifPresent(reason ->
                            reasons.add(
                                    "abort markers must fill the offsets that transactions, compaction or retention leave without a record in %s, but %s"
                                            .formatted(listed(withHoles), reason)));
        }
        if (!unread.isEmpty()) {
            unknown.accept(
                    "not all new records of %s were checked against the source's limits: the rollback checks the rest before it changes anything"
                            .formatted(listed(unread)));
        }
    }

    private RecordSurvey survey(TopicPartition name, long from, long end, BooleanSupplier goOn) {
        RecordSurvey survey =
                surveys.computeIfAbsent(
                        name,
                        _ -> new RecordSurvey(new LocalLeaders(topics.context()), name, from));
        while (survey.position() < end && goOn.getAsBoolean()) {
            try (WorkMemory memory = topics.memory()) {
                survey.advance(end, memory);
            }
        }
        return survey;
    }

    /** The limit that applies once the fence is lifted. */
    private static long maxMessageBytes(RollbackNeeds needs, MovingTopic topic) {
        long present = needs.limitsOf(topic.name()).maxMessageBytes();
        return topic.linked()
                .sourceFence()
                .filter(fence ->
                        fence.method().limitsSize() && present == SourceConfigs.FENCE_BYTES)
                .map(fence ->
                        fence.previous()
                                .map(Long::valueOf)
                                .orElseGet(() -> needs.defaultMaxMessageBytes(topic.name())))
                .orElse(present);
    }
}
