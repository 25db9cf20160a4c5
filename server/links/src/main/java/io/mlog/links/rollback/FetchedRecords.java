package io.mlog.links.rollback;

import io.mlog.links.sync.Leaders;
import io.mlog.links.sync.PartOfRoom;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.records.BatchHeader;
import io.mlog.records.Codec;
import io.mlog.records.LogRecord;
import io.mlog.records.MarkerBatch;
import io.mlog.records.RecordReader;
import io.mlog.records.RecordsCheck;
import io.mlog.records.Room;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchResponse;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the records and transaction markers of one fetch. With READ_COMMITTED it omits the
 * markers and the aborted records. One thread.
 */
final class FetchedRecords implements AutoCloseable {
    private final ByteBuffer bytes;
    private final long from;
    private final boolean committedOnly;
    private final Room room;
    private final PartOfRoom counted;
    private final Queue<AbortedTransaction> ahead =
            new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));
    private final Set<Long> aborting = new HashSet<>();
    private final List<Integer> positions = new ArrayList<>();
    private int batch = -1;
    private @Nullable RecordReader reader;
    private long recordBytes;

    /** Fetches at least one batch. Blocks. */
    FetchedRecords(
            Leaders leaders,
            TopicPartition partition,
            long from,
            IsolationLevel isolation,
            Room room) {
        PartitionData fetched = leaders.fetch(partition, from, isolation, room);
        this.bytes = ((MemoryRecords) FetchResponse.recordsOrFail(fetched)).buffer().slice();
        this.from = from;
        this.committedOnly = isolation == IsolationLevel.READ_COMMITTED;
        this.room = room;
        this.counted = new PartOfRoom(room);
        ahead.addAll(Objects.requireNonNullElse(fetched.abortedTransactions(), List.of()));
        for (int at = 0; Leaders.hasBatch(bytes, at); at += BatchHeader.sizeBytes(bytes, at)) {
            if (BatchHeader.sizeBytes(bytes, at) < BatchHeader.SIZE
                    || BatchHeader.magic(bytes, at) != BatchHeader.MAGIC) {
                throw new MlogException(
                        ErrorCode.INVALID_REQUEST,
                        "%s has records in an old message format after offset %d of %s"
                                .formatted(leaders, from, partition));
            }
            positions.add(at);
        }
        if (positions.isEmpty() || endOffset() <= from) {
            throw new MlogException(
                    ErrorCode.OFFSET_NOT_AVAILABLE,
                    "%s has not returned offset %d of %s yet".formatted(leaders, from, partition));
        }
    }

    /** The offset after the last batch. */
    long endOffset() {
        return BatchHeader.lastOffset(bytes, positions.getLast()) + 1;
    }

    /** The batches, including those that compaction has emptied. Each begins at index 0. */
    Stream<ByteBuffer> batches() {
        return positions.stream().map(at -> bytes.slice(at, BatchHeader.sizeBytes(bytes, at)));
    }

    /**
     * The next record, or null if there is none below {@code limit}. The previous record becomes
     * invalid.
     */
    @Nullable LogRecord next(long limit) {
        room.giveBack(recordBytes);
        recordBytes = 0;
        while (reader == null || !reader.hasNext()) {
            close();
            if (batch + 1 == positions.size()) {
                return null;
            }
            openBatch(positions.get(++batch));
        }
        long before = counted.heldBytes();
        LogRecord record = reader.next();
        recordBytes = Math.max(0, Math.min(sizeBytes(record), counted.heldBytes() - before));
        counted.handOver(recordBytes);
        return record.offset() < limit ? record : null;
    }

    private void openBatch(int at) {
        // Opening verifies the checksum, so a corrupt header cannot hide a batch.
        RecordReader opened =
                RecordReader.open(bytes, at, RecordsCheck.MAX_DECOMPRESSED_BYTES, counted);
        reader = opened;
        while (!ahead.isEmpty()
                && ahead.element().firstOffset() <= BatchHeader.lastOffset(bytes, at)) {
            aborting.add(ahead.remove().producerId());
        }
        if (isMarker()) {
            MarkerBatch.read(bytes, at)
                    .filter(marker -> !marker.commit())
                    .ifPresent(marker -> aborting.remove(marker.producerId()));
        }
        if (committedOnly
                && (isMarker()
                        || (BatchHeader.transactional(bytes, at)
                                && aborting.contains(producerId())))) {
            close();
        } else {
            opened.skipTo(from);
        }
    }

    /** Whether the current record is a transaction marker. */
    boolean isMarker() {
        return BatchHeader.control(bytes, positions.get(batch));
    }

    boolean hasLogAppendTime() {
        return BatchHeader.logAppendTime(bytes, positions.get(batch));
    }

    long producerId() {
        return BatchHeader.producerId(bytes, positions.get(batch));
    }

    /** The stored size of the current record's batch. */
    int batchBytes() {
        return BatchHeader.sizeBytes(bytes, positions.get(batch));
    }

    Codec codec() {
        return Codec.of(BatchHeader.codecId(bytes, positions.get(batch)));
    }

    /** An upper bound of the record's size in a batch, before compression. */
    static long sizeBytes(LogRecord record) {
        long size = 21 + sizeBytes(record.key()) + sizeBytes(record.value()) + 5;
        for (var header : record.headers()) {
            size += 5 + 3L * header.key().length() + sizeBytes(header.value());
        }
        return size;
    }

    private static long sizeBytes(@Nullable ByteBuffer field) {
        return 5L + (field == null ? 0 : field.remaining());
    }

    /** Releases the memory of the current batch. */
    @Override
    public void close() {
        if (reader != null) {
            reader.close();
            reader = null;
        }
        counted.giveBackAll();
    }
}
