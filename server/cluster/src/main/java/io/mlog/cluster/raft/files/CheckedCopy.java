package io.mlog.cluster.raft.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A copy of a small file of Ratis, with a checksum, which Ratis does not write: {@code NAME.copy}
 * begins with the CRC-32C of the rest (4 bytes), the content.
 */
public final class CheckedCopy {
    static final String ENDING = ".copy";

    private CheckedCopy() {}

    /** Replaces the copy of {@code file}; durable when this returns. */
    public static void write(Path file, byte[] content) throws IOException {
        DurableFile.replace(
                pathOf(file),
                ByteBuffer.allocate(4).putInt(0, crc(ByteBuffer.wrap(content))),
                ByteBuffer.wrap(content));
    }

    /** The content that was written to {@code file}; empty when the copy is missing or damaged. */
    public static Optional<byte[]> read(Path file) throws IOException {
        try {
            return content(ByteBuffer.wrap(Files.readAllBytes(pathOf(file))));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    /** The content of a copy; empty when its checksum is wrong. */
    static Optional<byte[]> content(ByteBuffer copy) {
        if (copy.remaining() < 4 || copy.getInt(0) != crc(copy.slice(4, copy.limit() - 4))) {
            return Optional.empty();
        }
        byte[] content = new byte[copy.limit() - 4];
        copy.get(4, content);
        return Optional.of(content);
    }

    public static Path pathOf(Path file) {
        return file.resolveSibling(file.getFileName() + ENDING);
    }

    static int crc(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
