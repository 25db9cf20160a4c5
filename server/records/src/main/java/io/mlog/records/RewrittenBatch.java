package io.mlog.records;

import java.nio.ByteBuffer;
import java.util.BitSet;

/**
 * Builds the batches that compaction or deduplication keeps, one at a time. The kept records are
 * decompressed and compressed again as a stream, so only the finished batch is held in memory. The
 * offsets of the records stay, and so do base offset, last offset, leader epoch, producer and
 * sequence, codec and timestamp type; the records' bytes are copied as they are. Not thread-safe.
 *
 * <p>A batch with tombstones can be given a delete horizon, the time from which they may be
 * removed, in Kafka's format: attribute bit 6 says that the base timestamp is the horizon, and the
 * records' timestamp deltas are adjusted to it.
 */
public final class RewrittenBatch {
    /** Most bytes to which a producer's batch for a compacted topic may decompress. */
    public static final int MAX_DECOMPRESSED_BYTES = 64 << 20;

    private static final int DELETE_HORIZON = 0x40;
    private static final int CODEC = 0x07;
    private static final long NO_TIMESTAMP = -1;

    private final Room room;
    private final BitSet keptRecords = new BitSet();
    private ByteBuffer original = ByteBuffer.allocate(0);
    private int at;
    private int kept;
    private int mark;

    /**
     * @param room the memory of built batches stays taken from it
     */
    public RewrittenBatch(Room room) {
        this.room = room;
    }

    /** Begins with the batch at index {@code newAt}, which must not change until {@link #build}. */
    public void begin(ByteBuffer newOriginal, int newAt) {
        original = newOriginal;
        at = newAt;
        kept = 0;
        keptRecords.clear();
    }

    /** Keeps the present record of the batch begun. */
    public void keep(RawRecords present) {
        keptRecords.set(present.index());
        kept++;
    }

    /** Keeps every record of the batch begun. */
    public void keepAll() {
        kept = BatchHeader.recordCount(original, at);
        keptRecords.set(0, kept);
    }

    /** Records kept so far. */
    public int kept() {
        return kept;
    }

    /** The time from which a batch's tombstones may be removed, -1 when it has none. */
    public static long deleteHorizonMs(ByteBuffer buffer, int at) {
        return (BatchHeader.attributes(buffer, at) & DELETE_HORIZON) == 0
                ? -1
                : BatchHeader.baseTimestamp(buffer, at);
    }

    /**
     * The batch of the kept records, at least one.
     *
     * @return a whole batch between position and limit of a heap buffer
     */
    public ByteBuffer build() {
        return build(Codec.of(attributes() & CODEC));
    }

    /** As {@link #build()}, with another codec; without any where that makes the batch larger. */
    ByteBuffer build(Codec codec) {
        return build(codec, BatchHeader.baseTimestamp(original, at), attributes() & DELETE_HORIZON);
    }

    /**
     * A producer's batch without some of its records, marked as {@link BatchHeader#deduplicated}.
     * The result may have no records.
     *
     * @param duplicates the numbers of the records to drop, from 0
     */
    public static ByteBuffer withoutDuplicates(ByteBuffer batch, BitSet duplicates, Room room) {
        RewrittenBatch rewritten = new RewrittenBatch(room);
        rewritten.begin(batch, batch.position());
        rewritten.keepAll();
        rewritten.keptRecords.andNot(duplicates);
        rewritten.kept = rewritten.keptRecords.cardinality();
        rewritten.mark = BatchHeader.DEDUPLICATED;
        return rewritten.kept == 0 ? rewritten.buildEmpty() : rewritten.build();
    }

    /**
     * The same batch with a delete horizon.
     *
     * @param deleteHorizonMs ms since the epoch
     */
    public ByteBuffer buildWithHorizon(long deleteHorizonMs) {
        return build(Codec.of(attributes() & CODEC), deleteHorizonMs, DELETE_HORIZON);
    }

    private ByteBuffer build(Codec codec, long baseTimestamp, int horizon) {
        if (kept == 0) {
            throw new IllegalStateException("a batch must contain at least one record");
        }
        long shift = BatchHeader.baseTimestamp(original, at) - baseTimestamp;
        long largest = Long.MIN_VALUE;
        try (RawRecords records =
                        RawRecords.open(original, at, RecordsCheck.MAX_DECOMPRESSED_BYTES, room);
                RecordsOutput out = new RecordsOutput(codec, room)) {
            if (codec == Codec.NONE) {
                // A timestamp delta can grow by nine bytes, and the record's length by one.
                out.expect(BatchHeader.sizeBytes(original, at) + (shift == 0 ? 0 : 10L * kept));
            }
            while (records.next()) {
                if (keptRecords.get(records.index())) {
                    largest = Math.max(largest, records.timestampMs());
                    out.copy(records, shift);
                }
            }
            ByteBuffer batch = out.finish();
            int rest = attributes() & ~(CODEC | DELETE_HORIZON | BatchHeader.DEDUPLICATED);
            header(
                    batch,
                    (short) (rest | out.codec().id() | horizon),
                    kept,
                    baseTimestamp,
                    largest);
            return batch;
        }
    }

    private int attributes() {
        return BatchHeader.attributes(original, at);
    }

    /**
     * The present batch without any record, to keep its producer's sequence.
     *
     * @return as {@link #build}
     */
    public ByteBuffer buildEmpty() {
        ByteBuffer batch = ByteBuffer.allocate(BatchHeader.SIZE);
        header(batch, (short) 0, 0, NO_TIMESTAMP, NO_TIMESTAMP);
        return batch;
    }

    private void header(
            ByteBuffer batch, short attributes, int count, long baseTimestamp, long largest) {
        int size = batch.limit();
        batch.putLong(0, BatchHeader.baseOffset(original, at))
                .putInt(8, size - BatchHeader.LOG_OVERHEAD)
                .putInt(12, BatchHeader.leaderEpoch(original, at))
                .put(16, BatchHeader.MAGIC)
                .putShort(21, (short) (attributes | mark))
                .putInt(23, BatchHeader.lastOffsetDelta(original, at))
                .putLong(27, baseTimestamp)
                .putLong(35, largest)
                .putLong(43, BatchHeader.producerId(original, at))
                .putShort(51, BatchHeader.producerEpoch(original, at))
                .putInt(53, BatchHeader.baseSequence(original, at))
                .putInt(57, count);
        batch.putInt(17, (int) BatchCheck.checksum(batch, 0, size));
    }
}
