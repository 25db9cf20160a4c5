package io.mlog.groups.embed;

import io.mlog.groups.CoordinatorLogs;
import io.mlog.groups.OffsetsTopic;
import io.mlog.groups.memory.GroupMemory;
import io.mlog.groups.memory.PartitionLedger;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.services.coordinator.CoordinatorLog;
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
import org.apache.kafka.coordinator.group.generated.ShareGroupStatePartitionMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupStatePartitionMetadataValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupStatePartitionMetadataValue.TopicInfo;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/**
 * Deletes a group that did not fit into memory, by writing the tombstones that the coordinator
 * would write. Runs on the loader's thread, so no load reads the log meanwhile.
 */
final class UnloadedDeletion {
    /** More than a record takes besides its key. */
    private static final int RECORD_OVERHEAD_BYTES = 32;

    private final CoordinatorLogs logs;
    private final LogLoader loader;
    private final GroupMemory memory;
    private final Time time;
    private final GroupCoordinatorRecordSerde serde = new GroupCoordinatorRecordSerde();

    UnloadedDeletion(CoordinatorLogs logs, LogLoader loader, GroupMemory memory, Time time) {
        this.logs = logs;
        this.loader = loader;
        this.memory = memory;
        this.time = time;
    }

    /** Completes when the tombstones are committed; throws Kafka's exceptions. */
    CompletableFuture<Void> delete(String group) {
        Target target = targetOf(group);
        CompletableFuture<Void> committed = CompletableFuture.completedFuture(null);
        Deque<ApiMessage> keys = new ArrayDeque<>(target.ledger.keys(group));
        while (!keys.isEmpty()) {
            committed = append(target, takeBatch(keys, target.log.maxBatchBytes()));
        }
        return committed;
    }

    /** Lists all topics of a share group as being deleted; otherwise like {@link #delete}. */
    CompletableFuture<Void> markStateDeleting(String group) {
        Target target = targetOf(group);
        ShareGroupStatePartitionMetadataValue value = new ShareGroupStatePartitionMetadataValue();
        target.ledger
                .sharePartitions(group)
                .topics()
                .forEach((id, name) ->
                        value.deletingTopics()
                                .add(new TopicInfo().setTopicId(id).setTopicName(name)));
        return append(
                target,
                List.of(
                        CoordinatorRecord.record(
                                new ShareGroupStatePartitionMetadataKey().setGroupId(group),
                                new ApiMessageAndVersion(value, (short) 0))));
    }

    private record Target(CoordinatorLog log, CoordinatorLoad load, PartitionLedger ledger) {}

    private Target targetOf(String group) {
        int partition = OffsetsTopic.partitionFor(group);
        // Get the load first: a newer one that begins in between removes the ledger.
        CoordinatorLoad load = loader.current(partition);
        PartitionLedger ledger = memory.ledgerOf(group);
        CoordinatorLog log = logs.log(partition).orElse(null);
        if (load == null || log == null) {
            throw Errors.NOT_COORDINATOR.exception();
        }
        if (!ledger.isUnloaded(group)) {
            throw (ledger.exists(group)
                            ? Errors.COORDINATOR_LOAD_IN_PROGRESS
                            : Errors.GROUP_ID_NOT_FOUND)
                    .exception();
        }
        return new Target(log, load, ledger);
    }

    /** Removes as many of the first keys as fit into a batch, and returns their tombstones. */
    private List<CoordinatorRecord> takeBatch(Deque<ApiMessage> keys, int maxBatchBytes) {
        List<CoordinatorRecord> tombstones = new ArrayList<>();
        int bytes = 0;
        while (!keys.isEmpty() && bytes < maxBatchBytes / 2) {
            tombstones.add(CoordinatorRecord.tombstone(keys.removeFirst()));
            bytes += serde.serializeKey(tombstones.getLast()).length + RECORD_OVERHEAD_BYTES;
        }
        return tombstones;
    }

    private CompletableFuture<Void> append(Target to, List<CoordinatorRecord> records) {
        long nowMs = time.milliseconds();
        SimpleRecord[] encoded =
                records.stream()
                        .map(each ->
                                new SimpleRecord(
                                        nowMs,
                                        serde.serializeKey(each),
                                        serde.serializeValue(each)))
                        .toArray(SimpleRecord[]::new);
        MemoryRecords batch = MemoryRecords.withRecords(Compression.NONE, encoded);
        CompletableFuture<Void> committed;
        try {
            committed =
                    to.load.log().insert(to.log, to.load.epoch(), batch.buffer(), encoded.length);
        } catch (MlogException e) {
            throw (e.code() == ErrorCode.NOT_LEADER
                            ? Errors.NOT_COORDINATOR
                            : Errors.COORDINATOR_NOT_AVAILABLE)
                    .exception(e.reason());
        }
        records.forEach(each -> to.ledger.apply(0, nowMs, PartitionLedger.NO_TRANSACTION, each, 0));
        return committed;
    }
}
