package io.mlog.broker.disk;

import java.io.IOException;

/**
 * The disk takes no writes any more, for another reason than a lack of space: the broker can
 * neither store records nor follow other brokers, so the process is to end. Its message is for the
 * operator.
 */
public final class StorageLostException extends IOException {
    private static final long serialVersionUID = 1L;

    public StorageLostException(String message, Throwable cause) {
        super(message, cause);
    }
}
