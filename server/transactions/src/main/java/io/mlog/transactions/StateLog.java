package io.mlog.transactions;

import io.mlog.core.transaction.Step;
import io.mlog.core.transaction.Transaction;
import io.mlog.core.transaction.TransactionMachine;
import io.mlog.core.transaction.TransactionRecords;
import io.mlog.records.Codec;
import io.mlog.records.LogRecord;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.records.RecordReader;
import io.mlog.services.coordinator.CoordinatorLog;
import io.mlog.services.coordinator.PartitionLoad;
import io.mlog.services.coordinator.TopicLoads;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;

/**
 * One leadership of a partition of {@code __transaction_state}: reads and appends its records, and
 * tells when they are committed. Owner: {@link CoordinatorContext#owner}.
 */
final class StateLog {
    private static final int MAX_BATCH_BYTES = 64 << 20;

    private final CoordinatorLog log;
    private final int epoch;
    private final CoordinatorContext context;
    private final CoordinatorLog.Registration registration;
    private final RecordBatchBuilder builder = new RecordBatchBuilder(256, MAX_BATCH_BYTES);

    /** In the order of the log; one for each transactional id at most. */
    private final ArrayDeque<Uncommitted> uncommitted = new ArrayDeque<>();

    private long highWatermark;

    private record Uncommitted(long endOffset, Runnable whenCommitted) {}

    StateLog(CoordinatorLog log, int epoch, CoordinatorContext context) {
        this.log = log;
        this.epoch = epoch;
        this.context = context;
        this.registration =
                log.onHighWatermark(epoch, offset -> context.executeShort(() -> committed(offset)));
    }

    /** The leader epoch, which is the coordinator's epoch too. */
    int epoch() {
        return epoch;
    }

    boolean isLed() {
        return log.leaderEpoch() == epoch;
    }

    /** Creates the load of this leadership. */
    PartitionLoad newLoad(TopicLoads loads, int partition, PartitionLoad.Target target) {
        return new PartitionLoad(loads, partition, log, epoch, context::execute, target);
    }

    /** Throws if the batch is corrupt, or has a record that is not a coordinator's. */
    static void replay(ByteBuffer batch, TransactionMachine machine) {
        try (RecordReader records = RecordReader.open(batch, 0, MAX_BATCH_BYTES)) {
            records.forEachRemaining(record -> load(record, machine));
        }
    }

    private static void load(LogRecord record, TransactionMachine machine) {
        ByteBuffer value = record.value();
        Optional.ofNullable(record.key())
                .flatMap(TransactionRecords::id)
                .ifPresent(id ->
                        machine.load(
                                id,
                                value == null ? null : TransactionRecords.transaction(id, value)));
    }

    /**
     * Appends the record; {@code whenCommitted} runs in a later turn, unless the leadership ends
     * before.
     *
     * @throws io.mlog.model.MlogException when nothing was appended
     */
    void append(Step.Write write, Runnable whenCommitted) {
        Transaction next = write.next();
        builder.reset(Codec.NONE);
        builder.append(
                context.clock().millis(),
                TransactionRecords.key(write.id()),
                next == null ? null : TransactionRecords.value(next),
                List.of());
        uncommitted.add(new Uncommitted(log.append(epoch, builder.build()), whenCommitted));
    }

    private void committed(long offset) {
        highWatermark = Math.max(highWatermark, offset);
        while (!uncommitted.isEmpty() && uncommitted.element().endOffset <= highWatermark) {
            uncommitted.remove().whenCommitted.run();
        }
    }

    void close() {
        registration.close();
        uncommitted.clear();
    }
}
