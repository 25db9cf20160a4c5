package io.mlog.tiering.write;

import java.io.IOException;

/** The data objects in the store do not show what a lost manifest or page has listed. */
final class NoChainException extends IOException {
    private static final long serialVersionUID = 1L;

    private final long lostEnd;

    NoChainException(String message) {
        this(message, -1);
    }

    NoChainException(String message, long lostEnd) {
        super(message);
        this.lostEnd = lostEnd;
    }

    /** If no data object of the manifest or page remains, the offset of the next one; else -1. */
    long lostEnd() {
        return lostEnd;
    }
}
