package io.mlog.storage.segment;

import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.storage.file.DeferredFiles;
import io.mlog.storage.file.DiskShare;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.SyncedMark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The directory of a log and the services shared by all logs of the data directory.
 *
 * @param directory of the partition
 * @param disk the disk space that the log may use
 * @param unsound true for good once any log of the directory was offline or damaged
 * @param largeSegments true while logs must ignore segment limits below the defaults
 * @param moved to be run after the start or end of the log has moved
 * @param synced must be withdrawn while files are changed in other ways than by appending
 * @param keepsSegments whether segments that leave the log's start are kept instead of deleted;
 *     must not block
 */
public record LogContext(
        FileStore store,
        Path directory,
        TopicPartition topicPartition,
        TopicId topicId,
        DiskShare disk,
        ScanBuffers buffers,
        RecoveryPointWriter recoveryPoints,
        HighWatermarkLimiter highWatermark,
        AtomicBoolean unsound,
        AtomicBoolean largeSegments,
        Runnable moved,
        SyncedMark synced,
        BooleanSupplier keepsSegments) {
    /** Writes the present recovery points of all logs, durably. */
    @FunctionalInterface
    public interface RecoveryPointWriter {
        /** Blocks until the recovery points are on disk. */
        void write() throws IOException;
    }

    /** Lowers the saved high watermark of this log. */
    @FunctionalInterface
    public interface HighWatermarkLimiter {
        /** Blocks until no high watermark above {@code offset} is on disk. */
        void lowerTo(long offset) throws IOException;
    }

    /**
     * The store, if the log was in the list of deferred logs when it was opened; otherwise null.
     */
    public @Nullable DeferredFiles deferredFiles() {
        return store instanceof DeferredFiles files ? files : null;
    }

    public SegmentFiles files(long baseOffset) {
        return new SegmentFiles(directory, baseOffset);
    }
}
