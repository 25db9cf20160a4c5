package io.mlog.cli.records;

import io.mlog.model.TopicPartition;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/**
 * Where in the output the records of which offsets end, for an output that its reader takes bit by
 * bit. Notes a place every {@value #STEP_BYTES} bytes and at the end of each batch, so that there
 * are few of them. Owned by one thread.
 */
final class PrintedOffsets {
    private static final long STEP_BYTES = 1024;

    private record Place(long position, TopicPartition partition, long nextOffset) {}

    private final ArrayDeque<Place> places = new ArrayDeque<>();
    private long notedPosition;

    /**
     * A record was printed.
     *
     * @param position bytes of output up to its end
     */
    void printed(long position, TopicPartition partition, long offset) {
        if (position - notedPosition >= STEP_BYTES) {
            lastOfBatch(position, partition, offset);
        }
    }

    /** The same for one after which a record of another partition may follow. */
    void lastOfBatch(long position, TopicPartition partition, long offset) {
        places.add(new Place(position, partition, offset + 1));
        notedPosition = position;
    }

    /** The next offsets after what lies wholly below a position; each place is told once. */
    Map<TopicPartition, Long> takeBelow(long position) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        while (!places.isEmpty() && places.getFirst().position() <= position) {
            Place place = places.removeFirst();
            offsets.put(place.partition(), place.nextOffset());
        }
        return offsets;
    }

    /** Everything was taken. */
    void clear() {
        places.clear();
    }
}
