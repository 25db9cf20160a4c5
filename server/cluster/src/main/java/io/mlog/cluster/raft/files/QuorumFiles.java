package io.mlog.cluster.raft.files;

import io.mlog.model.PeerId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.storage.ForetoldVotes;
import org.apache.ratis.server.storage.RaftStorage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The durable state of this node in the quorum: its term and vote in {@code raft-meta}, and the
 * voters in {@code raft-meta.conf}. Ratis writes both without a checksum. So there is a {@link
 * CheckedCopy} of each: a vote is copied before Ratis writes it, the voters right after.
 *
 * <p>At a start a file that differs from its copy is restored from it. But a file that is newer
 * than its copy is kept: a crash happened between the two writes, or an earlier build ran, which
 * writes no copies. Without a copy the state is taken from the log as far as possible.
 */
public final class QuorumFiles {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumFiles.class);
    private static final byte[] NONE = {};

    private final Path directory;

    /**
     * @param directory of the group's log; may be missing
     */
    public QuorumFiles(Path directory) {
        this.directory = directory;
    }

    /**
     * From now on copies each vote before it takes effect.
     *
     * @param failed called when a term or vote cannot be stored; must not block
     */
    public void open(RaftStorage storage, Runnable failed) {
        Path file = directory.resolve(StoredVote.FILE);
        ForetoldVotes.tell(
                storage,
                (term, votedFor) ->
                        CheckedCopy.write(file, new StoredVote(term, votedFor).toBytes()),
                failed);
    }

    /** Copies the voters that Ratis has just written. */
    public void votersChanged() {
        Path file = directory.resolve(StoredVoters.FILE);
        try {
            CheckedCopy.write(file, Files.readAllBytes(file));
        } catch (IOException e) {
            LOG.warn("{} could not be copied: {}", file, e.toString());
        }
    }

    /**
     * Restores damaged files, before Ratis opens them and before the log is repaired.
     *
     * @param self this node
     * @throws DamagedMetadataException when the content of a damaged file is nowhere else
     */
    public void repair(PeerId self) throws IOException {
        if (Files.isDirectory(directory)) {
            repairVoters();
            repairVote(self);
        }
    }

    private void repairVoters() throws IOException {
        Path file = directory.resolve(StoredVoters.FILE);
        byte[] stored = read(file);
        byte[] copied = CheckedCopy.read(file).orElse(NONE);
        if (stored.length > 0 && Arrays.equals(stored, copied)) {
            return;
        }
        byte[] right =
                copied.length == 0
                        ? asLogged(file, stored)
                        : StoredVoters.isAhead(stored, copied) ? stored : copied;
        if (!Arrays.equals(stored, right)) {
            LOG.warn("{} is corrupt or missing and is being rebuilt", file);
            DurableFile.replace(file, ByteBuffer.wrap(right));
        }
        if (!Arrays.equals(copied, right)) {
            CheckedCopy.write(file, right);
        }
    }

    /**
     * The content that Ratis's file must have according to the log: the last applied entry about
     * the voters. When the log begins after that entry, the file cannot be checked and is kept.
     */
    private byte[] asLogged(Path file, byte[] stored) throws IOException {
        LoggedQuorum logged = LoggedQuorum.read(directory);
        List<byte[]> entries = logged.voters().stream().map(LogEntryProto::toByteArray).toList();
        if (entries.stream().anyMatch(entry -> Arrays.equals(entry, stored))) {
            return stored;
        }
        Optional<LogEntryProto> committed = logged.committedVoters();
        if (committed.isPresent()) {
            return committed.get().toByteArray();
        }
        boolean nothingApplied = stored.length == 0 && logged.lastCovered() < 0;
        if (nothingApplied || StoredVoters.parse(stored).isPresent()) {
            return stored;
        }
        if (entries.isEmpty() || stored.length == 0) {
            throw new DamagedMetadataException(
                    file,
                    "is corrupt or missing",
                    "copy the file of the same name from another broker of the cluster");
        }
        return entries.getFirst();
    }

    private void repairVote(PeerId self) throws IOException {
        Path file = directory.resolve(StoredVote.FILE);
        Optional<StoredVote> stored = StoredVote.parse(read(file));
        Optional<StoredVote> copied = CheckedCopy.read(file).flatMap(StoredVote::parse);
        if (stored.isPresent() && stored.equals(copied)) {
            return;
        }
        if (stored.isPresent() && copied.stream().allMatch(stored.get()::isLaterThan)) {
            CheckedCopy.write(file, stored.get().toBytes());
            return;
        }
        LoggedQuorum logged = LoggedQuorum.read(directory);
        if (copied.isEmpty() && logged.lastTerm() == 0 && !Files.exists(file)) {
            return; // Nothing was ever written here.
        }
        StoredVote right =
                copied.isPresent() ? copied.get() : voteOfTheOnlyVoter(file, self, logged);
        LOG.warn(
                "{} is corrupt, missing or older than its backup copy and is being rebuilt: {}",
                file,
                right);
        DurableFile.replace(file, ByteBuffer.wrap(right.toBytes()));
    }

    /** No other node could be elected, so only the terms must keep rising. */
    private StoredVote voteOfTheOnlyVoter(Path file, PeerId self, LoggedQuorum logged)
            throws IOException {
        List<PeerId> alone = List.of(self);
        boolean onlyVoter =
                StoredVoters.parse(read(directory.resolve(StoredVoters.FILE)))
                                .filter(last -> last.voters().equals(alone))
                                .isPresent()
                        && logged.voters().stream()
                                .flatMap(entry -> StoredVoters.parse(entry.toByteArray()).stream())
                                .allMatch(entry -> entry.voters().equals(alone));
        if (!onlyVoter) {
            throw new DamagedMetadataException(
                    file,
                    "is corrupt or missing",
                    "write the lines 'term=N' and 'votedFor=nobody' into the file, where N is the metric mlog_metadata_term of the other brokers while one of them is the controller");
        }
        return new StoredVote(logged.lastTerm(), "");
    }

    private static byte[] read(Path file) throws IOException {
        try {
            return Files.readAllBytes(file);
        } catch (NoSuchFileException e) {
            return NONE;
        }
    }
}
