package io.mlog.schemas.records;

import io.mlog.formats.InvalidValueException;
import io.mlog.formats.ParsedSchema;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.schemas.api.Permissions;
import io.mlog.schemas.state.RegistryException;
import io.mlog.schemas.state.StoredSchema;
import io.mlog.services.schemas.SchemaService;
import io.mlog.services.security.Caller;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Decodes the records of one topic for one caller. One thread, which waits for the registry's. */
public final class RecordDecoder implements SchemaService.Decoder {
    private static final int MAX_REMEMBERED = 256;

    /** Remembered schemas may have left the registry's cache, and are then counted nowhere. */
    private static final long MAX_REMEMBERED_BYTES = 4 << 20;

    private static final long MAX_LOOKUP_MS = 10_000;

    private final Catalog catalog;
    private final List<String> topics;
    private final Caller caller;
    private final Map<Use, Optional<Found>> remembered = new HashMap<>();
    private long rememberedBytes;
    private long lookupMs;

    /** Owned by the registry's thread. */
    private boolean caughtUp;

    private record Use(SchemaId schema, boolean isKey) {}

    /** A schema, or why it cannot be used. */
    private record Found(OptionalInt id, @Nullable ParsedSchema parsed, @Nullable String problem) {}

    public RecordDecoder(Catalog catalog, String topic, Caller caller) {
        this.catalog = catalog;
        this.topics = catalog.subjectTopics().apply(topic);
        this.caller = caller;
    }

    @Override
    public Optional<SchemaService.Decoded> decode(
            boolean isKey, @Nullable ByteBuffer header, ByteBuffer bytes, int maxBytes) {
        ByteBuffer payload = bytes.duplicate();
        ByteBuffer indexes = header == null ? payload : header.duplicate();
        SchemaId id = SchemaId.read(indexes, header != null);
        return id == null
                ? Optional.empty()
                : found(new Use(id, isKey)).map(found -> decode(found, indexes, payload, maxBytes));
    }

    private static SchemaService.Decoded decode(
            Found found, ByteBuffer indexes, ByteBuffer payload, int maxBytes) {
        if (found.parsed == null) {
            return new SchemaService.Decoded(found.id, null, found.problem);
        }
        try {
            int start = indexes.position();
            Optional<String> message = found.parsed.messageName(indexes, payload);
            byte[] json = found.parsed.toJson(indexes.position(start), payload, maxBytes);
            return new SchemaService.Decoded(found.id, json, null, message);
        } catch (InvalidValueException invalid) {
            if (invalid.isTooLarge() && maxBytes < SchemaService.MAX_CONVERTED_BYTES) {
                throw new SchemaService.NeedsMoreRoom();
            }
            return new SchemaService.Decoded(
                    found.id,
                    null,
                    "the bytes do not match schema %d: %s"
                            .formatted(found.id.orElseThrow(), invalid.getMessage()));
        }
    }

    private Optional<Found> found(Use use) {
        Optional<Found> found = remembered.get(use);
        if (found != null) {
            return found;
        }
        if (lookupMs > MAX_LOOKUP_MS) {
            throw new MlogException(
                    ErrorCode.REQUEST_TIMED_OUT,
                    "the records use too many schemas to be decoded in time");
        }
        long beganMs = catalog.worker().nowMs();
        found = catalog.await(() -> lookUp(use));
        lookupMs += catalog.worker().nowMs() - beganMs;
        if (remembered.size() >= MAX_REMEMBERED || rememberedBytes > MAX_REMEMBERED_BYTES) {
            remembered.clear();
            rememberedBytes = 0;
        }
        remembered.put(use, found);
        rememberedBytes += found.map(Found::parsed).map(ParsedSchema::heapBytes).orElse(0L);
        return found;
    }

    private CompletableFuture<Optional<Found>> lookUp(Use use) {
        Optional<StoredSchema> schema =
                use.schema.find(catalog.state(), SchemaId.subjectsOf(topics));
        if (!caughtUp && (schema.isEmpty() || !catalog.follower().isLoaded())) {
            return catalog.caughtUp()
                    .thenCompose(_ -> {
                        caughtUp = true;
                        return lookUp(use);
                    });
        }
        // A key that is a 64-bit number also begins with a zero byte.
        if (use.isKey
                && schema.filter(each ->
                                SchemaId.isUsed(
                                        each, subject -> !subject.name().endsWith("-value")))
                        .isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return CompletableFuture.completedFuture(
                Optional.of(
                        schema.map(this::usable)
                                .orElseGet(() ->
                                        new Found(
                                                OptionalInt.empty(),
                                                null,
                                                use.schema + " is not registered"))));
    }

    private Found usable(StoredSchema schema) {
        try {
            new Permissions(catalog.state(), caller).requireSight(schema);
            return new Found(OptionalInt.of(schema.id()), catalog.parsed().of(schema), null);
        } catch (RegistryException unusable) {
            return new Found(OptionalInt.of(schema.id()), null, unusable.getMessage());
        }
    }
}
