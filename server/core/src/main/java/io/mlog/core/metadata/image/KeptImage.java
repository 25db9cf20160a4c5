package io.mlog.core.metadata.image;

import io.mlog.model.TopicId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What the metadata knows about deletions that can be undone, from metadata version 12 on. An ID is
 * in at most one of {@code topics}, {@code discarded} and the live topics.
 *
 * @param discarded the evidence by which brokers delete kept data
 * @param returned the live topics that were undeleted
 * @param graces the live topics that retention spares, from metadata version 13 on
 * @param retentions the ID of each {@link KeptTopic.Retention} entry by its source; derived
 * @param transactions of deleted and of undeleted topics
 */
public record KeptImage(
        Map<TopicId, KeptTopic> topics,
        Map<TopicId, Discarded> discarded,
        Map<TopicId, Returned> returned,
        Map<TopicId, Grace> graces,
        Map<TopicId, TopicId> retentions,
        Map<TopicId, KeptTransactions> transactions) {
    public static final KeptImage EMPTY = of(Map.of(), Map.of(), Map.of());

    /** The cluster-wide setting for the period. */
    public static final String WINDOW = "undelete-window-ms";

    public static final long DEFAULT_WINDOW_MS = 24 * 60 * 60 * 1000L;

    /** Stands for the remote store where a broker ID is expected. */
    public static final int STORE = -1;

    /**
     * Kept data that must be deleted.
     *
     * @param source see {@link KeptTopic#source}
     * @param index the metadata index of the discard
     * @param requested whether a user has requested the erasure; false if the entry has expired
     * @param brokers the brokers that have not confirmed the deletion of their files
     * @param store whether the immediate deletion of the remote objects is still unconfirmed. The
     *     objects of an expired entry are ordinary garbage.
     */
    public record Discarded(
            String name,
            TopicId source,
            long index,
            boolean requested,
            Set<Integer> brokers,
            boolean store) {
        public Discarded {
            brokers = Set.copyOf(brokers);
        }
    }

    /**
     * The latest undeletion of a live topic.
     *
     * @param index the metadata index of the undeletion
     * @param leaderEpoch with which every partition came back; above the epochs of all its records
     */
    public record Returned(String formerName, long index, int leaderEpoch) {}

    /**
     * The period after an undeletion or a restore in which retention deletes nothing of a topic, so
     * that users can read what came back. It is as long as the period of a kept entry.
     *
     * @param index the metadata index of the change that brought the topic back
     * @param sinceMs {@link KeptTopic#UNDATED} until the controller has recorded it
     */
    public record Grace(long index, long sinceMs) {
        /** When the period ends. An undated one counts from {@code nowMs}. */
        public long untilMs(long windowMs, long nowMs) {
            return (sinceMs == KeptTopic.UNDATED ? nowMs : sinceMs) + windowMs;
        }
    }

    public KeptImage {
        topics = SharedMap.copyOf(topics);
        discarded = SharedMap.copyOf(discarded);
        returned = SharedMap.copyOf(returned);
        graces = SharedMap.copyOf(graces);
        retentions = SharedMap.copyOf(retentions);
        transactions = SharedMap.copyOf(transactions);
    }

    /** An image that does not follow from another one; visits every entry. */
    public static KeptImage of(
            Map<TopicId, KeptTopic> topics,
            Map<TopicId, Discarded> discarded,
            Map<TopicId, Returned> returned) {
        Map<TopicId, TopicId> retentions = new HashMap<>();
        topics.values().stream()
                .filter(topic -> topic.cause() instanceof KeptTopic.Retention)
                .forEach(topic -> retentions.put(topic.source(), topic.id()));
        return new KeptImage(topics, discarded, returned, Map.of(), retentions, Map.of());
    }

    public KeptImage withTransactions(Map<TopicId, KeptTransactions> other) {
        return new KeptImage(topics, discarded, returned, graces, retentions, other);
    }

    public KeptImage withGraces(Map<TopicId, Grace> others) {
        return new KeptImage(topics, discarded, returned, others, retentions, transactions);
    }

    /** Whether a topic that comes back now can get a {@link Grace}. */
    public static boolean grantsGrace(MetadataImage image) {
        return image.level() >= MetadataLevel.RETENTION_GRACE && windowMs(image) > 0;
    }

    /** How long removed records are kept; 0 if deletions are final. */
    public static long windowMs(MetadataImage image) {
        if (image.level() < MetadataLevel.KEPT_TOPICS) {
            return 0;
        }
        String value = image.defaultsInEffect().values().get(WINDOW);
        return value != null && value.matches("\\d{1,18}")
                ? Long.parseLong(value)
                : DEFAULT_WINDOW_MS;
    }

    public Optional<KeptTopic> topic(TopicId id) {
        return Optional.ofNullable(topics.get(id));
    }

    /** The entry that collects what the shortened retention of this topic removes. */
    public Optional<KeptTopic> retentionOf(TopicId source) {
        return retentions.isEmpty()
                ? Optional.empty()
                : Optional.ofNullable(retentions.get(source)).map(topics::get);
    }

    /** The entries in the order of their changes, the same on every broker. */
    public List<KeptTopic> oldestFirst() {
        return topics.values().stream()
                .sorted(Comparator.comparingLong(KeptTopic::index).thenComparing(KeptTopic::name))
                .toList();
    }
}
