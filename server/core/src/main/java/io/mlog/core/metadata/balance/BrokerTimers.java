package io.mlog.core.metadata.balance;

import io.mlog.core.metadata.image.BalanceProgress;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * How long brokers have been offline or unchanged, as one controller has seen it. A new controller
 * starts with new timers, so it can only act later than its predecessor would have.
 */
final class BrokerTimers {
    private final Map<Integer, Long> offlineSinceMs = new HashMap<>();
    private Map<Integer, BrokerImage> brokers;
    private OptionalLong changedMs;

    /** Work that the previous controller has begun continues without another wait. */
    BrokerTimers(MetadataImage image, long nowMs) {
        brokers = image.brokers();
        changedMs =
                image.balance().progress().equals(BalanceProgress.NONE)
                        ? OptionalLong.of(nowMs)
                        : OptionalLong.empty();
    }

    void observe(MetadataImage image, long nowMs) {
        if (!image.brokers().equals(brokers)) {
            brokers = image.brokers();
            changedMs = OptionalLong.of(nowMs);
            offlineSinceMs.keySet().retainAll(brokers.keySet());
        }
        for (BrokerImage broker : brokers.values()) {
            if (broker.active()) {
                offlineSinceMs.remove(broker.id());
            } else {
                offlineSinceMs.putIfAbsent(broker.id(), nowMs);
            }
        }
    }

    /** The brokers that have been offline for at least {@code offlineMs}. */
    Set<Integer> offlineFor(long offlineMs, long nowMs) {
        Set<Integer> offline = new HashSet<>();
        offlineSinceMs.forEach((broker, sinceMs) -> {
            if (nowMs - sinceMs >= offlineMs) {
                offline.add(broker);
            }
        });
        return offline;
    }

    /** Whether no broker has joined, restarted, failed or left for {@code settleMs}. */
    boolean areSettled(long settleMs, long nowMs) {
        return changedMs.isEmpty() || nowMs - changedMs.getAsLong() >= settleMs;
    }
}
