package io.mlog.storage;

import io.mlog.model.HostPort;
import io.mlog.storage.file.DeferredLogs;
import io.mlog.storage.file.DeferredLogsFile;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The durable decision of a broker to abandon a cluster that it has bootstrapped by mistake, and to
 * join its real cluster as a broker that has lost its disk. Nothing is deleted: the partitions are
 * set aside, and the metadata moves to a subdirectory. The next start repeats any step that a crash
 * has interrupted.
 *
 * <p>The file {@code rejoin/intent} has one line: the ID of the abandoned cluster, a space, and the
 * gossip address through which to join. All methods block.
 *
 * @param abandonedCluster the ID of the cluster that the broker has bootstrapped
 * @param peer the gossip address of a broker of the real cluster
 */
public record Rejoin(String abandonedCluster, HostPort peer) {
    private static final String DIRECTORY = "rejoin";
    private static final String INTENT = "intent";
    private static final int MAX_INTENT_BYTES = 1024;

    /** The files that describe the abandoned cluster or its partitions. */
    private static final List<String> STATE =
            List.of(
                    "raft",
                    "secrets",
                    Checkpoints.RECOVERY_POINTS,
                    Checkpoints.HIGH_WATERMARKS,
                    Checkpoints.CLEANER_OFFSETS,
                    DeferredLogs.FILE,
                    DeferredLogsFile.CHANGES.get(0),
                    DeferredLogsFile.CHANGES.get(1));

    /** Stores the decision in the data directory {@code root}, which the caller has locked. */
    public void save(FileStore store, Path root) throws IOException {
        Path directory = root.resolve(DIRECTORY);
        store.createDirectoriesDurably(directory);
        Path temporary = directory.resolve(INTENT + ".tmp");
        store.delete(temporary);
        try (StoreFile file = store.open(temporary, FileStore.Open.CREATE)) {
            String line = abandonedCluster + " " + peer + "\n";
            file.write(ByteBuffer.wrap(line.getBytes(StandardCharsets.UTF_8)), 0);
            file.force();
        }
        store.rename(temporary, directory.resolve(INTENT));
        store.syncDirectory(directory);
    }

    /**
     * Sets the data of the abandoned cluster aside, if that was decided, and gives the directory a
     * new ID. Call it before the directory is opened.
     *
     * <p>A directory that has a journal stays as it is, because the segments may lack acknowledged
     * records. The broker must first open it and stop cleanly.
     *
     * @return the decision, until {@link #finish}
     */
    public static Optional<Rejoin> prepare(FileStore store, Path root, RandomGenerator random)
            throws IOException {
        Path intent = root.resolve(DIRECTORY).resolve(INTENT);
        if (!store.exists(intent)) {
            return Optional.empty();
        }
        try (Closeable _ = DirectoryLock.take(store, root)) {
            Rejoin rejoin = read(store, intent);
            DirectoryMetadata metadata = new DirectoryMetadata(store, root);
            metadata.repair(LostIdentity.UNKNOWN);
            DirectoryMetadata.Identity identity = metadata.identity(random, true);
            if (identity.clusterId().equals(rejoin.abandonedCluster) && !identity.hasJournal()) {
                setAside(store, root);
                // Writes empty recovery points, which the start would otherwise report as lost.
                new Checkpoints(store, root).read(true);
                metadata.newIdentity(random);
            }
            return Optional.of(rejoin);
        }
    }

    /** Whether the directory still belongs to the abandoned cluster. */
    public boolean isAbandoned(DataDirectory directory) {
        return directory
                .identity()
                .filter(it -> it.clusterId().equals(abandonedCluster))
                .isPresent();
    }

    /** Ends the decision, because the broker has joined. */
    public static void finish(DataDirectory directory) throws IOException {
        Path target = directory.root().resolve("abandoned." + directory.brokerEpoch());
        directory.files().rename(directory.root().resolve(DIRECTORY), target);
        directory.files().syncDirectory(directory.root());
    }

    private static Rejoin read(FileStore store, Path intent) throws IOException {
        String[] words =
                StandardCharsets.UTF_8
                        .decode(store.readFirst(intent, MAX_INTENT_BYTES))
                        .toString()
                        .strip()
                        .split(" ", 2);
        try {
            return new Rejoin(words[0], HostPort.parse(words[words.length - 1]));
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    "%s is corrupt: move the data directory away, and start the broker with another broker of its cluster in peer"
                            .formatted(intent),
                    e);
        }
    }

    private static void setAside(FileStore store, Path root) throws IOException {
        PartitionDirectories partitions = new PartitionDirectories(store, root);
        Path directory = root.resolve(DIRECTORY);
        for (Path child : store.list(root)) {
            String name = String.valueOf(child.getFileName());
            if (partitions.isInUse(child)) {
                partitions.setAside(child);
            } else if (STATE.contains(name)) {
                store.rename(child, directory.resolve(name));
            }
        }
        store.syncDirectory(directory);
        store.syncDirectory(root);
    }
}
