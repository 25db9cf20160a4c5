package io.mlog.broker.replica;

import io.mlog.services.records.LeaderAnswer;

/** The outcome of a request to a leader. */
public sealed interface FetchOutcome {
    /** The leader answered. */
    record Answered(LeaderAnswer answer) implements FetchOutcome {}

    /**
     * There will be no answer; whether the leader has received the request is unknown.
     *
     * @param reason text for the log, with the values
     */
    record Lost(Cause cause, String reason) implements FetchOutcome {}

    /** Why a request was lost. */
    enum Cause {
        /** The connection was refused, reset or closed: the leader's process may be gone. */
        UNREACHABLE,
        /** No byte arrived for too long: the leader may be stopped, or the network cut. */
        SILENT,
        /** The received bytes are not a valid answer. */
        MALFORMED
    }
}
