package io.mlog.client;

import org.jspecify.annotations.Nullable;

/**
 * One attempt at a request that got no reply: not connected, connection lost, or no reply in time.
 * Inside the client only; callers see an {@code MlogException}.
 */
final class AttemptFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean maybeSent;
    private final boolean throttled;

    AttemptFailedException(String message, boolean maybeSent) {
        this(message, maybeSent, null);
    }

    AttemptFailedException(String message, boolean maybeSent, @Nullable Throwable cause) {
        this(message, maybeSent, cause, false);
    }

    private AttemptFailedException(
            String message, boolean maybeSent, @Nullable Throwable cause, boolean throttled) {
        super(message, cause, false, false);
        this.maybeSent = maybeSent;
        this.throttled = throttled;
    }

    /** A request that timed out while a quota paused its connection. */
    static AttemptFailedException throttled(String message) {
        return new AttemptFailedException(message, true, null, true);
    }

    boolean isThrottled() {
        return throttled;
    }

    /** Whether the connection ended because the client had no memory for a response. */
    boolean isOutOfMemory() {
        return getCause() instanceof OutOfMemoryError;
    }

    /** Whether the node may have received the request, and acted on it. */
    boolean maybeSent() {
        return maybeSent;
    }
}
