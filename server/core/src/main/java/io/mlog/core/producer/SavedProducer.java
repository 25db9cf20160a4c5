package io.mlog.core.producer;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One producer of a state, for tools that display it.
 *
 * @param firstSequence of this epoch, as far as it was seen
 * @param lastAppendMs ms since the epoch, by the broker's clock
 * @param batches the last ones, oldest first; none when a marker has begun this epoch
 * @param coordinatorEpoch of its last marker, -1 without one
 */
public record SavedProducer(
        long producerId,
        short epoch,
        int firstSequence,
        long lastAppendMs,
        List<Batch> batches,
        int coordinatorEpoch,
        Optional<OpenTransaction> transaction) {
    public SavedProducer {
        batches = List.copyOf(batches);
    }

    /** A batch that is recognized when the producer sends it again. */
    public record Batch(int baseSequence, int records, long baseOffset) {}

    /**
     * A transaction without a marker yet.
     *
     * @param sinceMs when this broker appended its first batch, or found it after a crash
     */
    public record OpenTransaction(long firstOffset, long sinceMs) {}

    /** Sequence of the last record; -1 when this epoch has none. */
    public int lastSequence() {
        if (batches.isEmpty()) {
            return -1;
        }
        Batch last = batches.getLast();
        return (int) (((long) last.baseSequence + last.records - 1) & Integer.MAX_VALUE);
    }

    /**
     * Reads what {@link ProducerStates#snapshot} wrote, the least recently active first.
     *
     * @throws IllegalArgumentException when the bytes are not a snapshot of a known format
     */
    public static List<SavedProducer> read(ByteBuffer snapshot) {
        List<SavedProducer> all = new ArrayList<>();
        ProducerSnapshot.read(snapshot.slice()).producers().forEach(entry -> all.add(of(entry)));
        return all;
    }

    static SavedProducer of(ProducerEntry entry) {
        List<Batch> batches = new ArrayList<>();
        for (int i = 0; i < entry.batches; i++) {
            batches.add(new Batch(entry.baseSequences[i], entry.counts[i], entry.baseOffsets[i]));
        }
        return new SavedProducer(
                entry.producerId,
                entry.epoch,
                entry.firstSequence,
                entry.lastAppendMs,
                batches,
                entry.coordinatorEpoch,
                entry.isInTransaction()
                        ? Optional.of(new OpenTransaction(entry.openOffset, entry.openedMs))
                        : Optional.empty());
    }
}
