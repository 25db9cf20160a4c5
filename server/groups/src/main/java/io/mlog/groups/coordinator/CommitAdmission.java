package io.mlog.groups.coordinator;

import io.mlog.groups.memory.Growth;
import io.mlog.groups.memory.HeapCosts;
import io.mlog.groups.memory.PartitionLedger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Admits the offsets of one commit. Offsets that exist are accepted even when the new ones in the
 * same request are rejected. One thread, one use.
 */
final class CommitAdmission {
    /** Java and librdkafka clients pass this error to the application and do not retry. */
    static final Errors REJECTED = Errors.INVALID_COMMIT_OFFSET_SIZE;

    /** Metadata up to this size is a normal commit, like the timestamps of Kafka Streams. */
    private static final int SHORT_METADATA_BYTES = 256;

    private final GroupAdmission admission;
    private final PartitionLedger ledger;
    private final String principal;
    private final String group;
    private final boolean transactional;
    private final int maxMetadataLength;
    private final List<Runnable> reservations = new ArrayList<>();
    private @Nullable String rejection;

    /** One offset of the request. */
    record Offset(String topic, int partition, @Nullable String metadata) {}

    /** Throws as {@link GroupAdmission#ledgerOf} does. */
    CommitAdmission(
            GroupAdmission admission,
            String principal,
            String group,
            boolean transactional,
            int maxMetadataLength) {
        this.admission = admission;
        this.ledger = admission.ledgerOf(group);
        this.principal = principal;
        this.group = group;
        this.transactional = transactional;
        this.maxMetadataLength = maxMetadataLength;
    }

    /** Reserves memory; returns the error of each offset that must not reach the coordinator. */
    Map<Offset, Errors> admit(List<Offset> offsets) {
        Map<Offset, Errors> errors = new HashMap<>();
        List<Offset> growing = new ArrayList<>();
        List<Offset> continuing = new ArrayList<>();
        Set<String> newTopics = new HashSet<>();
        long growingBytes = 0;
        long continuingBytes = 0;
        synchronized (ledger) {
            boolean exists = ledger.exists(group);
            for (Offset offset : offsets) {
                if (offset.metadata != null && offset.metadata.length() > maxMetadataLength) {
                    // The coordinator would create the group before it rejects the offset.
                    errors.put(offset, Errors.OFFSET_METADATA_TOO_LARGE);
                    continue;
                }
                long before = ledger.metadataBytes(group, offset.topic, offset.partition);
                long metadata = HeapCosts.metadata(offset.metadata);
                long bytes = bytes(offset, before, metadata);
                if (before < 0 || metadata > Math.max(before, SHORT_METADATA_BYTES)) {
                    growing.add(offset);
                    growingBytes += bytes;
                    if (!ledger.hasTopic(group, offset.topic) && newTopics.add(offset.topic)) {
                        growingBytes += HeapCosts.topic(offset.topic);
                    }
                } else if (bytes > 0) {
                    continuing.add(offset);
                    continuingBytes += bytes;
                }
            }
            reserve(Growth.EXISTING_OFFSET, continuingBytes, continuing, errors);
            reserve(
                    exists ? Growth.LARGER_GROUP : Growth.NEW_GROUP,
                    growingBytes + (exists ? 0 : HeapCosts.group(group)),
                    growing,
                    errors);
        }
        return errors;
    }

    private long bytes(Offset offset, long before, long metadata) {
        if (transactional) {
            return HeapCosts.pendingOffset(group, offset.topic, metadata);
        }
        return before < 0 ? HeapCosts.OFFSET + metadata : metadata - before;
    }

    private void reserve(
            Growth growth, long bytes, List<Offset> offsets, Map<Offset, Errors> errors) {
        if (offsets.isEmpty()) {
            return;
        }
        Runnable release = ledger.reserve(principal, group, growth, bytes);
        if (release != null) {
            reservations.add(release);
            return;
        }
        // The reserve for existing offsets is free again when other transactions have ended.
        boolean temporary = transactional && growth == Growth.EXISTING_OFFSET;
        offsets.forEach(offset ->
                errors.put(offset, temporary ? Errors.COORDINATOR_LOAD_IN_PROGRESS : REJECTED));
        rejection =
                admission.reject(
                        ledger, principal, group, growth, "a new or larger offset of group");
    }

    /** Why offsets were rejected; null when all fitted. */
    @Nullable String rejection() {
        return rejection;
    }

    /** Sends the admitted offsets to the coordinator, and releases their reservation afterwards. */
    <R> CompletableFuture<R> send(Supplier<CompletableFuture<R>> request) {
        return reservations.isEmpty()
                ? request.get()
                : GroupAdmission.holding(() -> reservations.forEach(Runnable::run), request);
    }
}
