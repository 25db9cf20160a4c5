package io.mlog.services.topics;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.services.security.Caller;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Administration of topics. Changes go through the metadata log; their futures complete when this
 * broker has applied and acted on them (a created topic accepts records), or fail with {@link
 * io.mlog.model.MlogException}. Any thread; never blocks.
 */
public interface TopicService {
    /** The metadata as this broker has applied it; immutable. */
    MetadataImage metadata();

    /**
     * Completes, with the index reached, once this broker has acted on the metadata command at
     * {@code index}; fails with REQUEST_TIMED_OUT after {@code timeoutMs}.
     */
    CompletableFuture<Long> actedOn(long index, long timeoutMs);

    /**
     * As {@link #actedOn}, but does not wait for the logs of a large topic to be created or
     * deleted.
     */
    default CompletableFuture<Long> leadersApplied(long index, long timeoutMs) {
        return actedOn(index, timeoutMs);
    }

    /** Whether a committed metadata change has not reached this broker's partitions yet. */
    default boolean isApplyingMetadata() {
        return false;
    }

    /** Whether that change may make a replica on this broker, which does not lead, the leader. */
    default boolean mayLeadSoon(TopicPartition partition) {
        return false;
    }

    /**
     * The present metadata of the cluster, for callers that miss something in the metadata that
     * this broker has applied: completes once this broker has acted on everything that was
     * committed before the call, or after a bounded time with the metadata that it has. Never
     * fails.
     */
    CompletableFuture<MetadataImage> caughtUp();

    /** Creates a topic, or only checks the request when {@code validateOnly}. */
    CompletableFuture<TopicImage> create(NewTopic topic, boolean validateOnly);

    /** The topic, created with the defaults when it is missing and auto-creation is on. */
    CompletableFuture<TopicImage> ensureExists(String topic);

    /** Deletes a topic with all its records. */
    default CompletableFuture<Void> delete(String topic) {
        return delete(topic, TopicId.ZERO);
    }

    /**
     * The same, but fails with UNKNOWN_TOPIC_ID if the topic has another ID and this one is not
     * zero.
     */
    CompletableFuture<Void> delete(String topic, TopicId expectedId);

    /**
     * Raises the number of partitions to {@code total}.
     *
     * @param assignments broker ids for each new partition, the preferred leader first; empty to
     *     let the cluster choose
     */
    CompletableFuture<TopicImage> createPartitions(
            String topic, int total, List<List<Integer>> assignments, boolean validateOnly);

    /** Changes a topic's configuration. */
    CompletableFuture<TopicImage> alterConfigs(
            String topic, List<ConfigChange> changes, boolean validateOnly);

    /** Replaces a topic's configuration (Kafka's old AlterConfigs). */
    CompletableFuture<TopicImage> replaceConfigs(
            String topic, java.util.Map<String, String> configs, boolean validateOnly);

    /**
     * Makes a change unless it would take memory that is reserved for other users.
     *
     * @param wanted the topic's partitions after the change (0 for no change), and the configs that
     *     it sets
     */
    default CompletableFuture<TopicImage> withinPart(
            String principal, NewTopic wanted, Supplier<CompletableFuture<TopicImage>> change) {
        return change.get();
    }

    /** The changes as a client may make them; edges change topics only through this. */
    default TopicChanges by(Caller caller) {
        return new TopicChanges(this, caller);
    }
}
