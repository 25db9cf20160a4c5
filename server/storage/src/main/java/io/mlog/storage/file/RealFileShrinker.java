package io.mlog.storage.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Frees the blocks of large deleted files in steps. Freeing or discarding many blocks at once
 * delays every fsync on the disk. Any thread; blocks.
 *
 * <p>The steps are limited to a burst of about two seconds, and to 400 MiB a second after that.
 * Whatever exceeds the limit is freed at once, so that deletions keep up and their threads continue
 * with other work.
 */
final class RealFileShrinker {
    /**
     * Files are truncated at multiples of this size. A truncation inside a page of the cache would
     * zero bytes that a socket may still be sending.
     */
    static final long STEP_BYTES = 8 << 20;

    private static final Duration PAUSE = Duration.ofMillis(5);
    private static final long MS_PER_STEP = 20;
    private static final long BURST_STEPS = 150;

    /** The time up to which steps have used their allowance. Guarded by this. */
    private long usedUntilMs = Long.MIN_VALUE;

    /** See {@link FileStore#deleteGradually}. */
    void delete(FileStore store, Path path) throws IOException {
        try (FileChannel file = openIfLargeAndUnshared(path)) {
            store.delete(path);
            Path directory = path.getParent();
            if (file == null || directory == null) {
                return;
            }
            // Otherwise a power loss could bring back a name of the shortened file.
            store.syncDirectory(directory);
            for (long steps = (file.size() - 1) / STEP_BYTES;
                    steps > 0 && mayStep(store.uptimeMs());
                    steps--) {
                file.truncate(steps * STEP_BYTES);
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    /** Null for a link too, because its other name, as in an operator's backup, keeps the data. */
    private static @Nullable FileChannel openIfLargeAndUnshared(Path path) {
        try {
            return Files.size(path) > STEP_BYTES
                            && Integer.valueOf(1).equals(Files.getAttribute(path, "unix:nlink"))
                    ? FileChannel.open(path, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)
                    : null;
        } catch (IOException | UnsupportedOperationException deleteAtOnce) {
            return null;
        }
    }

    synchronized boolean mayStep(long nowMs) {
        long next = Math.max(usedUntilMs, nowMs - BURST_STEPS * MS_PER_STEP) + MS_PER_STEP;
        if (next > nowMs) {
            return false;
        }
        usedUntilMs = next;
        return true;
    }
}
