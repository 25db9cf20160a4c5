package io.mlog.cli.image;

import io.mlog.storage.PartitionDirectories;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.RealFileStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * A container's data directory, before the broker opens it. An empty file marks the directories
 * whose broker has had all Kafka variables translated since its first start. The metadata cannot
 * hold that fact, because listeners and security are set up before the metadata is read.
 */
public record ImageDirectory(Path path) {
    private static final String MARK = "all-kafka-variables";

    /** A rejected start leaves an identity behind, so only a metadata log or a partition counts. */
    public boolean hasData() {
        if (Files.exists(path.resolve("raft"))) {
            return true;
        }
        try (Stream<Path> children = Files.list(path)) {
            return children.anyMatch(
                    child -> Files.exists(child.resolve(PartitionDirectories.METADATA)));
        } catch (IOException missingOrUnreadable) {
            return false;
        }
    }

    /** Whether release 0.2.0 or an older one, or a broker outside the image, created the data. */
    boolean isUpgraded() {
        return hasData() && !Files.exists(path.resolve(MARK));
    }

    /** Durably marks the directory if it has no data yet, and creates it if it is missing. */
    public void markIfNew() throws IOException {
        if (hasData()) {
            return;
        }
        FileStore store = new RealFileStore();
        store.createDirectoriesDurably(path);
        Files.write(path.resolve(MARK), new byte[0]);
        store.syncDirectory(path);
    }
}
