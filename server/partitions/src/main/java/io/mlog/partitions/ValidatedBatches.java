package io.mlog.partitions;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.records.BadRecords;
import io.mlog.records.BatchHeader;
import io.mlog.records.Room;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.memory.WorkMemory;
import io.mlog.services.records.Backlog;
import io.mlog.services.records.ValueValidation;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Passes the batches of topics with {@code schema.validation} through the registry. A batch that
 * cannot be checked at once waits as a copy, and the producer's next batches for that partition
 * wait behind it, so that their order holds. They are checked meanwhile, so the waits do not add
 * up. Producers that are not idempotent cannot be told apart, and share one line for each
 * partition.
 *
 * <p>Any thread; the monitor guards the lines and is not held while a batch is checked or appended.
 */
final class ValidatedBatches {
    private static final int BUDGET_DIVISOR = 20;

    private final MemoryBudget memory;
    private final long maxBytes;
    private final ValueValidation validation;
    private final Map<Line, ArrayDeque<Held>> lines = new HashMap<>();
    private final Backlog heldBytes = new Backlog();

    /** Takes the result for a batch; exactly one method is called, once. */
    interface Next {
        void valid(ByteBuffer batches, Room room);

        void invalid(BadRecords bad);

        void failed(MlogException failure);
    }

    private record Line(TopicPartition partition, long producerId) {
        static Line of(TopicPartition partition, ByteBuffer batches) {
            return new Line(partition, BatchHeader.producerId(batches, batches.position()));
        }
    }

    private record Held(
            String principal,
            ByteBuffer batches,
            CompletableFuture<Optional<BadRecords>> result,
            Next next) {}

    ValidatedBatches(ValueValidation validation, MemoryBudget memory) {
        this.validation = validation;
        this.memory = memory;
        this.maxBytes = memory.totalBytes() / BUDGET_DIVISOR;
    }

    /** The buffer is used only during the call. */
    void validate(
            String principal,
            TopicPartition partition,
            boolean full,
            ByteBuffer batches,
            Room room,
            Next next) {
        try {
            begin(principal, partition, full, batches, room, next);
        } catch (MlogException refusal) {
            next.failed(refusal);
        }
    }

    private void begin(
            String principal,
            TopicPartition partition,
            boolean full,
            ByteBuffer batches,
            Room room,
            Next next) {
        Line line = Line.of(partition, batches);
        ValueValidation.Verdict verdict =
                validation.validateNow(partition.topic(), full, batches, room);
        if (verdict.bad().isPresent() || (verdict.decided() && !isWaiting(line))) {
            verdict.bad().ifPresentOrElse(next::invalid, () -> next.valid(batches, room));
            return;
        }
        await(
                principal,
                line,
                batches,
                copy ->
                        verdict.decided()
                                ? CompletableFuture.completedFuture(verdict.bad())
                                : validation.validateLater(
                                        principal, partition.topic(), full, copy),
                next);
    }

    /** As {@link #validate}, with another check, which fails to reject the batches. */
    void check(
            String principal,
            TopicPartition partition,
            ByteBuffer batches,
            Function<ByteBuffer, CompletableFuture<?>> check,
            Next next) {
        try {
            await(
                    principal,
                    Line.of(partition, batches),
                    batches,
                    copy -> check.apply(copy).thenApply(_ -> Optional.empty()),
                    next);
        } catch (MlogException refusal) {
            next.failed(refusal);
        }
    }

    private void await(
            String principal,
            Line line,
            ByteBuffer batches,
            Function<ByteBuffer, CompletableFuture<Optional<BadRecords>>> check,
            Next next) {
        Held held =
                new Held(
                        principal,
                        ByteBuffer.allocate(batches.remaining()).put(batches.duplicate()).flip(),
                        new CompletableFuture<>(),
                        next);
        boolean first = hold(line, held);
        var _ =
                CompletableFuture.completedFuture(held.batches)
                        .thenCompose(check)
                        .handle((bad, failure) ->
                                failure == null
                                        ? held.result.complete(bad)
                                        : held.result.completeExceptionally(failure));
        if (first) {
            work(line, held, null);
        }
    }

    /**
     * Passes on the batches of a line as far as their results are known.
     *
     * @param earlier why an earlier batch of an idempotent producer must be sent again; the batches
     *     behind it must not overtake it
     */
    private void work(Line line, @Nullable Held first, @Nullable MlogException earlier) {
        MlogException failure = earlier;
        for (Held held = first; held != null; held = next(line)) {
            if (!held.result.isDone()) {
                Held waiting = held;
                MlogException before = failure;
                var _ = held.result.whenComplete((_, _) -> work(line, waiting, before));
                return;
            }
            MlogException own = failure == null ? pass(held) : failure;
            if (own != null) {
                held.next.failed(own);
                failure =
                        own.code().retriable() && line.producerId != BatchHeader.NO_PRODUCER_ID
                                ? own
                                : null;
            }
        }
    }

    /** Returns the failure, if the batch could be neither appended nor rejected for its records. */
    private @Nullable MlogException pass(Held held) {
        try (WorkMemory room = new WorkMemory(memory, LocalRecords.PRODUCE_WAIT_MS)) {
            held.result
                    .join()
                    .ifPresentOrElse(held.next::invalid, () -> held.next.valid(held.batches, room));
            return null;
        } catch (RuntimeException failure) {
            Throwable cause = MlogException.causeOf(failure);
            return cause instanceof MlogException known
                    ? known
                    : new MlogException(
                            ErrorCode.UNKNOWN_SERVER_ERROR, "schema validation failed: " + cause);
        }
    }

    private synchronized boolean isWaiting(Line line) {
        return lines.containsKey(line);
    }

    /** Returns whether the batch is the first of its line. */
    private synchronized boolean hold(Line line, Held held) {
        int size = held.batches.capacity();
        if (!heldBytes.tryAdd(held.principal, line.partition.topic(), size, maxBytes)) {
            throw new MlogException(
                    ErrorCode.NOT_ENOUGH_REPLICAS,
                    heldBytes.total()
                            + " bytes of records are waiting for the schema registry; retry");
        }
        memory.add(MemoryKind.WAITING_REQUESTS, size);
        ArrayDeque<Held> waiting = lines.computeIfAbsent(line, _ -> new ArrayDeque<>());
        waiting.add(held);
        return waiting.size() == 1;
    }

    /** Removes the first of the line, which is done, and returns the one after it. */
    private synchronized @Nullable Held next(Line line) {
        ArrayDeque<Held> waiting = Objects.requireNonNull(lines.get(line));
        Held done = waiting.remove();
        int size = done.batches.capacity();
        heldBytes.remove(done.principal, line.partition.topic(), size);
        memory.add(MemoryKind.WAITING_REQUESTS, -size);
        if (waiting.isEmpty()) {
            lines.remove(line);
        }
        return waiting.peek();
    }
}
