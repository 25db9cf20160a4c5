package io.mlog.core.controller;

import io.mlog.core.metadata.image.BrokerImage;
import java.util.HashMap;
import java.util.Map;

/**
 * How often and when each broker incarnation was fenced. Every broker keeps this history, so that a
 * new controller has it too. Owned by the controller's thread.
 */
public final class FenceHistory {
    /** Earlier fences are forgotten after this long without another one. */
    static final long MEMORY_MS = 300_000;

    private final Map<Integer, Fences> fences = new HashMap<>();
    private Map<Integer, BrokerImage> brokers = Map.of();
    private long lastIndex;

    private record Fences(int count, long lastMs) {}

    public FenceHistory() {}

    /** Takes the brokers at an index of the metadata log, unless a later index is known. */
    public void update(long index, Map<Integer, BrokerImage> next, long nowMs) {
        if (index < lastIndex) {
            return;
        }
        lastIndex = index;
        for (BrokerImage before : brokers.values()) {
            BrokerImage after = next.get(before.id());
            if (after == null || after.bootEpoch() != before.bootEpoch()) {
                fences.remove(before.id());
            } else if (after.fenced() && !before.fenced()) {
                fences.put(after.id(), new Fences(recentFences(after.id(), nowMs) + 1, nowMs));
            }
        }
        brokers = next;
    }

    int recentFences(int brokerId, long nowMs) {
        Fences known = fences.get(brokerId);
        return known == null || nowMs - known.lastMs() >= MEMORY_MS ? 0 : known.count();
    }

    /** Whether any broker was fenced after that time, and has not returned. */
    boolean anyFencedSince(long sinceMs) {
        return brokers.values().stream()
                .filter(BrokerImage::fenced)
                .map(broker -> fences.get(broker.id()))
                .anyMatch(known -> known != null && known.lastMs() > sinceMs);
    }
}
