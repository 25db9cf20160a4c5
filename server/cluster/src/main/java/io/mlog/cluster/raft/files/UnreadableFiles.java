package io.mlog.cluster.raft.files;

import io.mlog.cluster.raft.files.DurableIndex.State;
import io.mlog.model.PeerId;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.FileUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the files that the disk cannot read to {@code raft.corrupt}, before anything else opens
 * them. {@link QuorumFiles} and {@link CheckedLog} then replace them as missing files.
 *
 * <p>That is safe only if other voters have the entries, and if this node still knows its vote and
 * what it has acknowledged. Otherwise nothing is changed. One use, on the starting thread; blocks.
 */
public final class UnreadableFiles {
    private static final Logger LOG = LoggerFactory.getLogger(UnreadableFiles.class);

    private final Path directory;
    private final Path current;
    private final Map<RaftFile, IOException> unreadable = new LinkedHashMap<>();

    /**
     * Reads nothing yet.
     *
     * @param directory of the metadata log
     * @param current the directory of the group's log files; may be missing
     */
    public UnreadableFiles(Path directory, Path current) {
        this.directory = directory;
        this.current = current;
    }

    /**
     * Records the loss durably, and then moves the files.
     *
     * <p>Throws {@link DamagedMetadataException} if a file is unreadable and cannot be replaced
     * safely.
     */
    public void moveAside(PeerId self) throws IOException {
        if (!Files.isDirectory(current)) {
            return;
        }
        find();
        if (unreadable.isEmpty()) {
            return;
        }
        Optional<DurableIndex> stored =
                isReadable(directory.resolve(DurableIndex.FILE))
                        ? DurableIndex.in(directory)
                        : Optional.empty();
        requireReplaceable(self, stored);
        // Without a durable index, the log itself is readable and counts as complete.
        DurableIndex index =
                stored.orElse(
                        new DurableIndex(
                                State.COMPLETE,
                                true,
                                DurableIndex.NO_ENTRY,
                                DurableIndex.NO_ENTRY,
                                Map.of()));
        for (RaftFile file : unreadable.keySet()) {
            if (file instanceof RaftFile.Durable) {
                move(file);
            }
        }
        DurableIndex incomplete =
                new DurableIndex(
                        State.INCOMPLETE,
                        index.closed(),
                        lastWritten(index.durable()),
                        index.committed(),
                        index.voters());
        DurableFile.replace(
                directory.resolve(DurableIndex.FILE), ByteBuffer.wrap(incomplete.toBytes()));
        for (RaftFile file : unreadable.keySet()) {
            if (!(file instanceof RaftFile.Durable)) {
                move(file);
            }
        }
    }

    private void find() throws IOException {
        List<RaftFile> files = new ArrayList<>();
        for (Path each : List.of(directory, current, current.resolveSibling("sm"))) {
            files.addAll(RaftFile.in(each));
        }
        for (RaftFile file : files) {
            try (InputStream in = Files.newInputStream(file.path())) {
                in.transferTo(OutputStream.nullOutputStream());
            } catch (IOException failure) {
                // Subclasses mean missing permissions, too many open files or an interrupt. The
                // code that needs the file reports those.
                if (failure.getClass() == IOException.class) {
                    unreadable.put(file, failure);
                }
            }
        }
    }

    private void requireReplaceable(PeerId self, Optional<DurableIndex> index) throws IOException {
        State state = index.map(DurableIndex::state).orElse(State.COMPLETE);
        List<StoredVoters> voters =
                contents(StoredVoters.FILE).stream()
                        .flatMap(bytes -> StoredVoters.parse(bytes).stream())
                        .toList();
        if (voters.isEmpty()) {
            throw rejection("the voters are unknown");
        }
        // A node that is catching up replays old configurations, in which it may be alone.
        if (state == State.COMPLETE
                && voters.stream().anyMatch(each -> each.voters().equals(List.of(self)))) {
            throw rejection("there is no other voter");
        }
        if (state == State.OVERRULED) {
            throw rejection("the log has overruled changes that no other voter has");
        }
        if (contents(StoredVote.FILE).stream().allMatch(text -> StoredVote.parse(text).isEmpty())) {
            throw rejection("this broker's last vote is unknown");
        }
        if (index.isEmpty()
                && unreadable.keySet().stream()
                        .anyMatch(file ->
                                file instanceof RaftFile.Log
                                        || file instanceof RaftFile.Snapshot)) {
            throw rejection("it is unknown which entries this broker has acknowledged");
        }
    }

    /** The contents of a file and of its copy, as far as they are readable. */
    private List<byte[]> contents(String name) throws IOException {
        Path file = current.resolve(name);
        List<byte[]> found = new ArrayList<>();
        if (isReadable(file)) {
            found.add(Files.readAllBytes(file));
        }
        if (isReadable(CheckedCopy.pathOf(file))) {
            CheckedCopy.read(file).ifPresent(found::add);
        }
        return found;
    }

    private boolean isReadable(Path path) {
        return Files.exists(path)
                && unreadable.keySet().stream().noneMatch(file -> file.path().equals(path));
    }

    /** The names of the files may show later entries than a durable index that lags. */
    private TermIndex lastWritten(TermIndex durable) {
        long term = durable.getTerm();
        long last = durable.getIndex();
        for (RaftFile file : unreadable.keySet()) {
            if (file instanceof RaftFile.Log log) {
                last = Math.max(last, log.lastIndex());
            } else if (file instanceof RaftFile.Snapshot snapshot) {
                term = Math.max(term, snapshot.term());
                last = Math.max(last, snapshot.index());
            }
        }
        return TermIndex.valueOf(term, last);
    }

    private void move(RaftFile file) throws IOException {
        Path path = file.path();
        Path copy = CheckedLog.corruptCopyOf(directory);
        Path target =
                file instanceof RaftFile.Durable
                        ? copy.resolve(DurableIndex.FILE)
                        : copy.resolve(current.resolveSibling("").relativize(path));
        Files.createDirectories(target.resolveSibling(""));
        try (PrivateFiles modes = new PrivateFiles(copy)) {
            modes.restrict();
            FileUtils.deleteFully(target);
            Files.move(path, target, StandardCopyOption.ATOMIC_MOVE);
        }
        DurableFile.forceNames(target.resolveSibling(""));
        DurableFile.forceNames(path.resolveSibling(""));
        LOG.warn(
                "{} cannot be read ({}): moved it to {}, and will replace it; check the disk",
                path,
                String.valueOf(unreadable.get(file)),
                target);
    }

    private DamagedMetadataException rejection(String reason) {
        Map.Entry<RaftFile, IOException> first = unreadable.entrySet().iterator().next();
        return new DamagedMetadataException(
                first.getKey().path(),
                "cannot be read (%s), and %s".formatted(first.getValue().getMessage(), reason),
                "repair the disk; if the cluster has other voters, you can instead rejoin with an empty --data-dir");
    }
}
