package io.mlog.core.producer;

import java.util.ArrayDeque;
import java.util.List;
import java.util.TreeSet;

/**
 * The transactions that hold a partition's last stable offset back: the open ones, and the ended
 * ones until their marker is committed. Owned by {@link ProducerStates}.
 */
final class UnstableOffsets {
    /**
     * Beyond this the oldest two count as one, which may hold readers back longer but never
     * shorter. Only a long replay, during which no high watermark is known, has so many.
     */
    static final int MOST_ENDED = 1024;

    record Ended(long firstOffset, long markerOffset) {}

    private final long begin;
    private final TreeSet<Long> open = new TreeSet<>();

    /** Both offsets rise: a transaction within another holds nothing back by itself. */
    private final ArrayDeque<Ended> ended = new ArrayDeque<>();

    /** Of a partition whose first transactional batch or marker is at {@code begin}. */
    UnstableOffsets(long begin) {
        this.begin = begin;
    }

    long begin() {
        return begin;
    }

    /** The heap of the boxed offsets and the nodes that hold them. */
    long heapBytes() {
        return 64L * open.size() + 40L * ended.size();
    }

    /** A copy without the open transactions, which a snapshot stores with their producers. */
    UnstableOffsets copyOfEnded() {
        UnstableOffsets copy = new UnstableOffsets(begin);
        copy.ended.addAll(ended);
        return copy;
    }

    void opened(long firstOffset) {
        open.add(firstOffset);
    }

    void ended(long firstOffset, long markerOffset) {
        open.remove(firstOffset);
        while (!ended.isEmpty() && ended.getLast().firstOffset >= firstOffset) {
            ended.removeLast();
        }
        ended.add(new Ended(firstOffset, markerOffset));
        if (ended.size() > MOST_ENDED) {
            Ended oldest = ended.removeFirst();
            ended.addFirst(new Ended(oldest.firstOffset, ended.removeFirst().markerOffset));
        }
    }

    List<Ended> ended() {
        return List.copyOf(ended);
    }

    /** Forgets the transactions whose marker is committed, and returns the last stable offset. */
    long advance(long highWatermark) {
        while (!ended.isEmpty() && ended.getFirst().markerOffset < highWatermark) {
            ended.removeFirst();
        }
        long stable = open.isEmpty() ? highWatermark : Math.min(highWatermark, open.first());
        return ended.isEmpty() ? stable : Math.min(stable, ended.getFirst().firstOffset);
    }
}
