package io.mlog.broker;

import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The resources to close, in reverse order of their start: the same list serves a start that fails
 * half-way and a clean stop. Used by one thread at a time.
 */
final class CloseStack {
    private static final Logger LOG = LoggerFactory.getLogger(CloseStack.class);

    private final Deque<AutoCloseable> begun = new ArrayDeque<>();

    /** Adds {@code resource}, which was started, and returns it. */
    <T extends AutoCloseable> T begun(T resource) {
        begun.push(resource);
        return resource;
    }

    /** Adds an action for the end. */
    void onEnd(AutoCloseable end) {
        begun.push(end);
    }

    /** Closes everything; a failure is logged and does not prevent the rest. */
    void all() {
        while (!begun.isEmpty()) {
            AutoCloseable next = begun.pop();
            try {
                next.close();
            } catch (Exception failure) {
                LOG.error("the broker did not stop cleanly: {}", failure.toString(), failure);
            }
        }
    }
}
