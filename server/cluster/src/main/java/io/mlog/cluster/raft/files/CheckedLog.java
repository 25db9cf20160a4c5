package io.mlog.cluster.raft.files;

import io.mlog.cluster.raft.files.DurableIndex.State;
import io.mlog.core.metadata.image.MetadataImage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.FileUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's log after it was repaired and compared with its {@link DurableIndex}, before Ratis
 * opens it. A loss is recorded durably before its evidence is removed. The starting thread creates
 * it; afterwards it is immutable.
 *
 * <table>
 * <caption>Findings and results</caption>
 * <tr><th>finding</th><th>with other voters</th><th>as the only voter</th></tr>
 * <tr><td>a crash has torn entries after the durable index</td><td colspan="2">they are
 *     removed</td></tr>
 * <tr><td>the log ends before the durable index</td><td>incomplete</td><td>the node continues and
 *     reports the loss</td></tr>
 * <tr><td>needed entries are corrupt</td><td>the log is copied and truncated; incomplete</td>
 *     <td>the start fails</td></tr>
 * <tr><td>the log was overruled</td><td colspan="2">the log is copied and emptied;
 *     incomplete</td></tr>
 * </table>
 */
public final class CheckedLog {
    private static final Logger LOG = LoggerFactory.getLogger(CheckedLog.class);
    private static final int MAX_NAMED_TOPICS = 5;

    private final Path directory;
    private final Path current;
    private DurableIndex index;
    private TermIndex last = DurableIndex.NO_ENTRY;
    private @Nullable String lostEnd;
    private @Nullable Path overruled;

    private CheckedLog(Path directory, Path current, DurableIndex index) {
        this.directory = directory;
        this.current = current;
        this.index = index;
    }

    /**
     * Checks and repairs the log. Blocks.
     *
     * <p>Throws {@link DamagedMetadataException} if the only voter's log is corrupt.
     *
     * @param directory of the metadata log
     * @param current the directory of the group's log files; may be missing
     * @param onlyVoter whether the last applied configuration has no other voter
     */
    public static CheckedLog of(Path directory, Path current, boolean onlyVoter)
            throws IOException {
        Optional<DurableIndex> stored =
                Files.isDirectory(current) ? DurableIndex.in(directory) : Optional.empty();
        CheckedLog log =
                new CheckedLog(
                        directory,
                        current,
                        stored.orElse(DurableIndex.of(State.COMPLETE, DurableIndex.NO_ENTRY)));
        if (stored.isEmpty()) {
            Files.deleteIfExists(directory.resolve(DurableIndex.FILE));
        }
        // A node that is catching up replays old configurations, in which it may be alone.
        boolean alone = onlyVoter && log.index.state() == State.COMPLETE;
        // A later term in the log shows that an older release has followed a leader since.
        if (log.index.state() == State.OVERRULED
                && StoredLog.read(current).lastWritten().getTerm()
                        <= log.index.durable().getTerm()) {
            log.replaceOverruled();
        }
        log.repair(alone, stored.filter(found -> !found.closed()).isPresent());
        log.compare(alone);
        return log;
    }

    /** What the log must contain. */
    public DurableIndex index() {
        return index;
    }

    /** The last entry of the log or its snapshot, which is durable. */
    public TermIndex last() {
        return last;
    }

    /** Deletes the copy of a corrupt log, once the node has caught up. */
    public void deleteCorruptCopy() {
        try {
            FileUtils.deleteFully(corruptCopy());
        } catch (IOException e) {
            LOG.warn("cannot delete {}: {}", corruptCopy(), e.toString());
        }
    }

    /**
     * Describes the committed entries that no node can supply. Blocks.
     *
     * @param image the metadata after this node has caught up
     */
    public Optional<String> loss(MetadataImage image) {
        return overruled == null
                ? Optional.ofNullable(lostEnd)
                : Optional.of(
                        "the other voters overruled metadata changes that this broker had committed (%s); its old metadata is in %s"
                                .formatted(lostTopics(overruled, image), overruled));
    }

    private String lostTopics(Path copy, MetadataImage image) {
        try {
            TreeSet<String> names = new TreeSet<>();
            RaftHistory.latest(copy).topicsByName().values().stream()
                    .filter(topic -> image.topic(topic.id()).isEmpty())
                    .forEach(topic -> names.add(topic.name()));
            List<String> named = names.stream().limit(MAX_NAMED_TOPICS).toList();
            return names.isEmpty()
                    ? "no topic is missing"
                    : "missing topics: %s%s"
                            .formatted(
                                    String.join(", ", named),
                                    names.size() > named.size()
                                            ? " and " + (names.size() - named.size()) + " more"
                                            : "");
        } catch (IOException e) {
            return "the missing topics are unknown: " + e.getMessage();
        }
    }

    private void replaceOverruled() throws IOException {
        TermIndex committed = index.committed();
        Path copy = sibling(".overruled." + committed.getTerm() + "_" + committed.getIndex());
        copyTo(copy);
        for (Path each : List.of(current, current.resolveSibling("sm"))) {
            for (RaftFile file : RaftFile.in(each)) {
                if (file instanceof RaftFile.Log
                        || file instanceof RaftFile.Snapshot
                        || file instanceof RaftFile.SnapshotSum) {
                    Files.delete(file.path());
                }
            }
            DurableFile.forceNames(each);
        }
        save(DurableIndex.of(State.INCOMPLETE, index.durable()));
        overruled = copy;
        LOG.warn("the overruled metadata log is kept in {}; fetching the controller's log", copy);
    }

    private void repair(boolean alone, boolean crashed) throws IOException {
        try {
            last = StoredLog.repair(current);
        } catch (DamagedMetadataException corrupt) {
            StoredLog log = StoredLog.read(current);
            if (crashed && log.isTornAfter(index.durable())) {
                LOG.warn("{}: removing the entries that the crash has torn", corrupt.finding());
            } else if (alone) {
                throw corrupt;
            } else {
                LOG.warn("{}: fetching the rest from the other voters", corrupt.finding());
                TermIndex written = log.lastWritten();
                save(with(State.INCOMPLETE, later(written, index.durable()), index.committed()));
                copyTo(corruptCopy());
            }
            log.dropFromFirstGap();
            last = StoredLog.repair(current);
        }
    }

    private void compare(boolean alone) throws IOException {
        TermIndex durable = index.durable();
        if (last.compareTo(durable) >= 0) {
            if (last.compareTo(durable) > 0) {
                syncLastSegment();
            }
            // After a rollback, the file may describe a history that was replaced since.
            boolean outdated = DurableIndex.contradicts(last, index.committed());
            index = with(index.state(), last, outdated ? DurableIndex.NO_ENTRY : index.committed());
        } else if (alone) {
            lostEnd =
                    "the metadata log has lost entries %d to %d, and there is no other voter"
                            .formatted(last.getIndex() + 1, durable.getIndex());
            LOG.error("in {}, {}", directory, lostEnd);
            save(DurableIndex.of(State.COMPLETE, last));
        } else {
            save(with(State.INCOMPLETE, durable, index.committed()));
        }
    }

    /** A killed process can leave entries that are only in the page cache. */
    private void syncLastSegment() throws IOException {
        for (RaftFile file : RaftFile.in(current)) {
            if (file instanceof RaftFile.Log log && log.open()) {
                DurableFile.force(log.path());
                DurableFile.forceNames(current);
            }
        }
    }

    /** Keeps the files that the copy already has, so that an interrupted start can repeat this. */
    private void copyTo(Path copy) throws IOException {
        Files.createDirectories(copy);
        try (PrivateFiles modes = new PrivateFiles(copy)) {
            modes.restrict();
            for (String name : List.of("current", "sm")) {
                Path target = Files.createDirectories(copy.resolve(name));
                for (RaftFile file : RaftFile.in(current.resolveSibling(name))) {
                    Path copied = target.resolve(String.valueOf(file.path().getFileName()));
                    if (!Files.exists(copied)) {
                        DurableFile.replace(
                                copied, ByteBuffer.wrap(Files.readAllBytes(file.path())));
                    }
                }
            }
        }
        DurableFile.forceNames(copy);
        DurableFile.forceNames(copy.resolveSibling("."));
    }

    private DurableIndex with(State state, TermIndex durable, TermIndex committed) {
        return new DurableIndex(state, false, durable, committed, index.voters());
    }

    private void save(DurableIndex next) throws IOException {
        DurableFile.replace(directory.resolve(DurableIndex.FILE), ByteBuffer.wrap(next.toBytes()));
        index = next;
    }

    private Path corruptCopy() {
        return corruptCopyOf(directory);
    }

    static Path corruptCopyOf(Path directory) {
        return directory.resolveSibling(directory.getFileName() + ".corrupt");
    }

    private Path sibling(String suffix) {
        return directory.resolveSibling(directory.getFileName() + suffix);
    }

    private static TermIndex later(TermIndex one, TermIndex other) {
        return one.compareTo(other) >= 0 ? one : other;
    }
}
