package io.mlog.partitions;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.records.BadRecords;
import io.mlog.records.BatchHeader;
import io.mlog.records.HandOffException;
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
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Passes the batches of topics with {@code schema.validation} through the registry. A batch that
 * cannot be checked at once waits as a copy, and the producer's next batches for that partition
 * wait behind it, so that their order holds. They are checked meanwhile, so the waits do not add
 * up. Producers that are not idempotent cannot be told apart, and share one line for each
 * partition.
 *
 * <p>The same lines hold a batch with conditions or IDs whose search would block the event loop. A
 * scan thread searches and appends it when it is first in its line.
 *
 * <p>Any thread; the monitor guards the lines and is not held while a batch is checked or appended.
 */
final class ValidatedBatches {
    private static final int BUDGET_DIVISOR = 20;

    /** Many producers can keep a shared line from ever ending, and other reads need the thread. */
    private static final int SEARCHES_PER_TURN = 32;

    private final MemoryBudget memory;
    private final long maxBytes;
    private final Executor scans;
    private final Map<Line, ArrayDeque<Held>> lines = new HashMap<>();
    private final Backlog heldBytes = new Backlog();

    /** Lets a batch skip the monitor while nothing waits. */
    private volatile boolean anyLine;

    /** Takes the result for a batch; exactly one method is called, once. */
    interface Next {
        /**
         * Appends the batches. A call that ends in a {@link HandOffException} does not count.
         *
         * @param held whether the batches have waited; otherwise this is the request's event loop
         */
        void valid(ByteBuffer batches, Room room, boolean held);

        /** What must have ended, in any way, before {@link #valid} is called. */
        @Nullable CompletableFuture<?> prerequisite();

        /** Whether {@link #valid} may block on the disk once the batches have waited. */
        boolean searches();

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

    ValidatedBatches(Executor scans, MemoryBudget memory) {
        this.scans = scans;
        this.memory = memory;
        this.maxBytes = memory.totalBytes() / BUDGET_DIVISOR;
    }

    /** Whether the batches must wait for earlier ones of their producer. */
    boolean isWaiting(TopicPartition partition, ByteBuffer batches) {
        return anyLine && isWaiting(Line.of(partition, batches));
    }

    /**
     * The buffer is used only during the call.
     *
     * @param validation null if the topic validates nothing
     */
    void validate(
            @Nullable ValueValidation validation,
            String principal,
            TopicPartition partition,
            boolean full,
            ByteBuffer batches,
            Room room,
            Next next) {
        try {
            begin(validation, principal, partition, full, batches, room, next);
        } catch (MlogException refusal) {
            next.failed(refusal);
        }
    }

    private void begin(
            @Nullable ValueValidation validation,
            String principal,
            TopicPartition partition,
            boolean full,
            ByteBuffer batches,
            Room room,
            Next next) {
        Line line = Line.of(partition, batches);
        ValueValidation.Verdict verdict =
                validation == null
                        ? ValueValidation.Verdict.VALID
                        : validation.validateNow(partition.topic(), full, batches, room);
        if (verdict.bad().isPresent()) {
            next.invalid(verdict.bad().get());
            return;
        }
        CompletableFuture<?> prerequisite = next.prerequisite();
        if (verdict.decided()
                && (prerequisite == null || prerequisite.isDone())
                && !isWaiting(partition, batches)) {
            try {
                next.valid(batches, room, false);
                return;
            } catch (HandOffException _) {
                room.giveBackAll(); // The scan thread begins again with a copy.
            }
        }
        await(
                principal,
                line,
                batches,
                copy ->
                        validation == null || verdict.decided()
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
        CompletableFuture<?> prerequisite = next.prerequisite();
        var _ =
                CompletableFuture.completedFuture(held.batches)
                        .thenCompose(check)
                        .thenCompose(bad ->
                                prerequisite == null
                                        ? CompletableFuture.completedFuture(bad)
                                        : prerequisite.handle((_, _) -> bad))
                        .handle((bad, failure) ->
                                failure == null
                                        ? held.result.complete(bad)
                                        : held.result.completeExceptionally(failure));
        if (first) {
            work(line, held, null, 0);
        }
    }

    /**
     * Passes on the batches of a line as far as their results are known.
     *
     * @param earlier why an earlier batch of an idempotent producer must be sent again; the batches
     *     behind it must not overtake it
     * @param searches how many batches may search on this thread; 0 unless it is a scan thread
     */
    private void work(
            Line line, @Nullable Held first, @Nullable MlogException earlier, int searches) {
        int searchesLeft = searches;
        MlogException failure = earlier;
        for (Held held = first; held != null; held = next(line)) {
            if (!held.result.isDone()) {
                Held waiting = held;
                MlogException before = failure;
                var _ = held.result.whenComplete((_, _) -> work(line, waiting, before, 0));
                return;
            }
            MlogException own = failure;
            if (own == null && held.next.searches() && searchesLeft-- <= 0) {
                own = handOff(line, held);
                if (own == null) {
                    return;
                }
            } else if (own == null) {
                own = pass(held);
            }
            if (own != null) {
                held.next.failed(own);
                failure =
                        own.code().retriable() && line.producerId != BatchHeader.NO_PRODUCER_ID
                                ? own
                                : null;
            }
        }
    }

    /** Continues the line on a scan thread. Returns the failure if there is no room for that. */
    private @Nullable MlogException handOff(Line line, Held first) {
        try {
            scans.execute(() -> work(line, first, null, SEARCHES_PER_TURN));
            return null;
        } catch (RejectedExecutionException full) {
            return new MlogException(
                    ErrorCode.NOT_ENOUGH_REPLICAS,
                    "too many requests are waiting to read from the disk; retry");
        }
    }

    /** Returns the failure, if the batch could be neither appended nor rejected for its records. */
    private @Nullable MlogException pass(Held held) {
        try (WorkMemory room = new WorkMemory(memory, LocalRecords.PRODUCE_WAIT_MS)) {
            held.result
                    .join()
                    .ifPresentOrElse(
                            held.next::invalid, () -> held.next.valid(held.batches, room, true));
            return null;
        } catch (RuntimeException failure) {
            Throwable cause = MlogException.causeOf(failure);
            return cause instanceof MlogException known
                    ? known
                    : new MlogException(
                            ErrorCode.UNKNOWN_SERVER_ERROR,
                            "the check of the records failed: " + cause);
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
                            + " bytes of records are waiting for the schema registry or the key index; retry");
        }
        memory.add(MemoryKind.WAITING_REQUESTS, size);
        ArrayDeque<Held> waiting = lines.computeIfAbsent(line, _ -> new ArrayDeque<>());
        waiting.add(held);
        anyLine = true;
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
            anyLine = !lines.isEmpty();
        }
        return waiting.peek();
    }
}
