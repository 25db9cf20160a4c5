package io.mlog.broker.disk;

import io.mlog.core.metadata.image.ImageDelta;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.Partition;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.FoundPartition;
import io.mlog.storage.KeptState;
import io.mlog.storage.KeptTransitions;
import io.mlog.storage.file.NoSpaceException;
import io.mlog.storage.file.PartitionName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns the replicas of deleted topics into kept directories, and brings these back. Owned by the
 * reconciler's thread.
 */
final class DeletedReplicas {
    private static final Logger LOG = LoggerFactory.getLogger(DeletedReplicas.class);

    private final DataDirectory directory;
    private final KeptTransitions transitions;
    private final int self;

    /** The closed logs that could not be renamed or deleted yet. They block their names. */
    private final Map<TopicPartition, KeptTransitions.Closed> unfinished = new LinkedHashMap<>();

    DeletedReplicas(DataDirectory directory, int self) {
        this.directory = directory;
        this.transitions = directory.keptTransitions();
        this.self = self;
    }

    /** Whether the topic of this directory was deleted, and may be back under another name. */
    static boolean wasDeleted(MetadataImage image, FoundPartition found) {
        TopicId id = found.topicId();
        return image.kept().topics().containsKey(id)
                || image.kept().discarded().containsKey(id)
                || (image.kept().returned().containsKey(id)
                        && !image.topic(id)
                                .orElseThrow()
                                .name()
                                .equals(found.topicPartition().topic()));
    }

    /** Keeps a replica that is stopped. */
    void keep(MetadataImage image, Partition partition) {
        int epoch = partition.settledEpoch();
        int index = partition.name().partition();
        // A leader that has missed its replacement does not know what was committed.
        boolean exact =
                image.kept()
                        .topic(partition.topicId())
                        .map(kept -> kept.partitions().get(index))
                        .filter(last -> last.leader() == self && last.leaderEpoch() == epoch)
                        .isPresent();
        add(
                image,
                transitions.close(
                        partition.log(),
                        partition.highWatermark(),
                        exact ? epoch : KeptState.NOT_EXACT));
    }

    /** Keeps a closed log, or deletes it if it is discarded. A failure is retried later. */
    void add(MetadataImage image, KeptTransitions.Closed log) {
        try {
            finish(image, log);
        } catch (IOException failure) {
            unfinished.put(log.partition().topicPartition(), log);
            LOG.error(
                    "the directory {} of a deleted topic cannot be moved away (will retry): {}",
                    log.partition().directory(),
                    failure.toString());
        }
    }

    /** Tries again what has failed, and returns whether anything has succeeded. */
    boolean retry(MetadataImage image) {
        return unfinished
                .values()
                .removeIf(log -> {
                    try {
                        finish(image, log);
                        return true;
                    } catch (IOException failure) {
                        LOG.debug(
                                "{} cannot be moved away yet",
                                log.partition().directory(),
                                failure);
                        return false;
                    }
                });
    }

    private void finish(MetadataImage image, KeptTransitions.Closed log) throws IOException {
        TopicId id = log.partition().topicId();
        if (image.kept().discarded().containsKey(id)) {
            transitions.delete(log);
            return;
        }
        try {
            transitions.keep(log);
        } catch (NoSpaceException full) {
            if (!image.kept().topics().containsKey(id) || !directory.diskSpace().reclaims()) {
                throw full;
            }
            if (directory.diskSpace().reclaim(1)) {
                finish(image, log);
            } else {
                transitions.delete(log);
                LOG.warn(
                        "the disk is full, so this broker does not keep the deleted partition {}",
                        log.partition().topicPartition());
            }
        }
    }

    /** Saves the checkpoints of all replicas that {@link #bringBack} will rename, in one write. */
    void expect(MetadataImage image, List<ImageDelta.Replica> replicas) {
        List<PartitionName> names = new ArrayList<>();
        try {
            for (ImageDelta.Replica each : replicas) {
                if (usesKept(image, each)) {
                    names.add(nameOf(each));
                }
            }
            if (names.size() > 1 && unfinished.isEmpty()) {
                transitions.expect(names);
            }
        } catch (IOException failure) {
            LOG.debug("the checkpoints are written for each partition instead", failure);
        }
    }

    /** Gives the replica its kept directory; empty if the replica starts with a new log. */
    Optional<FoundPartition> bringBack(MetadataImage image, ImageDelta.Replica replica)
            throws IOException {
        for (KeptTransitions.Closed log : unfinished.values()) {
            FoundPartition old = log.partition();
            if (old.topicPartition().equals(replica.name()) || replica.id().equals(idOf(old))) {
                throw new IOException(
                        "the directory %s of a deleted topic could not be moved away yet"
                                .formatted(old.directory()));
            }
        }
        return usesKept(image, replica)
                ? Optional.of(transitions.bringBack(nameOf(replica)))
                : Optional.empty();
    }

    /**
     * Assembled logs can differ within a leader epoch, so only those that the metadata counts on
     * are used. A link can create a topic with the ID of a discarded one.
     */
    private boolean usesKept(MetadataImage image, ImageDelta.Replica replica) throws IOException {
        return image.kept().returned().containsKey(replica.topic().id())
                && directory.kept().has(replica.id())
                && (replica.partition().countsOn(self)
                        || !directory.kept().state(replica.id()).isAssembled());
    }

    private static PartitionName nameOf(ImageDelta.Replica replica) {
        return new PartitionName(replica.name(), replica.topic().id());
    }

    static TopicIdPartition idOf(FoundPartition found) {
        return new TopicIdPartition(found.topicId(), found.topicPartition().partition());
    }
}
