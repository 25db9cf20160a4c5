package io.mlog.partitions;

import io.mlog.model.Elapsed;
import io.mlog.storage.file.Damage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Counts how often repairs have rewritten each segment of a log, and decides when the next repair
 * must wait because the earlier ones did not last. Immutable; all times are monotonic.
 *
 * @param segments by the path of the segment's file
 */
record RepairRelapses(Map<String, Rewrites> segments) {
    static final RepairRelapses NONE = new RepairRelapses(Map.of());

    /** A segment is rewritten this often without a pause. */
    private static final int FREE_REWRITES = 3;

    private static final long FIRST_PAUSE_MS = 60_000;
    private static final int MAX_DOUBLINGS = 5;

    /** A rewrite has lasted if no other follows within this time, which exceeds every pause. */
    private static final long LASTED_MS = 3_600_000;

    record Rewrites(int count, long lastMs) {
        long pauseMs() {
            return count < FREE_REWRITES
                    ? 0
                    : FIRST_PAUSE_MS << Math.min(count - FREE_REWRITES, MAX_DOUBLINGS);
        }
    }

    RepairRelapses afterRewriting(List<String> files, long nowMs) {
        Map<String, Rewrites> next = new HashMap<>(segments);
        next.values().removeIf(each -> nowMs - each.lastMs >= LASTED_MS);
        for (String file : files) {
            Rewrites before = next.get(file);
            next.put(file, new Rewrites(before == null ? 1 : before.count + 1, nowMs));
        }
        return new RepairRelapses(Map.copyOf(next));
    }

    /** Why these corruptions must not be repaired yet; empty if the repair may run. */
    Optional<String> reasonToWait(List<Damage> corruptions, long nowMs) {
        for (Damage corruption : corruptions) {
            Rewrites rewrites = segments.get(corruption.file());
            if (rewrites != null && nowMs - rewrites.lastMs < rewrites.pauseMs()) {
                return Optional.of(
                        "The repair does not last: %s was rewritten %d times and has failed again, so the broker now waits %s between repairs. Replace the disk"
                                .formatted(
                                        corruption.file(),
                                        rewrites.count,
                                        Elapsed.of(rewrites.pauseMs())));
            }
        }
        return Optional.empty();
    }
}
