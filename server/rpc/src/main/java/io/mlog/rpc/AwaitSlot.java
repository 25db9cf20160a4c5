package io.mlog.rpc;

import org.jspecify.annotations.Nullable;

/** The place of a connection's {@link AwaitSession}. Owned by the connection's event loop. */
public final class AwaitSlot {
    private @Nullable AwaitSession session;

    /** Null if there is no session, or if it has ended. */
    @Nullable AwaitSession session() {
        return session == null || session.isClosed() ? null : session;
    }

    void replace(AwaitSession next) {
        close();
        session = next;
    }

    /** Ends the session and releases its memory. */
    public void close() {
        if (session != null) {
            session.close();
            session = null;
        }
    }
}
