package io.mlog.groups.embed;

import io.mlog.groups.CoordinatorLogs;
import io.mlog.model.MlogException;
import io.mlog.services.coordinator.CoordinatorLog;
import io.mlog.services.records.ProduceCommand;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.VerificationGuard;

/**
 * Writes a coordinator's records, only under the leader epoch in which its state was loaded ({@link
 * CoordinatorLoad}). The batches are appended without a copy: the log sets offsets and leader epoch
 * in place. Called by the coordinator's threads, one for a partition at a time.
 */
final class LogWriter implements PartitionWriter {
    /**
     * From these versions on a commit of offsets adds its partition to the transaction, and a
     * marker raises the epoch.
     */
    private static final int FIRST_COMMIT_THAT_ADDS = 5;

    private static final short FIRST_MARKER_THAT_RAISES = 2;

    private final CoordinatorLogs logs;
    private final LogLoader loader;
    private final CoordinatorRecords accounting;
    private final Map<Listener, CoordinatorLog.Registration> listening = new ConcurrentHashMap<>();
    private final Map<Integer, LogConfig> configs = new ConcurrentHashMap<>();

    LogWriter(CoordinatorLogs logs, LogLoader loader, CoordinatorRecords accounting) {
        this.logs = logs;
        this.loader = loader;
        this.accounting = accounting;
    }

    @Override
    public void registerListener(TopicPartition partition, Listener listener) {
        CoordinatorLoad load = currentLoad(partition);
        listening.put(
                listener,
                log(partition)
                        .onHighWatermark(
                                load.epoch(),
                                offset ->
                                        report(
                                                listener,
                                                partition,
                                                load.log().highWatermark(offset))));
    }

    /** Runs on a thread of the log, such as the flusher, where an exception stops the broker. */
    private static void report(Listener listener, TopicPartition partition, long highWatermark) {
        try {
            listener.onHighWatermarkUpdated(partition, highWatermark);
        } catch (NotCoordinatorException stopping) {
            // Kafka closes its event queue before it removes its listeners.
        }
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
        CoordinatorLoad load = currentLoad(partition);
        accounting.appending(records);
        long end;
        try {
            end =
                    load.log()
                            .append(
                                    log(partition),
                                    load.epoch(),
                                    records.buffer().duplicate(),
                                    transactionVersion >= FIRST_MARKER_THAT_RAISES);
        } catch (MlogException e) {
            throw KafkaErrors.of(e);
        }
        accounting.appended(load, records);
        return end;
    }

    private CoordinatorLog log(TopicPartition partition) {
        return logs.log(partition.partition())
                .orElseThrow(
                        () -> KafkaErrors.notLeader(partition + " has no replica on this broker"));
    }

    private CoordinatorLoad currentLoad(TopicPartition partition) {
        CoordinatorLoad load = loader.current(partition.partition());
        if (load == null) {
            throw KafkaErrors.notLeader("this broker no longer leads " + partition);
        }
        return load;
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

    /** Only the share coordinator calls this. */
    @Override
    public CompletableFuture<Void> deleteRecords(TopicPartition partition, long beforeOffset) {
        return logs.deleteBefore(partition.partition(), beforeOffset).thenAccept(_ -> {});
    }
}
