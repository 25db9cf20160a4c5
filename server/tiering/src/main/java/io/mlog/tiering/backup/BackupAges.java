package io.mlog.tiering.backup;

import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * The ages of a cluster's backups. The time in a backup's name may come from a wrong clock. A
 * backup was written between the last listing without it and the first with it, so these bound its
 * age. One thread at a time.
 */
final class BackupAges {
    private final InstantSource clock;
    private final LongSupplier monotonicMs;
    private final Map<Backup, Written> known = new HashMap<>();
    private OptionalLong listedMs = OptionalLong.empty();

    private record Written(OptionalLong afterMs, long beforeMs) {}

    BackupAges(InstantSource clock, LongSupplier monotonicMs) {
        this.clock = clock;
        this.monotonicMs = monotonicMs;
    }

    /** Takes a new listing. Returns the position of the last backup of that age, or -1. */
    int lastOlderThan(long ageMs, List<Backup> backups) {
        long nowMs = monotonicMs.getAsLong();
        known.keySet().retainAll(new HashSet<>(backups));
        int last = -1;
        for (int at = 0; at < backups.size(); at++) {
            Backup backup = backups.get(at);
            Written written = known.computeIfAbsent(backup, _ -> new Written(listedMs, nowMs));
            boolean certain = nowMs - written.beforeMs >= ageMs;
            boolean possible =
                    written.afterMs.isEmpty() || nowMs - written.afterMs.getAsLong() >= ageMs;
            if (certain || (possible && clock.millis() - backup.timeMs() >= ageMs)) {
                last = at;
            }
        }
        listedMs = OptionalLong.of(nowMs);
        return last;
    }
}
