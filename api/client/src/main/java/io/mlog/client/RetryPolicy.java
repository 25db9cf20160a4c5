package io.mlog.client;

/**
 * When a request may be sent again after an attempt that got no reply.
 *
 * @hidden For mlog's own modules.
 */
public enum RetryPolicy {
    /** Always: a repetition has no further effect. */
    ALWAYS,
    /** Only when the node cannot have received it. */
    IF_NOT_SENT
}
