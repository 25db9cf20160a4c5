package io.mlog.formats;

/** A schema is malformed or exceeds a limit. The message names the cause and the place. */
public final class InvalidSchemaException extends RuntimeException {
    private final boolean namesFormat;

    /** Records no stack trace, because the cause is the input. */
    public InvalidSchemaException(String message) {
        this(message, false);
    }

    /** The same, with a message that may already name the schema's format. */
    public InvalidSchemaException(String message, boolean namesFormat) {
        super(message, null, false, false);
        this.namesFormat = namesFormat;
    }

    public boolean namesFormat() {
        return namesFormat;
    }
}
