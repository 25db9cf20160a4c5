package io.mlog.shares.delivery;

import org.apache.kafka.server.share.fetch.InFlightState;
import org.apache.kafka.server.share.fetch.RecordState;

/**
 * The state of a record that waits, or has waited, for a retry. During the wait it reports an
 * ongoing transition, so Kafka neither acquires the record nor moves the start offset past it.
 */
final class WaitingState extends InFlightState {
    /** Whether the wait has ended. */
    boolean ended;

    /** Whether the end of the wait has been passed to the store. */
    boolean endStored;

    /** When the wait ends, by the monotonic clock. */
    long dueMs;

    WaitingState(int deliveryCount) {
        super(RecordState.AVAILABLE, deliveryCount, EMPTY_MEMBER_ID);
    }

    /** Kafka archives a waiting record that was deleted from the log. */
    boolean isWaiting() {
        return !ended && state() == RecordState.AVAILABLE;
    }

    @Override
    public boolean hasOngoingStateTransition() {
        return isWaiting() || super.hasOngoingStateTransition();
    }
}
