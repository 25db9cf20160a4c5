package io.mlog.broker.net.sockets;

/** The kind of sockets that a broker uses. */
public enum Sockets {
    /** Epoll where the platform has it, otherwise Java's own. */
    FASTEST,
    /** Java's own, which load no native library into a process that is not only the broker's. */
    PORTABLE
}
