package io.mlog.systemtests.history;

import io.mlog.scale.Scale;
import io.mlog.systemtests.history.JobHistory.Copied;
import io.mlog.systemtests.history.Violation.Kind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A record of the compacted topic that a copy job writes along with its output.
 *
 * @param value null for a tombstone
 */
public record Update(String key, @Nullable Copied value) {
    private static final int NUMBERS_PER_KEY = Scale.of(10, 400);
    private static final int DELETE_EVERY = 7;

    /**
     * The update that accompanies a record of the output. Each key is written only for a short
     * time, so later writes do not hide a loss. Every second key is deleted much later.
     */
    public static Update of(Copied copied) {
        RecordId record = copied.record();
        long key = record.number() / NUMBERS_PER_KEY;
        return record.number() % DELETE_EVERY == 0
                ? new Update(record.writer() + "-" + key / 4 * 2, null)
                : new Update(record.writer() + "-" + key, copied);
    }

    /** An update of an old key, for a transaction that aborts. Compaction must ignore it. */
    public static Update toAbort(Copied copied) {
        RecordId record = copied.record();
        return new Update(record.writer() + "-" + record.number() / NUMBERS_PER_KEY / 3, copied);
    }

    /**
     * Checks that a compacted log is a subsequence of the committed updates, with the same latest
     * values.
     */
    public static Optional<Violation> compare(String name, List<Copied> output, List<Update> log) {
        Map<String, Copied> expected = new HashMap<>();
        int matched = 0;
        for (Copied copied : output) {
            Update update = of(copied);
            update.applyTo(expected);
            if (matched < log.size() && log.get(matched).equals(update)) {
                matched++;
            }
        }
        if (matched < log.size()) {
            return Optional.of(
                    new Violation(
                            Kind.MISCOMPACTED,
                            "%s has %s, which is uncommitted or out of order"
                                    .formatted(name, log.get(matched))));
        }
        Map<String, Copied> found = new HashMap<>();
        log.forEach(update -> update.applyTo(found));
        return Stream.concat(expected.keySet().stream(), found.keySet().stream())
                .filter(key -> !Objects.equals(expected.get(key), found.get(key)))
                .findFirst()
                .map(key ->
                        new Violation(
                                Kind.MISCOMPACTED,
                                "key %s of %s is %s instead of %s"
                                        .formatted(key, name, found.get(key), expected.get(key))));
    }

    private void applyTo(Map<String, Copied> table) {
        table.compute(key, (_, _) -> value);
    }
}
