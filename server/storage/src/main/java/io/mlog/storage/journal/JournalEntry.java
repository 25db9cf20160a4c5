package io.mlog.storage.journal;

import io.mlog.model.MlogException;
import io.mlog.model.TopicName;
import io.mlog.records.BatchHeader;
import io.mlog.storage.file.PartitionName;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Consecutive batches of one segment, and their place in that segment. Big-endian:
 *
 * <pre>
 * size field
 *    - the partition, see PartitionName
 *    8 base offset of the segment
 *    4 position of the batches in the segment
 *    4 length of the batches
 *    - the batches, with their offsets and leader epochs
 * </pre>
 *
 * @param roundAddress address of the round that contains the entry
 * @param journalPosition position of the batches in the journal file
 * @param batches valid until the reader continues with the next file
 * @param endOffset the offset after the last batch
 */
public record JournalEntry(
        long roundAddress,
        int journalPosition,
        PartitionName name,
        long segmentBase,
        int position,
        ByteBuffer batches,
        long endOffset) {
    /** Size of the fields between the partition and the batches. */
    static final int PLACE_BYTES = 16;

    /** The result of {@link #endOffset(ByteBuffer, long)} for invalid batches. */
    static final long INVALID = -1;

    /**
     * The entries of the intact round at index {@code at} of a file.
     *
     * @throws IllegalArgumentException if the round does not contain valid entries
     */
    public static List<JournalEntry> of(RoundHeader round, ByteBuffer file, int at) {
        int first = at + RoundHeader.BYTES;
        ByteBuffer bytes = file.duplicate().limit(first + round.entriesBytes()).position(first);
        List<JournalEntry> entries = new ArrayList<>();
        while (bytes.hasRemaining()) {
            entries.add(take(round.address(), bytes));
        }
        return entries;
    }

    private static JournalEntry take(long roundAddress, ByteBuffer bytes) {
        PartitionName name = PartitionName.take(bytes);
        try {
            // The name becomes a path.
            TopicName.check(name.topicPartition().topic());
        } catch (MlogException e) {
            throw new IllegalArgumentException("an entry with an invalid topic name", e);
        }
        if (bytes.remaining() >= PLACE_BYTES) {
            long segmentBase = bytes.getLong();
            int position = bytes.getInt();
            int length = bytes.getInt();
            int at = bytes.position();
            if (position >= 0 && length >= BatchHeader.SIZE && length <= bytes.remaining()) {
                ByteBuffer batches = bytes.slice(at, length);
                bytes.position(at + length);
                long end = endOffset(batches, BatchHeader.baseOffset(batches, 0));
                if (end != INVALID) {
                    return new JournalEntry(
                            roundAddress, at, name, segmentBase, position, batches, end);
                }
            }
        }
        throw new IllegalArgumentException("an invalid entry for " + name.topicPartition());
    }

    /**
     * The offset after {@code batches}, or {@link #INVALID} unless they are whole, consecutive
     * batches from {@code baseOffset} on, with correct checksums.
     */
    static long endOffset(ByteBuffer batches, long baseOffset) {
        CRC32C crc = new CRC32C();
        long next = baseOffset;
        for (int at = 0; at < batches.limit(); at += BatchHeader.sizeBytes(batches, at)) {
            int left = batches.limit() - at;
            int size = left < BatchHeader.SIZE ? 0 : BatchHeader.sizeBytes(batches, at);
            if (size < BatchHeader.SIZE
                    || size > left
                    || BatchHeader.baseOffset(batches, at) != next) {
                return INVALID;
            }
            crc.reset();
            crc.update(batches.slice(at + BatchHeader.CRC_START, size - BatchHeader.CRC_START));
            if (crc.getValue() != BatchHeader.crc(batches, at)) {
                return INVALID;
            }
            next = BatchHeader.lastOffset(batches, at) + 1;
        }
        return next;
    }

    /** The offset of the first batch. */
    public long baseOffset() {
        return BatchHeader.baseOffset(batches, 0);
    }

    /** The position in the segment after the last batch. */
    public long endPosition() {
        return (long) position + batches.limit();
    }
}
