package io.mlog.storage;

import io.mlog.model.OffsetGap;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.DescriptorWait;
import io.mlog.storage.file.FileKind;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.PartitionName;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The directories {@code UUID-PARTITION.kept}, which hold records that an undeletion can bring
 * back. Each is a closed partition directory with a {@link KeptState}. Nothing about them is in
 * memory, and a start reads none of their files.
 *
 * <p>Any thread that may block. The monitor guards every change of a directory. Its holder must not
 * wait for a partition or a log, because an append can take the monitor to free disk space.
 */
public final class KeptDirectories {
    private static final String ENDING = ".kept";
    private static final Pattern NAME =
            Pattern.compile(
                    "([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})-(0|[1-9]\\d{0,8})\\.kept");

    private final FileStore store;
    private final Path root;
    private final PartitionDirectories directories;
    private final boolean foundAtStart;

    KeptDirectories(
            FileStore store, Path root, PartitionDirectories directories, List<Path> children) {
        this.store = store;
        this.root = root;
        this.directories = directories;
        this.foundAtStart = children.stream().anyMatch(KeptDirectories::isKept);
    }

    public boolean wereFoundAtStart() {
        return foundAtStart;
    }

    /** Whether the path has the ending of a kept directory. No partition's name ends so. */
    public static boolean isKept(Path path) {
        return path.toString().endsWith(ENDING);
    }

    /** The directory of a partition, whether or not it exists. */
    public Path path(TopicIdPartition partition) {
        TopicId id = partition.topicId();
        UUID uuid = new UUID(id.mostSignificantBits(), id.leastSignificantBits());
        return root.resolve(uuid + "-" + partition.partition() + ENDING);
    }

    public boolean has(TopicIdPartition partition) {
        return store.exists(path(partition));
    }

    /** Whether the directory exists, and no {@link #drop} of it has begun. */
    public boolean hasWhole(TopicIdPartition partition) {
        return store.exists(path(partition).resolve(PartitionName.FILE));
    }

    /** All partitions that have a kept directory. Costs one listing of the data directory. */
    public List<TopicIdPartition> list() throws IOException {
        List<TopicIdPartition> all = new ArrayList<>();
        for (Path path : store.list(root)) {
            Matcher name = isKept(path) ? NAME.matcher(String.valueOf(path.getFileName())) : null;
            if (name != null && name.matches()) {
                all.add(
                        new TopicIdPartition(
                                TopicId.of(UUID.fromString(name.group(1))),
                                Integer.parseInt(name.group(2))));
            }
        }
        return all;
    }

    /** Creates the directory and its name file durably, unless they exist. */
    public synchronized Path create(PartitionName name) throws IOException {
        Path directory = path(idOf(name));
        if (!store.exists(directory.resolve(PartitionName.FILE))) {
            directories.create(directory);
            directories.fill(directory, name, false);
            directories.syncRoot();
        }
        return directory;
    }

    /**
     * Creates a directory without segments, which shows that this replica had no records. Only the
     * names in it are fsynced. Its own name becomes durable when the log leaves the saved list of
     * new logs; after an earlier power loss, the start creates it again.
     *
     * @return false if the partition already has a kept directory
     */
    synchronized boolean createEmpty(PartitionName name, KeptState state) throws IOException {
        Path directory = path(idOf(name));
        if (store.exists(directory)) {
            return false;
        }
        store.createDirectories(directory);
        CheckedFile.createLazily(
                store, directory.resolve(KeptState.FILE), FileKind.KEPT_STATE, state.encode());
        CheckedFile.createLazily(
                store,
                directory.resolve(PartitionName.FILE),
                FileKind.PARTITION_METADATA,
                name.encode());
        store.syncDirectory(directory);
        return true;
    }

    /** Runs a change while no kept directory is renamed or deleted. */
    public synchronized <T> T exclusively(DescriptorWait.Call<T, IOException> change)
            throws IOException {
        return change.run();
    }

    public KeptState state(TopicIdPartition partition) throws IOException {
        return KeptState.read(store, path(partition));
    }

    /** Changes the state of an existing directory durably. */
    public synchronized void update(TopicIdPartition partition, UnaryOperator<KeptState> change)
            throws IOException {
        KeptState before = state(partition);
        KeptState after = change.apply(before);
        if (!after.equals(before)) {
            after.write(store, path(partition), false);
        }
    }

    /**
     * Reads the offsets of a directory.
     *
     * @throws NoSuchFileException if the directory does not exist
     */
    public KeptLog describe(TopicIdPartition partition) throws IOException {
        return KeptLog.read(store, path(partition));
    }

    /**
     * The offsets of a described directory that have no intact batches.
     *
     * @param verify whether to read every batch. Otherwise only missing segments are found.
     */
    public List<OffsetGap> holes(TopicIdPartition partition, KeptLog log, boolean verify)
            throws IOException {
        return log.holes(store, path(partition), verify);
    }

    /** The bytes of the directory's records; files that disappear meanwhile are not counted. */
    public long sizeBytes(TopicIdPartition partition) throws IOException {
        long bytes = 0;
        try {
            for (Path path : store.list(path(partition))) {
                if (String.valueOf(path.getFileName()).contains(SegmentFiles.LOG)) {
                    try (StoreFile file = store.open(path, FileStore.Open.READ)) {
                        bytes += file.size();
                    }
                }
            }
        } catch (NoSuchFileException _) {
            // The directory is being deleted or opened.
        }
        return bytes;
    }

    /** Whether the directory has records that a truncation has set aside. */
    public boolean hasSetAsideRecords(TopicIdPartition partition) throws IOException {
        return store.list(path(partition)).stream().anyMatch(SegmentFiles::isCutFile);
    }

    /**
     * Deletes directories durably. Needs no free space. The oldest segments go first, so an
     * interrupted deletion leaves a log that starts later.
     */
    public void delete(Collection<TopicIdPartition> partitions) throws IOException {
        for (TopicIdPartition each : partitions) {
            synchronized (this) {
                store.deleteLogDirectory(path(each));
            }
        }
        if (!partitions.isEmpty()) {
            directories.syncRoot();
        }
    }

    /**
     * Deletes directories that an undeletion may still request. Their name files go first, so that
     * the rest of an interrupted deletion does not count as a complete log.
     */
    public synchronized void drop(Collection<TopicIdPartition> partitions) throws IOException {
        for (TopicIdPartition each : partitions) {
            store.delete(path(each).resolve(PartitionName.FILE));
        }
        for (TopicIdPartition each : partitions) {
            store.deleteTree(path(each)); // The caller needs the space now.
        }
        if (!partitions.isEmpty()) {
            directories.syncRoot();
        }
    }

    /** Turns a kept directory into one that is set aside, which never expires. */
    public synchronized Path setAside(TopicIdPartition partition) throws IOException {
        return directories.setAside(path(partition));
    }

    /** Renames the directory of a closed log. Earlier kept records are set aside. */
    synchronized void moveIn(FoundPartition closed) throws IOException {
        TopicIdPartition partition = idOf(closed.name());
        if (has(partition) && sizeBytes(partition) > 0) {
            setAside(partition);
        }
        store.deleteTree(path(partition));
        store.rename(closed.directory(), path(partition));
    }

    /** Gives a kept directory the name of a partition. The name must be free. */
    synchronized FoundPartition moveOut(PartitionName name) throws IOException {
        Path directory = path(idOf(name));
        Path target = directories.place(name);
        if (directories.checkVacant(target)) {
            directories.setAside(target);
        }
        if (!directories.belongsTo(directory, name)) {
            directories.fill(directory, name, false);
        }
        store.rename(directory, target);
        return new FoundPartition(name.topicPartition(), name.topicId(), target);
    }

    static TopicIdPartition idOf(PartitionName name) {
        return new TopicIdPartition(name.topicId(), name.topicPartition().partition());
    }
}
