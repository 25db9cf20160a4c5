package io.mlog.schemas.records;

import io.mlog.formats.InvalidValueException;
import io.mlog.formats.ParsedSchema;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.records.BadRecords;
import io.mlog.records.Room;
import io.mlog.schemas.state.RegistryException;
import io.mlog.schemas.state.SchemaText;
import io.mlog.schemas.state.StoredSchema;
import io.mlog.schemas.state.Subject;
import io.mlog.services.MemoryBudget;
import io.mlog.services.ValueValidation;
import io.mlog.services.WorkMemory;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Validates produced values. Network threads decide with the schemas that a topic has accepted
 * before; anything else is decided on the registry's thread. Any thread.
 */
public final class Validator implements ValueValidation {
    /** A network thread checks no more than an ordinary batch. */
    private static final long QUICK_BYTES = 1 << 20;

    private static final long QUICK_MS = 10;
    private static final int MAX_ACCEPTED = 4096;
    private static final long MAX_WORK_MS = 3000;

    private final Catalog catalog;
    private final MemoryBudget memory;

    /** Written only on the registry's thread. */
    private final Map<Use, BatchValidation.Accepted> accepted = new ConcurrentHashMap<>();

    /** Owned by the registry's thread. */
    private boolean acceptedOtherContext;

    private record Use(String topic, SchemaId schema, boolean full) {}

    /**
     * Begins with the first question. So a small batch reads no clock, and the time for loading the
     * first schema's library does not count.
     */
    private final class Deadline implements BooleanSupplier {
        private final long limitMs;
        private long endMs = Long.MAX_VALUE;

        Deadline(long limitMs) {
            this.limitMs = limitMs;
        }

        @Override
        public boolean getAsBoolean() {
            long nowMs = catalog.worker().nowMs();
            endMs = Math.min(endMs, nowMs + limitMs);
            return nowMs > endMs;
        }
    }

    public Validator(Catalog catalog, MemoryBudget memory) {
        this.catalog = catalog;
        this.memory = memory;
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

        return new BatchValidation(
                        id -> accepted.get(new Use(topic, id, full)),
                        full,
                        QUICK_BYTES,
                        new Deadline(QUICK_MS),
                        room)
                .check(batches);
    }

    @Override
    public CompletableFuture<Optional<BadRecords>> validateLater(
            String topic, boolean full, ByteBuffer batches) {
        return catalog.worker()
                .submit(() -> {
                    Verdict known =
                            catalog.follower().isLoaded()
                                    ? validate(topic, full, batches, false)
                                    : Verdict.LATER;
                    return known.decided()
                            ? CompletableFuture.completedFuture(known.bad())
                            : catalog.caughtUp()
                                    .thenApply(_ -> validate(topic, full, batches, true).bad());
                });
    }

    /**
     * @param current whether the state is current, so that a schema that it lacks does not exist
     */
    private Verdict validate(String topic, boolean full, ByteBuffer batches, boolean current) {

        try (WorkMemory room = new WorkMemory(memory, MAX_WORK_MS)) {
            BooleanSupplier late = new Deadline(MAX_WORK_MS);
            Verdict verdict =
                    new BatchValidation(
                                    id -> accept(new Use(topic, id, full), current),
                                    full,
                                    Long.MAX_VALUE,
                                    late,
                                    room)
                            .check(batches);
            if (!verdict.decided() && late.getAsBoolean()) {
                throw new MlogException(
                        ErrorCode.MESSAGE_TOO_LARGE,
                        "validating the batch takes more than %d ms: send smaller batches, or simplify the schema"
                                .formatted(MAX_WORK_MS));
            }
            return verdict;
        }
    }

    private BatchValidation.@Nullable Accepted accept(Use use, boolean current) {
        // Otherwise a producer could avoid the subject's level by registering in another context.
        boolean anyContext =
                catalog.state().latest(Subject.parse(use.topic + "-value"), false).isEmpty();
        Predicate<Subject> used =
                subject ->
                        subject.isForValuesOf(use.topic)
                                && (anyContext
                                        || subject.context().equals(Subject.DEFAULT_CONTEXT));
        Optional<StoredSchema> schema =
                use.schema.find(catalog.state(), used).filter(each -> SchemaId.isUsed(each, used));
        if (schema.isEmpty() && current) {
            throw new InvalidValueException(
                    "",
                    "its %s is not registered under the subject '%s-value'"
                            .formatted(use.schema, use.topic));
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
