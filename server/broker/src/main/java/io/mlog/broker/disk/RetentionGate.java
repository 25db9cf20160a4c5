package io.mlog.broker.disk;

import io.mlog.broker.topics.MetadataTopics;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.TopicId;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Delays a shortened retention on leaders until the other brokers have its metadata. A follower
 * takes over its leader's log start offset, and keeps the removed segments only if it knows the
 * retention entry (decision 52). Owned by the housekeeper's thread, which it never blocks.
 */
final class RetentionGate {
    /** A broker that does not respond delays retention by no more than this. */
    private static final int WAIT_MS = 10_000;

    private final Supplier<MetadataImage> metadata;
    private final MetadataTopics.Others others;

    /** The metadata index up to which no broker is awaited any more. */
    private long confirmedIndex;

    /** Completes with the next value of {@link #confirmedIndex}. */
    private CompletableFuture<Long> confirmation = CompletableFuture.completedFuture(0L);

    private boolean delayed;

    RetentionGate(Supplier<MetadataImage> metadata, MetadataTopics.Others others) {
        this.metadata = metadata;
        this.others = others;
    }

    /** Whether a leader may apply the retention that it has read from the topic's configs. */
    boolean permits(TopicId topic) {
        MetadataImage image = metadata.get();
        long index = image.kept().retentionOf(topic).map(KeptTopic::index).orElse(0L);
        if (confirmation.isDone() && index > confirmation.join()) {
            confirmedIndex = confirmation.join();
            long applied = image.appliedIndex();
            confirmation = others.actedOn(applied, WAIT_MS).thenApply(_ -> applied);
        }
        boolean permitted = index <= confirmation.getNow(confirmedIndex);
        delayed |= !permitted;
        return permitted;
    }

    /** Returns true once when a delayed retention should be tried again. */
    boolean takeRetry() {
        boolean retry = delayed && confirmation.isDone();
        delayed &= !retry;
        return retry;
    }
}
