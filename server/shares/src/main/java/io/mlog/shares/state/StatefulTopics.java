package io.mlog.shares.state;

import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.groups.GroupTopics;
import io.mlog.model.TopicId;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The topics whose share state the coordinator holds: those that exist, and those that can be
 * undeleted. The coordinator deletes the state of any other topic. It needs only IDs and numbers of
 * partitions, so neither a deletion nor an undeletion changes anything for it. Owned by the
 * coordinator's executor.
 */
final class StatefulTopics {
    private static final Logger LOG = LoggerFactory.getLogger(StatefulTopics.class);

    private final StateLedger ledger;

    /** Kept topics whose state did not fit into memory. */
    private final Set<TopicId> dropped = new HashSet<>();

    private Map<TopicId, KeptTopic> kept = Map.of();
    private Map<TopicId, Integer> partitions = Map.of();

    StatefulTopics(StateLedger ledger) {
        this.ledger = ledger;
    }

    boolean includes(MetadataImage image, TopicId topic) {
        return image.topic(topic).isPresent()
                || (image.kept().topic(topic).isPresent() && !dropped.contains(topic));
    }

    /** The topics, with their IDs as names, if they have changed since the last call. */
    Optional<GroupTopics> changed(MetadataImage image) {
        if (!image.kept().topics().equals(kept)) {
            kept = image.kept().topics();
            dropped.retainAll(kept.keySet());
            dropOldest(ledger.keep(kept.keySet()));
        }
        Map<TopicId, Integer> next = new HashMap<>();
        image.topicsByName()
                .values()
                .forEach(topic -> next.put(topic.id(), topic.partitions().size()));
        kept.values().forEach(topic -> next.put(topic.id(), topic.partitions().size()));
        dropped.forEach(next::remove);
        if (next.equals(partitions)) {
            return Optional.empty();
        }
        partitions = next;
        Map<String, GroupTopics.Topic> view = new HashMap<>();
        next.forEach((id, count) ->
                view.put(
                        id.toString(),
                        new GroupTopics.Topic(id, Collections.nCopies(count, Set.of()))));
        return Optional.of(new GroupTopics(image.appliedIndex(), view));
    }

    private void dropOldest(Map<TopicId, Long> bytes) {
        dropped.forEach(bytes::remove);
        long limitBytes = ledger.keptLimitBytes();
        long excess = bytes.values().stream().mapToLong(Long::longValue).sum() - limitBytes;
        for (KeptTopic topic :
                kept.values().stream()
                        .filter(each -> bytes.containsKey(each.id()))
                        .sorted(Comparator.comparingLong(KeptTopic::index))
                        .toList()) {
            if (excess <= 0) {
                return;
            }
            excess -= bytes.getOrDefault(topic.id(), 0L);
            dropped.add(topic.id());
            LOG.warn(
                    "dropping the share state of the deleted topic {} (ID {}) on this broker, because kept share state exceeds {} bytes of memory. If the topic is undeleted, its share groups start according to share.auto.offset.reset",
                    topic.name(),
                    topic.id(),
                    limitBytes);
        }
    }
}
