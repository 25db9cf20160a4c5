package io.mlog.storage.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code logs-synced}. It tells the next process that no creation, truncation or recovery
 * of a log was in progress when this process died. A log that ends at its recovery point then has
 * no unflushed changes, and the next start needs no fsync for it.
 *
 * <p>The file is never fsynced. After a power loss there are no unflushed changes either way. It
 * contains the boot epoch, so it is valid only for the process that wrote it. Any thread; blocks.
 */
public final class SyncedMark {
    private static final Logger LOG = LoggerFactory.getLogger(SyncedMark.class);

    public static final String FILE = "logs-synced";

    private final FileStore store;
    private final Path file;
    private final long bootEpoch;

    /** Operations that are in progress or have failed. The first is the recovery at startup. */
    private int unfinished = 1;

    private boolean written;

    /** A mark that is withdrawn until {@link #finished} reports the end of the recovery. */
    public SyncedMark(FileStore store, Path root, long bootEpoch) {
        this.store = store;
        this.file = root.resolve(FILE);
        this.bootEpoch = bootEpoch;
    }

    /** Whether the process with this boot epoch has left its mark. */
    public static boolean wasLeftBy(FileStore store, Path root, long bootEpoch) {
        try {
            ByteBuffer body = CheckedFile.read(store, root.resolve(FILE), FileKind.SYNCED_MARK);
            return body.remaining() == Long.BYTES && body.getLong() == bootEpoch;
        } catch (IOException missingOrTorn) {
            return false;
        }
    }

    /** Removes the mark before an operation, until {@link #finished} is called for it. */
    public synchronized void withdraw() throws IOException {
        unfinished++;
        if (written) {
            store.delete(file);
            written = false;
        }
    }

    /** All changes of an operation are durable. Not called for an operation that has failed. */
    public synchronized void finished() {
        unfinished--;
    }

    /** Writes the mark, unless it exists or an operation is unfinished. */
    public synchronized void renew() {
        if (written || unfinished > 0) {
            return;
        }
        try {
            ByteBuffer body = ByteBuffer.allocate(Long.BYTES).putLong(bootEpoch).flip();
            CheckedFile.replaceLazily(store, file, FileKind.SYNCED_MARK, body);
            written = true;
        } catch (IOException e) {
            LOG.debug("cannot write {}: {}", file, e.toString());
        }
    }

    /** Removes the mark for good, including one that an earlier process left. */
    public synchronized void delete() throws IOException {
        written = true;
        withdraw();
    }
}
