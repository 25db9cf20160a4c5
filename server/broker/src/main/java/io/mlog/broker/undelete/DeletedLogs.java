package io.mlog.broker.undelete;

import io.mlog.core.kept.KeptReplica;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.KeptDirectories;
import io.mlog.storage.KeptLog;
import io.mlog.storage.KeptState;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Describes this broker's kept logs of deleted topics, for an undeletion. The broker must have
 * acted on the image that it passes. Any thread; blocks.
 */
public final class DeletedLogs {
    /** A verification reads at most this much, because the survey has a timeout. */
    private static final long MAX_VERIFIED_BYTES = 64 << 20;

    private final DataDirectory directory;
    private final KeptDirectories kept;
    private final int self;

    public DeletedLogs(DataDirectory directory, int self) {
        this.directory = directory;
        this.kept = directory.kept();
        this.self = self;
    }

    /**
     * The logs with these IDs.
     *
     * @throws IOException also if a log exists but is not kept yet, so that nobody counts it as
     *     lost
     */
    public List<KeptReplica> list(MetadataImage image, Set<TopicId> ids) throws IOException {
        return list(image, ids, 0);
    }

    /** As {@link #list}, but also finds corrupt batches, as far as time permits. */
    public List<KeptReplica> verify(MetadataImage image, TopicId id) throws IOException {
        return list(image, Set.of(id), MAX_VERIFIED_BYTES);
    }

    private List<KeptReplica> list(MetadataImage image, Set<TopicId> ids, long verifiedBytes)
            throws IOException {
        long remainingBytes = verifiedBytes;
        List<KeptReplica> found = new ArrayList<>();
        for (TopicId id : ids) {
            KeptTopic topic = image.kept().topics().get(id);
            if (topic == null || !(topic.cause() instanceof KeptTopic.Deletion)) {
                continue;
            }
            if (directory.keptTransitions().isUnfinished(id)) {
                throw new IOException(
                        "the logs of deleted topic '%s' could not be moved away yet; see the broker's log"
                                .formatted(topic.name()));
            }
            for (PartitionImage last : topic.partitions()) {
                remainingBytes -= add(topic, last, remainingBytes, found);
            }
        }
        return found;
    }

    /** Verifies a log of at most {@code maxBytes}, and returns the verified bytes. */
    private long add(KeptTopic topic, PartitionImage last, long maxBytes, List<KeptReplica> found)
            throws IOException {
        TopicIdPartition id = new TopicIdPartition(topic.id(), last.partition());
        try {
            if (kept.hasWhole(id)) {
                KeptLog log = kept.describe(id);
                long bytes = kept.sizeBytes(id);
                boolean verify = bytes <= maxBytes;
                found.add(
                        new KeptReplica(
                                self,
                                topic.id(),
                                topic.name(),
                                last.partition(),
                                KeptReplica.Kind.DELETED,
                                log.startOffset(),
                                log.endOffset(),
                                log.committedOffset(),
                                // The directory can be left from an earlier deletion.
                                log.state().exactEpoch() == last.leaderEpoch(),
                                log.lastEpoch(),
                                bytes,
                                kept.holes(id, log, verify)));
                return verify ? bytes : 0;
            }
        } catch (NoSuchFileException _) {
            // The log was dropped meanwhile.
        }
        return 0;
    }

    /**
     * Makes the logs that were outside the last ISR end at their high watermark when they lead.
     *
     * @throws IOException also if the logs that the survey has found are gone
     */
    public void prepare(MetadataImage image, TopicId id) throws IOException {
        KeptTopic topic = image.kept().topics().get(id);
        if (topic == null || !(topic.cause() instanceof KeptTopic.Deletion)) {
            return;
        }
        if (kept.list().stream().noneMatch(each -> each.topicId().equals(id))) {
            throw new IOException(
                    "the logs of topic '%s' were dropped to free disk space"
                            .formatted(topic.name()));
        }
        for (PartitionImage last : topic.partitions()) {
            TopicIdPartition partition = new TopicIdPartition(id, last.partition());
            if (!last.lastSet().contains(self) && kept.has(partition)) {
                kept.update(partition, KeptState::leftIsr);
            }
        }
    }
}
