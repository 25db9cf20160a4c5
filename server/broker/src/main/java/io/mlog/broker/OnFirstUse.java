package io.mlog.broker;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A part of the broker that is created for its first request, so that it loads no class while it is
 * unused. Guarded by its monitor.
 */
final class OnFirstUse<T> implements Supplier<T>, AutoCloseable {
    private final Supplier<T> create;
    private final Consumer<T> close;
    private @Nullable T created;
    private boolean closed;

    OnFirstUse(Supplier<T> create, Consumer<T> close) {
        this.create = create;
        this.close = close;
    }

    /** Throws NOT_READY after {@link #close}. */
    @Override
    public synchronized T get() {
        if (closed) {
            throw new MlogException(ErrorCode.NOT_READY, "not ready: stopping");
        }
        if (created == null) {
            created = create.get();
        }
        return created;
    }

    @Override
    public void close() {
        T open;
        synchronized (this) {
            closed = true;
            open = created;
        }
        if (open != null) {
            close.accept(open);
        }
    }
}
