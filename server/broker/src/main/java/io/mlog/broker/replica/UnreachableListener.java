package io.mlog.broker.replica;

/** Called when a broker's process may be gone; the controller then probes it. */
@FunctionalInterface
public interface UnreachableListener {
    /** Ignores the hints. */
    UnreachableListener NONE = brokerId -> {};

    /** A connection to the broker was refused, reset or closed. Any thread; does not block. */
    void lost(int brokerId);
}
