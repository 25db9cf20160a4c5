package io.mlog.schemas.records;

import io.mlog.formats.InvalidValueException;
import io.mlog.formats.ParsedSchema;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.records.BadRecords;
import io.mlog.records.Room;
import io.mlog.schemas.log.Worker;
import io.mlog.schemas.state.RegistryException;
import io.mlog.schemas.state.RegistryState;
import io.mlog.schemas.state.SchemaText;
import io.mlog.schemas.state.StoredSchema;
import io.mlog.schemas.state.Subject;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.WorkMemory;
import io.mlog.services.records.ValueValidation;
import io.mlog.services.runtime.Turns;
import java.lang.ref.SoftReference;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Validates produced values. Network threads decide with the schemas that a topic has accepted
 * before; anything else takes turns on the validation thread, which asks the registry's thread for
 * schemas. Any thread.
 */
public final class Validator implements ValueValidation {

    private static final long QUICK_MS = 10;
    private static final int MAX_ACCEPTED = 4096;
    private static final long MAX_WORK_MS = 3000;

    private final Catalog catalog;
    private final MemoryBudget memory;
    private final SlowTopics slowTopics;

    /** Written only on the registry's thread. */
    private final Map<Use, BatchValidation.Accepted> accepted = new ConcurrentHashMap<>();

    /** Owned by the registry's thread. */
    private boolean acceptedOtherContext;

    private record Use(List<String> topics, SchemaId schema, boolean full) {}

    /** Begins with the first reading, so a small batch reads no clock. */
    private final class Stopwatch {
        private long beganMs = Long.MAX_VALUE;

        long elapsedMs() {
            long nowMs = nowMs();
            beganMs = Math.min(beganMs, nowMs);
            return nowMs - beganMs;
        }
    }

    public Validator(Catalog catalog, MemoryBudget memory) {
        this.catalog = catalog;
        this.memory = memory;
        this.slowTopics = new SlowTopics(this::nowMs);
    }

    /** Called on the registry's thread when schemas were deleted or evicted. */
    public void forget() {
        accepted.clear();
    }

    /**
     * Called on the registry's thread after new records, which may let the default context take
     * over.
     */
    public void stateChanged() {
        if (acceptedOtherContext) {
            acceptedOtherContext = false;
            forget();
        }
    }

    @Override
    public Verdict validateNow(String topic, boolean full, ByteBuffer batches, Room room) {

        return new QuickCheck(topic, full).run(batches, room);
    }

    @Override
    public CompletableFuture<Optional<BadRecords>> validateLater(
            String principal, String topic, boolean full, ByteBuffer batches) {
        LaterCheck check = new LaterCheck(principal, topic, full, batches);
        check.proceed();
        return check.result;
    }

    private long nowMs() {
        return catalog.worker().nowMs();
    }

    /** The check of some batches on a network thread. */
    private final class QuickCheck {
        private final String topic;
        private final List<String> subjectTopics;
        private final boolean full;
        private boolean costly;

        QuickCheck(String topic, boolean full) {
            this.topic = topic;
            this.subjectTopics = catalog.subjectTopics().apply(topic);
            this.full = full;
        }

        Verdict run(ByteBuffer batches, Room room) {
            Stopwatch watch = new Stopwatch();
            BatchValidation validation = new BatchValidation(this::schema, full, true);
            Verdict verdict = validation.check(batches, () -> watch.elapsedMs() > QUICK_MS, room);
            if (costly) {
                slowTopics.checked(topic, validation.checkedBytes(), watch.elapsedMs());
            }
            return verdict;
        }

        private BatchValidation.@Nullable Accepted schema(SchemaId id) {
            BatchValidation.Accepted schema = accepted.get(new Use(subjectTopics, id, full));
            if (schema == null || (schema.costly() && slowTopics.isSlow(topic))) {
                return null;
            }
            costly |= schema.costly();
            return schema;
        }
    }

    /**
     * The check of batches that wait. The validation thread and the registry's pass it to each
     * other.
     */
    private final class LaterCheck {
        final CompletableFuture<Optional<BadRecords>> result = new CompletableFuture<>();
        private final String principal;
        private final String topic;
        private final List<String> subjectTopics;
        private final boolean full;
        private final ByteBuffer batches;
        private final BatchValidation validation;
        private final Map<SchemaId, InvalidValueException> rejected = new HashMap<>();

        /**
         * The last lookup. The cache may evict that schema, and its memory is then counted nowhere.
         */
        private Map<SchemaId, SoftReference<BatchValidation.Accepted>> found = Map.of();

        private @Nullable SchemaId missing;
        private boolean current;
        private long workMs;

        LaterCheck(String principal, String topic, boolean full, ByteBuffer batches) {
            this.principal = principal;
            this.topic = topic;
            this.subjectTopics = catalog.subjectTopics().apply(topic);
            this.full = full;
            this.batches = batches;
            this.validation = new BatchValidation(this::schema, full, false);
        }

        void proceed() {
            then(
                    catalog.worker().validations().inSteps(principal, topic, this::step),
                    verdict -> {
                        if (verdict.decided()) {
                            result.complete(verdict.bad());
                        } else {
                            resolve(Objects.requireNonNull(missing));
                        }
                    });
        }

        /** Empty if the turn is over, and undecided if a schema is missing. */
        private Optional<Verdict> step() {
            if (workMs > MAX_WORK_MS) {
                throw new MlogException(
                        ErrorCode.MESSAGE_TOO_LARGE,
                        "validating the batch takes more than %d ms: send smaller batches, or simplify the schema"
                                .formatted(MAX_WORK_MS));
            }
            missing = null;
            long beganMs = nowMs();
            Stopwatch watch = new Stopwatch();
            try (WorkMemory room = new WorkMemory(memory, MAX_WORK_MS)) {
                // A step first skips the checked records, and then works for at least as long.
                Verdict verdict =
                        validation.check(
                                batches,
                                () ->
                                        watch.elapsedMs()
                                                > Math.max(Turns.TURN_MS, watch.beganMs - beganMs),
                                room);
                workMs += missing == null ? watch.elapsedMs() : nowMs() - beganMs;
                return verdict.decided() || missing != null
                        ? Optional.of(verdict)
                        : Optional.empty();
            }
        }

        private BatchValidation.@Nullable Accepted schema(SchemaId id) {
            InvalidValueException rejection = rejected.get(id);
            if (rejection != null) {
                throw rejection;
            }
            SoftReference<BatchValidation.Accepted> own = found.get(id);
            BatchValidation.Accepted schema =
                    own == null ? accepted.get(new Use(subjectTopics, id, full)) : own.get();
            missing = schema == null ? id : null;
            return schema;
        }

        private void resolve(SchemaId id) {
            Worker worker = catalog.worker();
            then(
                    worker.turns()
                            .submit(
                                    principal,
                                    topic,
                                    () -> catalog.follower().isLoaded() && lookUp(id)),
                    known -> {
                        if (known) {
                            proceed();
                        } else {
                            then(
                                    worker.submit(catalog::caughtUp),
                                    _ -> {
                                        current = true;
                                        resolve(id);
                                    });
                        }
                    });
        }

        /** Returns false if only a current state can decide. */
        private boolean lookUp(SchemaId id) {
            // The first lookup may load a library, so its time does not count.
            boolean first = found.isEmpty() && rejected.isEmpty();
            long beganMs = nowMs();
            try {
                BatchValidation.Accepted schema = accept(new Use(subjectTopics, id, full), current);
                if (schema == null) {
                    return false;
                }
                found = Map.of(id, new SoftReference<>(schema));
            } catch (InvalidValueException rejection) {
                rejected.put(id, rejection);
            }
            workMs += first ? 0 : nowMs() - beganMs;
            return true;
        }

        private <T extends @Nullable Object> void then(
                CompletableFuture<T> step, Consumer<T> next) {
            var _ =
                    step.thenAccept(next)
                            .exceptionally(failure -> {
                                result.completeExceptionally(failure);
                                return null;
                            });
        }
    }

    /**
     * @param current whether the state is current, so that a schema that it lacks does not exist
     */
    private BatchValidation.@Nullable Accepted accept(Use use, boolean current) {
        Predicate<Subject> used = subjectsOf(use.topics, catalog.state());
        Optional<StoredSchema> schema =
                use.schema.find(catalog.state(), used).filter(each -> SchemaId.isUsed(each, used));
        if (schema.isEmpty() && current) {
            throw new InvalidValueException(
                    "",
                    "its %s is not registered under the subject '%s-value'"
                            .formatted(use.schema, String.join("-value' or '", use.topics)));
        }
        if (schema.isEmpty()) {
            return null;
        }
        BatchValidation.Accepted result =
                new BatchValidation.Accepted(
                        use.full ? checkable(schema.get()) : null,
                        use.full && schema.get().type().equals(SchemaText.JSON));
        if (accepted.size() >= MAX_ACCEPTED) {
            accepted.clear();
        }
        accepted.put(use, result);
        acceptedOtherContext |= !schema.get().context().equals(Subject.DEFAULT_CONTEXT);
        return result;
    }

    /** The subjects whose schemas a topic accepts. */
    static Predicate<Subject> subjectsOf(List<String> topics, RegistryState state) {
        return topics.stream()
                .map(topic -> subjectsOf(topic, state))
                .reduce(_ -> false, Predicate::or);
    }

    private static Predicate<Subject> subjectsOf(String topic, RegistryState state) {
        // Otherwise a producer could avoid the subject's level by registering in another context.
        boolean anyContext = state.latest(Subject.parse(topic + "-value"), false).isEmpty();
        return subject ->
                subject.isForValuesOf(topic)
                        && (anyContext || subject.context().equals(Subject.DEFAULT_CONTEXT));
    }

    private ParsedSchema checkable(StoredSchema schema) {
        try {
            ParsedSchema parsed = catalog.parsed().of(schema);
            parsed.validationObstacle()
                    .ifPresent(obstacle -> {
                        throw uncheckable(schema, obstacle);
                    });
            return parsed;
        } catch (RegistryException unusable) {
            throw uncheckable(schema, unusable.getMessage());
        }
    }

    private static InvalidValueException uncheckable(StoredSchema schema, String why) {
        return new InvalidValueException(
                "",
                "schema %d does not allow schema.validation=full; change the schema, or set schema.validation=id: %s"
                        .formatted(schema.id(), why));
    }
}
