package io.mlog.groups.embed;

import io.mlog.groups.OffsetsClock;
import io.mlog.groups.memory.GroupMemory;
import io.mlog.groups.memory.PartitionLedger;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.generated.GroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.jspecify.annotations.Nullable;

/**
 * Passes the records of groups to the memory ledgers and the observer.
 *
 * <p>A load normally reads a partition once, and counts it meanwhile. A partition that does not fit
 * into memory is read twice: first to count, then to replay the selected groups.
 */
final class GroupRecords implements CoordinatorRecords {
    private final RecordObserver observer;
    private final GroupMemory memory;
    private final KeptOffsets kept;
    private final Time time;
    private final OffsetsClock clock;
    private final GroupCoordinatorRecordSerde serde = new GroupCoordinatorRecordSerde();

    private enum Pass {
        ALL,
        COUNT,
        SELECTED
    }

    GroupRecords(
            RecordObserver observer,
            GroupMemory memory,
            KeptOffsets kept,
            Time time,
            OffsetsClock clock) {
        this.kept = kept;
        this.observer = observer;
        this.memory = memory;
        this.time = time;
        this.clock = clock;
    }

    @Override
    public Optional<Runnable> replay(CoordinatorLoad load) {
        int partition = load.partition();
        PartitionLedger ledger = memory.newLedger();
        KeptPartition keptState = kept.loading(load, ledger);
        Replay replay = new Replay(load, ledger, keptState.ledger());
        observer.loading(partition);
        if (memory.isOversized(partition)) {
            load.scan(batch -> replay.read(Pass.COUNT, batch));
            memory.select(partition, ledger);
            load.replay(batch -> replay.read(Pass.SELECTED, batch), () -> true);
        } else {
            long roomBytes = memory.roomBytes(partition);
            if (!load.replay(
                    batch -> replay.read(Pass.ALL, batch),
                    () -> ledger.totalBytes() <= roomBytes)) {
                memory.oversized(partition);
                return Optional.empty();
            }
        }
        return Optional.of(() -> {
            observer.loadingEnds(partition, load.epoch());
            kept.loaded(partition, keptState);
            memory.loaded(partition, ledger);
        });
    }

    @Override
    public void serving(int partition) {
        kept.serving(partition);
    }

    @Override
    public void unloaded(int partition, boolean loadFollows) {
        memory.leads(partition, loadFollows);
        kept.unloaded(partition);
    }

    /**
     * The records contain the time of a clock that may be slow, so their batch gets the later one.
     */
    @Override
    public void appending(MemoryRecords records) {
        OptionalLong laterMs = clock.laterMs();
        if (laterMs.isPresent()) {
            for (MutableRecordBatch batch : records.batches()) {
                batch.setMaxTimestamp(TimestampType.LOG_APPEND_TIME, laterMs.getAsLong());
            }
        }
    }

    @Override
    public void appended(CoordinatorLoad load, MemoryRecords records) {
        int partition = load.partition();
        PartitionLedger ledger = memory.find(partition);
        for (RecordBatch batch : records.batches()) {
            for (Record record : batch) {
                if (batch.isControlBatch()) {
                    boolean commit =
                            ControlRecordType.parse(record.key()) == ControlRecordType.COMMIT;
                    if (ledger != null) {
                        ledger.endTransaction(batch.producerId(), commit);
                    }
                    observer.ended(partition, batch.producerId(), record.timestamp(), commit);
                } else {
                    appended(partition, ledger, batch, record);
                }
            }
        }
        observer.batchEnds(partition);
    }

    private void appended(
            int partition, @Nullable PartitionLedger ledger, RecordBatch batch, Record record) {
        CoordinatorRecord decoded = serde.deserialize(record.key(), record.value());
        if (ledger != null) {
            ledger.apply(
                    record.offset(),
                    record.timestamp(),
                    batch.producerId(),
                    decoded,
                    record.valueSize());
        }
        kept.appended(partition, decoded);
        if (batch.isTransactional()) {
            observer.staged(partition, batch.producerId(), decoded);
        } else {
            observer.written(partition, record.timestamp(), decoded);
        }
    }

    /** The passes of one load. Owned by the loader's executor. */
    private final class Replay {
        private final CoordinatorLoad load;
        private final int partition;
        private final PartitionLedger ledger;
        private final KeptLedger keptLedger;
        private final Map<String, String> topicNames = new HashMap<>();
        private final Map<Uuid, Uuid> topicIds = new HashMap<>();

        Replay(CoordinatorLoad load, PartitionLedger ledger, KeptLedger keptLedger) {
            this.keptLedger = keptLedger;
            this.load = load;
            this.partition = load.partition();
            this.ledger = ledger;
        }

        void read(Pass pass, RecordBatch batch) {
            for (Record record : batch) {
                if (batch.isControlBatch()) {
                    readMarker(pass, batch, record);
                } else {
                    readRecord(pass, batch, record);
                }
            }
            if (pass != Pass.COUNT) {
                observer.batchEnds(partition);
            }
        }

        private void readMarker(Pass pass, RecordBatch batch, Record record) {
            ControlRecordType type = ControlRecordType.parse(record.key());
            if (type != ControlRecordType.COMMIT && type != ControlRecordType.ABORT) {
                return;
            }
            boolean commit = type == ControlRecordType.COMMIT;
            if (pass != Pass.SELECTED) {
                ledger.endTransaction(batch.producerId(), commit);
            }
            if (pass != Pass.COUNT) {
                load.playback()
                        .replayEndTransactionMarker(
                                batch.producerId(),
                                batch.producerEpoch(),
                                TransactionResult.forId(commit));
                observer.ended(partition, batch.producerId(), record.timestamp(), commit);
            }
        }

        private void readRecord(Pass pass, RecordBatch batch, Record record) {
            KeptRecord keptRecord = KeptRecord.read(record);
            if (keptRecord != null) {
                if (pass != Pass.COUNT) {
                    keptLedger.apply(keptRecord);
                }
                return;
            }
            CoordinatorRecord decoded = load.decode(serde, record);
            if (decoded == null) {
                return;
            }
            deduplicate(decoded);
            if (batch.timestampType() == TimestampType.LOG_APPEND_TIME && decoded.value() != null) {
                redate(
                        decoded.value().message(),
                        Math.min(batch.maxTimestamp(), time.milliseconds()));
            }
            if (pass != Pass.SELECTED) {
                ledger.apply(
                        record.offset(),
                        record.timestamp(),
                        batch.producerId(),
                        decoded,
                        record.valueSize());
            }
            if (pass == Pass.COUNT
                    || (pass == Pass.SELECTED
                            && !ledger.isSelected(record.offset(), decoded.key()))) {
                return;
            }
            load.playback()
                    .replay(record.offset(), batch.producerId(), batch.producerEpoch(), decoded);
            keptLedger.note(decoded);
            if (batch.isTransactional()) {
                observer.staged(partition, batch.producerId(), decoded);
            } else {
                observer.loaded(partition, record.timestamp(), decoded);
            }
        }

        /**
         * Offsets age from their commit or, in a classic group, from the time when it became empty.
         */
        private static void redate(ApiMessage value, long laterMs) {
            if (value instanceof OffsetCommitValue offset) {
                offset.setCommitTimestamp(Math.max(offset.commitTimestamp(), laterMs));
            } else if (value instanceof GroupMetadataValue group
                    && group.currentStateTimestamp() >= 0) {
                group.setCurrentStateTimestamp(Math.max(group.currentStateTimestamp(), laterMs));
            }
        }

        /** Equal topic names and IDs share an object, which saves a third of an offset's heap. */
        private void deduplicate(CoordinatorRecord record) {
            if (record.key() instanceof OffsetCommitKey key
                    && record.value() != null
                    && record.value().message() instanceof OffsetCommitValue value) {
                key.setTopic(topicNames.computeIfAbsent(key.topic(), name -> name));
                if (value.topicId().equals(Uuid.ZERO_UUID)) {
                    // Otherwise the offset would also match an earlier topic with this name.
                    value.setTopicId(kept.topicId(key.topic()));
                }
                value.setTopicId(topicIds.computeIfAbsent(value.topicId(), id -> id));
                if (value.metadata().isEmpty()) {
                    value.setMetadata("");
                }
            }
        }
    }
}
