package io.mlog.core.metadata.image;

import org.jspecify.annotations.Nullable;

/** Finds partitions that are not led by their preferred replica. */
public final class PreferredLeaders {
    private PreferredLeaders() {}

    /** Whether any partition's first replica could lead it, and another one does. */
    public static boolean anyCanReturn(MetadataImage image) {
        for (TopicImage topic : image.topicsByName().values()) {
            for (PartitionImage partition : topic.partitions()) {
                int preferred = partition.replicas().getFirst();
                if (partition.leader() != preferred
                        && partition.isr().contains(preferred)
                        && active(image.brokers().get(preferred))) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean active(@Nullable BrokerImage broker) {
        return broker != null && broker.active();
    }
}
