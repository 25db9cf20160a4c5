package io.mlog.groups.coordinator;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;

/**
 * The commits of open transactions in one partition of the offsets topic: no more than the
 * coordinator itself keeps. As there, of two commits the later in the log counts, whichever
 * transaction ends first. One thread at a time.
 */
final class StagedOffsets {
    private record Staged(long order, CoordinatorRecord record) {}

    private final Map<Long, Map<ApiMessage, Staged>> byProducer = new HashMap<>();
    private long order;

    void add(long producerId, CoordinatorRecord record) {
        byProducer
                .computeIfAbsent(producerId, _ -> new LinkedHashMap<>())
                .put(record.key(), new Staged(order++, record));
    }

    /** A record outside of transactions has that key. */
    void replaced(ApiMessage key) {
        dropBefore(order, key);
    }

    /** Forgets the transaction, and returns its records that count from now on. */
    List<CoordinatorRecord> end(long producerId, boolean commit) {
        Map<ApiMessage, Staged> own = byProducer.remove(producerId);
        if (own == null || !commit) {
            return List.of();
        }
        own.forEach((key, staged) -> dropBefore(staged.order, key));
        return own.values().stream().map(Staged::record).toList();
    }

    private void dropBefore(long later, ApiMessage key) {
        for (Map<ApiMessage, Staged> open : byProducer.values()) {
            open.computeIfPresent(key, (_, staged) -> staged.order < later ? null : staged);
        }
    }
}
