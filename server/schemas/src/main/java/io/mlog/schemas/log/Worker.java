package io.mlog.schemas.log;

import io.mlog.model.MlogException;
import io.mlog.services.runtime.Timer;
import io.mlog.services.runtime.Turns;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The registry's thread, which owns all of its state, and a timer whose tasks run on it.
 *
 * @param turns for clients' costly work on that thread
 * @param validations for checking records, which needs no state
 */
public record Worker(Executor thread, Timer timer, Turns turns, Turns validations) {
    public Worker(Executor thread, Timer timer, Executor validator) {
        this(thread, timer, new Turns(thread, timer::nowMs), new Turns(validator, timer::nowMs));
    }

    /** Also checks records on the registry's thread. */
    public Worker(Executor thread, Timer timer) {
        this(thread, timer, thread);
    }

    /** Continues on the thread when the future is done; the failure is null after a success. */
    public <T extends @Nullable Object> void whenDone(
            CompletableFuture<T> future, BiConsumer<T, @Nullable Throwable> next) {
        var _ =
                future.whenComplete((value, failure) ->
                        thread.execute(() ->
                                next.accept(
                                        value,
                                        failure == null ? null : MlogException.causeOf(failure))));
    }

    public Timer.Cancellable after(long delayMs, Runnable task) {
        return timer.after(delayMs, () -> thread.execute(task));
    }

    /** Runs the task on the thread. */
    public <T> CompletableFuture<T> submit(Supplier<CompletableFuture<T>> task) {
        return CompletableFuture.supplyAsync(task, thread).thenCompose(result -> result);
    }

    public long nowMs() {
        return timer.nowMs();
    }
}
