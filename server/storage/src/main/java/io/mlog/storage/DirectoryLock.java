package io.mlog.storage;

import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.HeldLockException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Creates a data directory if it is missing, denies other local users access to it, and locks it
 * against other brokers.
 */
final class DirectoryLock {
    /** The entries that a broker creates. A directory with any other entry counts as shared. */
    private static final Pattern OWN_ENTRY =
            Pattern.compile(
                    "(.+-\\d+|identity|boot-epoch|clean-stop|logs-synced|recovery-point"
                            + "|high-watermarks|cleaner-offsets|deferred-logs|raft|secrets"
                            + "|remote-cache|journal|all-kafka-variables|lost-records|former-ends"
                            + "|trusted-time|rejoin|abandoned\\.\\d+|(moved|copied)-from-tmp)"
                            + "(\\.[a-z].*)?|.+\\.unknown\\.\\d+");

    private DirectoryLock() {}

    /**
     * Takes the lock, which is held until it is closed.
     *
     * @throws IOException with a message that says what to do
     */
    static Closeable take(FileStore store, Path root) throws IOException {
        try {
            store.createDirectoriesDurably(root);
            store.restrictAccess(
                    root,
                    entry -> OWN_ENTRY.matcher(String.valueOf(entry.getFileName())).matches());
            return store.lock(root.resolve(DataDirectory.LOCK));
        } catch (HeldLockException e) {
            throw new IOException(
                    "data directory %s is in use by another broker (%s): stop that broker or choose another --data-dir"
                            .formatted(root, e.getMessage()),
                    e);
        } catch (IOException e) {
            throw new IOException(
                    "data directory %s cannot be written (%s): check its disk and permissions, or choose another --data-dir"
                            .formatted(root, e.getMessage()),
                    e);
        }
    }
}
