package io.mlog.storage.file;

import java.io.IOException;

/** Another process, or another part of this one, holds the lock. */
public final class HeldLockException extends IOException {
    private static final long serialVersionUID = 1L;

    /** Names the lock, and its holder when known. */
    public HeldLockException(String message) {
        super(message);
    }
}
