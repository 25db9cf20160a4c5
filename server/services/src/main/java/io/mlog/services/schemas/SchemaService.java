package io.mlog.services.schemas;

import io.mlog.core.access.UserGroups;
import io.mlog.services.security.Caller;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The schema registry, as the JSON RPC and searches use it. Any thread. */
public interface SchemaService extends RegistryApi {
    /** The largest result of decoding or encoding one key or value. */
    int MAX_CONVERTED_BYTES = 4 << 20;

    /**
     * Carries out a change that another broker forwarded, and does not forward it again. Only a
     * broker can act as another principal; for others, the request's own caller applies.
     */
    CompletableFuture<Response> forwarded(Request request, UserGroups user, String host);

    /** Returns a decoder for a short piece of work. It loads nothing before it sees a schema ID. */
    Decoder decoder(String topic, Caller caller);

    /**
     * Returns an encoder. Blocks.
     *
     * @param schemaId empty for the latest version of the subject {@code TOPIC-value}
     * @param message the name of a Protobuf message
     * @throws io.mlog.model.MlogException RESOURCE_NOT_FOUND if there is no such schema
     */
    Encoder encoder(String topic, OptionalInt schemaId, Optional<String> message, Caller caller);

    /**
     * A result exceeds a limit below {@link #MAX_CONVERTED_BYTES}. Above that size it is invalid.
     */
    final class NeedsMoreRoom extends RuntimeException {
        public NeedsMoreRoom() {
            super(null, null, false, false);
        }
    }

    /** Decodes the records of a topic with the schemas that the caller may read. One thread. */
    interface Decoder {
        /**
         * Empty if the key or value has no schema ID. Blocks, and throws a retriable {@link
         * io.mlog.model.MlogException} if the registry is unavailable.
         *
         * @param header the value of the header with the schema's GUID, if the record has one
         * @throws NeedsMoreRoom if the JSON would exceed {@code maxBytes}
         */
        Optional<Decoded> decode(
                boolean isKey, @Nullable ByteBuffer header, ByteBuffer bytes, int maxBytes);
    }

    /**
     * A key or value as JSON in UTF-8, or the reason why it cannot be decoded.
     *
     * @param message the full name of the Protobuf message
     */
    record Decoded(
            OptionalInt schemaId,
            byte @Nullable [] json,
            @Nullable String problem,
            Optional<String> message) {
        /** A result without a Protobuf message. */
        public Decoded(OptionalInt schemaId, byte @Nullable [] json, @Nullable String problem) {
            this(schemaId, json, problem, Optional.empty());
        }
    }

    /** Encodes JSON documents with one schema. */
    interface Encoder {
        int schemaId();

        /**
         * Returns a record's value, which begins with the schema ID.
         *
         * @throws io.mlog.model.MlogException INVALID_RECORD, naming the field
         * @throws NeedsMoreRoom if the payload would exceed {@code maxBytes}
         */
        byte[] encode(byte[] json, int maxBytes);
    }
}
