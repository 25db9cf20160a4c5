package io.mlog.broker.net;

import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.memory.UserParts;

/**
 * Lets other users send several requests on a connection while one user has filled the share of
 * waiting requests. Any thread.
 */
final class PipeliningReserve {
    private static final int SHARE_DIVISOR = 4;

    private final UserParts users = new UserParts();
    private final long sizeBytes;

    PipeliningReserve(MemoryBudget memory) {
        sizeBytes = memory.shareBytes(MemoryKind.WAITING_REQUESTS) / SHARE_DIVISOR;
    }

    /**
     * Whether a connection that holds so many bytes of unsent responses may take another request.
     */
    boolean admits(String principal, long unsentBytes) {
        return users.admits(principal, unsentBytes, sizeBytes, sizeBytes);
    }

    /**
     * Counts a request until the result is run. Its size was not known when it was admitted, so a
     * huge request counts only in part; otherwise it would take the reserve from the other users.
     */
    Runnable take(String principal, long bytes) {
        return users.take(principal, Math.min(bytes, sizeBytes / 8));
    }
}
