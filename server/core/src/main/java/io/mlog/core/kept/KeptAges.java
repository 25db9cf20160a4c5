package io.mlog.core.kept;

import io.mlog.core.metadata.image.KeptImage;
import io.mlog.model.TopicId;
import java.util.HashMap;
import java.util.Map;

/**
 * Measures with a monotonic clock how long each kept entry has had its present date. An entry
 * therefore expires even if a fast clock has dated it. One thread at a time.
 */
public final class KeptAges {
    private Map<TopicId, Seen> seen = Map.of();

    private record Seen(long sinceMs, long uptimeMs) {}

    /** Takes the present entries and graces. An ID has at most one of both. */
    public void note(KeptImage kept, long uptimeMs) {
        Map<TopicId, Seen> now = new HashMap<>();
        kept.topics().forEach((id, entry) -> now.put(id, seen(id, entry.sinceMs(), uptimeMs)));
        kept.graces().forEach((id, grace) -> now.put(id, seen(id, grace.sinceMs(), uptimeMs)));
        seen = now;
    }

    private Seen seen(TopicId id, long sinceMs, long uptimeMs) {
        Seen before = seen.get(id);
        return before != null && before.sinceMs == sinceMs ? before : new Seen(sinceMs, uptimeMs);
    }

    /** The age that a noted entry or grace has at least; 0 for an unknown one. */
    public long minAgeMs(TopicId id, long uptimeMs) {
        Seen first = seen.get(id);
        return first == null ? 0 : uptimeMs - first.uptimeMs;
    }
}
