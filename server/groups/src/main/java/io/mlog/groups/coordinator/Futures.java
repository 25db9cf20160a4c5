package io.mlog.groups.coordinator;

import io.mlog.model.MlogException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/** Helpers for the coordinator's futures. */
final class Futures {
    private Futures() {}

    /**
     * Calls the coordinator; one that has just ended throws the exception that its future would
     * otherwise have.
     */
    static <R> CompletableFuture<R> asked(Supplier<CompletableFuture<R>> question) {
        try {
            return question.get();
        } catch (ApiException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** All values in their order, once all futures are done. */
    static <R> CompletableFuture<List<R>> all(List<CompletableFuture<R>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
                .thenApply(ignored -> futures.stream().map(CompletableFuture::join).toList());
    }

    static Errors error(Throwable failure) {
        return Errors.forException(MlogException.causeOf(failure));
    }
}
