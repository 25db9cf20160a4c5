package io.mlog.model;

import java.util.Objects;
import java.util.concurrent.CompletionException;

/**
 * A failed request, with the error code and message for the client. The message says what happened
 * and what to do.
 *
 * <p>The exception has no stack trace, because it reports an expected error and not a bug. A
 * violated internal invariant causes an {@link IllegalStateException} or an {@link AssertionError}
 * instead.
 */
public final class MlogException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ErrorCode code;

    /** Creates an exception with the error code and the message for the client. */
    public MlogException(ErrorCode code, String message) {
        super(Objects.requireNonNull(message), null, true, false);
        this.code = Objects.requireNonNull(code);
    }

    /**
     * Returns the cause of a future's failure, without any {@link CompletionException} wrappers.
     */
    public static Throwable causeOf(Throwable failure) {
        Throwable cause = failure;
        while (cause instanceof CompletionException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    /** The error code; never {@link ErrorCode#NONE}. */
    public ErrorCode code() {
        return code;
    }

    /** The error message; never null. */
    public String reason() {
        return Objects.requireNonNull(getMessage());
    }
}
