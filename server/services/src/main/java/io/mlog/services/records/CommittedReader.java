package io.mlog.services.records;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.records.AbortedBatches;
import io.mlog.records.BatchHeader;
import io.mlog.records.BatchIterator;
import io.mlog.records.Codec;
import io.mlog.records.LogRecord;
import io.mlog.records.RecordReader;
import io.mlog.records.Room;
import io.mlog.services.memory.WorkMemory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the committed records of partitions that this broker leads, batch by batch. All batches
 * pass through one buffer, because the garbage of a long read would cause collector pauses.
 *
 * <p>Create one reader for a piece of work, and use it on one thread at a time. Every method except
 * {@link #fetchAsync} blocks. Failures are {@link MlogException}s.
 */
public final class CommittedReader {
    private static final int MAX_REUSED_BYTES = 2 << 20;

    private final RecordService records;
    private final WorkMemory memory;
    private final int maxDecompressedBytes;
    private final LongSupplier fetchTimeoutMs;
    private ByteBuffer buffer = ByteBuffer.allocate(0);

    /** Receives batches in the order of their offsets. */
    public interface Visitor {
        /** Returns whether the next batch is wanted. */
        boolean visit(Batch batch);

        /**
         * Called if a batch cannot be opened, or {@link #visit} throws. By default the read fails.
         *
         * @param endOffset from the batch's header, which may be corrupt
         * @return whether the next batch is wanted
         */
        default boolean failed(long endOffset, MlogException failure) {
            throw failure;
        }
    }

    /**
     * A batch with a valid checksum. Its records and their bytes are valid only during the visit.
     *
     * @param endOffset the offset after the batch
     * @param reader null for a transaction marker and for an aborted batch
     * @param memory for the visitor's own work on this batch
     */
    public record Batch(
            long baseOffset,
            long endOffset,
            int sizeBytes,
            Codec codec,
            @Nullable RecordReader reader,
            Room memory) {
        /** The records that were not read yet. */
        public Iterator<LogRecord> records() {
            return reader == null ? Collections.emptyIterator() : reader;
        }

        /** The next record at or after the offset, or null. Skipped records take no memory. */
        public @Nullable LogRecord nextFrom(long offset) {
            if (reader == null) {
                return null;
            }
            reader.skipTo(offset);
            return reader.hasNext() ? reader.next() : null;
        }
    }

    /**
     * Reads nothing yet.
     *
     * @param memory is released after each batch
     * @param maxDecompressedBytes of one batch
     * @param fetchTimeoutMs is called before each blocking fetch
     */
    public CommittedReader(
            RecordService records,
            WorkMemory memory,
            int maxDecompressedBytes,
            LongSupplier fetchTimeoutMs) {
        this.records = records;
        this.memory = memory;
        this.maxDecompressedBytes = maxDecompressedBytes;
        this.fetchTimeoutMs = fetchTimeoutMs;
    }

    /** Visits the batches from the one with {@code offset}, until the visitor or the log ends. */
    public void read(
            TopicPartition partition,
            long offset,
            Isolation isolation,
            int fetchBytes,
            Visitor visitor) {
        for (long next = offset; next >= 0; ) {
            next = visit(fetch(partition, TopicId.ZERO, next, isolation, fetchBytes), visitor);
        }
    }

    /** As {@link #fetchAsync}, but waits for the result. */
    public PartitionFetched fetch(
            TopicPartition partition,
            TopicId topicId,
            long offset,
            Isolation isolation,
            int bytes) {
        CompletableFuture<PartitionFetched> fetched =
                fetchAsync(partition, topicId, offset, isolation, bytes);
        try {
            return await(fetched, fetchTimeoutMs.getAsLong());
        } catch (MlogException late) {
            var _ = fetched.thenAccept(unwanted -> unwanted.records().release());
            throw late;
        }
    }

    /**
     * Fetches once, without waiting for new records. The caller passes the result to {@link
     * #visit}, or releases its records.
     *
     * @param topicId {@link TopicId#ZERO} for any topic of that name
     */
    public CompletableFuture<PartitionFetched> fetchAsync(
            TopicPartition partition,
            TopicId topicId,
            long offset,
            Isolation isolation,
            int bytes) {
        var wanted = new PartitionFetch(partition, topicId, offset, bytes, PartitionFetch.NO_EPOCH);
        CompletableFuture<PartitionFetched> fetched = new CompletableFuture<>();
        records.fetch(
                new FetchCommand(isolation, false, 0, 1, bytes, List.of(wanted)),
                results -> fetched.complete(results.getFirst()));
        return fetched;
    }

    /**
     * Visits the fetched batches and releases them, or throws the fetch's error.
     *
     * @return the offset for the next fetch; -1 if there was no batch or the visitor wants no more
     */
    public long visit(PartitionFetched fetched, Visitor visitor) {
        try {
            if (fetched.error() != ErrorCode.NONE) {
                throw new MlogException(
                        fetched.error(), ErrorMessage.of(fetched.error(), fetched.message()));
            }
            AbortedBatches aborted = new AbortedBatches(fetched.aborted());
            BatchIterator batches = new BatchIterator(fetched.records(), this::allocate);
            long endOffset = -1;
            while (batches.next()) {
                endOffset = BatchHeader.lastOffset(batches.buffer(), batches.at()) + 1;
                if (!visitBatch(batches.buffer(), batches.at(), endOffset, aborted, visitor)) {
                    return -1;
                }
                memory.giveBackAll();
            }
            return endOffset;
        } catch (IOException e) {
            throw new MlogException(
                    ErrorCode.STORAGE_ERROR,
                    "records of %s cannot be read from disk: %s".formatted(fetched.partition(), e));
        } finally {
            memory.giveBackAll();
            fetched.records().release();
        }
    }

    private boolean visitBatch(
            ByteBuffer bytes, int at, long endOffset, AbortedBatches aborted, Visitor visitor) {
        // Opening verifies the checksum, so a corrupt header cannot hide a batch.
        try (RecordReader reader = RecordReader.open(bytes, at, maxDecompressedBytes, memory)) {
            boolean hidden = BatchHeader.control(bytes, at) || aborted.contains(bytes, at);
            return visitor.visit(
                    new Batch(
                            BatchHeader.baseOffset(bytes, at),
                            endOffset,
                            BatchHeader.sizeBytes(bytes, at),
                            Codec.of(BatchHeader.codecId(bytes, at)),
                            hidden ? null : reader,
                            memory));
        } catch (MlogException e) {
            return visitor.failed(endOffset, e);
        }
    }

    private ByteBuffer allocate(int bytes) {
        if (bytes > MAX_REUSED_BYTES) {
            memory.take(bytes);
            return ByteBuffer.allocate(bytes);
        }
        if (buffer.capacity() < bytes) {
            buffer = ByteBuffer.allocate(bytes);
        }
        return buffer.clear().limit(bytes);
    }

    /** Waits for a fetch, or for a lookup that prepares a read. */
    public static <T> T await(CompletableFuture<T> result, long waitMs) {
        try {
            return result.get(waitMs, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof MlogException refusal) {
                throw refusal;
            }
            throw new IllegalStateException(e);
        } catch (TimeoutException e) {
            throw new MlogException(
                    ErrorCode.REQUEST_TIMED_OUT, "the log was not read within " + waitMs + " ms");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MlogException(ErrorCode.NOT_READY, "the broker is stopping");
        }
    }
}
