package io.mlog.tiering.backup;

import io.mlog.core.metadata.image.LinkedTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.tiering.Garbage;
import io.mlog.core.tiering.StoredTopics;
import io.mlog.model.TopicIdPartition;
import io.mlog.tiering.objects.Keys;
import io.mlog.tiering.objects.RemoteObjects;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Protects the objects of a topic that was deleted and then linked again, or adopted from
 * directories that were set aside. It has its former ID and directory, and its sequences start
 * again, so older metadata takes its objects for garbage. One use; blocks.
 */
final class RelinkedObjects {
    private final RemoteObjects objects;
    private final Supplier<MetadataImage> images;
    private final TopicIdPartition partition;
    private @Nullable Present present;

    private record Present(RemoteLog remote, int leaderEpoch, References references) {}

    RelinkedObjects(
            RemoteObjects objects, Supplier<MetadataImage> images, TopicIdPartition partition) {
        this.objects = objects;
        this.images = images;
        this.partition = partition;
    }

    /** Whether the present metadata refers to the object, or may do so later. */
    boolean contains(String name) throws IOException {
        Present now = present == null ? load() : present;
        present = now;
        return now != null
                && (now.references.contains(objects.cluster(), name)
                        || Keys.versionOf(name)
                                .filter(written ->
                                        Garbage.isSettled(written, now.remote, now.leaderEpoch))
                                .isEmpty());
    }

    /** Null unless a link or an undeletion created the partition. A high epoch outlasts a link. */
    private @Nullable Present load() throws IOException {
        MetadataImage image = images.get();
        List<PartitionImage> all = StoredTopics.writersOf(image, partition.topicId());
        int index = partition.partition();
        int epoch = index < all.size() ? all.get(index).leaderEpoch() : 0;
        RemoteLog remote = StoredTopics.logOf(image, partition);
        return epoch < LinkedTopic.EPOCH_MARGIN
                        && !image.kept().returned().containsKey(partition.topicId())
                ? null
                : new Present(remote, epoch, References.of(objects, partition, remote));
    }
}
