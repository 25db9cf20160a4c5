package io.mlog.links.rollback;

import io.mlog.records.BatchHeader;
import io.mlog.records.MarkerBatch;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Numbers the abort markers that fill one partition's unused offsets, so that Kafka rejects a
 * delayed or repeated marker. Such a marker would take the offset of a record. One thread.
 *
 * <p>Markers have no sequence, but Kafka rejects one whose producer epoch or coordinator epoch is
 * below that of its producer's last marker. The producer epoch here is the attempt. The coordinator
 * epoch rises with the marker's number, and falls with the attempt. Of two markers with the same
 * number, each therefore has one lower epoch, and Kafka accepts only the first to arrive.
 */
final class Fillers {
    static final int MAX_STRIDE = 1024;

    private static final int ATTEMPT_BITS = 15;
    private static final int MAX_NUMBER = Integer.MAX_VALUE >> ATTEMPT_BITS;

    private final int stride;
    private long producerId = BatchHeader.NO_PRODUCER_ID;
    private int attempt;

    /** Of the last marker that Kafka is known to have. */
    private int number;

    private boolean unconfirmed;

    /**
     * @param stride from 1 to {@link #MAX_STRIDE}, and random: an interrupted job may have used an
     *     attempt that Kafka's log does not show yet
     */
    Fillers(int stride) {
        this.stride = stride;
    }

    /** From one to {@code count} markers, of which the first is for {@code offset}. */
    List<MarkerBatch> next(long offset, int count) {
        if (unconfirmed) {
            attempt++;
        }
        unconfirmed = true;
        if (producerId == BatchHeader.NO_PRODUCER_ID
                || number == MAX_NUMBER
                || attempt >= Short.MAX_VALUE) {
            producerId = ReplayWriter.producerIdAt(offset);
            attempt = stride;
            number = 0;
        }
        return IntStream.rangeClosed(number + 1, Math.min(number + count, MAX_NUMBER))
                .map(each -> (each << ATTEMPT_BITS) | (Short.MAX_VALUE - attempt))
                .mapToObj(epoch -> new MarkerBatch(producerId, (short) attempt, false, epoch))
                .toList();
    }

    /** Kafka has appended all the markers that {@link #next} returned last. */
    void confirm(int count) {
        number += count;
        unconfirmed = false;
    }

    /** Continues after a marker that was found in Kafka's log. */
    void continueAfter(MarkerBatch found) {
        if (found.producerId() != producerId || found.epoch() > attempt) {
            producerId = found.producerId();
            attempt = found.epoch() + stride;
        }
        number = found.coordinatorEpoch() >> ATTEMPT_BITS;
    }

    /** Changes to a new producer ID, because Kafka's log no longer shows the last marker. */
    void restart() {
        producerId = BatchHeader.NO_PRODUCER_ID;
    }
}
