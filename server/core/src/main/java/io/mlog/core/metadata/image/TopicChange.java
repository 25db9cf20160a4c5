package io.mlog.core.metadata.image;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A topic that differs between two images. A topic that was deleted and created again has two
 * changes, the deletion first.
 *
 * @param before null if the topic is new
 * @param after null if the topic was deleted
 */
public record TopicChange(String name, @Nullable TopicImage before, @Nullable TopicImage after) {

    /**
     * The changes from one image to any other, in no order of names. The cost follows the number of
     * changes, unless one image comes from a snapshot that the other does not come from.
     */
    public static List<TopicChange> between(MetadataImage from, MetadataImage to) {
        return between(from.topicsByName(), to.topicsByName());
    }

    static List<TopicChange> between(Map<String, TopicImage> from, Map<String, TopicImage> to) {
        List<TopicChange> changes = new ArrayList<>();
        SharedMap.copyOf(to)
                .forEachChange(
                        SharedMap.copyOf(from),
                        (before, after) -> {
                            boolean deleted =
                                    before != null
                                            && (after == null || !before.id().equals(after.id()));
                            if (before != null && deleted) {
                                changes.add(new TopicChange(before.name(), before, null));
                            }
                            if (after != null) {
                                changes.add(
                                        new TopicChange(
                                                after.name(), deleted ? null : before, after));
                            }
                        });
        return changes;
    }

    /** For updating sums: passes each changed partition as it was with -1, then as it is with 1. */
    public void countPartitions(ObjIntConsumer<PartitionImage> count) {
        List<PartitionImage> old = before == null ? List.of() : before.partitions();
        List<PartitionImage> now = after == null ? List.of() : after.partitions();
        for (int i = 0; i < Math.max(old.size(), now.size()); i++) {
            if (i < old.size() && i < now.size() && Objects.equals(old.get(i), now.get(i))) {
                continue;
            }
            if (i < old.size()) {
                count.accept(old.get(i), -1);
            }
            if (i < now.size()) {
                count.accept(now.get(i), 1);
            }
        }
    }
}
