package io.mlog.shares.deadletter;

import io.mlog.records.BatchHeader;
import io.mlog.records.Codec;
import io.mlog.records.LogRecord;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.records.RecordHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds one batch of dead letters, with the headers of Kafka 4.4, in the order of the offsets. */
final class DeadLetterBatch {
    /** A batch is complete at this size; its last record may be as large as the topic allows. */
    static final int ENOUGH_BYTES = 512 << 10;

    private static final int INITIAL_BYTES = 4 << 10;
    private static final int BUILDER_MAX_BYTES = 1 << 30;

    private final DeadLetters letters;
    private final long timestampMs;
    private final RecordBatchBuilder builder;
    private int range;
    private long nextOffset;
    private long lastOffset = -1;
    private boolean complete;

    DeadLetterBatch(DeadLetters letters, int maxBatchBytes, long timestampMs) {
        this.letters = letters;
        this.timestampMs = timestampMs;
        int maxBytes = Math.clamp(maxBatchBytes, BatchHeader.SIZE, BUILDER_MAX_BYTES);
        builder = new RecordBatchBuilder(Math.min(INITIAL_BYTES, maxBytes), maxBytes);
        builder.reset(Codec.NONE);
        nextOffset = letters.ranges().getFirst().firstOffset();
    }

    /** Whether no further record is wanted. */
    boolean isComplete() {
        return complete;
    }

    /** The offset of the next dead letter. */
    long nextOffset() {
        return nextOffset;
    }

    /** The offset of the last dead letter; -1 if not even its headers fit into a batch. */
    long lastOffset() {
        return lastOffset;
    }

    /** Adds dead letters without a key and a value for the wanted offsets below that one. */
    void addMissingBefore(long offset) {
        while (!complete && nextOffset < offset) {
            add(null);
        }
    }

    /**
     * Adds the next dead letter. As in Kafka, a record that is too large for the topic is left out.
     */
    void add(@Nullable LogRecord record) {
        List<RecordHeader> headers = headers();
        boolean added =
                (record != null
                                && builder.append(
                                        timestampMs, record.key(), record.value(), headers))
                        || ((record == null || builder.count() == 0)
                                && builder.append(timestampMs, null, null, headers));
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

    private List<RecordHeader> headers() {
        DeadLetters.Range current = letters.ranges().get(range);
        return List.of(
                header("topic", letters.source().topic()),
                header("partition", letters.source().partition()),
                header("offset", nextOffset),
                header("group", letters.group()),
                header("delivery.count", current.deliveryCount()),
                header("message", current.reason()));
    }

    private static RecordHeader header(String name, Object value) {
        return new RecordHeader(
                "__dlq.errors." + name,
                ByteBuffer.wrap(value.toString().getBytes(StandardCharsets.UTF_8)));
    }

    ByteBuffer build() {
        return builder.build();
    }
}
