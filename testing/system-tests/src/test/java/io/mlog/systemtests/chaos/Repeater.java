package io.mlog.systemtests.chaos;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.Executable;

/** Repeats an action on its own thread until the action fails or this is closed. */
final class Repeater implements AutoCloseable {
    private final Thread thread;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile @Nullable Throwable failure;

    Repeater(String name, Duration pause, Executable action) {
        thread = Thread.ofPlatform().daemon().name(name).start(() -> repeat(pause, action));
    }

    private void repeat(Duration pause, Executable action) {
        try {
            do {
                action.execute();
            } while (!closed.await(pause.toMillis(), TimeUnit.MILLISECONDS));
        } catch (Throwable e) {
            failure = e;
        }
    }

    void requireNoFailure() {
        if (failure != null) {
            throw new AssertionError(thread.getName() + " failed: " + failure, failure);
        }
    }

    /** Waits for the current action. */
    @Override
    public void close() {
        closed.countDown();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
