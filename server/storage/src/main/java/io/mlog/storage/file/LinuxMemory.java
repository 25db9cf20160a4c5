package io.mlog.storage.file;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Linux's figures about its page cache. One thread at a time. */
final class LinuxMemory implements Closeable {
    private static final Path FILE = Path.of("/proc/meminfo");
    private static final int MOST_BYTES = 8192;

    private final FileChannel file;
    private final ByteBuffer text = ByteBuffer.allocateDirect(MOST_BYTES);
    private final byte[] bytes = new byte[MOST_BYTES];

    LinuxMemory() throws IOException {
        this.file = FileChannel.open(FILE, StandardOpenOption.READ);
    }

    /** Bytes that were written to files and have not reached a disk yet. */
    long unwrittenBytes() throws IOException {
        text.clear();
        int size = file.read(text, 0);
        text.flip().get(bytes, 0, size);
        String all = new String(bytes, 0, size, StandardCharsets.US_ASCII);
        return (kilobytes(all, "\nDirty:") + kilobytes(all, "\nWriteback:")) << 10;
    }

    static long kilobytes(String all, String name) throws IOException {
        int at = all.indexOf(name);
        int end = at < 0 ? -1 : all.indexOf(" kB", at);
        if (end < 0) {
            throw new IOException("there is no " + name.strip() + " in " + FILE);
        }
        return Long.parseLong(all.substring(at + name.length(), end).strip());
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
