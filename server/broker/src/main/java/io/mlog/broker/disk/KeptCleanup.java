package io.mlog.broker.disk;

import io.mlog.core.metadata.image.KeptImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLimits;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.Partition;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.KeptDirectories;
import io.mlog.storage.KeptLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the kept directories that no undeletion needs any more: those of discarded entries, and
 * those that a topic has not used when it came back. It leaves a directory whose ID the metadata
 * does not know. Owned by the reconciler's thread.
 */
final class KeptCleanup {
    private static final Logger LOG = LoggerFactory.getLogger(KeptCleanup.class);

    /** A step begins no further entry after so many directories, because leader changes wait. */
    private static final int STEP_DIRECTORIES = 256;

    private final DataDirectory directory;
    private final KeptDirectories kept;
    private final int self;

    /** The discarded entries that wait for this broker, and those of them that are deleted. */
    private final Set<TopicId> discarded = new LinkedHashSet<>();

    private final Set<TopicId> deleted = new LinkedHashSet<>();

    /** Directories of live topics. */
    private final Set<TopicIdPartition> unused = new LinkedHashSet<>();

    private KeptImage seen = KeptImage.EMPTY;
    private boolean searches;
    private boolean failing;

    KeptCleanup(DataDirectory directory, int self) {
        this.directory = directory;
        this.kept = directory.kept();
        this.self = self;
        this.searches = kept.wereFoundAtStart();
    }

    /**
     * Does one step, after all replicas of {@code image} were opened or kept.
     *
     * @return the discarded entries whose deletion this broker has to confirm
     */
    List<TopicId> step(MetadataImage image, HostedPartitions hosted) {
        follow(image.kept());
        try {
            deleteDiscarded();
            removeUnused(image, hosted);
            failing = false;
        } catch (IOException failure) {
            if (!failing) {
                LOG.error("kept data cannot be removed (will retry): {}", failure.toString());
            }
            failing = true;
        }
        return deleted.stream().limit(MetadataLimits.CHANGES_AT_ONCE).toList();
    }

    private void follow(KeptImage next) {
        if (!next.discarded().equals(seen.discarded())) {
            // A link does not wait for an isolated broker before it uses a discarded ID again.
            searches |= deleted.size() < discarded.size();
            discarded.clear();
            next.discarded()
                    .forEach((id, entry) -> {
                        if (entry.brokers().contains(self)) {
                            discarded.add(id);
                        }
                    });
            deleted.retainAll(discarded);
        }
        searches |= !next.returned().equals(seen.returned());
        seen = next;
    }

    /** A log of a live topic has become a kept directory. */
    void searchAgain() {
        searches = true;
    }

    private void deleteDiscarded() throws IOException {
        if (deleted.size() == discarded.size()) {
            return;
        }
        Map<TopicId, List<TopicIdPartition>> found =
                kept.exclusively(kept::list).stream()
                        .collect(Collectors.groupingBy(TopicIdPartition::topicId));
        List<TopicIdPartition> directories = new ArrayList<>();
        Set<TopicId> ids = new LinkedHashSet<>();
        for (TopicId id : discarded) {
            if (directories.size() < STEP_DIRECTORIES
                    && !deleted.contains(id)
                    && !directory.keptTransitions().isUnfinished(id)) {
                ids.add(id);
                directories.addAll(found.getOrDefault(id, List.of()));
            }
        }
        kept.delete(directories);
        if (ids.stream().anyMatch(this::isRequested)) {
            directory.keptTransitions().deleteSetAside(id -> ids.contains(id) && isRequested(id));
        }
        deleted.addAll(ids);
    }

    /** Data that was set aside never expires, but a user can erase it. */
    private boolean isRequested(TopicId id) {
        KeptImage.Discarded entry = seen.discarded().get(id);
        return entry != null && entry.requested();
    }

    private void removeUnused(MetadataImage image, HostedPartitions hosted) throws IOException {
        if (searches) {
            kept.list().stream()
                    .filter(each -> image.topic(each.topicId()).isPresent())
                    .forEach(unused::add);
            searches = false;
        }
        for (Iterator<TopicIdPartition> all = unused.iterator(); all.hasNext(); ) {
            TopicIdPartition id = all.next();
            TopicImage topic = image.topic(id.topicId()).orElse(null);
            if (topic == null || !kept.has(id) || remove(id, topic, hosted)) {
                all.remove();
            }
        }
    }

    /** Returns false while this broker's replica may still open the directory, or catch up. */
    private boolean remove(TopicIdPartition id, TopicImage topic, HostedPartitions hosted)
            throws IOException {
        TopicPartition name = new TopicPartition(topic.name(), id.partition());
        Partition replica = hosted.find(name);
        if (id.partition() < topic.partitions().size()) {
            PartitionImage partition = topic.partitions().get(id.partition());
            boolean inSync =
                    replica != null && partition.hasLeader() && partition.isr().contains(self);
            if (partition.replicas().contains(self) && !inSync) {
                return false;
            }
        }
        KeptLog log = kept.describe(id);
        if (!kept.hasSetAsideRecords(id)
                && (log.startOffset() == log.endOffset()
                        || (replica != null && covers(replica, log, kept.sizeBytes(id))))) {
            kept.delete(List.of(id));
        } else {
            LOG.warn(
                    "{} was undeleted without this broker's kept log, which may have other records: the directory was moved to {}",
                    name,
                    kept.setAside(id));
        }
        return true;
    }

    /**
     * The size shows whether the replica has gap batches where the kept log has records. The epoch
     * shows whether it has other records there, as the truncation files of two brokers can.
     */
    private static boolean covers(Partition replica, KeptLog log, long bytes) {
        int epoch = replica.log().epochForOffset(log.endOffset() - 1);
        // A backup repeats the local records, so its size is no evidence of further ones.
        long remoteBytes =
                replica.tiered().policy().topic().remote().backupOnly()
                        ? 0
                        : replica.tiered().remote().bytes();
        return (log.endOffset() <= replica.log().logStartOffset() || epoch == log.lastEpoch())
                && !replica.log().isCorrupt()
                && replica.tiered().startOffset() <= log.startOffset()
                && replica.undeletedEndOffset() >= log.endOffset()
                && replica.log().sizeBytes() + remoteBytes >= bytes;
    }
}
