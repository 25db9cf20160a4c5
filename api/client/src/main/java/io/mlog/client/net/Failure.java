package io.mlog.client.net;

import org.jspecify.annotations.Nullable;

/**
 * Why a request on a {@link BrokerConnection} got no response.
 *
 * @hidden For mlog's own modules.
 */
public record Failure(Kind kind, String reason, @Nullable Throwable cause) {
    /** The step that has failed. */
    public enum Kind {
        /** The connection could not be opened. */
        UNREACHABLE,
        /** The TLS handshake has failed. */
        TLS,
        /** Authentication has failed, or the request cannot be encoded. */
        REJECTED,
        /** One side has closed or reset the connection. */
        CLOSED,
        /** The request has timed out. */
        SILENT,
        /** The received bytes are not a valid response. */
        MALFORMED
    }

    /** A failure without an exception. */
    public static Failure of(Kind kind, String reason) {
        return new Failure(kind, reason, null);
    }

    /** A failure whose reason is the message of the exception. */
    public static Failure of(Kind kind, Throwable cause) {
        return new Failure(kind, String.valueOf(cause.getMessage()), cause);
    }
}
