package io.mlog.links.cutover;

import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.quorum.QuorumLeadership;
import io.mlog.features.FeatureContext;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.SwitchLink.Action;
import io.mlog.protocol.SwitchLink.Phase;
import io.mlog.protocol.SwitchLink.Request;
import io.mlog.protocol.SwitchLink.Response;
import io.mlog.services.runtime.Retry;
import io.mlog.services.security.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One run of a {@link Switch} during one term of the controller. It is never stored, so a new,
 * restored or cloned controller changes the source only when an operator asks.
 *
 * <p>The job's thread calls the public methods. The monitor guards the state that requests read.
 */
public final class SwitchJob {
    static final long DEFAULT_TIMEOUT_MS = 60_000;

    private static final Logger LOG = LoggerFactory.getLogger(SwitchJob.class);
    private static final Retry PAUSE = new Retry(25, 200);
    private static final int MAX_NOTES = 100;
    private static final int MAX_SENTENCE_CHARS = 4096;

    private final FeatureContext context;
    private final Request request;
    private final Caller user;
    private final long term;
    private final CompletableFuture<Phase> outcome = new CompletableFuture<>();
    private final List<String> notes = new ArrayList<>();
    private String status = "starting";
    private @Nullable String cancelled;
    private boolean acceptsMissingOffsets;
    private long polledAtMs;
    private long progressedAtMs;

    /** The request has the names of the topics. */
    SwitchJob(FeatureContext context, Request request, Caller user) {
        this.context = context;
        this.user = user;
        this.request = request;
        this.term = context.quorum().quorumLeadership().term();
        this.polledAtMs = context.timer().nowMs();
    }

    public Request request() {
        return request;
    }

    /** The user who has started the job. */
    Caller user() {
        return user;
    }

    /** The link's current definition. */
    public Link link() {
        return context.log().image().links().existing(request.name());
    }

    /** The sorted names of the selected topics, in any state. */
    public List<String> topics() {
        return request.topics();
    }

    /**
     * Repeats {@code obstacle} until it returns nothing, and shows its sentence as the status. A
     * transient failure counts as an obstacle. Throws after the request's timeout.
     */
    public void await(Supplier<Optional<String>> obstacle) {
        long timeoutMs = request.timeoutMs().orElse(DEFAULT_TIMEOUT_MS);
        progressed();
        for (int attempt = 1; ; attempt++) {
            check();
            Optional<String> found;
            try {
                found = obstacle.get();
            } catch (MlogException failure) {
                if (!isTransient(failure)) {
                    throw failure;
                }
                found = Optional.of(failure.reason());
            }
            if (found.isEmpty()) {
                return;
            }
            status(found.get());
            if (context.timer().nowMs() - progressedAtMs >= timeoutMs) {
                throw new MlogException(
                        ErrorCode.REQUEST_TIMED_OUT,
                        "timed out after %s ms: %s".formatted(timeoutMs, found.get()));
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE.delayMs(attempt)));
        }
    }

    /** Runs a step that can be repeated, and retries its transient failures until the timeout. */
    public void retry(Runnable step) {
        await(() -> {
            step.run();
            return Optional.empty();
        });
    }

    static boolean isTransient(MlogException failure) {
        return failure.code().retriable() || failure.code() == ErrorCode.BROKER_NOT_AVAILABLE;
    }

    /** Restarts the timeout of the current {@link #await}. */
    public void progressed() {
        progressedAtMs = context.timer().nowMs();
    }

    /** Throws if the job was aborted, or if this broker is no longer the controller. */
    public synchronized void check() {
        if (cancelled != null) {
            throw new MlogException(ErrorCode.INVALID_REQUEST, cancelled);
        }
        if (!isOfThisTerm()) {
            throw new MlogException(ErrorCode.NOT_CONTROLLER, "the controller has changed");
        }
    }

    /** Says what the job is doing now. */
    public synchronized void status(String sentence) {
        status = shortened(sentence);
    }

    /** Says what the job has done, to the operator and in the log. */
    public synchronized void note(String sentence) {
        LOG.info("{} of link {}: {}", request.kind(), request.name(), sentence);
        if (notes.size() <= MAX_NOTES) {
            notes.add(
                    notes.size() < MAX_NOTES
                            ? shortened(sentence)
                            : "the controller's log has further notes");
        }
    }

    /** A sentence may quote the source, and stays in memory after the job has ended. */
    private static String shortened(String sentence) {
        return sentence.length() <= MAX_SENTENCE_CHARS
                ? sentence
                : sentence.substring(0, MAX_SENTENCE_CHARS) + "...";
    }

    /** Also applies to a cutover that is already waiting for those offsets. */
    synchronized void acceptMissingOffsets() {
        acceptsMissingOffsets = true;
    }

    synchronized boolean acceptsMissingOffsets() {
        return acceptsMissingOffsets;
    }

    /** The time since an operator last asked for the progress. */
    synchronized long unattendedMs() {
        return context.timer().nowMs() - polledAtMs;
    }

    void run(Switch work) {
        String name = "the %s of link %s".formatted(request.kind(), request.name());
        try {
            if (isAbort()) {
                work.abort(this);
                end(Phase.ABORTED, name + " is aborted");
            } else {
                work.run(this);
                end(Phase.DONE, name + " is complete");
            }
        } catch (MlogException failure) {
            LOG.warn("{} failed: {}", name, failure.reason());
            end(Phase.FAILED, name + " failed: " + failure.reason());
        } finally {
            end(Phase.FAILED, name + " failed unexpectedly: see the controller's log");
        }
    }

    private synchronized void end(Phase phase, String sentence) {
        if (outcome.complete(phase)) {
            status = shortened(sentence);
        }
    }

    synchronized Response poll() {
        polledAtMs = context.timer().nowMs();
        return new Response(
                outcome.getNow(Phase.RUNNING), status, List.of(), List.of(), notes, List.of());
    }

    /** The job ends at its next {@link #check}. */
    synchronized void cancel(String reason) {
        cancelled = reason;
    }

    void awaitEnd() {
        outcome.join();
    }

    boolean isRunning() {
        return !outcome.isDone();
    }

    boolean isAbort() {
        return request.action() == Action.ABORT;
    }

    boolean isOfThisTerm() {
        QuorumLeadership now = context.quorum().quorumLeadership();
        return now.leading() && now.term() == term;
    }
}
