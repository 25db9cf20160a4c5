package io.mlog.protocol;

/** What a request can change, and therefore whether it may be repeated. */
public enum Impact {
    /** The request changes nothing, so a read-only console may send it. */
    READ,
    /** The request changes something, but a repetition has no further effect. */
    IDEMPOTENT_CHANGE,
    /** The request must not be repeated once a broker may have received it. */
    CHANGE
}
