package io.mlog.storage;

import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.recovery.RecoveryReport;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** What became of opening one partition's log. */
public sealed interface OpenedLog {
    /** Which one. */
    FoundPartition partition();

    /** It can be used; the report tells what was repaired or must not be served. */
    record Ready(FoundPartition partition, PartitionLog log, RecoveryReport report)
            implements OpenedLog {}

    /**
     * It cannot; the other logs are not concerned.
     *
     * @param lacksSpace whether the cause is a full disk
     * @param unreadable the file that the disk has failed to read, if that is the cause
     */
    record Failed(
            FoundPartition partition, String reason, boolean lacksSpace, @Nullable Path unreadable)
            implements OpenedLog {}
}
