package io.mlog.storage.log;

import io.mlog.model.MlogException;
import org.jspecify.annotations.Nullable;

/**
 * A log's part in a flush of the whole disk. Its owner then syncs the disk, or calls {@link #force}
 * for this log's files alone, and calls {@link #end} once. Until then the log is not truncated. One
 * thread at a time, not always the same.
 */
public final class SharedFlush {
    private final LogFlush log;
    private final FlushPlan plan;
    private final boolean needsDisk;
    private @Nullable MlogException failure;

    SharedFlush(LogFlush log, FlushPlan plan, boolean needsDisk) {
        this.log = log;
        this.plan = plan;
        this.needsDisk = needsDisk;
    }

    /** Whether some data is not on disk yet; otherwise the flush can be ended at once. */
    public boolean needsDisk() {
        return needsDisk;
    }

    /**
     * Whether {@link #end} waits for the disk, too: new leader epochs are saved in a separate file.
     */
    public boolean endWaits() {
        return log.savesEpochs(plan);
    }

    /** Makes this log durable by itself; {@link #end} reports a failure. Blocks. */
    public void force() {
        try {
            log.force(plan);
        } catch (MlogException e) {
            failure = e;
        }
    }

    /**
     * Ends the flush: all records appended before it began are on disk.
     *
     * @return the flushed offset
     * @throws MlogException as {@link PartitionLog#flush}
     */
    public long end() {
        MlogException failed = failure;
        if (failed != null) {
            log.abandon();
            throw failed;
        }
        return log.end(plan);
    }
}
