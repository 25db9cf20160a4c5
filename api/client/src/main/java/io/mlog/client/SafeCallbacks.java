package io.mlog.client;

import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Futures and event loops swallow exceptions; this class passes internal errors to a handler, which
 * would otherwise wait for ever.
 */
final class SafeCallbacks {
    private SafeCallbacks() {}

    /** Runs the action, and passes its exception to {@code onBug}. */
    static void run(Runnable action, Consumer<Throwable> onBug) {
        try {
            action.run();
        } catch (RuntimeException | AssertionError bug) {
            onBug.accept(bug);
        }
    }

    /** A callback for {@code whenComplete} that passes its exception to {@code onBug}. */
    static <T> BiConsumer<T, Throwable> callback(
            BiConsumer<T, @Nullable Throwable> action, Consumer<Throwable> onBug) {
        return (result, failure) -> run(() -> action.accept(result, failure), onBug);
    }
}
