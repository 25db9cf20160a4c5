package io.mlog.schemas.feature;

import io.mlog.protocol.Bytes;
import io.mlog.protocol.NewRecord;
import io.mlog.records.LogRecord;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.schemas.state.HighestIds;
import io.mlog.services.remote.SchemaIdScan;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts between the record batches of a restore and the registry's {@link HighestIds}. */
public final class RestoredSchemaIds implements SchemaIdScan {
    private static final int MAX_BATCH_BYTES = 16 << 20;

    private final HighestIds ids = new HighestIds();

    @Override
    public void note(LogRecord record) {
        ids.note(copy(record.key()), copy(record.value()));
    }

    private static @Nullable Bytes copy(@Nullable ByteBuffer buffer) {
        if (buffer == null) {
            return null;
        }
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return Bytes.of(bytes);
    }

    @Override
    public ByteBuffer raised(long timestampMs) {
        RecordBatchBuilder batch = new RecordBatchBuilder(1024, MAX_BATCH_BYTES);
        for (NewRecord record : ids.raised()) {
            if (!batch.append(
                    timestampMs,
                    SchemasTopic.view(record.key()),
                    SchemasTopic.view(record.value()),
                    List.of())) {
                throw new IllegalStateException("the registry has too many contexts for one batch");
            }
        }
        return batch.build();
    }

    /** The IDs that were noted. */
    public io.mlog.core.metadata.image.SchemaIds highest() {
        return SchemasTopic.reservation(ids.byContext());
    }
}
