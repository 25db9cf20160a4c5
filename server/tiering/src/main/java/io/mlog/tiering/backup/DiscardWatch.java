package io.mlog.tiering.backup;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.tiering.StoredTopics;
import io.mlog.model.TopicId;
import io.mlog.services.runtime.Retry;
import java.util.Set;

/**
 * Decides when the controller tries to carry out the discards in the store: at once for a new
 * discard, and then at growing intervals. Owned by the timer's thread.
 */
public final class DiscardWatch {
    public static final long TICK_MS = 200;

    private static final Retry RETRY = new Retry(TICK_MS, 60_000);

    private Set<TopicId> seen = Set.of();
    private int attempts;
    private long dueMs;

    /** Whether an attempt is due. The caller then makes it. */
    public boolean isDue(MetadataImage image, long nowMs) {
        Set<TopicId> pending = StoredTopics.awaitingErasure(image);
        boolean added = !seen.containsAll(pending);
        seen = pending;
        if (pending.isEmpty() || (!added && nowMs < dueMs)) {
            return false;
        }
        attempts = added ? 1 : attempts + 1;
        dueMs = nowMs + RETRY.delayMs(attempts);
        return true;
    }
}
