package io.mlog.core.producer;

/**
 * What one producer has written to a partition: its epoch, its last five batches, and what its
 * transactions left. Kafka's clients may have five batches in flight. This is the unpacked form of
 * an entry of the {@link ProducerTable}.
 */
final class ProducerEntry {
    /** Batches remembered. */
    static final int REMEMBERED = 5;

    /** Sequences go from 0 to this and then start again. */
    private static final long SEQUENCES = 1L + Integer.MAX_VALUE;

    /** In place of an offset or a coordinator epoch. */
    static final int NONE = -1;

    long producerId;
    short epoch;
    int firstSequence;
    final int[] baseSequences = new int[REMEMBERED];
    final int[] counts = new int[REMEMBERED];
    final long[] baseOffsets = new long[REMEMBERED];
    int batches;
    long lastAppendMs;
    Arrival arrival = Arrival.LIVE;

    /** First offset of the open transaction, and when that was appended. */
    long openOffset = NONE;

    long openedMs;

    /** Of the last marker. */
    long markerOffset = NONE;

    int coordinatorEpoch = NONE;

    /** A producer whose first batch of this epoch starts at {@code firstSequence}. */
    ProducerEntry(long producerId, short epoch, int firstSequence) {
        this.producerId = producerId;
        this.epoch = epoch;
        this.firstSequence = firstSequence;
    }

    /** Forgets the batches, since the next one does not continue them. */
    void restart(short newEpoch, int newFirstSequence) {
        epoch = newEpoch;
        firstSequence = newFirstSequence;
        batches = 0;
    }

    boolean isInTransaction() {
        return openOffset != NONE;
    }

    void add(int baseSequence, int count, long baseOffset, long nowMs) {
        if (batches == REMEMBERED) {
            System.arraycopy(baseSequences, 1, baseSequences, 0, REMEMBERED - 1);
            System.arraycopy(counts, 1, counts, 0, REMEMBERED - 1);
            System.arraycopy(baseOffsets, 1, baseOffsets, 0, REMEMBERED - 1);
            batches--;
        }
        baseSequences[batches] = baseSequence;
        counts[batches] = count;
        baseOffsets[batches] = baseOffset;
        batches++;
        lastAppendMs = nowMs;
    }

    /** Index of the remembered batch with exactly these sequences, -1 when there is none. */
    int find(int baseSequence, int count) {
        for (int i = 0; i < batches; i++) {
            if (baseSequences[i] == baseSequence && counts[i] == count) {
                return i;
            }
        }
        return -1;
    }

    int nextSequence() {
        int last = batches - 1;
        return batches == 0 ? 0 : wrap((long) baseSequences[last] + counts[last]);
    }

    /**
     * Base offset of the youngest batch that begins below {@code offset}, -1 when there is none.
     */
    long lastBelow(long offset) {
        int i = batches - 1 - batchesFrom(offset);
        return i < 0 ? -1 : baseOffsets[i];
    }

    /** The number of remembered batches that begin at or after {@code offset}. */
    int batchesFrom(long offset) {
        int count = 0;
        while (count < batches && baseOffsets[batches - 1 - count] >= offset) {
            count++;
        }
        return count;
    }

    /** Whether all these sequences were written in this epoch, before the remembered batches. */
    boolean longWritten(int baseSequence, int count) {
        long written = distance(firstSequence, nextSequence());
        long start = distance(firstSequence, baseSequence);
        return start + count <= written;
    }

    /** An offset above the records with these sequences, which must be {@link #longWritten}. */
    long offsetAbove(int baseSequence, int count) {
        long later = distance(wrap((long) baseSequence + count), nextSequence());
        for (int i = 0; i < batches; i++) {
            if (distance(baseSequences[i], nextSequence()) <= later) {
                return baseOffsets[i];
            }
        }
        return baseOffsets[batches - 1] + counts[batches - 1];
    }

    private static long distance(int from, int to) {
        return Math.floorMod((long) to - from, SEQUENCES);
    }

    private static int wrap(long sequence) {
        return (int) (sequence % SEQUENCES);
    }
}
