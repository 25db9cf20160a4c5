package io.mlog.core.producer;

import io.mlog.model.ErrorCode;

/** The judgement of a batch by the sequences seen so far. */
public sealed interface SequenceOutcome {
    /** The batch is the next one and may be appended. */
    record Accept() implements SequenceOutcome {
        static final Accept INSTANCE = new Accept();
    }

    /**
     * The batch was appended before, at these offsets; the producer gets the same answer as the
     * first time.
     */
    record Duplicate(long baseOffset, long lastOffset) implements SequenceOutcome {}

    /** The batch may not be appended. */
    record Refuse(ErrorCode error, String message) implements SequenceOutcome {}
}
