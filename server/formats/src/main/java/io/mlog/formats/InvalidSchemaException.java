package io.mlog.formats;

/** A schema is malformed or exceeds a limit. The message names the cause and the place. */
public final class InvalidSchemaException extends RuntimeException {
    /** Records no stack trace, because the cause is the input. */
    public InvalidSchemaException(String message) {
        super(message, null, false, false);
    }
}
