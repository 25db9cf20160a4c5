package io.mlog.partitions;

import io.mlog.core.producer.TransactionGuards;
import io.mlog.model.ErrorCode;

/** The outcome of an append to a partition. */
sealed interface AppendOutcome {
    /**
     * The batches are in the log, from this request or from an earlier one that it duplicates.
     *
     * @param lastOffset offset of the last record
     * @param appendTimeMs the broker's timestamp, -1 when the producer's timestamps are kept
     * @param committed whether the high watermark has passed the records already
     */
    record Appended(
            long baseOffset,
            long lastOffset,
            long appendTimeMs,
            long logStartOffset,
            boolean committed)
            implements AppendOutcome {}

    /** The batches were refused; the client gets the reason. */
    record Refused(ErrorCode error, String message) implements AppendOutcome {}

    /** The batch would begin a transaction: nothing is appended before the guard is confirmed. */
    record Unconfirmed(TransactionGuards.Guard guard) implements AppendOutcome {}

    /**
     * The batch was admitted, but its IDs or conditions keep it out of the log, which ends here.
     */
    record Withheld(long endOffset) implements AppendOutcome {}

    /**
     * Nothing happened, because the batch's IDs and conditions must be compared with newer records.
     */
    record Outdated() implements AppendOutcome {}
}
