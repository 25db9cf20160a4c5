package io.mlog.core.tiering;

import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Looks up the topic IDs that may have objects in the remote store: live topics and kept ones. */
public final class StoredTopics {
    private StoredTopics() {}

    public static boolean isKnown(MetadataImage image, TopicId id) {
        return image.topic(id).isPresent() || image.kept().topics().containsKey(id);
    }

    /** The remote logs of a live or kept topic, by partition number. */
    public static Map<Integer, RemoteLog> logsOf(MetadataImage image, TopicId id) {
        KeptTopic kept = image.kept().topics().get(id);
        return kept == null || image.topic(id).isPresent() ? image.remote().of(id) : kept.remote();
    }

    /** The remote log of a live or kept partition, or {@link RemoteLog#NONE}. */
    public static RemoteLog logOf(MetadataImage image, TopicIdPartition id) {
        return logsOf(image, id.topicId()).getOrDefault(id.partition(), RemoteLog.NONE);
    }

    /** The discarded topics whose objects the controller has yet to delete. */
    public static Set<TopicId> awaitingErasure(MetadataImage image) {
        return image.kept().discarded().entrySet().stream()
                .filter(each -> each.getValue().store())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** The partitions whose leaders have written the objects under this ID. */
    public static List<PartitionImage> writersOf(MetadataImage image, TopicId id) {
        KeptTopic kept = image.kept().topics().get(id);
        if (kept == null || image.topic(id).isPresent()) {
            return image.topic(id).map(TopicImage::partitions).orElse(List.of());
        }
        return kept.cause() instanceof KeptTopic.Retention retention
                ? writersOf(image, retention.source())
                : kept.partitions();
    }
}
