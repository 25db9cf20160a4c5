package io.mlog.core.kept;

import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.model.TopicId;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Measures with a monotonic clock how long each kept entry has had its present date. An entry
 * therefore expires even if a fast clock has dated it. One thread at a time.
 */
public final class KeptAges {
    private Map<TopicId, Seen> seen = Map.of();

    private record Seen(long sinceMs, long uptimeMs) {}

    /** Takes the present entries. */
    public void note(Collection<KeptTopic> entries, long uptimeMs) {
        Map<TopicId, Seen> now = new HashMap<>();
        for (KeptTopic kept : entries) {
            Seen before = seen.get(kept.id());
            boolean same = before != null && before.sinceMs == kept.sinceMs();
            now.put(kept.id(), same ? before : new Seen(kept.sinceMs(), uptimeMs));
        }
        seen = now;
    }

    /** The age that the entry has at least; 0 for an unknown one. */
    public long minAgeMs(KeptTopic kept, long uptimeMs) {
        Seen first = seen.get(kept.id());
        return first == null || first.sinceMs != kept.sinceMs() ? 0 : uptimeMs - first.uptimeMs;
    }
}
