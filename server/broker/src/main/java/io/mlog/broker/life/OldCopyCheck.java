package io.mlog.broker.life;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.DirectoryMetadata;
import java.io.IOException;
import java.util.List;

/**
 * Rejects an old copy of a data directory if it would become a leader without a comparison of logs.
 * The other replicas would then truncate the records that the copy lacks. Any other old copy
 * catches up as a follower.
 */
public final class OldCopyCheck {
    private OldCopyCheck() {}

    /**
     * Runs before the broker registers, on an image that has caught up.
     *
     * @throws IOException if the broker must not start; the message says what to do
     */
    public static void run(MetadataImage image, String nodeId, DataDirectory directory)
            throws IOException {
        BrokerImage self = image.broker(nodeId).orElse(null);
        if (self == null
                || !self.acceptedDirectory().equals(directory.directoryId())
                || !directory.missedStart(self.bootEpoch())) {
            return;
        }
        for (TopicImage topic : image.topicsInOrder()) {
            for (PartitionImage partition : topic.partitions()) {
                if (partition.replicas().size() > 1
                        && partition.lastSet().equals(List.of(self.id()))) {
                    directory.forgetStart();
                    throw new IOException(
                            "%s is an old copy of the data directory of %s, which was the only in-sync replica of %s-%d, so other replicas would lose their newer records: start the broker with its current --data-dir, or with an empty one and run an unclean election; to accept the loss instead, delete %s"
                                    .formatted(
                                            directory.root(),
                                            nodeId,
                                            topic.name(),
                                            partition.partition(),
                                            directory
                                                    .root()
                                                    .resolve(DirectoryMetadata.BOOT_EPOCH)));
                }
            }
        }
    }
}
