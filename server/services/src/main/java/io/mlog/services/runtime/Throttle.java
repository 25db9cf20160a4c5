package io.mlog.services.runtime;

import io.mlog.model.QuotaKey;

/** Holds one connection to the quotas of its user and client id. Any thread; never blocks. */
public interface Throttle {
    /** Whether a quota may hold for this connection: only then is its use worth measuring. */
    boolean isActive();

    /**
     * Counts bytes, or nanoseconds of work on a request.
     *
     * @return for how many ms no further request of the connection is read (KIP-219)
     */
    int charge(String clientId, QuotaKey key, long amount);

    /** For how many more ms no request of the connection is read. */
    int pauseMs();

    /**
     * The size for a fetch that wants {@code maxBytes}: no more than a second's quota, so that
     * pauses are short.
     */
    int fetchBytes(String clientId, int maxBytes);
}
