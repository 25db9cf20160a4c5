package io.mlog.links.rollback;

import static io.mlog.links.cutover.MovingTopic.listed;

import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.image.Link;
import io.mlog.features.FeatureContext;
import io.mlog.links.LinkSteps;
import io.mlog.links.copy.LinkProgress;
import io.mlog.links.cutover.MovingTopic;
import io.mlog.links.cutover.SourceEnds;
import io.mlog.links.cutover.SwitchJob;
import io.mlog.links.source.Source;
import io.mlog.links.source.Sources;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeLinkedPartitions.Partition;
import io.mlog.services.memory.WorkMemory;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The current state of a rollback's topics in both clusters. Methods block, and fail with an
 * MlogException.
 */
record ReturningTopics(
        FeatureContext context,
        Sources sources,
        LinkProgress progress,
        Link link,
        List<String> names) {
    private static final long MEMORY_WAIT_MS = 10_000;

    List<MovingTopic> all() {
        return MovingTopic.named(context.log().image(), link, names);
    }

    ReturningTopics where(Predicate<MovingTopic> wanted) {
        return new ReturningTopics(
                context,
                sources,
                progress,
                link,
                MovingTopic.names(all().stream().filter(wanted).toList()));
    }

    Source source() {
        return sources.of(link);
    }

    WorkMemory memory() {
        return new WorkMemory(context.memory(), MEMORY_WAIT_MS);
    }

    /**
     * The ends of the source's partitions, which may be more or fewer than the local partitions.
     */
    Map<TopicPartition, SourceEnds.End> sourceEnds() {
        SourceEnds ends = SourceEnds.read(source(), MovingTopic.images(all()));
        if (!ends.missing().isEmpty()) {
            throw Rollback.impossible(
                    "the source has deleted or recreated %s: select other topics with --topics"
                            .formatted(listed(ends.missing())));
        }
        return ends.partitions();
    }

    /** The same once every record is committed and every transaction has ended. */
    Map<TopicPartition, Long> stableSourceEnds() {
        Map<TopicPartition, Long> stable = new HashMap<>();
        sourceEnds()
                .forEach((name, end) -> {
                    if (end.lastStable() < end.logEnd()) {
                        throw new MlogException(
                                ErrorCode.OFFSET_NOT_AVAILABLE,
                                "waiting for an open transaction or for replication at offset %d of %s on the source"
                                        .formatted(end.lastStable(), name));
                    }
                    stable.put(name, end.logEnd());
                });
        return stable;
    }

    /** Every local partition, from a leader that has the current leader epoch. */
    Map<TopicPartition, Partition> localEnds() {
        Map<TopicPartition, Partition> reported = progress.of(link);
        Map<TopicPartition, Partition> ends = new LinkedHashMap<>();
        for (TopicPartition name : MovingTopic.partitions(all())) {
            Partition partition = reported.get(name);
            if (partition == null) {
                throw new MlogException(
                        ErrorCode.LEADER_NOT_AVAILABLE,
                        name + " has no active leader in this cluster");
            }
            ends.put(name, partition);
        }
        return ends;
    }

    /** Makes the topics read-only in this cluster, and waits until their ends are final. */
    void fence(SwitchJob job) {
        commit(job, topic -> new LinkStep.BeginRollback(topic.id()));
        job.note("this cluster now rejects writes to " + listed(names));
        job.await(() ->
                localEnds().entrySet().stream()
                        .filter(each ->
                                each.getValue().lastStableOffset() < each.getValue().logEndOffset())
                        .findFirst()
                        .map(each ->
                                "waiting for an open transaction or for replication at offset %d of %s in this cluster"
                                        .formatted(
                                                each.getValue().lastStableOffset(),
                                                each.getKey())));
    }

    /** Applies one step to all topics atomically. */
    void commit(SwitchJob job, Function<MovingTopic, LinkStep> step) {
        job.retry(() -> LinkSteps.commit(context.log(), all().stream().map(step).toList()));
    }
}
