package io.mlog.storage.remote;

import java.io.IOException;

/**
 * The remote store returned other bytes than were stored. The message names the key and the range.
 */
public final class CorruptObjectException extends IOException {
    private static final long serialVersionUID = 1L;

    public CorruptObjectException(String message) {
        super(message);
    }
}
