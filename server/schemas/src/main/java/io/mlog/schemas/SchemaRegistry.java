package io.mlog.schemas;

import io.mlog.model.MlogException;
import io.mlog.schemas.api.Capacity;
import io.mlog.schemas.api.Outcome;
import io.mlog.schemas.api.Progress;
import io.mlog.schemas.api.Routes;
import io.mlog.schemas.log.ChangeQueue;
import io.mlog.schemas.log.DirectWrites;
import io.mlog.schemas.log.LogFollower;
import io.mlog.schemas.log.RegistryLog;
import io.mlog.schemas.log.Worker;
import io.mlog.schemas.records.Catalog;
import io.mlog.schemas.records.RecordDecoder;
import io.mlog.schemas.records.ValidationObstacles;
import io.mlog.schemas.records.Validator;
import io.mlog.schemas.records.ValueEncoder;
import io.mlog.schemas.state.ParsedSchemas;
import io.mlog.schemas.state.RegistryException;
import io.mlog.schemas.state.RegistryException.Code;
import io.mlog.schemas.state.RegistryState;
import io.mlog.schemas.state.SchemaText;
import io.mlog.schemas.state.StoredSchema;
import io.mlog.schemas.state.TextCache;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.memory.UserParts;
import io.mlog.services.records.ValueValidation;
import io.mlog.services.runtime.Timer;
import io.mlog.services.schemas.RegistryApi;
import io.mlog.services.schemas.RegistryWrites;
import io.mlog.services.schemas.SchemaService;
import io.mlog.services.security.Caller;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The schema registry of one broker. Every request is decided on the registry's thread, after this
 * broker has caught up with the topic. Any thread.
 */
public final class SchemaRegistry {
    private static final Logger LOG = LoggerFactory.getLogger(SchemaRegistry.class);

    /** After this long without the leader, a request about a known schema is answered anyway. */
    private static final long IMPATIENCE_MS = 500;

    private static final int REQUEST_BYTES = 2048;

    /** A mirror is not subject to admission, so the index may grow to this many times its share. */
    private static final int MAX_SHARES = 4;

    private final Worker worker;
    private final MemoryBudget memory;
    private final RegistryState state;
    private final Capacity capacity;
    private final ParsedSchemas parsed;
    private final LogFollower follower;
    private final ChangeQueue changes;
    private final DirectWrites writes;
    private final AmbiguousSubjects ambiguous;
    private final Routes routes;
    private final Catalog catalog;
    private final Validator validator;
    private final Quota quota;
    private final AtomicLong waitingBytes = new AtomicLong();
    private final UserParts waitingParts = new UserParts();
    private final AtomicBoolean evicting = new AtomicBoolean();

    /** The quota on the time that a client's requests take. */
    public interface Quota {
        /**
         * Counts the time, and returns the milliseconds by which the caller's next request is
         * delayed.
         */
        long charge(Caller caller, long workNanos);

        /** A monotonic clock. */
        long nanoTime();
    }

    /** Reads nothing yet. */
    public SchemaRegistry(RegistryLog log, Worker worker, MemoryBudget memory, Quota quota) {
        this.worker = worker;
        this.memory = memory;
        this.quota = quota;
        TextCache texts = new TextCache(memory, this::indexBytes, this::readText);
        state = new RegistryState(MAX_SHARES * memory.shareBytes(MemoryKind.SCHEMAS), texts::offer);
        capacity = new Capacity(state, memory);
        parsed = new ParsedSchemas(state, texts, memory, worker::nowMs, this::forgetParsed);
        follower = new LogFollower(log, worker, state, this::stateChanged);
        changes = new ChangeQueue(log, follower, worker);
        writes = new DirectWrites(log, follower, state, worker, memory);
        ambiguous = new AmbiguousSubjects(state);
        routes =
                new Routes(
                        () -> new Routes.Cluster(log.clusterId(), log.separatesMapEntries()),
                        state,
                        changes::highestReserved,
                        follower::lostIds,
                        log::hasTopic,
                        log::validatesFully,
                        parsed,
                        capacity,
                        worker::nowMs);
        catalog = new Catalog(worker, follower, state, parsed, log::subjectTopics);
        validator = new Validator(catalog, memory);
        memory.measure(
                MemoryKind.SCHEMAS,
                () -> capacity.indexBytes() + texts.heapBytes() + parsed.heapBytes());
        memory.measureState(MemoryKind.SCHEMAS, capacity::fullness);
        memory.onShortage(MemoryKind.SCHEMAS, this::evictSoon);
    }

    private long indexBytes() {
        return state.heapBytes();
    }

    private SchemaText readText(StoredSchema schema) {
        return follower.readText(schema);
    }

    private void evictSoon() {
        if (evicting.compareAndSet(false, true)) {
            worker.thread()
                    .execute(() -> {
                        evicting.set(false);
                        parsed.evict();
                    });
        }
    }

    private void stateChanged() {
        parsed.stateChanged();
        validator.stateChanged();
        capacity.stateChanged();
        ambiguous.stateChanged();
    }

    private void forgetParsed() {
        validator.forget();
    }

    /** Reads the topic, which is followed from then on. A failed read is retried. */
    public CompletableFuture<Void> load() {
        return worker.submit(follower::catchUp);
    }

    /** See {@link LogFollower#report}. */
    public void report(FindingReport report) {
        follower.report(report);
        ambiguous.report(report);
    }

    /** See {@link LogFollower#lostIds}. */
    public Map<String, Integer> lostIds() {
        return follower.lostIds();
    }

    /** Takes the names of the topics that extend the name of a topic with validation. */
    public void watch(List<String> topics) {
        worker.thread().execute(() -> ambiguous.watch(topics));
    }

    public RegistryWrites writes() {
        return writes;
    }

    public ValueValidation validation() {
        return validator;
    }

    /** See {@link ValidationObstacles#find}. */
    public CompletableFuture<Optional<String>> validationObstacle(String topic) {
        return ValidationObstacles.find(catalog, topic);
    }

    /** See {@link SchemaService#decoder}. */
    public SchemaService.Decoder decoder(String topic, Caller caller) {
        return new RecordDecoder(catalog, topic, caller);
    }

    /** See {@link SchemaService#encoder}. */
    public SchemaService.Encoder encoder(
            String topic, OptionalInt id, Optional<String> message, Caller caller) {
        return ValueEncoder.of(catalog, topic, id, message, caller);
    }

    /**
     * See {@link RegistryApi#call}.
     *
     * @param forwarded whether another broker forwarded the request
     */
    public CompletableFuture<RegistryApi.Response> call(
            RegistryApi.Request request, boolean forwarded) {
        if (request.body().length() > RegistryApi.MAX_BODY_BYTES) {
            return CompletableFuture.completedFuture(
                    failure(
                            new RegistryException(
                                    Code.TOO_LARGE,
                                    "the request body exceeds "
                                            + RegistryApi.MAX_BODY_BYTES
                                            + " bytes")));
        }
        // A forwarded change is not delayed, since the other broker's changes wait behind it.
        long delayMs = forwarded ? 0 : quota.charge(request.caller(), 0);
        long limit = memory.shareBytes(MemoryKind.WAITING_REQUESTS) / (delayMs > 0 ? 4 : 2);
        long bytes = REQUEST_BYTES + 2L * (request.uri().length() + request.body().length());
        Runnable release = admitWaiting(request.caller(), bytes, limit);
        if (release == null) {
            return CompletableFuture.completedFuture(
                    failure(
                            new RegistryException(
                                    Code.UNAVAILABLE,
                                    "too many requests are waiting for the schema registry; retry later")));
        }
        memory.add(MemoryKind.WAITING_REQUESTS, bytes);
        CompletableFuture<Call> admitted = new CompletableFuture<>();
        Runnable admit = () -> admitted.complete(new Call(request, forwarded));
        if (delayMs > 0) {
            worker.timer().after(delayMs, admit);
        } else {
            admit.run();
        }
        return admitted.thenCompose(call -> worker.submit(call::begin))
                .exceptionally(SchemaRegistry::failure)
                .whenComplete((_, _) -> {
                    release.run();
                    memory.add(MemoryKind.WAITING_REQUESTS, -bytes);
                });
    }

    /** Returns what releases the bytes, or null. Above the limit, users share a reserve. */
    private @Nullable Runnable admitWaiting(Caller caller, long bytes, long limit) {
        long before = waitingBytes.getAndAdd(bytes);
        if (before == 0 || before + bytes <= limit) {
            return () -> waitingBytes.addAndGet(-bytes);
        }
        waitingBytes.addAndGet(-bytes);
        return waitingParts.tryTake(caller.principal(), bytes, limit / 4);
    }

    /** One request. Owned by the registry's thread. */
    private final class Call {
        private final RegistryApi.Request request;
        private final boolean forwarded;
        private final Progress progress = new Progress();
        private final long arrivedMs = worker.nowMs();
        private final CompletableFuture<RegistryApi.Response> result = new CompletableFuture<>();

        Call(RegistryApi.Request request, boolean forwarded) {
            this.request = request;
            this.forwarded = forwarded;
        }

        CompletableFuture<RegistryApi.Response> begin() {
            Supplier<Outcome> route = routes.find(request, progress);
            Supplier<Outcome> decision = () -> charged(route);

            CompletableFuture<Void> caughtUp = follower.catchUp();
            Timer.Cancellable impatience =
                    worker.after(
                            IMPATIENCE_MS,
                            () -> {
                                if (!caughtUp.isDone() && follower.isLoaded()) {
                                    answerIfKnown(decision);
                                }
                            });
            var _ =
                    caughtUp.whenComplete((_, _) -> impatience.cancel())
                            .thenCompose(_ -> result.isDone() ? result : answer(decision))
                            .whenComplete((response, failure) ->
                                    result.complete(failure == null ? response : failure(failure)));
            return result;
        }

        private CompletableFuture<RegistryApi.Response> answer(Supplier<Outcome> decision) {
            return inTurn(decision)
                    .thenCompose(outcome ->
                            outcome.isPresent()
                                    ? answer(outcome.get(), decision)
                                    : follower.catchUp().thenCompose(_ -> answer(decision)));
        }

        /**
         * Empty if it needs another turn. The URI names the subject, and so stands for the topic.
         */
        private CompletableFuture<Optional<Outcome>> inTurn(Supplier<Outcome> decision) {
            return worker.turns()
                    .submit(
                            request.caller().principal(),
                            request.uri(),
                            () -> follower.isLoaded() ? progress.turn(decision) : Optional.empty());
        }

        private CompletableFuture<RegistryApi.Response> answer(
                Outcome outcome, Supplier<Outcome> decision) {
            return outcome.records().isEmpty()
                    ? CompletableFuture.completedFuture(
                            new RegistryApi.Response(200, outcome.body()))
                    : changes.submit(request, decision, forwarded, arrivedMs);
        }

        private void answerIfKnown(Supplier<Outcome> decision) {
            // A failure is ignored: only a current state can tell that something does not exist.
            var _ =
                    inTurn(decision)
                            .thenAccept(outcome ->
                                    outcome.filter(Outcome::lasting)
                                            .ifPresent(known ->
                                                    result.complete(
                                                            new RegistryApi.Response(
                                                                    200, known.body()))));
        }

        private Outcome charged(Supplier<Outcome> route) {
            long beganNanos = quota.nanoTime();
            try {
                return route.get();
            } finally {
                quota.charge(request.caller(), quota.nanoTime() - beganNanos);
            }
        }
    }

    private static RegistryApi.Response failure(Throwable failure) {
        RegistryException error =
                switch (MlogException.causeOf(failure)) {
                    case RegistryException known -> known;
                    case MlogException refusal ->
                            new RegistryException(
                                    refusal.code().retriable() ? Code.UNAVAILABLE : Code.TOO_LARGE,
                                    refusal.reason());
                    default -> {
                        LOG.error("a request to the schema registry failed", failure);
                        yield new RegistryException(
                                Code.STORE_FAILED,
                                "internal error; see the broker's log for details");
                    }
                };
        return new RegistryApi.Response(error.code().status(), error.json());
    }
}
