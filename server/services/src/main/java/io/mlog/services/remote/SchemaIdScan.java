package io.mlog.services.remote;

import io.mlog.records.LogRecord;
import java.nio.ByteBuffer;

/** Finds the schema registry's highest IDs in its records. One use. */
public interface SchemaIdScan {
    void note(LogRecord record);

    /** A record batch that makes the registry continue far above those IDs. */
    ByteBuffer raised(long timestampMs);
}
