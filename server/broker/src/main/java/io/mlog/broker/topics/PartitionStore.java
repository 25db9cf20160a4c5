package io.mlog.broker.topics;

import io.mlog.core.metadata.image.ImageDelta;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.metadata.image.TopicSettings;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.Partition;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * Opens and deletes partitions for the reconciler, in the data directory. Called by the
 * reconciler's thread only; may block on the disk.
 */
public interface PartitionStore {
    /** This broker's values for configs that topics do not set; they change while it runs. */
    Map<String, String> topicDefaults();

    /**
     * A topic's configuration, with this broker's defaults for configs that the topic does not set.
     */
    TopicSettings settings(TopicImage topic);

    /** The result of opening one partition, which must be taken exactly once. */
    @FunctionalInterface
    interface Opened {
        /**
         * Returns the partition, which has no role yet.
         *
         * @throws IOException when the disk has failed; the reconciler reports it and tries again
         */
        Partition take() throws IOException;
    }

    /** Opens the replicas, and creates those that do not exist. Results are in the same order. */
    List<Opened> open(List<ImageDelta.Replica> replicas);

    /** Takes the image by which the following calls keep, delete and bring back logs. */
    default void follow(MetadataImage image) {}

    /**
     * Removes kept data that is no longer needed. Called often, while no log waits to be opened or
     * deleted.
     *
     * @return the discarded entries whose deletion this broker has to confirm
     */
    default List<TopicId> cleanUp(HostedPartitions hosted) {
        return List.of();
    }

    /** Whether the partition has a log here that cannot be opened until the disk has space. */
    default boolean awaitsSpace(TopicPartition name) {
        return false;
    }

    /** Applies a topic's present configuration. */
    void update(Partition hosted, TopicSettings settings);

    /**
     * Deletes the records of a partition that is not hosted any more, or keeps them for an
     * undeletion.
     *
     * @param reassigned whether the topic was not deleted, so that saved records must be kept
     */
    void delete(Partition partition, boolean reassigned) throws IOException;

    /**
     * Opens, in parallel, the partitions of {@code image} that this disk has, deletes those that
     * moved to other brokers, keeps those of deleted topics, and sets aside those of unknown
     * topics. Called once, before the first {@link #open}; {@code image} already contains this boot
     * of the broker.
     *
     * @return replicas of this broker that have fewer records than were acknowledged before the
     *     restart, or cannot be opened: they must not count as in sync
     */
    List<TopicIdPartition> recover(MetadataImage image) throws IOException;
}
