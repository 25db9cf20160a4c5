package io.mlog.schemas.records;

import io.mlog.formats.InvalidValueException;
import io.mlog.formats.ParsedSchema;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.schemas.api.Permissions;
import io.mlog.schemas.state.RegistryException;
import io.mlog.schemas.state.RegistryException.Code;
import io.mlog.schemas.state.StoredSchema;
import io.mlog.schemas.state.Subject;
import io.mlog.schemas.state.Version;
import io.mlog.services.schemas.SchemaService;
import io.mlog.services.security.Caller;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Encodes JSON documents with one schema, as a serializer does. Any thread. */
public record ValueEncoder(int schemaId, ParsedSchema schema, Optional<String> message)
        implements SchemaService.Encoder {
    /** See {@link SchemaService#encoder}. */
    public static ValueEncoder of(
            Catalog catalog,
            String topic,
            OptionalInt id,
            Optional<String> message,
            Caller caller) {
        List<String> topics = catalog.subjectTopics().apply(topic);
        Supplier<Optional<StoredSchema>> find =
                () ->
                        id.isPresent()
                                ? catalog.state()
                                        .schema(
                                                Subject.DEFAULT_CONTEXT,
                                                id.getAsInt(),
                                                SchemaId.subjectsOf(topics))
                                : topics.stream()
                                        .flatMap(each ->
                                                catalog
                                                        .state()
                                                        .latest(
                                                                Subject.parse(each + "-value"),
                                                                false)
                                                        .stream())
                                        .findFirst()
                                        .map(Version::schema);
        return catalog.await(() -> {
            boolean known =
                    id.isPresent() && catalog.follower().isLoaded() && find.get().isPresent();
            return (known ? CompletableFuture.completedFuture(null) : catalog.caughtUp())
                    .thenApply(_ ->
                            of(
                                    catalog,
                                    find.get().orElseThrow(() -> missing(topic, id)),
                                    message,
                                    caller));
        });
    }

    private static ValueEncoder of(
            Catalog catalog, StoredSchema schema, Optional<String> message, Caller caller) {
        try {
            new Permissions(catalog.state(), caller).requireSight(schema);
            return new ValueEncoder(schema.id(), catalog.parsed().of(schema), message);
        } catch (RegistryException unusable) {
            throw new MlogException(
                    unusable.code() == Code.FORBIDDEN
                            ? ErrorCode.TOPIC_AUTHORIZATION_FAILED
                            : ErrorCode.INVALID_REQUEST,
                    unusable.getMessage());
        }
    }

    private static MlogException missing(String topic, OptionalInt id) {
        return new MlogException(
                ErrorCode.RESOURCE_NOT_FOUND,
                id.isPresent()
                        ? "schema ID %d is not registered; see 'mlog schema list'"
                                .formatted(id.getAsInt())
                        : "the subject '%s-value' has no schema; add one with 'mlog schema register'"
                                .formatted(topic));
    }

    @Override
    public byte[] encode(byte[] json, int maxBytes) {
        try {
            byte[] payload = schema.fromJson(json, message, maxBytes);
            return ByteBuffer.allocate(SchemaId.PREFIX_BYTES + payload.length)
                    .put((byte) 0)
                    .putInt(schemaId)
                    .put(payload)
                    .array();
        } catch (InvalidValueException invalid) {
            if (invalid.isTooLarge() && maxBytes < SchemaService.MAX_CONVERTED_BYTES) {
                throw new SchemaService.NeedsMoreRoom();
            }
            throw new MlogException(ErrorCode.INVALID_RECORD, invalid.getMessage());
        }
    }
}
