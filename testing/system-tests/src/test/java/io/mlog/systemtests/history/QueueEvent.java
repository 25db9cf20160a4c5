package io.mlog.systemtests.history;

import java.util.Locale;

/** Something that a worker of a share group saw on its connection about one record. */
public sealed interface QueueEvent {
    /** The request that carried the event. */
    Request request();

    /**
     * A request of a worker to a broker. All workers read the same monotonic clock.
     *
     * @param sentNanos no later than the first byte was sent
     * @param endedNanos no earlier than the response arrived, or the worker stopped waiting for it
     * @param lostFetchNanos when an earlier fetch from this broker last ended without a response,
     *     or {@link #NEVER}. That fetch may have acquired records that the worker never saw.
     */
    record Request(String worker, int node, long sentNanos, long endedNanos, long lostFetchNanos) {
        public static final long NEVER = -1;

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "%.4f s to %.4f s, %s at node-%d",
                    sentNanos / 1e9,
                    endedNanos / 1e9,
                    worker,
                    node);
        }
    }

    /** A fetch response that lists the record as acquired. */
    record Delivery(Request request, int count) implements QueueEvent {
        @Override
        public String toString() {
            return request + ": delivery " + count;
        }
    }

    /**
     * An acknowledgement of the record.
     *
     * @param response the name of the error code, or why there is none
     */
    record Acknowledgement(
            Request request, AcknowledgementType type, Outcome outcome, String response)
            implements QueueEvent {
        /** Whether it ends the record's deliveries if it takes effect. */
        boolean isFinal() {
            return type == AcknowledgementType.ACCEPT || type == AcknowledgementType.REJECT;
        }

        @Override
        public String toString() {
            return "%s: %s is %s (%s)".formatted(request, type, outcome, response);
        }
    }

    /** The types of acknowledgement, in the order of their protocol IDs. */
    enum AcknowledgementType {
        GAP,
        ACCEPT,
        RELEASE,
        REJECT,
        RENEW
    }

    /** What the worker knows about the effect of an acknowledgement. */
    enum Outcome {
        CONFIRMED,
        /** The broker's error means that nothing was changed. */
        DENIED,
        /** There was no response, or an error after which the change may still be stored. */
        UNKNOWN
    }
}
