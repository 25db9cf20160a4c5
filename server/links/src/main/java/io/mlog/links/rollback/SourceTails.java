package io.mlog.links.rollback;

import static java.util.Objects.requireNonNull;

import io.mlog.core.links.Failback;
import io.mlog.core.metadata.image.LinkedTopic;
import io.mlog.links.cutover.MovingTopic;
import io.mlog.links.cutover.SwitchJob;
import io.mlog.links.sync.Leaders;
import io.mlog.links.sync.LocalLeaders;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeLinkedPartitions.Partition;
import io.mlog.protocol.ReverseLink;
import io.mlog.records.BatchHeader;
import io.mlog.services.memory.WorkMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.IsolationLevel;

/**
 * Finds the records that a fenced mlog source has and this cluster lacks. {@link Failback} decides.
 */
final class SourceTails {
    private final SwitchJob job;
    private final ReturningTopics topics;
    private final Map<TopicPartition, Long> sourceEnds;
    private final Map<TopicPartition, Partition> localEnds;
    private final Leaders local;
    private final Leaders source;

    SourceTails(
            SwitchJob job,
            ReturningTopics topics,
            Leaders source,
            Map<TopicPartition, Long> sourceEnds) {
        this.job = job;
        this.topics = topics;
        this.source = source;
        this.sourceEnds = sourceEnds;
        this.localEnds = topics.localEnds();
        this.local = new LocalLeaders(topics.context());
    }

    /** Blocks, and passes a sentence about each tail to {@code tails}. */
    List<ReverseLink.Truncation> truncations(MovingTopic topic, Consumer<String> tails) {
        LinkedTopic linked = topic.linked();

        List<ReverseLink.Truncation> truncations = new ArrayList<>();
        for (TopicPartition name : topic.partitions()) {
            long end = sourceEnds.getOrDefault(name, 0L);
            if (end == 0) {
                continue;
            }
            job.check();
            job.status("comparing %s with the source".formatted(name));
            long cutoverOffset = linked.cutoverOffset(name.partition());
            Failback failback =
                    new Failback(
                            source.logStartOffset(name),
                            end,
                            local.logStartOffset(name),
                            cutoverOffset,
                            linked.failedOver());
            long divergence =
                    failback.divergence(offset -> {
                        int epoch = epochAt(local, name, offset);
                        // A source that was restored from a backup may have reached the local
                        // epochs.
                        return epoch < linked.promotionEpoch()
                                && epoch == epochAt(source, name, offset);
                    });
            boolean written = requireNonNull(localEnds.get(name)).logEndOffset() > cutoverOffset;
            failback.truncation(divergence, written && topic.isCompacted())
                    .ifPresent(each ->
                            truncations.add(
                                    new ReverseLink.Truncation(
                                            name.partition(), each.offset(), each.saveFrom())));
            if (divergence < end) {
                tails.accept(
                        "the source truncates offsets %d to %d of %s, and saves them as *-cut-*.log in the partition's directory"
                                .formatted(divergence, end - 1, name));
            }
        }
        return truncations;
    }

    private int epochAt(Leaders leaders, TopicPartition name, long offset) {
        try (WorkMemory memory = topics.memory();
                FetchedRecords fetched =
                        new FetchedRecords(
                                leaders, name, offset, IsolationLevel.READ_UNCOMMITTED, memory)) {
            return BatchHeader.leaderEpoch(
                    fetched.batches()
                            .filter(batch -> BatchHeader.lastOffset(batch, 0) >= offset)
                            .findFirst()
                            .orElseThrow(),
                    0);
        }
    }
}
