package io.mlog.storage;

import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.recovery.RecoveryReport;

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
     */
    record Failed(FoundPartition partition, String reason, boolean lacksSpace)
            implements OpenedLog {}
}
