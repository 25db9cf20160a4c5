package io.mlog.partitions;

import io.mlog.core.producer.TransactionGuards;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.records.BatchHeader;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.records.ProduceCommand;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Appends transactional batches. The first of a transaction in a partition waits, as a copy, until
 * the coordinator has confirmed it; the producer's next ones wait behind it, so that their order
 * holds.
 *
 * <p>Any thread; the monitor guards the lines and is not held while a partition is called. One
 * thread at a time works on a line.
 */
final class HeldBatches {
    private static final int BUDGET_DIVISOR = 10;

    /** Of all partitions, if the budget has it; a producer without room sends its batch again. */
    static final int MOST_BYTES = 32 << 20;

    /** A marker may break the guard while the question is under way. */
    private static final int MOST_QUESTIONS = 3;

    private final Map<Line, ArrayDeque<Write>> lines = new HashMap<>();
    private final MemoryBudget memory;
    private final long mostBytes;
    private long bytes;

    HeldBatches(MemoryBudget memory) {
        this.memory = memory;
        this.mostBytes = Math.min(MOST_BYTES, memory.totalBytes() / BUDGET_DIVISOR);
    }

    /**
     * One batch on its way into a log.
     *
     * @param done called once, and never with {@link AppendOutcome.Unconfirmed}
     */
    record Write(
            ByteBuffer batch,
            ProduceCommand.InTransaction transaction,
            String principal,
            @Nullable CommitWaiter whenCommitted,
            long timeoutMs,
            Consumer<AppendOutcome> done) {
        private Write copy() {
            ByteBuffer own = ByteBuffer.allocate(batch.remaining()).put(batch.duplicate()).flip();
            return new Write(own, transaction, principal, whenCommitted, timeoutMs, done);
        }

        private AppendOutcome appendTo(PartitionWriter writer) {
            return writer.append(
                    batch,
                    transaction.adds() ? Origin.PRODUCER_WITH_FRESH_EPOCHS : Origin.PRODUCER,
                    principal,
                    whenCommitted,
                    timeoutMs);
        }
    }

    private record Line(PartitionWriter writer, long producerId, short epoch) {}

    private enum Place {
        FIRST,
        BEHIND,
        NO_ROOM
    }

    /** The batch's buffer is used only during the call. */
    void append(PartitionWriter writer, Write write) {
        int at = write.batch.position();
        Line line =
                new Line(
                        writer,
                        BatchHeader.producerId(write.batch, at),
                        BatchHeader.producerEpoch(write.batch, at));
        if (!isWaiting(line)) {
            AppendOutcome outcome = write.appendTo(writer);
            if (!(outcome instanceof AppendOutcome.Unconfirmed)) {
                write.done.accept(outcome);
                return;
            }
        }
        switch (hold(line, write)) {
            case FIRST -> work(line, first(line), 0);
            case BEHIND -> {}
            case NO_ROOM ->
                    reject(
                            line,
                            write,
                            again(
                                    mostBytes
                                            + " bytes of records are waiting for their transaction coordinators"));
        }
    }

    private void work(Line line, Write first, int asked) {
        for (Write write = first; write != null; write = next(line)) {
            AppendOutcome outcome = write.appendTo(line.writer);
            if (!(outcome instanceof AppendOutcome.Unconfirmed(TransactionGuards.Guard guard))) {
                write.done.accept(outcome);
            } else if (asked == MOST_QUESTIONS) {
                reject(
                        line,
                        write,
                        again(
                                "transaction markers of producer "
                                        + line.producerId
                                        + " repeatedly arrived before its batch was appended"));
            } else {
                ask(line, write, guard, asked);
                return;
            }
        }
    }

    private void ask(Line line, Write first, TransactionGuards.Guard guard, int asked) {
        line.writer
                .confirm(guard, first.transaction, line.producerId, line.epoch)
                .whenComplete((confirmed, failure) -> {
                    if (failure == null) {
                        work(line, first, asked + 1);
                    } else {
                        refuse(line, first, MlogException.causeOf(failure));
                    }
                });
    }

    private void refuse(Line line, Write first, Throwable why) {
        AppendOutcome.Refused refusal =
                why instanceof MlogException told
                        ? new AppendOutcome.Refused(told.code(), told.reason())
                        : new AppendOutcome.Refused(ErrorCode.UNKNOWN_SERVER_ERROR, why.toString());
        for (Write write = first; write != null; write = next(line)) {
            reject(line, write, refusal);
        }
    }

    private static void reject(Line line, Write write, AppendOutcome.Refused rejection) {
        if (rejection.error().retriable()) {
            line.writer.missed(write.batch);
        }
        write.done.accept(rejection);
    }

    /** With the error after which every client sends the batch again. */
    private static AppendOutcome.Refused again(String why) {
        return new AppendOutcome.Refused(ErrorCode.NOT_ENOUGH_REPLICAS, why + "; retry");
    }

    private synchronized boolean isWaiting(Line line) {
        return lines.containsKey(line);
    }

    private synchronized Place hold(Line line, Write write) {
        int size = write.batch.remaining();
        if (bytes >= mostBytes || (bytes > 0 && size > mostBytes)) {
            return Place.NO_ROOM;
        }
        bytes += size;
        memory.add(MemoryKind.WAITING_REQUESTS, size);
        ArrayDeque<Write> waiting = lines.computeIfAbsent(line, begun -> new ArrayDeque<>());
        waiting.add(write.copy());
        return waiting.size() == 1 ? Place.FIRST : Place.BEHIND;
    }

    private synchronized Write first(Line line) {
        return Objects.requireNonNull(lines.get(line)).element();
    }

    /** Removes the first of the line, which is done, and returns the one after it. */
    private synchronized @Nullable Write next(Line line) {
        ArrayDeque<Write> waiting = Objects.requireNonNull(lines.get(line));
        int size = waiting.remove().batch.capacity();
        bytes -= size;
        memory.add(MemoryKind.WAITING_REQUESTS, -size);
        if (waiting.isEmpty()) {
            lines.remove(line);
        }
        return waiting.peek();
    }
}
