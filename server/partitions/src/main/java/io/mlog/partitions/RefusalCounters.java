package io.mlog.partitions;

import io.mlog.model.ErrorCode;
import io.mlog.services.records.Refusals;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Counts a partition's refusals, and keeps the last one of each kind, for {@code mlog why}. It has
 * at most as many entries as there are error codes. Any thread.
 *
 * <p>Requests that went to the wrong broker are not kept: clients find leaders by them.
 */
final class RefusalCounters {
    private final Map<ErrorCode, Refusals> byCode = new TreeMap<>();

    synchronized void note(ErrorCode code, String message, long nowMs) {
        if (code != ErrorCode.NOT_LEADER && code != ErrorCode.NONE) {
            Refusals before = byCode.get(code);
            byCode.put(
                    code,
                    new Refusals(code, before == null ? 1 : before.count() + 1, nowMs, message));
        }
    }

    /** All kinds of refusals, the latest first. */
    synchronized List<Refusals> all() {
        Collection<Refusals> kinds = byCode.values();
        return kinds.isEmpty()
                ? List.of()
                : kinds.stream()
                        .sorted(Comparator.comparingLong(Refusals::lastMs).reversed())
                        .toList();
    }
}
