package io.mlog.storage.remote;

import io.mlog.model.TopicPartition;
import io.mlog.records.AbortedTransaction;
import java.util.List;

/**
 * The end of a data object, which describes the batches before it.
 *
 * @param name of the data object
 * @param aborted every aborted transaction with a batch in this object, wherever its marker is
 */
public record Footer(
        String name,
        TopicPartition partition,
        List<Chunk> chunks,
        List<AbortedTransaction> aborted) {
    public Footer {
        chunks = List.copyOf(chunks);
        aborted = List.copyOf(aborted);
    }

    /**
     * Whole batches that are downloaded together.
     *
     * @param end the offset after the last batch
     * @param position in the data object
     * @param crc CRC-32C of all its bytes. A batch's own checksum does not cover its offset and
     *     length.
     */
    public record Chunk(
            long base, long end, int position, int bytes, long maxTimestampMs, int crc) {}

    /** Whether this is the footer of {@code object}, and its chunks cover that object exactly. */
    public boolean matches(Extent object) {
        long offset = object.base();
        long position = 0;
        for (Chunk chunk : chunks) {
            if (chunk.base != offset
                    || chunk.end <= offset
                    || chunk.position != position
                    || chunk.bytes <= 0) {
                return false;
            }
            offset = chunk.end;
            position += chunk.bytes;
        }
        return name.equals(object.name()) && offset == object.end() && position == object.bytes();
    }

    /** The aborted transactions that may have batches in the chunk. */
    public List<AbortedTransaction> abortedIn(Chunk chunk) {
        return aborted.stream()
                .filter(each -> each.firstOffset() < chunk.end && each.markerOffset() >= chunk.base)
                .toList();
    }
}
