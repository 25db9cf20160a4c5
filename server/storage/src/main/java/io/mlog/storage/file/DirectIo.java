package io.mlog.storage.file;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Opens files without the page cache. That saves a copy and the kernel's writeback for each write.
 * It is only an optimization: an fsync is still needed, and any failure selects ordinary I/O.
 */
final class DirectIo {
    private static final @Nullable OpenOption DIRECT = directOption();

    /** The target of reads whose result is ignored. */
    private static final ByteBuffer SCRATCH = allocate(FileStore.BLOCK_BYTES);

    private DirectIo() {}

    /**
     * Aligned native memory. A heap buffer must not be used with direct I/O: JDK 25 then leaks
     * temporary buffers that are not aligned.
     */
    static ByteBuffer allocate(int bytes) {
        return ByteBuffer.allocateDirect(bytes + FileStore.BLOCK_BYTES)
                .alignedSlice(FileStore.BLOCK_BYTES)
                .slice(0, bytes);
    }

    /** Opens an existing file for writes of whole blocks. */
    static FileChannel openIfSupported(Path file) throws IOException {
        return openIfSupported(file, DIRECT);
    }

    static FileChannel openIfSupported(Path file, @Nullable OpenOption option) throws IOException {
        FileChannel direct = option == null ? null : tryOpen(file, option);
        return direct != null ? direct : FileChannel.open(file, READ, WRITE);
    }

    private static @Nullable FileChannel tryOpen(Path file, OpenOption direct) throws IOException {
        FileChannel channel;
        try {
            channel = FileChannel.open(file, READ, WRITE, direct);
        } catch (IOException | UnsupportedOperationException unsupported) {
            return null;
        }
        try {
            // The JDK rejects this read if the file system's blocks are larger, as on ZFS or NFS.
            channel.read(SCRATCH.duplicate(), FileStore.BLOCK_BYTES);
            return channel;
        } catch (IOException otherAlignment) {
            channel.close();
            return null;
        }
    }

    /** The option is exported by {@code jdk.unsupported}, which a runtime image may lack. */
    private static @Nullable OpenOption directOption() {
        try {
            return (OpenOption)
                    Class.forName("com.sun.nio.file.ExtendedOpenOption")
                            .getField("DIRECT")
                            .get(null);
        } catch (ReflectiveOperationException missing) {
            return null;
        }
    }
}
