package io.mlog.broker.net;

import io.mlog.services.memory.UserParts;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The open connections, never more than the limit, and when they are to end. Any thread. */
final class Connections {
    /**
     * The last connections are a reserve for other users: file descriptors allow none above the
     * limit.
     */
    private static final int RESERVE_DIVISOR = 20;

    private final UserParts users = new UserParts();
    private final int max;
    private final AtomicInteger count = new AtomicInteger();
    private final Set<Connection> open = ConcurrentHashMap.newKeySet();
    private volatile boolean ending;

    Connections(int max) {
        this.max = max;
    }

    /** Admits the connection, or returns false when the limit is reached. */
    boolean admit(Connection connection) {
        if (count.incrementAndGet() > max) {
            count.decrementAndGet();
            return false;
        }
        open.add(connection);
        return true;
    }

    /**
     * Counts an admitted connection for its user until the result is run; null if the user has too
     * many.
     */
    @Nullable Runnable countFor(String principal) {
        int free = max - count.get() + 1;
        return free > max / RESERVE_DIVISOR || users.admits(principal, 1, free)
                ? users.take(principal, 1)
                : null;
    }

    /** The connection is gone. Idempotent. */
    void remove(Connection connection) {
        if (open.remove(connection)) {
            count.decrementAndGet();
        }
    }

    /**
     * Ends each connection after its pending answers. JSON and Kafka requests that are read after
     * this method has returned are not taken, whatever the event loops are doing; HTTP, which only
     * shows the state of the broker, ends when its event loop runs the task. Connections that are
     * admitted later see {@link #isEnding}.
     */
    void end() {
        ending = true;
        open.forEach(Connection::end);
    }

    /** Whether the connections were told to end; never false again. */
    boolean isEnding() {
        return ending;
    }

    int count() {
        return count.get();
    }

    void forEach(Consumer<Connection> action) {
        open.forEach(action);
    }
}
