package io.mlog.broker;

import io.mlog.model.MlogException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Waits for futures while a broker starts; a running broker never blocks on them. */
final class StartupFutures {
    private StartupFutures() {}

    static <T> T forResult(CompletableFuture<T> future) throws IOException {
        try {
            return future.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("startup was interrupted", e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof MlogException refusal) {
                throw new IOException(refusal.code() + ": " + refusal.reason(), refusal);
            }
            throw new IOException("startup failed: " + e.getCause(), e);
        }
    }
}
