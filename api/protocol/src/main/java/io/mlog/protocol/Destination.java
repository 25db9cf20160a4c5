package io.mlog.protocol;

/** The broker that serves a request. */
public enum Destination {
    /** Any broker serves the request, or redirects the sender. */
    ANY_BROKER,
    /** The request concerns the receiving broker, so a complete result needs all brokers. */
    EACH_BROKER,
    /** The controller. The other brokers redirect the sender. */
    CONTROLLER,
    /** The leader of the request's {@code topic} and {@code partition}. */
    LEADER,
    /** The coordinator of the group on which the request requires a permission. */
    COORDINATOR
}
