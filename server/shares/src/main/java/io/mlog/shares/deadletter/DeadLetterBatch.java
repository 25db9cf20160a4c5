package io.mlog.shares.deadletter;

import io.mlog.model.AppendHeaders;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.records.BatchHeader;
import io.mlog.records.Codec;
import io.mlog.records.LogRecord;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.records.RecordHeader;
import io.mlog.records.Room;
import io.mlog.services.memory.WorkMemory;
import io.mlog.services.records.CommittedReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Builds one batch of dead letters, with the headers of Kafka 4.4 and the ID of the topic, in the
 * order of the offsets.
 */
final class DeadLetterBatch implements CommittedReader.Visitor {
    /** A batch is complete at this size; its last record may be as large as the topic allows. */
    static final int ENOUGH_BYTES = 512 << 10;

    private static final int INITIAL_BYTES = 4 << 10;
    private static final int BUILDER_MAX_BYTES = 1 << 30;
    private static final int HEADER_LENGTHS_BYTES = 10;

    private final DeadLetters letters;
    private final long timestampMs;
    private final RecordBatchBuilder builder;
    private final int maxBytes;

    /** Replaces the builder for one record that fits only when it is compressed. */
    private @Nullable ByteBuffer compressed;

    /** Null if the topic accepts a key in any partition. */
    private @Nullable ToIntFunction<ByteBuffer> placement;

    private OptionalInt partition = OptionalInt.empty();
    private int neededBytes;
    private int range;
    private long nextOffset;
    private long lastOffset = -1;
    private boolean complete;

    DeadLetterBatch(DeadLetters letters, int maxBatchBytes, long timestampMs) {
        this.letters = letters;
        this.timestampMs = timestampMs;
        maxBytes = Math.clamp(maxBatchBytes, BatchHeader.SIZE, BUILDER_MAX_BYTES);
        builder = new RecordBatchBuilder(Math.min(INITIAL_BYTES, maxBytes), maxBytes);
        builder.reset(Codec.NONE);
        nextOffset = letters.ranges().getFirst().firstOffset();
    }

    /** Ends the batch before a key that belongs in another partition than its earlier keys. */
    void placeKeys(ToIntFunction<ByteBuffer> partitionOfKey) {
        placement = partitionOfKey;
    }

    /** The partition that the batch's keys require, if any. */
    OptionalInt partition() {
        return partition;
    }

    /** Whether no further record is wanted. */
    boolean isComplete() {
        return complete;
    }

    /** The offset of the next dead letter. */
    long nextOffset() {
        return nextOffset;
    }

    /** The offset of the last dead letter; -1 if the first does not fit into a batch. */
    long lastOffset() {
        return lastOffset;
    }

    /** Adds dead letters without a key and a value for the wanted offsets below that one. */
    void addMissingBefore(long offset) {
        while (!complete && nextOffset < offset) {
            added(builder.append(timestampMs, null, null, headers()));
        }
    }

    /** Copies the wanted records of a source batch. */
    @Override
    public boolean visit(CommittedReader.Batch source) {
        while (!complete && nextOffset < source.endOffset()) {
            LogRecord record = source.nextFrom(nextOffset);
            addMissingBefore(record == null ? source.endOffset() : record.offset());
            if (record != null && !complete && nextOffset == record.offset()) {
                add(record, source.codec(), source.memory());
            }
        }
        return !complete;
    }

    @Override
    public boolean failed(long endOffset, MlogException failure) {
        // A record whose codec cannot be loaded is intact, and another start or leader can copy it.
        boolean retry =
                WorkMemory.isBusy(failure)
                        || failure.code() == ErrorCode.UNSUPPORTED_COMPRESSION_TYPE
                        || (letters.waits() && failure.code() != ErrorCode.CORRUPT_MESSAGE);
        if (retry && nextOffset < endOffset) {
            throw failure;
        }
        addMissingBefore(endOffset);
        return !complete;
    }

    /**
     * Adds the next dead letter. As in Kafka, a record that is too large for the topic is left out,
     * unless the group waits.
     *
     * @param codec of the record's own batch
     */
    private void add(LogRecord record, Codec codec, Room memory) {
        ByteBuffer key = record.key();
        if (placement != null && key != null) {
            int required = placement.applyAsInt(key);
            if (required != partition.orElse(required)) {
                complete = true;
                return;
            }
            partition = OptionalInt.of(required);
        }
        boolean fits = builder.append(timestampMs, record.key(), record.value(), headers(record));
        // As in Kafka, an uncompressed record stays so, unless it would then stop its partition.
        boolean mayCompress = codec != Codec.NONE || letters.waits();
        if (fits || builder.count() > 0) {
            added(fits);
        } else if ((codec != Codec.NONE && compress(record, codec, memory))
                || (mayCompress && codec != Codec.GZIP && compress(record, Codec.GZIP, memory))) {
            advance();
            complete = true;
        } else {
            added(!letters.waits() && builder.append(timestampMs, null, null, headers()));
        }
    }

    /** Returns whether the compressed record fits into a batch of its own. */
    private boolean compress(LogRecord record, Codec codec, Room memory) {
        int bytes = INITIAL_BYTES + sizeOf(record.key()) + sizeOf(record.value());
        if (letters.copyHeaders()) {
            for (RecordHeader header : record.headers()) {
                bytes +=
                        HEADER_LENGTHS_BYTES
                                + header.key().getBytes(StandardCharsets.UTF_8).length
                                + sizeOf(header.value());
            }
        }
        // The input, and an output that grows by doubling.
        long workBytes = bytes + 2L * Math.min(bytes, maxBytes);
        memory.take(workBytes);
        RecordBatchBuilder single = new RecordBatchBuilder(bytes, BUILDER_MAX_BYTES);
        single.reset(codec);
        single.append(timestampMs, record.key(), record.value(), headers(record));
        ByteBuffer built = single.build();
        neededBytes = built.remaining();
        if (neededBytes <= maxBytes) {
            compressed = ByteBuffer.allocate(neededBytes).put(built).flip();
        }
        memory.giveBack(workBytes);
        return compressed != null;
    }

    private static int sizeOf(@Nullable ByteBuffer bytes) {
        return bytes == null ? 0 : bytes.remaining();
    }

    /** A {@code max.message.bytes} that admits the dead letter that did not fit. */
    int sufficientBytes() {
        return Math.max(ENOUGH_BYTES, 2 * neededBytes);
    }

    private void added(boolean added) {
        complete = !added || builder.sizeBytes() >= ENOUGH_BYTES;
        if (added) {
            advance();
        }
    }

    private void advance() {
        lastOffset = nextOffset;
        if (nextOffset < letters.ranges().get(range).lastOffset()) {
            nextOffset++;
        } else if (++range < letters.ranges().size()) {
            nextOffset = letters.ranges().get(range).firstOffset();
        } else {
            complete = true;
        }
    }

    /**
     * The broker's headers come last, so a record's own headers cannot override them. The
     * original's condition and ID are left out, because the dead-letter topic may check them.
     */
    private List<RecordHeader> headers(LogRecord copied) {
        if (!letters.copyHeaders()) {
            return headers();
        }
        List<RecordHeader> all = new ArrayList<>(copied.headers());
        all.removeIf(header -> AppendHeaders.contains(header.key()));
        int count = all.size();
        all.addAll(headers());
        all.add(header("header.count", count));
        return all;
    }

    private List<RecordHeader> headers() {
        DeadLetters.Range current = letters.ranges().get(range);
        return List.of(
                header("topic", letters.source().topic()),
                header("partition", letters.source().partition()),
                header("offset", nextOffset),
                header("group", letters.group()),
                header("delivery.count", current.deliveryCount()),
                header("message", current.reason()),
                header("topic.id", letters.sourceId()));
    }

    private static RecordHeader header(String name, Object value) {
        return new RecordHeader(
                "__dlq.errors." + name,
                ByteBuffer.wrap(value.toString().getBytes(StandardCharsets.UTF_8)));
    }

    ByteBuffer build() {
        return compressed != null ? compressed : builder.build();
    }
}
