package io.mlog.cluster.raft.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** Replaces files as a whole: a file gets its name only when it is complete and on the disk. */
final class DurableFile {
    private static final String UNFINISHED = ".unfinished";

    private DurableFile() {}

    /** Writes the parts one after the other; durable when this returns. */
    static void replace(Path file, ByteBuffer... parts) throws IOException {
        Path unfinished = file.resolveSibling(file.getFileName() + UNFINISHED);
        try {
            write(unfinished, parts);
        } catch (IOException e) {
            unfinished.toFile().delete();
            throw e;
        }
        Files.move(
                unfinished,
                file,
                StandardCopyOption.ATOMIC_MOVE,
                StandardCopyOption.REPLACE_EXISTING);
        forceNames(file.resolveSibling("."));
    }

    /** Makes the names that a directory holds durable. */
    static void forceNames(Path directory) throws IOException {
        force(directory);
    }

    /** Makes what was written to the file durable. */
    static void force(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            channel.force(true);
        }
    }

    private static void write(Path file, ByteBuffer... parts) throws IOException {
        try (FileChannel channel =
                FileChannel.open(
                        file,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.WRITE)) {
            for (ByteBuffer part : parts) {
                while (part.hasRemaining()) {
                    channel.write(part);
                }
            }
            channel.force(true);
        }
    }
}
