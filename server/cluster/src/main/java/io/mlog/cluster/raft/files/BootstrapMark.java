package io.mlog.cluster.raft.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * A file that holds the cluster id while this node bootstraps that cluster. After a crash it
 * distinguishes a metadata log that was never created from one that was lost.
 *
 * @param directory of the metadata log; may be missing
 */
public record BootstrapMark(Path directory, String clusterId) {
    /** Writes the file; durable when this returns. */
    public void set() throws IOException {
        Files.createDirectories(directory);
        DurableFile.replace(file(), ByteBuffer.wrap(content()));
        DurableFile.forceNames(directory.resolveSibling("."));
    }

    /** Whether the bootstrap of this cluster has begun here and has not finished. */
    public boolean isSet() throws IOException {
        return Files.exists(file()) && Arrays.equals(Files.readAllBytes(file()), content());
    }

    /** Deletes the file; durable when this returns. */
    public void clear() throws IOException {
        if (Files.deleteIfExists(file())) {
            DurableFile.forceNames(directory);
        }
    }

    private Path file() {
        return directory.resolve("bootstrapping");
    }

    private byte[] content() {
        return clusterId.getBytes(StandardCharsets.UTF_8);
    }
}
