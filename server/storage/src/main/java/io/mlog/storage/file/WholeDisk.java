package io.mlog.storage.file;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** A file system that can make all its written data durable at once. */
public interface WholeDisk extends Closeable {
    /** The reason why the file system of this directory cannot be relied on; empty when it can. */
    static Optional<String> whyNot(Path directory) {
        return LinuxFileSystem.whyNotWhole(directory);
    }

    /**
     * For a file system that {@link #whyNot} accepts: why {@link #sync} may report success after a
     * failure of the disk; empty when it does not.
     */
    static Optional<String> whyFailuresAreMissed(Path directory) throws IOException {
        return LinuxFileSystem.whyFailuresAreMissed(directory);
    }

    /**
     * The file system of this directory; open it before the first write that {@link #sync} is to
     * cover.
     */
    static WholeDisk of(Path directory) throws IOException {
        return LinuxWholeDisk.of(directory);
    }

    /**
     * Makes all bytes and names durable that were written to the file system before the call, also
     * by other programs, so it may take long. Blocks.
     *
     * @throws IOException when any write, also of another program, did not reach the disk, or when
     *     the file system has become read-only
     */
    void sync() throws IOException;

    /**
     * Bytes in this machine's memory that are to be written to any disk: about the amount that a
     * sync has to wait for. Costs some 20 µs.
     */
    long unwrittenBytes() throws IOException;
}
