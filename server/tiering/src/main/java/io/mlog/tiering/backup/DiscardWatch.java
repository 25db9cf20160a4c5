package io.mlog.tiering.backup;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.tiering.StoredTopics;
import io.mlog.model.TopicId;
import java.util.Set;

/**
 * Decides when the controller tries to carry out the discards in the store: at once for a new
 * discard, and then at growing intervals. Owned by the timer's thread.
 */
public final class DiscardWatch {
    public static final long TICK_MS = 200;

    private static final long MAX_RETRY_MS = 60_000;

    private Set<TopicId> seen = Set.of();
    private long retryMs;
    private long dueMs;

    /** Whether an attempt is due. The caller then makes it. */
    public boolean isDue(MetadataImage image, long nowMs) {
        Set<TopicId> pending = StoredTopics.awaitingErasure(image);
        boolean added = !seen.containsAll(pending);
        seen = pending;
        if (pending.isEmpty() || (!added && nowMs < dueMs)) {
            return false;
        }
        retryMs = added ? TICK_MS : Math.min(2 * retryMs, MAX_RETRY_MS);
        dueMs = nowMs + retryMs;
        return true;
    }
}
