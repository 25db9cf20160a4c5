package io.mlog.schemas.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mlog.formats.JsonTrees;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.NewRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts between the records of the registry's topic and changes of a {@link RegistryState}. */
public final class LogRecords {
    private static final int MAX_RECORD_BYTES = 8 << 20;

    private LogRecords() {}

    /** A new version, or the soft delete of one. */
    public static NewRecord version(Version version) {
        LogKey key = LogKey.of(version.subject(), version.number());
        StoredSchema schema = version.schema();
        SchemaText content = schema.content();
        ObjectNode json =
                object().put("subject", key.subject().toString())
                        .put("version", key.version())
                        .put("id", schema.id());
        content.writeProperties(json);
        // Other registries hash metadata differently, but respect a stored hash.
        if (content.hasMetadataOrRules() || !schema.guid().equals(content.guid())) {
            json.put("md5", md5(schema.guid()));
        }
        return record(key, json.put("schema", content.text()).put("deleted", version.deleted()));
    }

    private static byte[] md5(UUID guid) {
        return ByteBuffer.allocate(16)
                .putLong(guid.getMostSignificantBits())
                .putLong(guid.getLeastSignificantBits())
                .array();
    }

    /** The soft delete of all versions up to this one. */
    public static NewRecord softDelete(Subject subject, int version) {
        return record(
                LogKey.of(LogKey.Type.DELETE_SUBJECT, subject),
                object().put("subject", subject.toString()).put("version", version));
    }

    /** A config or a mode. */
    public static NewRecord setting(LogKey key, ObjectNode fields) {
        ObjectNode json = object();
        if (!key.subject().equals(Subject.GLOBAL)) {
            json.put("subject", key.subject().toString());
        }
        return record(key, json.setAll(fields));
    }

    /** Must precede a hard delete, so that the IDs of old records are not given out again. */
    public static NewRecord highestId(RegistryState state, String context) {
        return record(
                LogKey.ofHighestId(context), object().put("highestId", state.highestId(context)));
    }

    /** Says that an operator has given up the lost schemas up to this ID. */
    public static NewRecord acceptedLoss(RegistryState state, String context, int lostId) {
        return record(
                LogKey.ofHighestId(context),
                object().put("highestId", Math.max(lostId, state.highestId(context)))
                        .put("lostId", lostId));
    }

    /** A tombstone for every spelling of the key that the topic has. */
    public static List<NewRecord> tombstones(RegistryState state, LogKey key) {
        return Stream.concat(state.otherSpellings(key).stream(), Stream.of(key.bytes()))
                .map(bytes -> new NewRecord(bytes, null, List.of()))
                .toList();
    }

    private static NewRecord record(LogKey key, ObjectNode value) {
        String json = value.toString();
        if (!UTF_8.newEncoder().canEncode(json)) {
            throw new RegistryException(
                    RegistryException.Code.INVALID_SCHEMA,
                    "the request contains an unpaired surrogate, which is not valid Unicode");
        }
        NewRecord record = NewRecord.of(key.bytes(), Bytes.utf8(json));
        try {
            // If a replay skipped an acknowledged record, its ID would be given out again.
            apply(record.key(), record.value(), new RegistryState());
        } catch (IllegalArgumentException unreadable) {
            throw new RegistryException(
                    RegistryException.Code.INVALID_SCHEMA,
                    "the request cannot be stored, because its metadata, rules or config exceed a limit of the JSON parser");
        }
        return record;
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    /**
     * Applies a record. Any program may have written it.
     *
     * @throws IllegalArgumentException with the reason if it is unreadable; the state is unchanged
     */
    public static void apply(@Nullable Bytes keyBytes, @Nullable Bytes value, RegistryState state) {
        if (keyBytes == null) {
            throw new IllegalArgumentException("it has no key");
        }
        LogKey key = LogKey.read(parse("key", keyBytes)).orElse(null);
        if (key == null
                || (key.type() == LogKey.Type.NOOP
                        && !key.equals(LogKey.ofHighestId(key.subject().context())))) {
            return;
        }
        if (value == null) {
            state.remove(key);
        } else {
            apply(key, parse("value", value), state);
        }
        if (!keyBytes.equals(key.bytes())) {
            state.noteSpelling(key, Bytes.of(keyBytes.toByteArray()));
        }
    }

    private static void apply(LogKey key, ObjectNode value, RegistryState state) {
        switch (key.type()) {
            case SCHEMA -> putVersion(key, value, state);
            case CONFIG, MODE ->
                    state.putSetting(
                            key, value.without(List.of("subject", "offset", "ts")).toString());
            case DELETE_SUBJECT -> state.softDelete(key.subject(), value.path("version").asInt());
            case CLEAR_SUBJECT -> state.removeSoftDeleted(key.subject());
            case NOOP -> {
                state.noteId(key.subject().context(), value.path("highestId").asInt());
                state.noteRemoved(key.subject().context(), value.path("lostId").asInt());
            }
        }
    }

    private static void putVersion(LogKey key, JsonNode value, RegistryState state) {
        int id = value.path("id").asInt(-1);
        if (key.subject().isWholeContext() || key.version() < 1 || id < 0) {
            throw new IllegalArgumentException("it lacks a subject, a version or an ID");
        }
        // Records may carry this ID even if its schema is unreadable.
        state.noteId(key.subject().context(), id);
        SchemaText content;
        try {
            content = SchemaText.read(value);
        } catch (RegistryException invalid) {
            throw new IllegalArgumentException(invalid.getMessage(), invalid);
        }
        state.putVersion(
                key,
                id,
                storedGuid(value).orElseGet(content::guid),
                content,
                value.path("deleted").asBoolean());
    }

    private static Optional<UUID> storedGuid(JsonNode value) {
        try {
            ByteBuffer md5 =
                    ByteBuffer.wrap(Base64.getDecoder().decode(value.path("md5").asText("")));
            return md5.remaining() == 16
                    ? Optional.of(new UUID(md5.getLong(), md5.getLong()))
                    : Optional.empty();
        } catch (IllegalArgumentException notBase64) {
            return Optional.empty();
        }
    }

    private static ObjectNode parse(String part, Bytes json) {
        if (json.length() > MAX_RECORD_BYTES) {
            throw new IllegalArgumentException(
                    "its %s exceeds %d bytes".formatted(part, MAX_RECORD_BYTES));
        }
        try {
            if (JsonTrees.MAPPER.readTree(json.array(), json.offset(), json.length())
                    instanceof ObjectNode object) {
                return object;
            }
        } catch (IOException malformed) {
            // Reported below.
        }
        throw new IllegalArgumentException("its %s is not a JSON object".formatted(part));
    }
}
