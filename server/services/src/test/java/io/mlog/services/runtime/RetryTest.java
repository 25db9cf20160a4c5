package io.mlog.services.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class RetryTest {
    private final Retry retry = new Retry(10, 40);
    private final Steps timer = new Steps();
    private final List<Long> attempts = new ArrayList<>();

    @Test
    void delayDoublesUpToItsLimitAndTheLastFailureIsTheOutcome() {
        var outcome = retry.whileFailing(timer, 100, this::failing, IOException.class::isInstance);
        timer.runAll();

        assertThat(attempts).containsExactly(0L, 10L, 30L, 70L, 110L);
        assertThat(outcome.exceptionNow()).hasMessage("attempt 5");
    }

    @Test
    void otherFailuresAreNotRetried() {
        var outcome = retry.whileFailing(timer, Retry.FOREVER, this::failing, _ -> false);

        assertThat(outcome.exceptionNow()).hasMessage("attempt 1");
    }

    @Test
    void attemptThatThrowsCountsAsFailed() {
        var outcome =
                retry.<String>whileFailing(
                        timer,
                        Retry.FOREVER,
                        () -> {
                            if (timer.nowMs() < 30) {
                                throw new IllegalStateException();
                            }
                            return CompletableFuture.completedFuture("done");
                        },
                        _ -> true);
        timer.runAll();

        assertThat(outcome).isCompletedWithValue("done");
    }

    @Test
    void resultIsPolledUntilItIsAccepted() {
        var outcome =
                retry.until(
                        timer,
                        1000,
                        () -> CompletableFuture.completedFuture(timer.nowMs()),
                        now -> now > 50);
        timer.runAll();

        assertThat(outcome).isCompletedWithValue(70L);
    }

    @Test
    void cancellingEndsTheAttempts() {
        retry.whileFailing(timer, 1000, this::failing, _ -> true).cancel(false);
        timer.runAll();

        assertThat(attempts).hasSize(1);
    }

    @Test
    void randomDelayIsAtLeastHalfOfTheDelayAfterAnyNumberOfFailures() {
        Random random = new Random(1);
        for (int failures = 3; failures < 200; failures++) {
            assertThat(retry.delayMs(failures, random)).isBetween(20L, 40L);
        }
    }

    /** A dependent stage wraps the failure in a CompletionException. */
    private CompletableFuture<String> failing() {
        attempts.add(timer.nowMs());
        return CompletableFuture.<String>failedFuture(new IOException("attempt " + attempts.size()))
                .thenApply(String::strip);
    }

    /** The fixtures depend on this module, so their timer is not available here. */
    private static final class Steps implements Timer {
        private final Queue<Runnable> tasks = new ArrayDeque<>();
        private long nowMs;

        @Override
        public Cancellable after(long delayMs, Runnable task) {
            nowMs += delayMs;
            tasks.add(task);
            return () -> tasks.remove(task);
        }

        @Override
        public long nowMs() {
            return nowMs;
        }

        void runAll() {
            while (!tasks.isEmpty()) {
                tasks.remove().run();
            }
        }
    }
}
