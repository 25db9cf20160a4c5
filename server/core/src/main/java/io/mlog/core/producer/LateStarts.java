package io.mlog.core.producer;

import io.mlog.model.ErrorCode;
import java.util.LinkedHashMap;

/**
 * Tells two producers apart that a leader does not know and that do not begin at sequence 0: one
 * that was forgotten, and one whose first batch was refused, or went to the leader before, while
 * the second was on its way. To take that second batch would put it out of order and keep the first
 * out for good. So both are sent back once, since a client repeats from its oldest batch on.
 *
 * <p>Lasts for one leadership. Owned by the partition's lock.
 */
public final class LateStarts {
    /** Beyond it the producer that was sent back longest ago is sent back once more. */
    private static final int MOST = 1000;

    private final LinkedHashMap<Long, Round> lastSentBack = new LinkedHashMap<>();

    /** The sequences of the first and the last rejected batch since the producer last went back. */
    private record Round(int first, int last) {}

    public int size() {
        return lastSentBack.size();
    }

    /** Forgets all but the latest {@code most} producers. */
    public void keep(int most) {
        while (lastSentBack.size() > most) {
            lastSentBack.pollFirstEntry();
        }
    }

    /** A batch was rejected for another reason, so the next batch may not be the oldest. */
    public void forget(long producerId) {
        lastSentBack.remove(producerId);
    }

    /** Judges the batch of an unknown producer. */
    public SequenceOutcome check(long producerId, int sequence) {
        Round before = lastSentBack.remove(producerId);
        if (sequence == 0 || (before != null && sequence <= before.first)) {
            return SequenceOutcome.Accept.INSTANCE;
        }
        // A retry that starts within the last round may have lost its oldest batch on the way.
        int first = before != null && sequence > before.last ? before.first : sequence;
        lastSentBack.put(producerId, new Round(first, sequence));
        keep(MOST);
        // The error after which every client repeats, knowing that nothing was written.
        return new SequenceOutcome.Refuse(
                ErrorCode.NOT_ENOUGH_REPLICAS,
                "producer %d is unknown to this partition and starts at sequence %d: retry, starting with the oldest batch"
                        .formatted(producerId, sequence));
    }
}
