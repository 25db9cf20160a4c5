package io.mlog.core.producer;

import io.mlog.model.ErrorCode;
import java.util.LinkedHashMap;

/**
 * Judges a batch that may have overtaken a rejected batch of the same producer. A client retries
 * from its oldest batch, so such a batch gets a retriable error until the client's retries show
 * that no older batch will come. There are two cases:
 *
 * <ul>
 *   <li>An unknown producer does not start at sequence 0. The leader may have forgotten the
 *       producer. Otherwise, accepting the batch would keep the older batches out permanently.
 *   <li>A batch leaves a gap in the sequences. The producer may have abandoned the missing batch.
 *       Otherwise, OUT_OF_ORDER_SEQUENCE_NUMBER would make librdkafka fail, or renumber batches
 *       that are already stored.
 * </ul>
 *
 * <p>Lasts for one leadership. Owned by the partition's lock.
 */
public final class LateStarts {
    /** Beyond this number the least recent producer is forgotten, which only costs it retries. */
    private static final int MOST = 1000;

    /** More than one, because the leader does not see every rejection of the missing batch. */
    private static final int RETRIES_BEFORE_GAP = 3;

    private final LinkedHashMap<Long, Round> lastSentBack = new LinkedHashMap<>();

    /**
     * The sequences of the first and the last rejected batch since the producer last went back.
     * Sequences of different epochs cannot be compared: a client renumbers its batches for each.
     *
     * @param retries how often in a row the producer has gone back at least to its first batch
     */
    private record Round(short epoch, int first, int last, int retries) {
        Round next(int sequence) {
            if (!follows(sequence, first)) {
                return new Round(epoch, sequence, sequence, retries + 1);
            }
            // A retry that starts within the last round may have lost its oldest batch on the way.
            return follows(sequence, last)
                    ? new Round(epoch, first, sequence, retries)
                    : new Round(epoch, sequence, sequence, 0);
        }

        boolean isOldest(int sequence, int minRetries) {
            return sequence == first && retries >= minRetries;
        }

        /** Sequences wrap from 2^31-1 to 0. */
        private static boolean follows(int sequence, int earlier) {
            int distance = (sequence - earlier) & Integer.MAX_VALUE;
            return distance > 0 && distance <= Integer.MAX_VALUE / 2;
        }
    }

    public int size() {
        return lastSentBack.size();
    }

    /** Forgets all but the latest {@code most} producers. */
    public void keep(int most) {
        while (lastSentBack.size() > most) {
            lastSentBack.pollFirstEntry();
        }
    }

    /**
     * A batch was appended, or rejected for another reason, so the next batch may not be the
     * oldest.
     */
    public void forget(long producerId) {
        lastSentBack.remove(producerId);
    }

    /** Judges the batch of an unknown producer. */
    public SequenceOutcome check(long producerId, short epoch, int sequence) {
        if (sequence == 0 || record(producerId, epoch, sequence).isOldest(sequence, 1)) {
            forget(producerId);
            return SequenceOutcome.Accept.INSTANCE;
        }
        return retry(
                "producer %d is unknown to this partition and starts at sequence %d"
                        .formatted(producerId, sequence));
    }

    /** Judges a batch for which {@code gap} is the final error. */
    public SequenceOutcome checkGap(
            long producerId, short epoch, int sequence, SequenceOutcome.Refuse gap) {
        return record(producerId, epoch, sequence).isOldest(sequence, RETRIES_BEFORE_GAP)
                ? gap
                : retry(gap.message());
    }

    private Round record(long producerId, short epoch, int sequence) {
        Round before = lastSentBack.remove(producerId);
        Round round =
                before == null || before.epoch != epoch
                        ? new Round(epoch, sequence, sequence, 0)
                        : before.next(sequence);
        lastSentBack.put(producerId, round);
        keep(MOST);
        return round;
    }

    /** After NOT_ENOUGH_REPLICAS every client retries, and knows that nothing was written. */
    private static SequenceOutcome retry(String reason) {
        return new SequenceOutcome.Refuse(
                ErrorCode.NOT_ENOUGH_REPLICAS, reason + ": retry, starting with the oldest batch");
    }
}
