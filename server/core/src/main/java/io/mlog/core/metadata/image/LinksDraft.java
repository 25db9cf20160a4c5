package io.mlog.core.metadata.image;

import io.mlog.core.access.AccessImage;
import io.mlog.model.TopicId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A {@link LinksImage} during the replay of one command. */
final class LinksDraft {
    private final CopyOnWriteMap<String, Link> links;
    private final CopyOnWriteMap<String, AccessImage> copiedAccess;
    private final CopyOnWriteMap<String, Set<String>> movedGroups;
    private final Map<TopicId, @Nullable LinkedTopic> changedTopics = new HashMap<>();
    private final Map<TopicId, @Nullable String> changedFences = new HashMap<>();
    private final Map<TopicId, @Nullable String> changedDeletions = new HashMap<>();
    private final Map<TopicId, @Nullable Integer> changedPromotions = new HashMap<>();
    private final LinksImage before;
    private int firstEpoch;

    LinksDraft(LinksImage before) {
        this.before = before;
        firstEpoch = before.firstEpoch();
        links = new CopyOnWriteMap<>(before.byName());
        copiedAccess = new CopyOnWriteMap<>(before.copiedAccess());
        movedGroups = new CopyOnWriteMap<>(before.movedGroups());
    }

    void put(Link link) {
        links.put(link.name(), link);
    }

    void put(LinkedTopic topic) {
        changedTopics.put(topic.id(), topic);
    }

    void put(MetadataRecord.AccessCopied copied) {
        AccessImage present = copiedAccess.map().getOrDefault(copied.link(), AccessImage.EMPTY);
        copiedAccess.put(copied.link(), present.with(copied.edits()));
    }

    void put(MetadataRecord.GroupsMoved moved) {
        movedGroups.put(moved.link(), Set.copyOf(moved.groups()));
    }

    void put(MetadataRecord.FenceChanged change) {
        changedFences.put(change.topic(), change.clusterId());
    }

    void removeTopic(TopicId id, List<PartitionImage> partitions) {
        for (PartitionImage each : partitions) {
            firstEpoch =
                    Math.max(firstEpoch, Math.max(each.leaderEpoch(), each.partitionEpoch()) + 1);
        }
        LinkedTopic topic =
                changedTopics.containsKey(id) ? changedTopics.get(id) : before.topics().get(id);
        if (topic != null) {
            changedTopics.put(id, null);
            if (topic.state() != LinkState.FOLLOWING && !topic.rolledBack()) {
                changedDeletions.put(id, topic.link());
            }
        }
        if (before.fences().containsKey(id) || changedFences.containsKey(id)) {
            changedFences.put(id, null);
        }
        if (before.promotionEpochs().containsKey(id) || changedPromotions.containsKey(id)) {
            changedPromotions.put(id, null);
        }
    }

    void removeLink(String name) {
        LinksImage present = image();
        for (LinkedTopic topic : present.topicsOf(name)) {
            changedTopics.put(topic.id(), null);
            changedPromotions.put(topic.id(), topic.promotionEpoch());
        }
        present.deletedTopics()
                .forEach((id, link) -> {
                    if (link.equals(name)) {
                        changedDeletions.put(id, null);
                    }
                });
        links.remove(name);
        copiedAccess.remove(name);
        movedGroups.remove(name);
    }

    /** Returns the earlier instance if nothing has changed, which makes comparisons cheap. */
    LinksImage image() {
        if (changedTopics.isEmpty()
                && changedFences.isEmpty()
                && links.map().equals(before.byName())
                && copiedAccess.map().equals(before.copiedAccess())
                && movedGroups.map().equals(before.movedGroups())
                && changedDeletions.isEmpty()
                && changedPromotions.isEmpty()
                && firstEpoch == before.firstEpoch()) {
            return before;
        }
        return new LinksImage(
                links.map(),
                SharedMap.copyOf(before.topics()).with(changedTopics),
                copiedAccess.map(),
                movedGroups.map(),
                SharedMap.copyOf(before.fences()).with(changedFences),
                SharedMap.copyOf(before.deletedTopics()).with(changedDeletions),
                SharedMap.copyOf(before.promotionEpochs()).with(changedPromotions),
                firstEpoch);
    }
}
