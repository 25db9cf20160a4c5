package io.mlog.broker.transactions;

import io.mlog.core.transaction.Step;
import io.mlog.core.transaction.Transaction;
import io.mlog.core.transaction.TransactionMachine;
import io.mlog.core.transaction.TransactionRecords;
import io.mlog.records.BatchHeader;
import io.mlog.records.Codec;
import io.mlog.records.LogRecord;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.records.RecordReader;
import io.mlog.services.CoordinatorLog;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;

/**
 * One leadership of a partition of {@code __transaction_state}: reads and appends its records, and
 * tells when they are committed. Owner: the coordinator's thread.
 */
final class StateLog {
    private static final int READ_BYTES = 1 << 20;
    private static final int MAX_BATCH_BYTES = 64 << 20;

    private final CoordinatorLog log;
    private final int epoch;
    private final CoordinatorContext context;
    private final CoordinatorLog.Registration registration;
    private final RecordBatchBuilder builder = new RecordBatchBuilder(256, MAX_BATCH_BYTES);

    /** In the order of the log; one for each transactional id at most. */
    private final ArrayDeque<Uncommitted> uncommitted = new ArrayDeque<>();

    private long position;
    private long highWatermark;

    private record Uncommitted(long endOffset, Runnable whenCommitted) {}

    StateLog(CoordinatorLog log, int epoch, CoordinatorContext context) {
        this.log = log;
        this.epoch = epoch;
        this.context = context;
        this.position = log.startOffset();
        this.registration =
                log.onHighWatermark(epoch, offset -> context.execute(() -> committed(offset)));
    }

    /** The leader epoch, which is the coordinator's epoch too. */
    int epoch() {
        return epoch;
    }

    boolean isLed() {
        return log.leaderEpoch() == epoch;
    }

    /**
     * Reads the next megabyte into the machine; false at the log's end.
     *
     * @throws io.mlog.model.MlogException when the log cannot be read
     * @throws IllegalArgumentException for a record that is not a coordinator's
     */
    boolean readInto(TransactionMachine machine) {
        ByteBuffer batches = log.read(position, READ_BYTES);
        for (int at = 0; at < batches.limit(); at += BatchHeader.sizeBytes(batches, at)) {
            if (BatchHeader.recordCount(batches, at) > 0) {
                try (RecordReader records = RecordReader.open(batches, at, MAX_BATCH_BYTES)) {
                    while (records.hasNext()) {
                        load(records.next(), machine);
                    }
                }
            }
            position = BatchHeader.lastOffset(batches, at) + 1;
        }
        return batches.hasRemaining();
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
     * Runs {@code task} once all that was read is committed: an earlier leader's last records may
     * not be.
     */
    void whenReadIsCommitted(Runnable task) {
        uncommitted.add(new Uncommitted(position, task));
        committed(highWatermark);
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
