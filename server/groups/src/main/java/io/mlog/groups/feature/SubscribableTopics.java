package io.mlog.groups.feature;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicChange;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.groups.GroupTopics;
import io.mlog.model.TopicId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Follows the metadata and passes on only changes that matter to the coordinator: most images
 * differ only in leaders and in-sync replicas. One thread.
 */
final class SubscribableTopics {
    private final Map<String, GroupTopics.Topic> topics = new HashMap<>();
    private MetadataImage seen = MetadataImage.EMPTY;
    private Map<Integer, String> racks = Map.of();

    /** The topics, if they have changed since the last call. */
    Optional<GroupTopics> changed(MetadataImage image) {
        Map<Integer, String> racksNow = racksOf(image);
        List<TopicChange> changes = new ArrayList<>(TopicChange.between(seen, image));
        if (!racksNow.equals(racks)) {
            changes.addAll(TopicChange.between(MetadataImage.EMPTY, image));
        }
        Map<TopicId, KeptTopic> kept = image.kept().topics();
        Map<TopicId, KeptTopic> keptBefore = seen.kept().topics();
        boolean news =
                isLinked(image) != isLinked(seen)
                        || (!kept.equals(keptBefore) && !kept.keySet().equals(keptBefore.keySet()));
        for (TopicChange change : changes) {
            if (change.after() == null) {
                topics.remove(change.name());
                news = true;
            } else {
                GroupTopics.Topic next = see(change.after(), racksNow);
                news |= !next.equals(topics.put(change.name(), next));
            }
        }
        seen = image;
        racks = racksNow;
        return news
                ? Optional.of(
                        new GroupTopics(
                                image.appliedIndex(), topics, isLinked(image), kept.keySet()))
                : Optional.empty();
    }

    private static GroupTopics.Topic see(TopicImage topic, Map<Integer, String> racks) {
        List<Set<String>> ofPartitions =
                topic.partitions().stream().map(partition -> racksOf(partition, racks)).toList();
        return new GroupTopics.Topic(topic.id(), ofPartitions);
    }

    private static Set<String> racksOf(PartitionImage partition, Map<Integer, String> racks) {
        Set<String> found = new HashSet<>();
        for (int replica : partition.replicas()) {
            String rack = racks.get(replica);
            if (rack != null) {
                found.add(rack);
            }
        }
        return Set.copyOf(found);
    }

    private static Map<Integer, String> racksOf(MetadataImage image) {
        Map<Integer, String> racks = new HashMap<>();
        for (BrokerImage broker : image.brokers().values()) {
            String rack = broker.rack();
            if (rack != null) {
                racks.put(broker.id(), rack);
            }
        }
        return racks;
    }

    private static boolean isLinked(MetadataImage image) {
        return !image.links().byName().isEmpty();
    }
}
