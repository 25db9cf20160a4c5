package io.mlog.shares.deadletter;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.records.BatchHeader;
import io.mlog.records.BatchIterator;
import io.mlog.records.Codec;
import io.mlog.records.LogRecord;
import io.mlog.records.RecordReader;
import io.mlog.records.RecordsCheck;
import io.mlog.services.FetchCommand;
import io.mlog.services.PartitionFetched;
import io.mlog.services.WorkMemory;
import io.mlog.shares.cluster.ShareContext;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Copies the keys and values of records into their dead letters. A record that was deleted or
 * compacted away, or that is corrupt, gets a dead letter with headers only. Blocks.
 */
final class SourceRecords {
    private static final int READ_BYTES = 1 << 20;
    private static final long MEMORY_WAIT_MS = 5_000;

    private final ShareContext broker;
    private final DeadLetters letters;
    private final DeadLetterBatch batch;

    SourceRecords(ShareContext broker, DeadLetters letters, DeadLetterBatch batch) {
        this.broker = broker;
        this.letters = letters;
        this.batch = batch;
    }

    /** Completes the batch; throws {@link MlogException} if the log cannot be read now. */
    void copy() {
        while (!batch.isComplete()) {
            long offset = batch.nextOffset();
            PartitionFetched fetched = fetch(offset);
            try {
                copy(fetched);
            } catch (IOException e) {
                throw new MlogException(
                        ErrorCode.STORAGE_ERROR,
                        letters.source() + " cannot be read: " + e.getMessage());
            } finally {
                fetched.records().release();
            }
            batch.addMissingBefore(offset + 1);
        }
    }

    private PartitionFetched fetch(long offset) {
        var wanted =
                new FetchCommand.PartitionFetch(
                        letters.source(),
                        letters.sourceId(),
                        offset,
                        READ_BYTES,
                        FetchCommand.NO_EPOCH);
        CompletableFuture<List<PartitionFetched>> fetched = new CompletableFuture<>();
        broker.records()
                .fetch(
                        FetchCommand.ofConsumer(0, 0, READ_BYTES, List.of(wanted)),
                        fetched::complete);
        return DeadLetterTopics.await(fetched).getFirst();
    }

    private void copy(PartitionFetched fetched) throws IOException {
        switch (fetched.error()) {
            case OFFSET_OUT_OF_RANGE, CORRUPT_MESSAGE ->
                    batch.addMissingBefore(fetched.logStartOffset());
            case NONE -> {
                if (fetched.records().sizeBytes() == 0
                        && batch.nextOffset() >= fetched.highWatermark()) {
                    throw new MlogException(
                            ErrorCode.OFFSET_NOT_AVAILABLE,
                            "the new leader of " + letters.source() + " is catching up");
                }
                try (WorkMemory memory = new WorkMemory(broker.memory(), MEMORY_WAIT_MS)) {
                    BatchIterator batches =
                            new BatchIterator(fetched.records(), bytes -> allocate(bytes, memory));
                    while (!batch.isComplete() && batches.next()) {
                        copy(batches.buffer(), batches.at(), memory);
                    }
                }
            }
            default -> throw new MlogException(fetched.error(), String.valueOf(fetched.message()));
        }
    }

    private static ByteBuffer allocate(int bytes, WorkMemory memory) {
        memory.giveBackAll();
        memory.take(bytes);
        return ByteBuffer.allocate(bytes);
    }

    private void copy(ByteBuffer buffer, int at, WorkMemory memory) {
        long endOffset = BatchHeader.lastOffset(buffer, at) + 1;
        if (batch.nextOffset() < endOffset && !BatchHeader.control(buffer, at)) {
            try (RecordReader reader =
                    RecordReader.open(buffer, at, RecordsCheck.MAX_DECOMPRESSED_BYTES, memory)) {
                copy(reader, endOffset, Codec.of(BatchHeader.codecId(buffer, at)), memory);
            } catch (MlogException e) {
                if (WorkMemory.isBusy(e)
                        || (letters.waits() && e.code() != ErrorCode.CORRUPT_MESSAGE)) {
                    throw e;
                }
            }
        }
        batch.addMissingBefore(endOffset);
    }

    private void copy(RecordReader reader, long endOffset, Codec codec, WorkMemory memory) {
        while (!batch.isComplete() && batch.nextOffset() < endOffset) {
            reader.skipTo(batch.nextOffset());
            if (!reader.hasNext()) {
                return;
            }
            LogRecord record = reader.next();
            batch.addMissingBefore(record.offset());
            if (!batch.isComplete() && batch.nextOffset() == record.offset()) {
                batch.add(record, codec, memory);
            }
        }
    }
}
