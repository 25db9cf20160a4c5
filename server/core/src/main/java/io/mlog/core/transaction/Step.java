package io.mlog.core.transaction;

import io.mlog.model.ErrorCode;
import org.jspecify.annotations.Nullable;

/** What a {@link TransactionMachine} makes of a request. */
public sealed interface Step {
    /** The request has succeeded; the producer goes on with this id and epoch. */
    record Done(long producerId, short epoch) implements Step {}

    /** The request has not succeeded; the message tells people why. */
    record Refused(ErrorCode error, String message) implements Step {}

    /**
     * A record to append. The id is pending until the machine is told {@code committed} or {@code
     * failed}.
     *
     * @param next the record's value; null for a tombstone
     * @param then the answer once the record is committed: {@link Done} or {@link Refused}
     */
    record Write(String id, @Nullable Transaction next, Step then) implements Step {
        static Write of(Transaction next) {
            return new Write(next.id(), next, next.done());
        }
    }

    /** Nothing has changed: call {@link TransactionMachine#supply} and ask again. */
    record NeedsProducerId() implements Step {}
}
