package io.mlog.cluster.raft.files;

import io.mlog.cluster.raft.files.RaftFileContent.Damaged;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks the metadata log in a directory that no node is using: the checksums of entries and
 * snapshots, that indexes continue from file to file, and that there is no gap between snapshot and
 * log. Changes nothing. One use, one thread; blocks.
 */
public final class RaftDirectoryCheck {
    private static final String SUM = ".md5";

    private final Path directory;
    private final Listener listener;
    private long newestSnapshot = -1;
    private long nextIndex = -1; // Expected from the names of the files.
    private long reached; // The index after the last entry read.
    private boolean damaged;

    /** Receives findings while the check runs. */
    public interface Listener {
        /**
         * Something in a file is not what was written.
         *
         * @param torn whether a crash can have left this damage, which the next start repairs
         */
        void damaged(Path file, long position, String expected, String found, boolean torn);
    }

    /**
     * @param directory with which the metadata log was started; may be missing
     */
    public RaftDirectoryCheck(Path directory, Listener listener) {
        this.directory = directory;
        this.listener = listener;
    }

    /**
     * Checks everything.
     *
     * @return whether there is a log
     */
    public boolean run() throws IOException {
        boolean found = false;
        if (Files.isDirectory(directory)) {
            Path durable = directory.resolve(DurableIndex.FILE);
            if (Files.exists(durable)) {
                check(new RaftFile.Durable(durable));
            }
            for (Path group : list(directory)) {
                Path current = group.resolve("current");
                if (Files.isDirectory(current)) {
                    checkGroup(current, group.resolve("sm"));
                    found = true;
                }
            }
        }
        return found;
    }

    private void checkGroup(Path current, Path snapshots) throws IOException {
        newestSnapshot = -1;
        for (RaftFile file : RaftFile.in(snapshots)) {
            check(file);
            if (file instanceof RaftFile.Snapshot snapshot) {
                newestSnapshot = Math.max(newestSnapshot, snapshot.index());
                checkSum(snapshot);
            }
        }
        nextIndex = -1;
        RaftFile last = null;
        for (RaftFile file : RaftFile.in(current)) {
            if (file instanceof RaftFile.Log log) {
                checkContinuity(log);
                reached = log.firstIndex();
                last = log;
            }
            check(file);
            if (!damaged) {
                checkCopy(file);
            }
        }
        if (last != null && !damaged) {
            checkEnd(last);
        }
    }

    private void checkContinuity(RaftFile.Log log) {
        boolean first = nextIndex < 0;
        boolean goesOn =
                first ? log.firstIndex() <= newestSnapshot + 1 : log.firstIndex() == nextIndex;
        if (!goesOn) {
            long expected = first ? newestSnapshot + 1 : nextIndex;
            tell(
                    log,
                    new Damaged(
                            0,
                            "entry " + expected,
                            "a file that begins at entry " + log.firstIndex(),
                            false));
        }
        nextIndex = log.open() ? log.firstIndex() : log.lastIndex() + 1;
    }

    /** A node that was stopped while it took over another node's snapshot may leave its old log. */
    private void checkEnd(RaftFile last) {
        if (reached <= newestSnapshot) {
            tell(
                    last,
                    new Damaged(
                            0,
                            "entries up to %d, where the newest snapshot ends"
                                    .formatted(newestSnapshot),
                            "entries up to " + (reached - 1),
                            true));
        }
    }

    private void check(RaftFile file) {
        damaged = false;
        try {
            RaftFileReader.read(file, content -> check(file, content));
        } catch (IOException e) {
            tell(file, new Damaged(0, "a readable file", e.toString(), false));
        }
    }

    private void check(RaftFile file, RaftFileContent content) {
        if (content instanceof RaftFileContent.Entry entry) {
            reached = entry.index() + 1;
        } else if (content instanceof Damaged found) {
            // Entries that a snapshot covers were on disk before: no crash tears them.
            boolean torn = found.tornTail() && reached > newestSnapshot;
            tell(file, new Damaged(found.position(), found.expected(), found.found(), torn));
            damaged = true;
        }
    }

    /** A kill may happen between the two writes, and an earlier build writes no copy. */
    private void checkCopy(RaftFile file) throws IOException {
        Optional<byte[]> copy = CheckedCopy.read(file.path());
        if (copy.isEmpty()) {
            return;
        }
        byte[] bytes = Files.readAllBytes(file.path());
        if (file instanceof RaftFile.Vote) {
            StoredVote stored = StoredVote.parse(bytes).orElseThrow();
            StoredVote copied = StoredVote.parse(copy.get()).orElseThrow();
            if (!stored.equals(copied)) {
                boolean passing = stored.isLaterThan(copied) || copied.isLaterThan(stored);
                tell(file, new Damaged(0, copied + " as in its backup copy", "" + stored, passing));
            }
        } else if (!Arrays.equals(bytes, copy.get())) {
            boolean passing = StoredVoters.isAhead(bytes, copy.get());
            tell(
                    file,
                    new Damaged(
                            0, "the contents of its backup copy", "different contents", passing));
        }
    }

    private void checkSum(RaftFile.Snapshot snapshot) throws IOException {
        Path file = snapshot.path().resolveSibling(snapshot.path().getFileName() + SUM);
        if (!Files.exists(file)) {
            // The checksum is written after the snapshot.
            tell(new RaftFile.SnapshotSum(file), new Damaged(0, "this file", "none", true));
            return;
        }
        String expected =
                md5(Files.readAllBytes(snapshot.path())) + " *" + snapshot.path().getFileName();
        String found = Files.readString(file, StandardCharsets.ISO_8859_1).strip();
        if (!found.equals(expected)) {
            tell(new RaftFile.SnapshotSum(file), new Damaged(0, "MD5 " + expected, found, false));
        }
    }

    private static String md5(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("MD5 is not available", e);
        }
    }

    private void tell(RaftFile file, Damaged damaged) {
        listener.damaged(
                file.path(),
                damaged.position(),
                damaged.expected(),
                damaged.found(),
                damaged.tornTail());
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            return children.sorted().toList();
        }
    }
}
