package io.mlog.records;

/**
 * Ends a read under a {@link LoopBudget} that must be repeated on a thread that may block. The read
 * has changed nothing, and holds nothing.
 */
public final class HandOffException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Has no stack trace, because it is an expected result. */
    public HandOffException(String reason) {
        super(reason, null, false, false);
    }
}
