package io.mlog.kafka.api;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Converts the futures of services to the values of responses. */
public final class ServiceFutures {
    private ServiceFutures() {}

    /** Calls a service; the future always completes with a value, even after a failure. */
    public static <T, R> CompletableFuture<R> settle(
            Supplier<CompletableFuture<T>> call,
            Function<T, R> whenDone,
            Function<Refusal, R> whenRefused) {
        return settle(call, whenDone, whenRefused, Refusal::of);
    }

    /** The same for a change of the metadata, which every broker can forward. */
    public static <T, R> CompletableFuture<R> settleChange(
            Supplier<CompletableFuture<T>> call,
            Function<T, R> whenDone,
            Function<Refusal, R> whenRefused) {
        return settle(call, whenDone, whenRefused, Refusal::ofChange);
    }

    /** In one step, as every further one wraps a failure in an exception with a stack trace. */
    private static <T, R> CompletableFuture<R> settle(
            Supplier<CompletableFuture<T>> call,
            Function<T, R> whenDone,
            Function<Refusal, R> whenRefused,
            Function<Throwable, Refusal> refusal) {
        return begun(call)
                .handle((done, failure) -> {
                    if (failure != null) {
                        return whenRefused.apply(refusal.apply(failure));
                    }
                    try {
                        return whenDone.apply(done);
                    } catch (RuntimeException e) {
                        return whenRefused.apply(refusal.apply(e));
                    }
                });
    }

    private static <T> CompletableFuture<T> begun(Supplier<CompletableFuture<T>> call) {
        try {
            return call.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** All values in their order, once all futures are done. */
    public static <R> CompletableFuture<List<R>> all(List<CompletableFuture<R>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
                .thenApply(ignored -> futures.stream().map(CompletableFuture::join).toList());
    }
}
