package io.mlog.inspection;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.core.producer.SavedProducer;
import io.mlog.fixtures.MemorySlice;
import io.mlog.model.ErrorCode;
import io.mlog.model.TopicPartition;
import io.mlog.records.AbortedTransaction;
import io.mlog.records.BatchHeader;
import io.mlog.records.Codec;
import io.mlog.records.MarkerBatch;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.records.RecordHeader;
import io.mlog.services.records.Isolation;
import io.mlog.services.records.OffsetFound;
import io.mlog.services.records.OffsetWanted;
import io.mlog.services.records.PartitionFetched;
import io.mlog.services.records.PartitionStatus;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;

/** The batches of one partition, which it serves as a leader does. */
final class MemoryLog {
    private static final long PRODUCER = 7;

    long startOffset;
    boolean online = true;
    String problem = "";
    ErrorCode readError = ErrorCode.NONE;
    Optional<PartitionStatus.Remote> remote = Optional.empty();
    final AtomicInteger unreleasedSlices = new AtomicInteger();

    private final TopicPartition partition;
    private final List<ByteBuffer> batches = new ArrayList<>();
    private final List<Long> timestamps = new ArrayList<>();
    private final List<AbortedTransaction> aborted = new ArrayList<>();
    private Optional<SavedProducer.OpenTransaction> open = Optional.empty();

    MemoryLog(TopicPartition partition) {
        this.partition = partition;
    }

    /** Appends one batch. Its records are 1 ms apart, and have the key "k" plus their offset. */
    void append(long timeMs, String... values) {
        append(Codec.NONE, timeMs, values);
    }

    /** Appends one batch whose records have this key. */
    void append(long timeMs, String key, List<String> values) {
        RecordBatchBuilder batch = builder(Codec.NONE);
        values.forEach(
                value -> batch.append(timeMs, UTF_8.encode(key), UTF_8.encode(value), List.of()));
        store(batch.build(), timeMs, values.size());
    }

    void append(Codec codec, long timeMs, String... values) {
        append(builder(codec), timeMs, values);
    }

    private void append(RecordBatchBuilder batch, long timeMs, String... values) {
        for (int i = 0; i < values.length; i++) {
            batch.append(
                    timeMs + i,
                    UTF_8.encode("k" + (endOffset() + i)),
                    UTF_8.encode(values[i]),
                    List.of(new RecordHeader("source", UTF_8.encode("shop"))));
        }
        store(batch.build(), timeMs, values.length);
    }

    void beginTransaction(long timeMs, String... values) {
        open = Optional.of(new SavedProducer.OpenTransaction(endOffset(), timeMs));
        RecordBatchBuilder batch = builder(Codec.NONE);
        batch.producer(PRODUCER, (short) 0, 0);
        batch.transactional();
        append(batch, timeMs, values);
    }

    void commit() {
        endTransaction(true);
    }

    void abort() {
        aborted.add(new AbortedTransaction(PRODUCER, stableOffset(), endOffset()));
        endTransaction(false);
    }

    private void endTransaction(boolean commit) {
        long timeMs = timestamps.getLast();
        store(new MarkerBatch(PRODUCER, (short) 0, commit, 0).encode(timeMs), timeMs, 1);
        open = Optional.empty();
    }

    void corruptLastBatch() {
        byte[] bytes = batches.getLast().array();
        bytes[bytes.length - 1] ^= 1;
    }

    private static RecordBatchBuilder builder(Codec codec) {
        RecordBatchBuilder batch = new RecordBatchBuilder(1024, 32 << 20);
        batch.reset(codec);
        return batch;
    }

    private void store(ByteBuffer batch, long timeMs, int records) {
        ByteBuffer copy = ByteBuffer.allocate(batch.remaining()).put(batch).flip();
        BatchHeader.assign(copy, 0, endOffset(), 0);
        batches.add(copy);
        LongStream.range(timeMs, timeMs + records).forEach(timestamps::add);
    }

    private long endOffset() {
        return timestamps.size();
    }

    private long stableOffset() {
        return open.map(SavedProducer.OpenTransaction::firstOffset).orElse(endOffset());
    }

    PartitionFetched read(long offset, int maxBytes, Isolation isolation) {
        if (readError != ErrorCode.NONE) {
            return PartitionFetched.refused(partition, readError, "injected");
        }
        if (offset < startOffset || offset > endOffset()) {
            return PartitionFetched.refused(
                    partition, ErrorCode.OFFSET_OUT_OF_RANGE, "offset " + offset);
        }
        boolean committed = isolation == Isolation.READ_COMMITTED;
        long end = committed ? stableOffset() : endOffset();
        ByteArrayOutputStream found = new ByteArrayOutputStream();
        for (ByteBuffer batch : batches) {
            long last = BatchHeader.lastOffset(batch, 0);
            if (last >= end || (found.size() > 0 && found.size() + batch.limit() > maxBytes)) {
                break;
            }
            if (last >= offset) {
                found.write(batch.array(), batch.arrayOffset(), batch.limit());
            }
        }
        unreleasedSlices.incrementAndGet();
        return new PartitionFetched(
                partition,
                ErrorCode.NONE,
                null,
                endOffset(),
                stableOffset(),
                startOffset,
                Optional.empty(),
                new MemorySlice(found.toByteArray(), unreleasedSlices::decrementAndGet, false),
                aborted.stream()
                        .filter(each -> committed && each.markerOffset() >= offset)
                        .toList());
    }

    OffsetFound find(OffsetWanted wanted) {
        return wanted instanceof OffsetWanted.Stable stable
                ? find(stable.wanted(), stableOffset())
                : find(wanted, endOffset());
    }

    /** Assumes that timestamps rise. */
    private OffsetFound find(OffsetWanted wanted, long end) {
        return switch (wanted) {
            case OffsetWanted.Latest _ -> new OffsetFound(end, -1, 0);
            case OffsetWanted.Near time ->
                    find(new OffsetWanted.AtOrAfter(time.timestampMs()), end);
            case OffsetWanted.MaxTimestamp _ -> at(end - 1);
            case OffsetWanted.AtOrAfter time ->
                    LongStream.range(startOffset, end)
                            .mapToObj(this::at)
                            .filter(each -> each.timestampMs() >= time.timestampMs())
                            .findFirst()
                            .orElse(new OffsetFound(-1, -1, -1));
            default -> throw new UnsupportedOperationException(wanted.toString());
        };
    }

    private OffsetFound at(long offset) {
        return new OffsetFound(offset, timestamps.get((int) offset), 0);
    }

    PartitionStatus status() {
        List<SavedProducer> producers =
                open.stream()
                        .map(_ -> new SavedProducer(PRODUCER, (short) 0, 0, 0, List.of(), 0, open))
                        .toList();
        boolean transactional =
                open.isPresent()
                        || batches.stream().anyMatch(batch -> BatchHeader.control(batch, 0));
        return new PartitionStatus(
                partition,
                startOffset,
                endOffset(),
                endOffset(),
                endOffset(),
                batches.stream().mapToLong(ByteBuffer::limit).sum(),
                1,
                List.of(),
                online,
                problem,
                List.of(),
                transactional
                        ? Optional.of(new PartitionStatus.Stability(stableOffset(), producers))
                        : Optional.empty(),
                remote);
    }
}
