package io.mlog.client;

/**
 * One attempt at a request that got no reply: not connected, connection lost, or no reply in time.
 * Inside the client only; callers see an {@code MlogException}.
 */
final class AttemptFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean maybeSent;

    AttemptFailedException(String message, boolean maybeSent) {
        super(message, null, false, false);
        this.maybeSent = maybeSent;
    }

    /** Whether the node may have received the request, and acted on it. */
    boolean maybeSent() {
        return maybeSent;
    }
}
