package io.mlog.inspection;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.records.LogRecord;
import io.mlog.records.LoopBudget;
import io.mlog.services.keys.KeyPage;
import io.mlog.services.keys.KeyRange;
import io.mlog.services.keys.KeyService;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Key indexes over records in memory. Any thread. */
final class FakeKeys implements KeyService {
    /** So many reads succeed, and the later ones fail. */
    final AtomicInteger readsLeft = new AtomicInteger(Integer.MAX_VALUE);

    volatile boolean complete = true;
    volatile boolean schemaKeys;

    private final Map<TopicPartition, List<LogRecord>> logs = new ConcurrentHashMap<>();

    /** Records must be added in the order of their offsets. */
    void add(TopicPartition partition, LogRecord record) {
        log(partition).add(record);
    }

    @Override
    public CompletableFuture<Optional<LogRecord>> latest(
            TopicPartition partition, ByteBuffer key, @Nullable LoopBudget budget) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<KeyPage> history(
            TopicPartition partition, ByteBuffer key, KeyRange range, boolean newestFirst) {
        List<LogRecord> all = ofKey(partition, key);
        return read(() -> page(newestFirst ? all.reversed() : all, range, newestFirst));
    }

    @Override
    public CompletableFuture<KeyPage> current(TopicPartition partition, KeyRange range) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Long> misplaced(TopicPartition partition) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Boolean> mayHaveSchemaKeys(TopicPartition partition) {
        return read(() -> schemaKeys);
    }

    @Override
    public boolean isComplete(TopicPartition partition) {
        return complete;
    }

    private static KeyPage page(List<LogRecord> all, KeyRange range, boolean newestFirst) {
        List<LogRecord> records =
                all.stream()
                        .filter(it ->
                                it.offset() >= range.fromOffset()
                                        && it.offset() < range.endOffset())
                        .limit(range.maxRecords())
                        .toList();
        if (records.size() < range.maxRecords()) {
            return new KeyPage(records, 0, 0);
        }
        return newestFirst
                ? new KeyPage(records, range.fromOffset(), records.getLast().offset())
                : new KeyPage(records, records.getLast().offset() + 1, range.endOffset());
    }

    private List<LogRecord> ofKey(TopicPartition partition, ByteBuffer key) {
        return log(partition).stream().filter(it -> key.equals(it.key())).toList();
    }

    private List<LogRecord> log(TopicPartition partition) {
        return logs.computeIfAbsent(partition, _ -> new CopyOnWriteArrayList<>());
    }

    private <T> CompletableFuture<T> read(Supplier<T> result) {
        return readsLeft.getAndDecrement() > 0
                ? CompletableFuture.completedFuture(result.get())
                : CompletableFuture.failedFuture(
                        new MlogException(
                                ErrorCode.OFFSET_NOT_AVAILABLE, "the index is incomplete"));
    }
}
