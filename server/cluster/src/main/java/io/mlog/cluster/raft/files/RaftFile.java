package io.mlog.cluster.raft.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The files of the metadata log, recognized by name, for tools that display them. */
public sealed interface RaftFile {
    /** The file. */
    Path path();

    /**
     * A run of log entries.
     *
     * @param firstIndex of its first entry
     * @param lastIndex of its last entry; -1 while the file may grow; then a crash may tear its end
     */
    record Log(Path path, long firstIndex, long lastIndex) implements RaftFile {
        /** Whether the file may still grow. */
        public boolean open() {
            return lastIndex < 0;
        }
    }

    /** An image, taken after the entry of that term and index. */
    record Snapshot(Path path, long term, long index) implements RaftFile {}

    /** The checksum of a snapshot. */
    record SnapshotSum(Path path) implements RaftFile {}

    /** The node's term and vote. */
    record Vote(Path path) implements RaftFile {}

    /** The voters that this node last saw committed. */
    record LastVoters(Path path) implements RaftFile {}

    /** The {@link DurableIndex}. */
    record Durable(Path path) implements RaftFile {}

    /**
     * A copy of the vote or the voters, with a checksum.
     *
     * @param original the copied file
     */
    record Copy(Path path, RaftFile original) implements RaftFile {}

    /** The kind of file by its name; empty for other files. */
    static Optional<RaftFile> of(Path path) {
        String name = String.valueOf(path.getFileName());
        if (name.endsWith(CheckedCopy.ENDING)) {
            String original = name.substring(0, name.length() - CheckedCopy.ENDING.length());
            return of(path.resolveSibling(original)).map(file -> new Copy(path, file));
        }
        return switch (name) {
            case StoredVote.FILE -> Optional.of(new Vote(path));
            case StoredVoters.FILE -> Optional.of(new LastVoters(path));
            case DurableIndex.FILE -> Optional.of(new Durable(path));
            default -> numbered(path, name);
        };
    }

    /** The files of a directory that may be missing; logs in the order of their entries. */
    static List<RaftFile> in(Path directory) throws IOException {
        List<RaftFile> files = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            try (Stream<Path> children = Files.list(directory)) {
                children.sorted().forEach(path -> of(path).ifPresent(files::add));
            }
        }
        files.sort(
                Comparator.comparingLong(file -> file instanceof Log log ? log.firstIndex() : -1));
        return files;
    }

    private static Optional<RaftFile> numbered(Path path, String name) {
        Matcher log =
                Pattern.compile("log_(?:inprogress_(\\d{1,18})|(\\d{1,18})-(\\d{1,18}))")
                        .matcher(name);
        Matcher snapshot =
                Pattern.compile("snapshot\\.(\\d{1,18})_(\\d{1,18})(\\.md5)?").matcher(name);
        if (log.matches()) {
            return Optional.of(
                    log.group(1) != null
                            ? new Log(path, Long.parseLong(log.group(1)), -1)
                            : new Log(
                                    path,
                                    Long.parseLong(log.group(2)),
                                    Long.parseLong(log.group(3))));
        }
        if (snapshot.matches()) {
            return Optional.of(
                    snapshot.group(3) != null
                            ? new SnapshotSum(path)
                            : new Snapshot(
                                    path,
                                    Long.parseLong(snapshot.group(1)),
                                    Long.parseLong(snapshot.group(2))));
        }
        return Optional.empty();
    }
}
