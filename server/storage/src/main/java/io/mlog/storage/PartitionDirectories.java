package io.mlog.storage;

import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.DamagedFileException;
import io.mlog.storage.file.FileFailure;
import io.mlog.storage.file.FileKind;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.PartitionName;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The partitions' directories (see {@link DirectoryNames}), each with a {@code partition.metadata}
 * that names the partition and its topic's id (see {@link PartitionName}). Directories without that
 * file belong to somebody else. A directory that cannot be read, renamed or deleted never keeps the
 * others from being used. The caller orders the calls for one partition.
 */
public final class PartitionDirectories {
    private static final Logger LOGGER = LoggerFactory.getLogger(PartitionDirectories.class);
    public static final String METADATA = PartitionName.FILE;
    static final String DELETED = ".deleted";
    static final String UNKNOWN = ".unknown";

    /** What {@link #setAside} appends; no partition's name ends so. */
    private static final Pattern SET_ASIDE = Pattern.compile(".*\\.unknown\\.\\d+", Pattern.DOTALL);

    /** The longest file name that common file systems take. */
    private static final int MOST_NAME_BYTES = 255;

    /** As {@link TopicPartition#toString} writes it. */
    private static final Pattern NAME = Pattern.compile("(.+)-(0|[1-9]\\d{0,8})");

    private final FileStore store;
    private final Path root;

    public PartitionDirectories(FileStore store, Path root) {
        this.store = store;
        this.root = root;
    }

    /** Deletes what deletions of an earlier life left among the {@code children} of the root. */
    void deleteLeftOvers(List<Path> children) {
        for (Path path : children) {
            if (path.toString().endsWith(DELETED) && isPartition(path)) {
                try {
                    store.deleteTree(path);
                } catch (IOException e) {
                    LOGGER.warn(
                            "{} is left over from a deletion and cannot be removed: {}",
                            path,
                            e.toString());
                }
            }
        }
    }

    /**
     * All of them, read by {@code readers}. Where the file is damaged or gone it is written anew,
     * with the directory's name and what {@code checkpointed} knows. When that knows nothing
     * either, the directory is nobody's until a partition of its name is created, which takes its
     * records over.
     *
     * <p>A copy beside a partition's own directory is left alone. A directory under another name
     * whose partition is nowhere else is returned with that name: it cannot be opened, and the
     * error says why.
     *
     * @param known from {@link #sound}; not read again
     */
    List<FoundPartition> found(
            Function<Path, Optional<PartitionName>> checkpointed,
            Map<Path, FoundPartition> known,
            Executor readers)
            throws IOException {
        List<FoundPartition> found = new ArrayList<>();
        try {
            InParallel.map(
                            store.list(root),
                            path ->
                                    Optional.ofNullable(known.get(path))
                                            .or(() -> look(path, checkpointed)),
                            readers)
                    .forEach(each -> each.ifPresent(found::add));
            return found;
        } catch (CompletionException e) {
            if (e.getCause() instanceof UncheckedIOException failure) {
                throw new IOException(failure.getCause());
            }
            throw e;
        }
    }

    /**
     * Those of the root's {@code children} that are partitions with nothing to mend or to tell.
     * Only reads.
     */
    Map<Path, FoundPartition> sound(List<Path> children) {
        Map<Path, FoundPartition> sound = new HashMap<>();
        for (Path path : children) {
            if (KeptDirectories.isKept(path)) {
                continue;
            }
            try {
                PartitionName name = readName(store, path.resolve(METADATA), path);
                if (DirectoryNames.isPlain(path, name)) {
                    sound.put(
                            path, new FoundPartition(name.topicPartition(), name.topicId(), path));
                }
            } catch (IOException e) {
                LOGGER.trace("{} needs a full check: {}", path, e.toString());
            }
        }
        return sound;
    }

    private Optional<FoundPartition> look(
            Path path, Function<Path, Optional<PartitionName>> checkpointed) {
        if (isOutOfUse(path) || !store.isDirectory(path)) {
            return Optional.empty();
        }
        try {
            Optional<FoundPartition> found =
                    name(path, checkpointed)
                            .map(name ->
                                    new FoundPartition(
                                            name.topicPartition(), name.topicId(), path));
            return found.isPresent() && isNoCopy(found.get()) ? found : Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean isNoCopy(FoundPartition found) throws IOException {
        if (DirectoryNames.isPlain(found.directory(), found.name())) {
            return true;
        }
        Path own = place(found.name());
        if (own.equals(found.directory()) || !isPartition(own)) {
            return true;
        }
        LOGGER.warn(
                "ignoring {}: it is a duplicate of partition {}, which is stored in {}",
                found.directory(),
                found.topicPartition(),
                own);
        return false;
    }

    private Optional<PartitionName> name(
            Path directory, Function<Path, Optional<PartitionName>> checkpointed)
            throws IOException {
        Path file = directory.resolve(METADATA);
        try {
            return Optional.of(readName(store, file));
        } catch (NoSuchFileException e) {
            return restore(directory, checkpointed, file + " is missing");
        } catch (DamagedFileException e) {
            Optional<PartitionName> name =
                    restore(directory, checkpointed, String.valueOf(e.damage()));
            if (name.isEmpty()) {
                LOGGER.warn(
                        "{}; deleting the file, because no checkpoint has the topic id needed to rebuild it",
                        e.damage());
                store.delete(file);
            }
            return name;
        } catch (IOException e) {
            return restore(directory, checkpointed, FileFailure.reason(e));
        }
    }

    private Optional<PartitionName> restore(
            Path directory, Function<Path, Optional<PartitionName>> checkpointed, String finding)
            throws IOException {
        boolean named = NAME.matcher(String.valueOf(directory.getFileName())).matches();
        PartitionName name = named ? checkpointed.apply(directory).orElse(null) : null;
        if (name == null) {
            return Optional.empty();
        }
        try {
            writeName(directory, name);
            store.syncDirectory(directory);
            LOGGER.warn(
                    "{}; rebuilt with topic id {} from the checkpoints", finding, name.topicId());
        } catch (IOException e) {
            LOGGER.warn("{}; the file cannot be rebuilt: {}", finding, FileFailure.reason(e));
        }
        return Optional.of(name);
    }

    private void writeName(Path directory, PartitionName name) throws IOException {
        CheckedFile.replaceBeforeDirectorySync(
                store, directory.resolve(METADATA), FileKind.PARTITION_METADATA, name.encode());
    }

    /** Whether it is a partition's, and neither deleted nor put aside. */
    public boolean isInUse(Path path) {
        return !isOutOfUse(path) && isPartition(path);
    }

    /** Whether it is named as deleted, kept or put aside. */
    public static boolean isOutOfUse(Path path) {
        String name = path.toString();
        return name.endsWith(DELETED)
                || KeptDirectories.isKept(path)
                || (name.contains(UNKNOWN) && SET_ASIDE.matcher(name).matches());
    }

    private boolean isPartition(Path path) {
        return store.isDirectory(path) && store.exists(path.resolve(METADATA));
    }

    /** Reads the name that a partition's directory must have. */
    public static PartitionName readName(FileStore store, Path file, Path directory)
            throws IOException {
        PartitionName name = readName(store, file);
        if (!DirectoryNames.matches(directory, name)) {
            throw CheckedFile.damaged(
                    file,
                    16,
                    "the partition that matches the directory name",
                    name.topicPartition());
        }
        return name;
    }

    public static PartitionName readName(FileStore store, Path file) throws IOException {
        ByteBuffer body = CheckedFile.read(store, file, FileKind.PARTITION_METADATA);
        try {
            return PartitionName.take(body);
        } catch (IllegalArgumentException e) {
            throw CheckedFile.damaged(file, 16, "a partition name", e);
        }
    }

    /** The directory that a partition has, or would get if it were created now. Only reads. */
    public Path place(PartitionName name) throws IOException {
        Path plain = root.resolve(DirectoryNames.plain(name));
        boolean taken = store.exists(plain);
        if (taken && belongsTo(plain, name)) {
            return plain;
        }
        Path qualified = root.resolve(DirectoryNames.qualified(name));
        if (store.exists(qualified)) {
            return qualified;
        }
        // Only a listing shows in which letter case a name was created.
        return taken
                        && store.list(root).stream()
                                .noneMatch(path -> DirectoryNames.isPlain(path, name))
                ? qualified
                : plain;
    }

    /** Whether the directory's {@code partition.metadata} is readable and names this partition. */
    public boolean belongsTo(Path directory, PartitionName name) {
        try {
            return readName(store, directory.resolve(METADATA)).equals(name);
        } catch (IOException missingOrUnreadable) {
            return false;
        }
    }

    /** Throws if a partition has this name; returns whether another file or directory has it. */
    boolean checkVacant(Path directory) throws IOException {
        boolean exists = store.exists(directory);
        if (exists && isPartition(directory)) {
            throw new IOException(
                    directory + " already exists: it must be opened or moved aside, not created");
        }
        return exists;
    }

    /** Makes the directory of a new partition, which is durable after {@link #syncRoot}. */
    void create(Path directory) throws IOException {
        if (store.exists(directory) && !store.isDirectory(directory)) {
            // A file system repair can turn a directory that was being created into a file.
            Path aside = renameTo(directory, UNKNOWN + ".", "");
            LOGGER.warn("{} is not a directory, so it was renamed to {}", directory, aside);
        }
        store.createDirectories(directory);
    }

    /** Durably writes the files of a new partition. One fsync of the directory serves both. */
    void fill(Path directory, PartitionName name, boolean withSegment) throws IOException {
        writeName(directory, name);
        if (withSegment) {
            try (StoreFile segment =
                    store.open(new SegmentFiles(directory, 0).log(), FileStore.Open.CREATE)) {
                segment.force();
            }
        }
        store.syncDirectory(directory);
    }

    void syncRoot() throws IOException {
        store.syncDirectory(root);
    }

    /** A directory that existed before may contain records, so it loses only its new name file. */
    void undoCreation(Path directory, boolean existed) throws IOException {
        store.deleteTree(existed ? directory.resolve(METADATA) : directory);
    }

    /** Renames a directory so that it is neither used nor lost. */
    Path setAside(Path directory) throws IOException {
        return renameTo(directory, UNKNOWN + ".", "");
    }

    /** Durably deletes the directories that were set aside and have one of these topic IDs. */
    void deleteSetAside(Predicate<TopicId> discarded) throws IOException {
        for (Path path : store.list(root)) {
            if (path.toString().contains(UNKNOWN)
                    && SET_ASIDE.matcher(path.toString()).matches()
                    && hasId(path, discarded)) {
                deleteMarked(markDeleted(path));
                syncRoot();
            }
        }
    }

    private boolean hasId(Path directory, Predicate<TopicId> wanted) throws IOException {
        try {
            return isPartition(directory)
                    && wanted.test(readName(store, directory.resolve(METADATA)).topicId());
        } catch (DamagedFileException _) {
            return false;
        }
    }

    /** Renames a directory so that the next start deletes it, if this life does not. */
    Path markDeleted(Path directory) throws IOException {
        return renameTo(directory, ".", DELETED);
    }

    /** As {@link #markDeleted}, but sets a directory aside if it has truncation files. */
    Path markReassigned(Path directory) throws IOException {
        if (store.list(directory).stream().noneMatch(SegmentFiles::isCutFile)) {
            return markDeleted(directory);
        }
        Path aside = renameTo(directory, UNKNOWN + ".", "");
        LOGGER.warn(
                "the truncated records that were set aside in {} are now in {}", directory, aside);
        return aside;
    }

    /**
     * Deletes a marked directory. One that is set aside keeps its name file and truncation files.
     */
    void deleteMarked(Path directory) throws IOException {
        if (directory.toString().endsWith(DELETED)) {
            store.deleteLogDirectory(directory);
        } else if (store.isDirectory(directory)) {
            for (Path file : store.list(directory)) {
                if (!SegmentFiles.isCutFile(file) && !file.endsWith(METADATA)) {
                    store.deleteTree(file);
                }
            }
        }
    }

    private Path renameTo(Path directory, String before, String after) throws IOException {
        String name = String.valueOf(directory.getFileName());
        int number = 0;
        Path target;
        do {
            String end = before + number++ + after;
            int kept = Math.min(name.length(), MOST_NAME_BYTES - end.length());
            target = root.resolve(name.substring(0, kept) + end);
        } while (store.exists(target));
        store.rename(directory, target);
        store.syncDirectory(root);
        return target;
    }

    /**
     * Whether any of the root's {@code children} is a partition, deleted ones and those put aside
     * included.
     */
    boolean any(List<Path> children) {
        return children.stream().anyMatch(this::isPartition);
    }

    /** How many partitions are here that can be used. */
    long countInUse() throws IOException {
        return store.list(root).stream().filter(this::isInUse).count();
    }
}
