package io.mlog.storage.remote;

import io.mlog.model.TopicPartition;
import io.mlog.records.AbortedTransaction;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The objects of one partition. The offsets of pages and objects follow each other without a gap.
 *
 * @param name of this object, so that another manifest is never taken for it
 * @param start objects that end at or below this offset are deleted, even if a page still lists
 *     them
 * @param lastEpoch leader epoch of the last batch; -1 if it is not known
 * @param bytes size of the batches in the objects that are not deleted
 * @param pages the older objects
 * @param objects the newest objects
 * @param producers the producer snapshot at {@code end}; empty if nothing is known
 * @param aborting the transactions that are open at {@code end} and were aborted later. The other
 *     open transactions of the snapshot were committed.
 */
public record Manifest(
        String name,
        TopicPartition partition,
        long start,
        long end,
        int lastEpoch,
        long bytes,
        List<Extent> pages,
        List<Extent> objects,
        ByteBuffer producers,
        List<AbortedTransaction> aborting) {

    public Manifest {
        pages = List.copyOf(pages);
        objects = List.copyOf(objects);
        aborting = List.copyOf(aborting);
    }

    /** A manifest without objects, which the first upload continues at {@code offset}. */
    public static Manifest empty(TopicPartition partition, long offset) {
        return empty(partition, offset, -1);
    }

    /** The same after deleted records, whose last batch had the leader epoch {@code lastEpoch}. */
    public static Manifest empty(TopicPartition partition, long offset, int lastEpoch) {
        return new Manifest(
                "",
                partition,
                offset,
                offset,
                lastEpoch,
                0,
                List.of(),
                List.of(),
                ByteBuffer.allocate(0),
                List.of());
    }

    /** Whether the extents can be searched and read. A checksum does not prove that. */
    public boolean isConsistent() {
        return Extent.ascend(pages, start)
                && Extent.ascend(objects, pages.isEmpty() ? start : pages.getLast().end())
                && objects.stream().allMatch(Extent::hasSizesOfDataObject);
    }

    /** Only the part that readers need. */
    public Manifest withoutProducers() {
        return new Manifest(
                name,
                partition,
                start,
                end,
                lastEpoch,
                bytes,
                pages,
                objects,
                ByteBuffer.allocate(0),
                List.of());
    }
}
