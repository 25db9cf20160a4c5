package io.mlog.shares.state;

import io.mlog.groups.embed.KafkaErrors;
import io.mlog.groups.embed.LoadEpochs;
import io.mlog.model.MlogException;
import io.mlog.services.CoordinatorLog;
import io.mlog.shares.cluster.StateLogs;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter;
import org.apache.kafka.coordinator.share.ShareCoordinatorRecordSerde;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.VerificationGuard;

/**
 * Appends the share coordinator's records, only in the leader epoch in which its state was loaded.
 * Called by the coordinator's thread.
 */
final class StateLogWriter implements PartitionWriter {
    private final StateLogs logs;
    private final LoadEpochs loads;
    private final StateLedger ledger;
    private final ShareCoordinatorRecordSerde serde = new ShareCoordinatorRecordSerde();
    private final Map<Listener, CoordinatorLog.Registration> listeners = new ConcurrentHashMap<>();
    private final Map<Integer, LogConfig> configs = new ConcurrentHashMap<>();

    StateLogWriter(StateLogs logs, LoadEpochs loads, StateLedger ledger) {
        this.logs = logs;
        this.loads = loads;
        this.ledger = ledger;
    }

    @Override
    public void registerListener(TopicPartition partition, Listener listener) {
        listeners.put(
                listener,
                log(partition)
                        .onHighWatermark(
                                load(partition).epoch(),
                                offset -> listener.onHighWatermarkUpdated(partition, offset)));
    }

    @Override
    public void deregisterListener(TopicPartition partition, Listener listener) {
        CoordinatorLog.Registration registration = listeners.remove(listener);
        if (registration != null) {
            registration.close();
        }
    }

    /** The coordinator reads only the size limit. */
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
        LoadEpochs.Tenure load = load(partition);
        long endOffset;
        try {
            endOffset = log(partition).append(load.epoch(), records.buffer().duplicate());
        } catch (MlogException e) {
            throw KafkaErrors.of(e);
        }
        load.unlessSuperseded(() -> count(records));
        return endOffset;
    }

    private void count(MemoryRecords records) {
        for (Record record : records.records()) {
            CoordinatorRecord decoded = serde.deserialize(record.key(), record.value());
            ledger.apply(StateLedger.keyOf(decoded), decoded);
        }
    }

    @Override
    public CompletableFuture<Void> deleteRecords(TopicPartition partition, long beforeOffset) {
        return logs.deleteBefore(partition.partition(), beforeOffset).thenAccept(_ -> {});
    }

    @Override
    public CompletableFuture<VerificationGuard> maybeStartTransactionVerification(
            TopicPartition partition,
            String transactionalId,
            long producerId,
            short producerEpoch,
            int apiVersion) {
        return CompletableFuture.failedFuture(
                new UnsupportedVersionException("share groups do not use transactions"));
    }

    private CoordinatorLog log(TopicPartition partition) {
        return logs.log(partition.partition())
                .orElseThrow(
                        () -> KafkaErrors.notLeader(partition + " has no replica on this broker"));
    }

    private LoadEpochs.Tenure load(TopicPartition partition) {
        LoadEpochs.Tenure load = loads.present(partition.partition());
        if (load == null) {
            throw KafkaErrors.notLeader("this broker no longer leads " + partition);
        }
        return load;
    }
}
