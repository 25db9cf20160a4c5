package io.mlog.schemas.log;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.Bytes;
import io.mlog.schemas.state.LogRecords;
import io.mlog.schemas.state.SchemaText;
import io.mlog.schemas.state.StoredSchema;
import io.mlog.schemas.state.Version;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads the content of an indexed schema from the topic. The index has the content's digest, so
 * this broker's replica serves in any state. Owned by the registry's thread, which it blocks.
 */
final class TextReader {
    private final RegistryLog log;
    private final Runnable catchUp;

    /** Set until the leader responds again, so that only one read waits for a failed leader. */
    private @Nullable String leaderFailure;

    private @Nullable Version missing;

    TextReader(RegistryLog log, Runnable catchUp) {
        this.log = log;
        this.catchUp = catchUp;
    }

    SchemaText read(StoredSchema schema) {
        if (schema.versions().isEmpty()) {
            throw unavailable(schema, "it was deleted meanwhile");
        }
        Version version = schema.versions().getFirst();
        return verified(log.valueInReplica(version.offset()), schema)
                .orElseGet(() -> fromLeader(version));
    }

    private SchemaText fromLeader(Version version) {
        if (leaderFailure == null) {
            try {
                Optional<SchemaText> content =
                        verified(log.valueAtLeader(version.offset()), version.schema());
                if (content.isPresent()) {
                    return content.get();
                }
                missing = version;
            } catch (MlogException failure) {
                leaderFailure = failure.reason();
            }
            catchUp.run();
        }
        throw unavailable(
                version.schema(),
                Objects.requireNonNullElse(leaderFailure, "its record was replaced or removed"));
    }

    private static Optional<SchemaText> verified(Optional<Bytes> value, StoredSchema schema) {
        return value.flatMap(LogRecords::content).filter(schema::has);
    }

    private MlogException unavailable(StoredSchema schema, String why) {
        return new MlogException(
                ErrorCode.REQUEST_TIMED_OUT,
                "schema %d cannot be read from the topic %s (%s); retry, or run 'mlog why topic %s'"
                        .formatted(schema.id(), log.topic(), why, log.topic()));
    }

    void leaderResponded() {
        leaderFailure = null;
    }

    /** A version whose record the leader was found to lack since the last call. */
    @Nullable Version takeMissing() {
        Version taken = missing;
        missing = null;
        return taken;
    }
}
