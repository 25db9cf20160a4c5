package io.mlog.cluster.raft.files;

import io.mlog.cluster.raft.files.RaftFileContent.Entry;
import io.mlog.cluster.raft.files.RaftFileContent.Matter;
import io.mlog.core.metadata.MetadataMachine;
import io.mlog.core.metadata.codec.ImageCodec;
import io.mlog.core.metadata.image.MetadataImage;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Rebuilds the metadata as it was before a file of the log, from the newest earlier snapshot and
 * the entries between, in the same directory. Reads only; one use, one thread; blocks.
 */
public final class RaftHistory {
    private MetadataImage image = MetadataImage.EMPTY;
    private long next;
    private boolean skippedCommand;

    private RaftHistory() {}

    /** The image before the file's first entry; empty when a part of the history is missing. */
    public static Optional<MetadataImage> before(RaftFile.Log file) throws IOException {
        Path current = file.path().toAbsolutePath().getParent();
        Path group = current == null ? null : current.getParent();
        if (current == null || group == null) {
            return Optional.empty();
        }
        RaftHistory history = new RaftHistory();
        history.begin(RaftFile.in(group.resolve("sm")), file.firstIndex());
        for (RaftFile each : RaftFile.in(current)) {
            if (each instanceof RaftFile.Log log && log.firstIndex() < file.firstIndex()) {
                history.replay(log, file.firstIndex());
            }
        }
        return history.next == file.firstIndex() ? Optional.of(history.image) : Optional.empty();
    }

    /** The image after the last entry in the group's directory, whether or not it is committed. */
    static MetadataImage latest(Path group) throws IOException {
        RaftHistory history = new RaftHistory();
        history.begin(RaftFile.in(group.resolve("sm")), Long.MAX_VALUE);
        for (RaftFile each : RaftFile.in(group.resolve("current"))) {
            if (each instanceof RaftFile.Log log) {
                history.replay(log, Long.MAX_VALUE);
            }
        }
        if (history.skippedCommand) {
            throw new IOException(
                    group + " contains commands of a newer version of mlog: use that version");
        }
        return history.image;
    }

    /**
     * The last image of the log in a node's {@code raft} directory, if its metadata version is
     * below {@code level}. Empty also if the log is missing or unreadable, which opening it
     * reports. A snapshot of that level spares the replay.
     */
    public static Optional<MetadataImage> below(int level, Path directory) {
        try (Stream<Path> children = Files.list(directory)) {
            Optional<Path> group =
                    children.filter(child -> Files.isDirectory(child.resolve("current"))).findAny();
            if (group.isEmpty() || hasSnapshotOf(level, group.get())) {
                return Optional.empty();
            }
            return Optional.of(latest(group.get()))
                    .filter(image -> !image.clusterId().isEmpty() && image.level() < level);
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private static boolean hasSnapshotOf(int level, Path group) throws IOException {
        for (RaftFile file : RaftFile.in(group.resolve("sm"))) {
            if (file instanceof RaftFile.Snapshot) {
                try (var in = new DataInputStream(Files.newInputStream(file.path()))) {
                    in.skipNBytes(ImageCodec.LEVEL_POSITION);
                    if (in.readInt() >= level) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    private void begin(List<RaftFile> files, long below) throws IOException {
        RaftFile.Snapshot newest = null;
        for (RaftFile each : files) {
            boolean newer =
                    each instanceof RaftFile.Snapshot snapshot
                            && snapshot.index() < below
                            && (newest == null || snapshot.index() > newest.index());
            if (newer) {
                newest = (RaftFile.Snapshot) each;
            }
        }
        if (newest != null) {
            long behind = newest.index() + 1;
            RaftFileReader.read(
                    newest,
                    content -> {
                        if (content instanceof RaftFileContent.Image(MetadataImage found)) {
                            image = found;
                            next = behind;
                        }
                    });
        }
    }

    private void replay(RaftFile.Log log, long below) throws IOException {
        RaftFileReader.read(
                log,
                content -> {
                    if (content instanceof Entry entry
                            && entry.index() == next
                            && entry.index() < below) {
                        next++;
                        skippedCommand |= entry.matter() instanceof Matter.Unknown;
                        if (entry.matter() instanceof Matter.Command(var command)) {
                            image = MetadataMachine.step(image, entry.index(), command).image();
                        }
                    }
                });
    }
}
