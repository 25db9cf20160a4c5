package io.mlog.groups.embed;

import io.mlog.groups.CoordinatorLogs;
import io.mlog.groups.OffsetsTopic;
import io.mlog.groups.embed.LoadEpochs.Tenure;
import io.mlog.groups.memory.GroupMemory;
import io.mlog.groups.memory.PartitionLedger;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.services.CoordinatorLog;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;

/**
 * Deletes a group that did not fit into memory, by writing the tombstones that the coordinator
 * would write. Runs on the loader's thread, so no load reads the log meanwhile.
 */
final class UnloadedDeletion {
    /** More than a record takes besides its key. */
    private static final int RECORD_OVERHEAD_BYTES = 32;

    private final CoordinatorLogs logs;
    private final LoadEpochs tenures;
    private final GroupMemory memory;
    private final Time time;
    private final GroupCoordinatorRecordSerde serde = new GroupCoordinatorRecordSerde();

    UnloadedDeletion(CoordinatorLogs logs, LoadEpochs tenures, GroupMemory memory, Time time) {
        this.logs = logs;
        this.tenures = tenures;
        this.memory = memory;
        this.time = time;
    }

    /** Completes when the tombstones are committed; throws Kafka's exceptions. */
    CompletableFuture<Void> delete(String group) {
        int partition = OffsetsTopic.partitionFor(group);
        // The tenure first: a load that begins in between removes the ledger.
        Tenure tenure = tenures.present(partition);
        PartitionLedger ledger = memory.ledgerOf(group);
        CoordinatorLog log = logs.log(partition).orElse(null);
        if (tenure == null || log == null) {
            throw Errors.NOT_COORDINATOR.exception();
        }
        if (!ledger.isUnloaded(group)) {
            throw (ledger.exists(group)
                            ? Errors.COORDINATOR_LOAD_IN_PROGRESS
                            : Errors.GROUP_ID_NOT_FOUND)
                    .exception();
        }
        CompletableFuture<Void> committed = CompletableFuture.completedFuture(null);
        Deque<ApiMessage> keys = new ArrayDeque<>(ledger.keys(group));
        while (!keys.isEmpty()) {
            committed = appendBatch(log, tenure, ledger, keys);
        }
        return committed;
    }

    /** Appends tombstones for as many of the first keys as fit into a batch, and removes those. */
    private CompletableFuture<Void> appendBatch(
            CoordinatorLog log, Tenure tenure, PartitionLedger ledger, Deque<ApiMessage> keys) {
        long nowMs = time.milliseconds();
        List<CoordinatorRecord> tombstones = new ArrayList<>();
        List<SimpleRecord> encoded = new ArrayList<>();
        int bytes = 0;
        while (!keys.isEmpty() && bytes < log.maxBatchBytes() / 2) {
            tombstones.add(CoordinatorRecord.tombstone(keys.removeFirst()));
            byte[] key = serde.serializeKey(tombstones.getLast());
            encoded.add(new SimpleRecord(nowMs, key, null));
            bytes += key.length + RECORD_OVERHEAD_BYTES;
        }
        MemoryRecords batch =
                MemoryRecords.withRecords(Compression.NONE, encoded.toArray(SimpleRecord[]::new));
        CompletableFuture<Void> committed;
        try {
            committed = tenure.log().insert(log, tenure.epoch(), batch.buffer(), encoded.size());
        } catch (MlogException e) {
            throw (e.code() == ErrorCode.NOT_LEADER
                            ? Errors.NOT_COORDINATOR
                            : Errors.COORDINATOR_NOT_AVAILABLE)
                    .exception(e.reason());
        }
        tombstones.forEach(each -> ledger.apply(0, nowMs, PartitionLedger.NO_TRANSACTION, each, 0));
        return committed;
    }
}
