package io.mlog.broker.net;

import java.util.Locale;

/** Why this broker closes a connection by itself. */
enum CloseReason {
    /** There are as many connections as allowed. */
    TOO_MANY,
    /** The first bytes belong to no known protocol, or to TLS, which is not configured. */
    UNKNOWN_LANGUAGE,
    /** The handshake of TLS failed or took too long. */
    TLS_FAILED,
    /** The first request did not come in time. */
    NO_REQUEST,
    /** A request began and did not go on. */
    HALF_REQUEST,
    /** A frame is empty or too long. */
    BAD_FRAME,
    /** Nothing arrived, and no answer was pending. */
    IDLE,
    /** The peer does not read its answers. */
    NOT_READING,
    /** The connection would keep buffers while the memory outside the heap is exhausted. */
    NO_MEMORY,
    /** The request cannot be answered in its protocol. */
    REFUSED,
    /** Reading records from disk failed, or an internal error. */
    FAILED;

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
