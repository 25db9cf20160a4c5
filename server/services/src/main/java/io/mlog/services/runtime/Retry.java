package io.mlog.services.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Retries an operation, with a delay that doubles from {@code firstMs} up to {@code maxMs}.
 *
 * <p>Use {@link #run} or one of its short forms for an operation that returns a future. A state
 * machine that schedules its own steps takes only the {@link #delayMs delay}.
 */
public record Retry(long firstMs, long maxMs) {
    /** A timeout that never expires. */
    public static final long FOREVER = Long.MAX_VALUE;

    private static final int MAX_DOUBLINGS = 30;

    /** Decides from the outcome of an attempt whether another one follows. */
    public interface Condition<T extends @Nullable Object> {
        /**
         * Runs on the thread that completed the attempt.
         *
         * @param failure null after a success; never a {@link CompletionException} with a cause
         * @param elapsedMs since the first attempt began
         */
        boolean shouldRetry(@Nullable T result, @Nullable Throwable failure, long elapsedMs);
    }

    public Retry {
        if (firstMs < 1 || maxMs < firstMs) {
            throw new IllegalArgumentException(
                    "invalid backoff of %s to %s ms: the first value must be at least 1 and must not exceed the second"
                            .formatted(firstMs, maxMs));
        }
    }

    /** Retries with a constant delay. */
    public static Retry every(long delayMs) {
        return new Retry(delayMs, delayMs);
    }

    /** The delay after {@code failures} failures in a row, counted from 1. */
    public long delayMs(int failures) {
        return Math.min(maxMs, firstMs << Math.clamp(failures - 1L, 0, MAX_DOUBLINGS));
    }

    /** From half of the delay to all of it, so that callers do not retry at the same time. */
    public long delayMs(int failures, RandomGenerator random) {
        long longest = delayMs(failures);
        return longest - random.nextLong(longest / 2 + 1);
    }

    /** Repeats an attempt that fails with a retriable exception, until the timeout. */
    public <T extends @Nullable Object> CompletableFuture<T> whileFailing(
            Timer timer,
            long timeoutMs,
            Supplier<CompletableFuture<T>> attempt,
            Predicate<Throwable> retriable) {
        return run(
                timer,
                attempt,
                (_, failure, elapsedMs) ->
                        failure != null && elapsedMs < timeoutMs && retriable.test(failure));
    }

    /** Repeats an attempt until its result is accepted, it fails, or the timeout expires. */
    public <T> CompletableFuture<T> until(
            Timer timer,
            long timeoutMs,
            Supplier<CompletableFuture<T>> attempt,
            Predicate<T> accepted) {
        return run(
                timer,
                attempt,
                (result, _, elapsedMs) ->
                        result != null && elapsedMs < timeoutMs && !accepted.test(result));
    }

    /**
     * Makes the first attempt on the calling thread, and further ones on the timer's thread.
     *
     * @return the outcome of the last attempt. Cancelling this future ends the retries.
     */
    public <T extends @Nullable Object> CompletableFuture<T> run(
            Timer timer, Supplier<CompletableFuture<T>> attempt, Condition<T> condition) {
        CompletableFuture<T> outcome = new CompletableFuture<>();
        new Attempts<T>(this, timer, attempt, condition, timer.nowMs(), outcome).make(1);
        return outcome;
    }

    private record Attempts<T extends @Nullable Object>(
            Retry retry,
            Timer timer,
            Supplier<CompletableFuture<T>> attempt,
            Condition<T> condition,
            long startMs,
            CompletableFuture<T> outcome) {
        void make(int number) {
            if (outcome.isDone()) {
                return;
            }
            CompletableFuture<T> running;
            try {
                running = attempt.get();
            } catch (RuntimeException failure) {
                running = CompletableFuture.failedFuture(failure);
            }
            running.whenComplete((result, failure) -> {
                try {
                    ended(number, result, failure);
                } catch (RuntimeException inCondition) {
                    outcome.completeExceptionally(inCondition);
                }
            });
        }

        private void ended(int number, T result, @Nullable Throwable thrown) {
            Throwable failure =
                    thrown instanceof CompletionException && thrown.getCause() != null
                            ? thrown.getCause()
                            : thrown;
            if (condition.shouldRetry(result, failure, timer.nowMs() - startMs)) {
                timer.after(retry.delayMs(number), () -> make(Math.min(number, MAX_DOUBLINGS) + 1));
            } else if (failure != null) {
                outcome.completeExceptionally(failure);
            } else {
                outcome.complete(result);
            }
        }
    }
}
