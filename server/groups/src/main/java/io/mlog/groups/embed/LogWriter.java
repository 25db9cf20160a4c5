package io.mlog.groups.embed;

import io.mlog.groups.CoordinatorLogs;
import io.mlog.groups.embed.LoadEpochs.Tenure;
import io.mlog.groups.memory.GroupMemory;
import io.mlog.groups.memory.PartitionLedger;
import io.mlog.model.MlogException;
import io.mlog.services.CoordinatorLog;
import io.mlog.services.ProduceCommand;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.jspecify.annotations.Nullable;

/**
 * Writes a coordinator's records, only under the leader epoch in which its state was loaded ({@link
 * LoadEpochs}). The batches are appended without a copy: the log sets offsets and leader epoch in
 * place. Called by the coordinator's threads, one for a partition at a time.
 */
final class LogWriter implements PartitionWriter {
    /**
     * From these versions on a commit of offsets adds its partition to the transaction, and a
     * marker raises the epoch.
     */
    private static final int FIRST_COMMIT_THAT_ADDS = 5;

    private static final short FIRST_MARKER_THAT_RAISES = 2;

    private final CoordinatorLogs logs;
    private final LoadEpochs tenures;
    private final RecordObserver passing;
    private final GroupMemory memory;
    private final GroupCoordinatorRecordSerde serde = new GroupCoordinatorRecordSerde();
    private final Map<Listener, CoordinatorLog.Registration> listening = new ConcurrentHashMap<>();
    private final Map<Integer, LogConfig> configs = new ConcurrentHashMap<>();

    LogWriter(
            CoordinatorLogs logs, LoadEpochs tenures, RecordObserver passing, GroupMemory memory) {
        this.memory = memory;
        this.logs = logs;
        this.tenures = tenures;
        this.passing = passing;
    }

    /**
     * The log reports the high watermark at once: a coordinator that has loaded records above it
     * would otherwise wait for its next move, which may never happen.
     */
    @Override
    public void registerListener(TopicPartition partition, Listener listener) {
        Tenure tenure = tenure(partition);
        listening.put(
                listener,
                log(partition)
                        .onHighWatermark(
                                tenure.epoch(),
                                offset ->
                                        listener.onHighWatermarkUpdated(
                                                partition, tenure.log().highWatermark(offset))));
    }

    @Override
    public void deregisterListener(TopicPartition partition, Listener listener) {
        CoordinatorLog.Registration registration = listening.remove(listener);
        if (registration != null) {
            registration.close();
        }
    }

    /** Only its size limit is read. */
    @Override
    public LogConfig config(TopicPartition partition) {
        return configs.computeIfAbsent(
                log(partition).maxBatchBytes(),
                bytes -> new LogConfig(Map.of("max.message.bytes", bytes)));
    }

    @Override
    public long append(
            TopicPartition partition,
            VerificationGuard guard,
            MemoryRecords records,
            short transactionVersion) {
        long end;
        try {
            Tenure tenure = tenure(partition);
            end =
                    tenure.log()
                            .append(
                                    log(partition),
                                    tenure.epoch(),
                                    records.buffer().duplicate(),
                                    transactionVersion >= FIRST_MARKER_THAT_RAISES);
        } catch (MlogException e) {
            throw KafkaErrors.of(e);
        }
        show(partition.partition(), records);
        return end;
    }

    private void show(int partition, MemoryRecords records) {
        PartitionLedger ledger = memory.find(partition);
        for (MutableRecordBatch batch : records.batches()) {
            for (Record record : batch) {
                if (batch.isControlBatch()) {
                    boolean commit =
                            ControlRecordType.parse(record.key()) == ControlRecordType.COMMIT;
                    if (ledger != null) {
                        ledger.endTransaction(batch.producerId(), commit);
                    }
                    passing.ended(partition, batch.producerId(), record.timestamp(), commit);
                } else {
                    show(partition, ledger, batch, record);
                }
            }
        }
        passing.batchEnds(partition);
    }

    private void show(
            int partition,
            @Nullable PartitionLedger ledger,
            MutableRecordBatch batch,
            Record record) {
        CoordinatorRecord decoded = serde.deserialize(record.key(), record.value());
        if (ledger != null) {
            ledger.apply(
                    record.offset(),
                    record.timestamp(),
                    batch.producerId(),
                    decoded,
                    record.valueSize());
        }
        if (batch.isTransactional()) {
            passing.staged(partition, batch.producerId(), decoded);
        } else {
            passing.written(partition, record.timestamp(), decoded);
        }
    }

    private CoordinatorLog log(TopicPartition partition) {
        return logs.log(partition.partition())
                .orElseThrow(
                        () -> KafkaErrors.notLeader(partition + " has no replica on this broker"));
    }

    private Tenure tenure(TopicPartition partition) {
        Tenure tenure = tenures.present(partition.partition());
        if (tenure == null) {
            throw KafkaErrors.notLeader("this broker no longer leads " + partition);
        }
        return tenure;
    }

    /** The log keeps the guard itself, and looks at it in {@link #append}. */
    @Override
    public CompletableFuture<VerificationGuard> maybeStartTransactionVerification(
            TopicPartition partition,
            String transactionalId,
            long producerId,
            short producerEpoch,
            int apiVersion) {
        ProduceCommand.InTransaction transaction =
                new ProduceCommand.InTransaction(
                        transactionalId, apiVersion >= FIRST_COMMIT_THAT_ADDS);
        return CompletableFuture.completedFuture(partition)
                .thenCompose(named -> log(named).enlist(transaction, producerId, producerEpoch))
                .thenApply(enlisted -> VerificationGuard.SENTINEL)
                .exceptionallyCompose(failure ->
                        CompletableFuture.failedFuture(
                                MlogException.causeOf(failure) instanceof MlogException refusal
                                        ? KafkaErrors.of(refusal)
                                        : failure));
    }

    /** The offsets topic is compacted; only the state coordinator of share groups calls this. */
    @Override
    public CompletableFuture<Void> deleteRecords(TopicPartition partition, long beforeOffset) {
        return CompletableFuture.failedFuture(
                new UnsupportedVersionException("the offsets topic cannot be truncated"));
    }
}
