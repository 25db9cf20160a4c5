package io.mlog.schemas.log;

import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.schemas.api.Outcome;
import io.mlog.schemas.state.RegistryException;
import io.mlog.schemas.state.RegistryException.Code;
import io.mlog.services.runtime.Retry;
import io.mlog.services.schemas.RegistryApi;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the changes that reach this broker, one at a time. The leader of the topic decides a
 * change on the whole log, and appends it only if the log has not grown since. So two changes are
 * never decided on the same state, and no ID is given to two schemas. Other brokers forward the
 * change to the leader. Owned by the registry's thread.
 */
public final class ChangeQueue {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeQueue.class);

    private static final long PATIENCE_MS = 20_000;

    /** After its sender has given up and sent it again, a change could undo a later one. */
    private static final long FORWARDED_PATIENCE_MS = RegistryLog.FORWARD_TIMEOUT_MS - 2000;

    private static final Retry RETRY = Retry.every(100);

    private final RegistryLog log;
    private final LogFollower follower;
    private final Worker worker;
    private final Queue<Change> waiting = new ArrayDeque<>();

    /** The ID that this broker has reserved, but has not appended. */
    private Map<String, Integer> unused = Map.of();

    public ChangeQueue(RegistryLog log, LogFollower follower, Worker worker) {
        this.log = log;
        this.follower = follower;
        this.worker = worker;
    }

    /**
     * Completes on the registry's thread, when this broker's state contains the change.
     *
     * @param decision decides the request with the present state
     * @param forwarded whether another broker forwarded it; that broker also does the retries
     * @throws RegistryException if the change was forwarded to a broker that does not lead
     */
    public CompletableFuture<RegistryApi.Response> submit(
            RegistryApi.Request request,
            Supplier<Outcome> decision,
            boolean forwarded,
            long arrivedMs) {
        if (forwarded && !log.leads()) {
            // Two brokers that take each other for the leader must not wait for each other.
            throw new RegistryException(
                    Code.UNAVAILABLE, "this broker is not the leader of " + log.topic());
        }
        Change change = new Change(request, decision, forwarded, arrivedMs);
        waiting.add(change);
        if (waiting.size() == 1) {
            change.attempt();
        }
        return change.result;
    }

    /**
     * The ID above which a new schema of the context is numbered. An unused reservation is used
     * again, so that retries skip no IDs.
     */
    public int highestReserved(String context) {
        int highest = log.highestReserved(context);
        return unused.equals(Map.of(context, highest)) ? highest - 1 : highest;
    }

    private boolean isReserved(Outcome outcome) {
        return outcome.ids().entrySet().stream()
                .allMatch(id -> id.getValue() <= log.highestReserved(id.getKey()));
    }

    /** One request, from its place in the queue to its response. */
    private final class Change {
        final CompletableFuture<RegistryApi.Response> result = new CompletableFuture<>();
        private final RegistryApi.Request request;
        private final Supplier<Outcome> decision;
        private final boolean forwarded;
        private final long deadlineMs;
        private boolean mayBeWritten;

        /** The response of a change in several steps, which its first step decides. */
        private RegistryApi.@Nullable Response begun;

        Change(
                RegistryApi.Request request,
                Supplier<Outcome> decision,
                boolean forwarded,
                long arrivedMs) {
            this.deadlineMs = arrivedMs + (forwarded ? FORWARDED_PATIENCE_MS : PATIENCE_MS);
            this.request = request;
            this.decision = decision;
            this.forwarded = forwarded;
        }

        void attempt() {
            if (worker.nowMs() > deadlineMs) {
                retry("earlier changes took too long");
                return;
            }
            then(
                    CompletableFuture.completedFuture(log).thenCompose(RegistryLog::prepareChange),
                    _ -> {
                        if (log.leads()) {
                            then(
                                    log.requireNoOtherWriter(),
                                    _ -> then(follower.catchUp(), _ -> reserve(decision.get())));
                        } else if (forwarded) {
                            retry("this broker is not the leader of " + log.topic());
                        } else {
                            forward();
                        }
                    });
        }

        /** An ID is reserved before any client can read it. */
        private void reserve(Outcome outcome) {
            // The follower may advance during the reservation.
            TopicId topicId = follower.topicId();
            long endOffset = follower.nextOffset();
            if (isReserved(outcome)) {
                append(outcome, topicId, endOffset);
                return;
            }
            then(
                    log.reserve(outcome.ids()),
                    _ -> {
                        unused = isReserved(outcome) ? outcome.ids() : Map.of();
                        append(outcome, topicId, endOffset);
                    });
        }

        private void append(Outcome outcome, TopicId topicId, long endOffset) {
            RegistryApi.Response response =
                    begun != null ? begun : new RegistryApi.Response(200, outcome.body());
            if (outcome.records().isEmpty()) {
                end(response);
                return;
            }
            if (worker.nowMs() > deadlineMs) {
                retry("deciding it took too long");
                return;
            }
            CompletableFuture<Void> committed = log.append(topicId, endOffset, outcome.records());
            unused = Map.of();
            mayBeWritten = true;
            then(
                    committed.whenCompleteAsync(
                            (_, failure) ->
                                    request.caller()
                                            .changed(
                                                    outcome.change()
                                                            + (failure == null
                                                                    ? ""
                                                                    : " (outcome unknown)"),
                                                    outcome.resource()),
                            worker.thread()),
                    _ -> {
                        // The read records the new schema's ID as stored.
                        var _ = follower.catchUp().thenRun(outcome.stored());
                        if (outcome.continues()) {
                            begun = response;
                            attempt();
                        } else {
                            end(response);
                        }
                    });
        }

        private void forward() {
            CompletableFuture<RegistryApi.Response> answer = log.forward(request);
            boolean before = mayBeWritten;
            mayBeWritten = true;
            then(
                    answer,
                    response -> {
                        if (response.status() == Code.UNAVAILABLE.status()) {
                            mayBeWritten = before;
                            retry("the leader of %s is not ready".formatted(log.topic()));
                        } else if (Code.OUTCOME_UNKNOWN.isIn(response.body())) {
                            retry("the leader of %s could not commit it".formatted(log.topic()));
                        } else {
                            end(response);
                        }
                    });
        }

        private <T extends @Nullable Object> void then(
                CompletableFuture<T> step, Consumer<T> next) {
            worker.whenDone(
                    step,
                    (value, failure) -> {
                        try {
                            if (failure == null) {
                                next.accept(value);
                            } else {
                                fail(failure);
                            }
                        } catch (RuntimeException | LinkageError | StackOverflowError thrown) {
                            fail(thrown);
                        }
                    });
        }

        private void fail(Throwable failure) {
            switch (failure) {
                case RegistryException error when error.code() == Code.UNAVAILABLE ->
                        retry(error.getMessage());
                case RegistryException error -> end(error);
                case MlogException refusal when refusal.code().retriable() ->
                        retry(refusal.reason());
                case MlogException refusal ->
                        end(new RegistryException(codeOf(refusal), refusal.reason()));
                default -> {
                    LOG.error("a change of the schema registry failed", failure);
                    end(
                            new RegistryException(
                                    Code.STORE_FAILED,
                                    "internal error; see the broker's log for details"));
                }
            }
        }

        /**
         * A repeated delete would report that nothing is left to delete, or delete another version.
         */
        private void retry(String why) {
            if (!forwarded
                    && worker.nowMs() < deadlineMs
                    && !(mayBeWritten && request.method().equals("DELETE"))) {
                worker.after(RETRY.delayMs(1), this::attempt);
            } else if (mayBeWritten) {
                end(
                        new RegistryException(
                                Code.OUTCOME_UNKNOWN,
                                "the change was not confirmed, but may still take effect: " + why));
            } else {
                end(new RegistryException(Code.UNAVAILABLE, "the change was not made: " + why));
            }
        }

        private void end(RegistryException error) {
            end(new RegistryApi.Response(error.code().status(), error.json()));
        }

        private void end(RegistryApi.Response response) {
            waiting.remove();
            if (!waiting.isEmpty()) {
                worker.thread().execute(waiting.element()::attempt);
            }
            if (response.status() == 200) {
                // So that validation on this broker sees a delete at once.
                worker.whenDone(follower.catchUp(), (_, _) -> result.complete(response));
            } else {
                result.complete(response);
            }
        }
    }

    private static Code codeOf(MlogException refusal) {
        return switch (refusal.code()) {
            case POLICY_VIOLATION -> Code.NOT_PERMITTED;
            case MESSAGE_TOO_LARGE -> Code.TOO_LARGE;
            default -> Code.STORE_FAILED;
        };
    }
}
