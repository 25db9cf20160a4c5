package io.mlog.storage.undelete;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicIdPartition;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.KeptDirectories;
import io.mlog.storage.KeptState;
import io.mlog.storage.PartitionDirectories;
import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.DamagedFileException;
import io.mlog.storage.file.FileKind;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.PartitionName;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * The records that a broker has set aside: the segments in {@code NAME.unknown.N} directories, and
 * the truncation files {@code OFFSET-cut-N.log}. They can be the only copy. A file is therefore
 * deleted only on request, or when a kept directory durably has every byte of it.
 *
 * <p>All methods block. Any thread, but the caller orders the calls that copy or delete.
 */
public final class SetAsideLogs {
    private static final Pattern UNKNOWN = Pattern.compile(".*\\.unknown\\.\\d+");

    /**
     * The partition from which files came.
     *
     * @param truncated whether they are truncation files
     */
    public record Origin(PartitionName name, boolean truncated) {}

    private final DataDirectory directory;
    private final FileStore store;
    private final Map<Path, SetAsideFile> read = new ConcurrentHashMap<>();

    public SetAsideLogs(DataDirectory directory) {
        this.directory = directory;
        this.store = directory.files();
    }

    /** All such files. Lists every partition directory, but reads no batch. */
    public Map<Origin, List<Path>> files() throws IOException {
        Map<Origin, List<Path>> all = new LinkedHashMap<>();
        for (Path child : store.list(directory.root())) {
            filesIn(child)
                    .forEach((origin, files) ->
                            all.computeIfAbsent(origin, _ -> new ArrayList<>()).addAll(files));
        }
        Set<Path> present = new HashSet<>();
        all.values().forEach(present::addAll);
        read.keySet().retainAll(present);
        return all;
    }

    /** Those in one child of the data directory; none if it does not name its partition. */
    public Map<Origin, List<Path>> filesIn(Path child) throws IOException {
        boolean unknown = isUnknown(child);
        if (KeptDirectories.isKept(child)
                || !store.isDirectory(child)
                || (!unknown && PartitionDirectories.isOutOfUse(child))) {
            return Map.of();
        }
        Map<Origin, List<Path>> found = new LinkedHashMap<>();
        try {
            PartitionName name = null;
            for (Path file : store.exists(nameFile(child)) ? store.list(child) : List.<Path>of()) {
                boolean truncated = SegmentFiles.isCutFile(file);
                if (truncated || (unknown && isSegment(file))) {
                    name =
                            name == null
                                    ? PartitionDirectories.readName(store, nameFile(child))
                                    : name;
                    found.computeIfAbsent(new Origin(name, truncated), _ -> new ArrayList<>())
                            .add(file);
                }
            }
        } catch (NoSuchFileException | DamagedFileException _) {
            return Map
                    .of(); // The partition was deleted meanwhile, or only an operator can name it.
        }
        return Collections.unmodifiableMap(found);
    }

    public long sizeBytes(List<Path> files) throws IOException {
        long bytes = 0;
        for (Path path : files) {
            try (StoreFile file = store.open(path, FileStore.Open.READ)) {
                bytes += file.size();
            } catch (NoSuchFileException _) {
                // The file has been copied or removed meanwhile.
            }
        }
        return bytes;
    }

    /** The offsets that {@link #copy} would take. Reads each file the first time. */
    public List<UndeletableRange> ranges(List<Path> files) throws IOException {
        return join(files).rangesFrom(startOffset(files));
    }

    /**
     * Copies the intact batches to the kept directory of {@code target}, which must not exist. It
     * appears complete or not at all.
     *
     * @throws MlogException DISK_FULL if the copy does not fit
     */
    public void copy(List<Path> files, PartitionName target) throws IOException {
        SetAsideLog log = join(files);
        if (log.sizeBytes() > directory.diskSpace().freeBytes()) {
            throw new MlogException(
                    ErrorCode.DISK_FULL,
                    "the records of %s that were set aside need %d free bytes in %s for a copy; free disk space and repeat the command"
                            .formatted(target.topicPartition(), log.sizeBytes(), directory.root()));
        }
        Path kept =
                directory
                        .kept()
                        .path(
                                new TopicIdPartition(
                                        target.topicId(), target.topicPartition().partition()));
        // With this ending and a name file, the next start deletes an interrupted copy.
        Path draft = kept.resolveSibling(kept.getFileName() + SegmentFiles.DROPPED);
        List<SetAsideFile> copied;
        try {
            store.deleteTree(draft);
            store.createDirectories(draft);
            CheckedFile.replace(
                    store, nameFile(draft), FileKind.PARTITION_METADATA, target.encode());
            copied = log.copyTo(store, draft);
            long start = startOffset(files);
            if (start > 0) {
                KeptState.read(store, draft).startingAt(start).write(store, draft, false);
            }
            store.rename(draft, kept);
        } finally {
            store.deleteTree(draft);
        }
        store.syncDirectory(directory.root());
        List<Path> replaced = new ArrayList<>();
        for (SetAsideFile file : copied) {
            if (file.isCurrent(store)) {
                replaced.add(file.path());
            }
        }
        delete(replaced);
    }

    /** Deletes the files durably, and the unknown directories that have no other records. */
    public void delete(List<Path> files) throws IOException {
        Set<Path> parents = new LinkedHashSet<>();
        for (Path file : files) {
            store.delete(file);
            read.remove(file);
            parents.add(parent(file));
        }
        for (Path parent : parents) {
            if (isUnknown(parent)
                    && store.list(parent).stream().noneMatch(SetAsideLogs::hasRecords)) {
                store.deleteTree(parent);
                store.syncDirectory(directory.root());
            } else {
                store.syncDirectory(parent);
            }
        }
    }

    /** A directory that was kept before it was set aside knows which records were deleted. */
    private long startOffset(List<Path> files) throws IOException {
        long start = 0;
        for (Path parent :
                files.stream()
                        .filter(SetAsideLogs::isSegment)
                        .map(this::parent)
                        .distinct()
                        .toList()) {
            start = Math.max(start, KeptState.read(store, parent).startOffset());
        }
        return start;
    }

    private Path parent(Path file) {
        return directory.root().resolve(directory.root().relativize(file).getName(0));
    }

    private SetAsideLog join(List<Path> files) throws IOException {
        List<SetAsideFile> found = new ArrayList<>();
        for (Path path : files) {
            try {
                SetAsideFile file = read.get(path);
                if (file == null || !file.isCurrent(store)) {
                    file = SetAsideFile.read(store, path);
                    read.put(path, file);
                }
                found.add(file);
            } catch (NoSuchFileException _) {
                // A repair or an operator has removed the file.
            }
        }
        return new SetAsideLog(found);
    }

    /** The result of an interrupted compaction may have replaced segments. */
    private static boolean hasRecords(Path file) {
        String name = file.toString();
        return name.endsWith(SegmentFiles.LOG)
                || name.endsWith(SegmentFiles.LOG + SegmentFiles.SWAP);
    }

    private static boolean isSegment(Path file) {
        return SegmentFiles.number(file, "", SegmentFiles.LOG).isPresent();
    }

    private static boolean isUnknown(Path child) {
        return UNKNOWN.matcher(String.valueOf(child.getFileName())).matches();
    }

    private static Path nameFile(Path child) {
        return child.resolve(PartitionName.FILE);
    }
}
