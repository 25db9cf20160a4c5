package io.mlog.broker.disk;

import io.mlog.broker.net.sockets.FileDescriptors;
import io.mlog.partitions.flush.RunningWrites;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.file.FileFailure;
import io.mlog.storage.file.NoSpaceException;
import java.io.IOException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Distinguishes a lost disk, which takes no writes because it is read-only or gone, from one that
 * is full or has a bad spot. A lost disk ends the broker: otherwise it would keep leading
 * partitions that it cannot write, and answer with outdated metadata. With a full or partly bad
 * disk it serves what it can.
 *
 * <table>
 * <caption>After a failed write</caption>
 * <tr><th>a small test file</th><th>result</th></tr>
 * <tr><td>can be written</td><td>only the failed part is affected: a partition's log is offline by
 * itself, a checkpoint is tried again</td></tr>
 * <tr><td>finds no space</td><td>the disk is full, which passes</td></tr>
 * <tr><td>finds no file descriptor</td><td>the process has too many, which passes</td></tr>
 * <tr><td>is refused</td><td>the disk is lost</td></tr>
 * </table>
 *
 * Owned by the maintenance thread.
 */
final class DiskWatch {
    private static final Logger LOG = LoggerFactory.getLogger(DiskWatch.class);

    private final DataDirectory directory;
    private final RunningWrites writes;
    private final Consumer<Throwable> fatal;

    /**
     * Watches over {@code directory}.
     *
     * @param writes running writes to that disk; this adds its own
     * @param fatal called with a {@link StorageLostException}
     */
    DiskWatch(DataDirectory directory, RunningWrites writes, Consumer<Throwable> fatal) {
        this.directory = directory;
        this.writes = writes;
        this.fatal = fatal;
    }

    /**
     * Checks the disk without writing, so that its loss is noticed even when no partition writes.
     */
    void look() {
        long write = writes.begins();
        try {
            directory.checkDisk();
        } catch (IOException failure) {
            suspect(failure);
        } finally {
            writes.ends(write);
        }
    }

    /** A write has failed: checks whether the whole disk is lost. */
    void suspect(Exception first) {
        try {
            directory.tryWriting();
            LOG.debug(
                    "a write failed in {}, but the disk is still writable: {}",
                    directory.root(),
                    first.toString());
        } catch (NoSpaceException full) {
            LOG.debug("{}", full.getMessage());
        } catch (IOException refused) {
            if (FileDescriptors.want(refused).isEmpty()) {
                fatal.accept(lost(refused));
            }
        }
    }

    private StorageLostException lost(IOException refused) {
        return new StorageLostException(
                "the disk of data directory %s is no longer writable (%s): this broker is exiting so that other brokers can take over; repair the disk, then restart the broker"
                        .formatted(directory.root().toAbsolutePath(), FileFailure.reason(refused)),
                refused);
    }
}
