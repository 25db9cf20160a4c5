package io.mlog.console;

import java.lang.ref.SoftReference;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A result that serves one visitor's pages for a second, or longer if it was expensive. Any thread;
 * the monitor is held while the result is made.
 */
final class CachedResult<T> {
    private static final long MIN_KEEP_MS = 1000;
    private static final long MAX_KEEP_MS = 5000;

    /** No share counts the result, so the garbage collector may drop it. */
    private @Nullable SoftReference<T> kept;

    private long madeMs;
    private long keepMs;

    /** {@code make} gets the previous result. */
    synchronized T get(Function<Optional<T>, T> make) {
        long nowMs = risingMs();
        T last = kept == null ? null : kept.get();
        if (last == null || nowMs - madeMs >= keepMs) {
            last = make.apply(Optional.ofNullable(last));
            kept = new SoftReference<>(last);
            long tookMs = risingMs() - nowMs;
            madeMs = nowMs;
            keepMs = tookMs + Math.clamp(4 * tookMs, MIN_KEEP_MS, MAX_KEEP_MS);
        }
        return last;
    }

    synchronized void forget() {
        keepMs = 0;
    }

    static long risingMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
