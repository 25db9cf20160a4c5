package io.mlog.schemas.records;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.schemas.log.LogFollower;
import io.mlog.schemas.log.Worker;
import io.mlog.schemas.state.ParsedSchemas;
import io.mlog.schemas.state.RegistryState;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The registry's state and the ways to it. Only {@code worker} and {@code subjectTopics} may be
 * used from other threads.
 *
 * @param subjectTopics the names whose subjects apply to a topic, its own name first
 */
public record Catalog(
        Worker worker,
        LogFollower follower,
        RegistryState state,
        ParsedSchemas parsed,
        Function<String, List<String>> subjectTopics) {
    private static final long WAIT_SECONDS = 15;

    /** As {@link LogFollower#catchUpUnlessFailing}, with the error that protocol clients know. */
    CompletableFuture<Void> caughtUp() {
        return follower.catchUpUnlessFailing()
                .exceptionally(failure -> {
                    throw new MlogException(
                            ErrorCode.REQUEST_TIMED_OUT,
                            String.valueOf(MlogException.causeOf(failure).getMessage()));
                });
    }

    /** Runs a task on the registry's thread, and waits for its result. */
    <T> T await(Supplier<CompletableFuture<T>> task) {
        try {
            return worker.submit(task).get(WAIT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException failure) {
            throw failure.getCause() instanceof MlogException refusal
                    ? refusal
                    : new IllegalStateException(failure);
        } catch (TimeoutException late) {
            throw new MlogException(
                    ErrorCode.REQUEST_TIMED_OUT, "the schema registry is busy; retry later");
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new MlogException(ErrorCode.NOT_READY, "the broker is stopping");
        }
    }
}
