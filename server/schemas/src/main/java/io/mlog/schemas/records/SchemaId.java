package io.mlog.schemas.records;

import io.mlog.schemas.state.RegistryState;
import io.mlog.schemas.state.StoredSchema;
import io.mlog.schemas.state.Subject;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * How a record names its schema: by an ID before the payload, or by a GUID in a header.
 *
 * <pre>
 * before the payload   0, ID (4 bytes, big-endian), message indexes of Protobuf
 * in the header        1, GUID (16 bytes), message indexes of Protobuf; or the form with 0
 * </pre>
 */
record SchemaId(int id, @Nullable UUID guid) {
    static final int PREFIX_BYTES = 5;
    private static final int GUID_BYTES = 17;

    /** Reads the ID and advances the buffer; null if it has none. */
    static @Nullable SchemaId read(ByteBuffer bytes, boolean isHeader) {
        int magic = bytes.hasRemaining() ? bytes.get() : -1;
        if (magic == 0 && bytes.remaining() >= PREFIX_BYTES - 1) {
            return new SchemaId(bytes.getInt(), null);
        }
        return magic == 1 && isHeader && bytes.remaining() >= GUID_BYTES - 1
                ? new SchemaId(0, new UUID(bytes.getLong(), bytes.getLong()))
                : null;
    }

    /** The schema, preferably one in a subject that serializers use for the topic. */
    Optional<StoredSchema> find(RegistryState state, Predicate<Subject> used) {
        if (guid == null) {
            return state.schema(Subject.DEFAULT_CONTEXT, id, used);
        }
        List<StoredSchema> all = state.schemas(guid);
        return all.stream()
                .filter(each -> isUsed(each, used))
                .findFirst()
                .or(() -> all.stream().findFirst());
    }

    /**
     * The subjects of these topics' keys and values. An ID can exist in several contexts, so
     * decoding and encoding must prefer the same subjects.
     */
    static Predicate<Subject> subjectsOf(List<String> topics) {
        return subject ->
                topics.contains(subject.topic())
                        || topics.stream().anyMatch(subject::isForValuesOf);
    }

    static boolean isUsed(StoredSchema schema, Predicate<Subject> used) {
        return schema.versions().stream().anyMatch(version -> used.test(version.subject()));
    }

    @Override
    public String toString() {
        return guid == null ? "schema ID " + id : "schema GUID " + guid;
    }
}
