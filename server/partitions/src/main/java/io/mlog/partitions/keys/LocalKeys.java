package io.mlog.partitions.keys;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.records.HandOffException;
import io.mlog.records.LogRecord;
import io.mlog.records.LoopBudget;
import io.mlog.records.Room;
import io.mlog.services.keys.KeyPage;
import io.mlog.services.keys.KeyRange;
import io.mlog.services.keys.KeyService;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.memory.WorkMemory;
import io.mlog.services.runtime.Retry;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Serves the reads by key of this broker's partitions. A read that cannot finish is repeated after
 * a delay, so no thread waits for a download or for the index. Any thread.
 */
public final class LocalKeys implements KeyService {
    /** A merge, or a short run that is missing, must not cause an error. */
    static final long INDEX_WAIT_MS = 500;

    private static final long DOWNLOAD_WAIT_MS = 10_000;
    private static final long MEMORY_WAIT_MS = 5000;

    /** A smaller result may wait for its confirmation even if the budget is used up. */
    private static final long UNCOUNTED_BYTES = 2048;

    private static final Retry RETRY = new Retry(2, 100);

    private final Function<TopicPartition, @Nullable KeyIndex> indexes;
    private final Executor scans;

    /**
     * @param indexes returns null for a partition without an index, and throws {@link
     *     MlogException} for one that is not hosted here
     * @param scans runs the work that may wait for the disk
     */
    public LocalKeys(Function<TopicPartition, @Nullable KeyIndex> indexes, Executor scans) {
        this.indexes = indexes;
        this.scans = scans;
    }

    @Override
    public CompletableFuture<Optional<LogRecord>> latest(
            TopicPartition partition, ByteBuffer key, @Nullable LoopBudget budget) {
        return read(partition, reader -> reader.latest(Term.key(key)), budget);
    }

    @Override
    public CompletableFuture<KeyPage> history(
            TopicPartition partition, ByteBuffer key, KeyRange range, boolean newestFirst) {
        return read(
                partition,
                reader -> new PageReader(reader, range).history(Term.key(key), newestFirst),
                null);
    }

    @Override
    public CompletableFuture<KeyPage> current(TopicPartition partition, KeyRange range) {
        return read(partition, reader -> new PageReader(reader, range).current(), null);
    }

    @Override
    public CompletableFuture<Long> misplaced(TopicPartition partition) {
        return read(partition, reader -> reader.count(SortKeys.MISPLACED), null);
    }

    @Override
    public CompletableFuture<Boolean> mayHaveSchemaKeys(TopicPartition partition) {
        return read(partition, reader -> reader.count(SortKeys.SCHEMA_KEY) > 0, null);
    }

    @Override
    public boolean isComplete(TopicPartition partition) {
        try {
            KeyIndex index = indexes.apply(partition);
            return index != null && index.isComplete();
        } catch (MlogException notHosted) {
            return false;
        }
    }

    private <T> CompletableFuture<T> read(
            TopicPartition partition, Function<KeyReader, T> query, @Nullable LoopBudget budget) {
        try {
            KeyIndex index = indexes.apply(partition);
            if (index == null) {
                throw KeyIndex.disabled(partition);
            }
            return new Read<>(index, query).start(budget);
        } catch (MlogException failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }

    private record Result<T>(T value, ReadPosition position, long requiredOffset, long heapBytes) {}

    /** One call of the service, with all its attempts. */
    private final class Read<T> {
        private final KeyIndex index;
        private final Function<KeyReader, T> query;

        Read(KeyIndex index, Function<KeyReader, T> query) {
            this.index = index;
            this.query = query;
        }

        CompletableFuture<T> start(@Nullable LoopBudget budget) {
            Result<T> cached = budget == null ? null : onEventLoop(budget);
            return cached != null
                    ? confirmed(cached)
                    : RETRY.run(
                                    index.shared().timer(),
                                    this::onScanThread,
                                    (_, failure, elapsedMs) -> shouldRetry(failure, elapsedMs))
                            .thenCompose(this::confirmed);
        }

        private @Nullable Result<T> onEventLoop(LoopBudget budget) {
            try {
                return attempt(budget, budget);
            } catch (HandOffException wouldBlock) {
                return null;
            } catch (MlogException failure) {
                if (failure.code() != ErrorCode.OFFSET_NOT_AVAILABLE) {
                    throw failure;
                }
                return null;
            } finally {
                budget.giveBackAll();
            }
        }

        private CompletableFuture<Result<T>> onScanThread() {
            try {
                return CompletableFuture.supplyAsync(this::blockingAttempt, scans);
            } catch (RejectedExecutionException full) {
                throw new MlogException(
                        ErrorCode.REQUEST_TIMED_OUT,
                        "too many reads are waiting for the disk; retry later");
            }
        }

        private Result<T> blockingAttempt() {
            try (WorkMemory room = new WorkMemory(index.shared().memory(), MEMORY_WAIT_MS)) {
                return attempt(room, null);
            }
        }

        private Result<T> attempt(Room room, @Nullable LoopBudget budget) {
            KeyReader reader = index.reader(room, budget);
            T value = query.apply(reader);
            return new Result<>(
                    value, reader.position(), reader.requiredOffset(), reader.copiedBytes());
        }

        private boolean shouldRetry(@Nullable Throwable failure, long elapsedMs) {
            return failure instanceof MlogException known
                    && known.code() == ErrorCode.OFFSET_NOT_AVAILABLE
                    && elapsedMs < (index.isComplete() ? DOWNLOAD_WAIT_MS : INDEX_WAIT_MS);
        }

        private CompletableFuture<T> confirmed(Result<T> result) {
            CompletableFuture<Void> valid = index.confirm(result.position, result.requiredOffset);
            MemoryBudget memory = index.shared().memory();
            if (!valid.isDone() && result.heapBytes > UNCOUNTED_BYTES) {
                if (memory.isAbove(MemoryKind.WAITING_REQUESTS, 1)) {
                    return CompletableFuture.failedFuture(
                            new MlogException(
                                    ErrorCode.REQUEST_TIMED_OUT,
                                    "the memory for waiting requests is used up; retry later"));
                }
                memory.add(MemoryKind.WAITING_REQUESTS, result.heapBytes);
                valid =
                        valid.whenComplete((_, _) ->
                                memory.add(MemoryKind.WAITING_REQUESTS, -result.heapBytes));
            }
            return valid.thenApply(_ -> result.value);
        }
    }
}
