package io.mlog.core.links;

import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.image.LinkedTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.InternalTopics;
import io.mlog.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A topic of a link's source, and the rules for copying it into this cluster.
 *
 * @param leaderEpoch the highest of its partitions
 */
public record SourceTopic(String name, TopicId id, int partitions, int leaderEpoch) {
    /** Whether the topic holds the state of the source's own brokers. */
    public static boolean isInternal(String name) {
        return InternalTopics.contains(name)
                || name.equals("__cluster_metadata")
                || name.equals("__remote_log_metadata");
    }

    /** Whether the link has this topic, or had it until it was deleted after its promotion. */
    public boolean isKnownTo(String link, MetadataImage image) {
        return image.links().topic(id).filter(it -> it.link().equals(link)).isPresent()
                || link.equals(image.links().deletedTopics().get(id));
    }

    /** Why the link cannot add this topic, which it does not know yet. */
    public Optional<String> conflict(String link, MetadataImage image) {
        if (id.equals(TopicId.ZERO)) {
            return Optional.of(
                    "topic '%s' has no topic ID on the source: a link requires Kafka 2.8 or newer, with inter.broker.protocol.version 2.8 or higher"
                            .formatted(name));
        }
        return image.topic(id)
                .or(() -> image.topic(name))
                .map(local -> {
                    String owner =
                            image.links().topic(local.id()).map(LinkedTopic::link).orElse(null);
                    if (link.equals(owner)) {
                        return "topic '%s' was recreated on the source, and this cluster has the earlier topic: delete the local topic to copy the new one, or omit it with --exclude"
                                .formatted(name);
                    }
                    if (owner != null) {
                        return "topic '%s' already belongs to link %s: omit it with --exclude"
                                .formatted(name, owner);
                    }
                    return local.id().equals(id)
                            ? "topic '%s' has the same ID in both clusters, so one is a copy of the other, and a link could form a cycle: omit it with --exclude"
                                    .formatted(name)
                            : "topic '%s' already exists in this cluster: delete the local topic, or omit it with --exclude"
                                    .formatted(name);
                });
    }

    /** The steps that give the local topic enough partitions, and high enough leader epochs. */
    public List<LinkStep> growth(TopicImage local) {
        List<LinkStep> steps = new ArrayList<>();
        if (partitions > local.partitions().size()) {
            steps.add(new LinkStep.AddPartitions(id, partitions, leaderEpoch));
        }
        if (local.partitions().stream()
                .anyMatch(it -> LinkedTopic.needsHigherEpoch(it.leaderEpoch(), leaderEpoch))) {
            steps.add(new LinkStep.RaiseEpoch(id, leaderEpoch));
        }
        return steps;
    }
}
