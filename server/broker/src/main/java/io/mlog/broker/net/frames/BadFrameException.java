package io.mlog.broker.net.frames;

/** A stream of frames that cannot be read any further; the connection closes. No stack trace. */
public final class BadFrameException extends Exception {
    private static final long serialVersionUID = 1L;

    private final String reason;

    BadFrameException(String message) {
        super(message, null, false, false);
        this.reason = message;
    }

    /** The error, with its values. */
    public String reason() {
        return reason;
    }
}
