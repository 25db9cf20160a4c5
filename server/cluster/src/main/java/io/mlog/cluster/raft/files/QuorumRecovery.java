package io.mlog.cluster.raft.files;

import io.mlog.core.metadata.RecoveryPlan;
import io.mlog.core.metadata.codec.ImageCodec;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.PeerId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.MD5FileUtil;

/**
 * Makes a stopped node the only voter, by replacing its metadata log with one snapshot. One use,
 * one thread; blocks. The caller holds the lock of the data directory.
 *
 * <p>The new log is built in {@code raft.recovered}. Then {@code raft} is renamed to {@code
 * raft.before-recovery.INDEX}, and the new log takes its place. An interruption before the first
 * rename changes nothing. After it, {@link #finishInterrupted} does the second.
 */
public final class QuorumRecovery {
    private static final long SKIPPED_TERMS = 1_000_000;

    private final Path directory;
    private final Path group;
    private final PeerId self;
    private final MetadataImage before;
    private final BrokerImage broker;
    private final long term;
    private final LostVoters lost;
    private final RecoveryPlan plan;

    /**
     * Reads the metadata log in {@code directory}, and changes nothing.
     *
     * @param kept the node IDs of other surviving voters, which rejoin with their replicas
     * @throws IOException if the log is missing or corrupt, or needs no recovery
     */
    public QuorumRecovery(Path directory, PeerId self, Set<String> kept) throws IOException {
        this(directory, self, kept, false);
    }

    /**
     * As above.
     *
     * @param force whether the survivors may be a majority, because a kept voter has lost entries
     */
    public QuorumRecovery(Path directory, PeerId self, Set<String> kept, boolean force)
            throws IOException {
        this.directory = directory;
        this.self = self;
        group = intactGroup(directory);
        before = RaftHistory.latest(group);
        broker =
                before.broker(self.nodeId())
                        .filter(known -> known.directoryId().equals(self.directoryId()))
                        .orElseThrow(() ->
                                new IOException(
                                        "%s is not registered in its own metadata: recover another broker"
                                                .formatted(self)));
        LoggedQuorum logged = LoggedQuorum.read(group.resolve("current"));
        term = logged.lastTerm() + SKIPPED_TERMS;
        Set<PeerId> others = voters(group.resolve("current"), logged);
        others.remove(self);
        if (others.isEmpty()) {
            throw new IOException(self.nodeId() + " is already the only voter: start the broker");
        }
        for (String nodeId : kept) {
            if (!others.removeIf(voter -> voter.nodeId().equals(nodeId))) {
                throw new IOException(
                        "%s is not another voter of this cluster: correct --keep"
                                .formatted(nodeId));
            }
        }
        boolean votes =
                DurableIndex.in(directory).stream()
                        .allMatch(index -> index.state() == DurableIndex.State.COMPLETE);
        int voting = kept.size() + (votes ? 1 : 0);
        if (!force && voting > (others.size() + kept.size() + 1) / 2) {
            throw new IOException(
                    "the surviving voters are a majority, so no recovery is needed: start them, or add --force if they elect no controller because a voter has lost metadata entries");
        }
        others.addAll(LostVoters.in(directory).peers());
        lost = new LostVoters(others);
        plan = RecoveryPlan.of(before, others);
    }

    /**
     * Completes a recovery that ended between its two renames, and returns whether there was one.
     */
    public static boolean finishInterrupted(Path directory) throws IOException {
        if (Files.exists(directory) || !Files.exists(staged(directory))) {
            return false;
        }
        rename(staged(directory), directory);
        return true;
    }

    /** The survivor's last metadata. */
    public MetadataImage before() {
        return before;
    }

    public RecoveryPlan plan() {
        return plan;
    }

    /** Replaces the log durably, and returns the directory that keeps the old one. */
    public Path apply() throws IOException {
        Path staged = staged(directory);
        delete(staged);
        Files.createDirectory(staged);
        if (!Files.getOwner(staged).equals(Files.getOwner(directory))) {
            Files.delete(staged);
            throw new IOException(
                    "%s belongs to the user %s: run this command as that user"
                            .formatted(directory, Files.getOwner(directory).getName()));
        }
        try (PrivateFiles files = new PrivateFiles(staged)) {
            files.restrict();
            writeGroup(staged.resolve(directory.relativize(group)));
            lost.write(staged);
        }
        DurableFile.forceNames(directory.resolveSibling("."));
        Path kept = directory.resolveSibling("raft.before-recovery." + before.appliedIndex());
        rename(directory, kept);
        rename(staged, directory);
        return kept;
    }

    private void writeGroup(Path target) throws IOException {
        long index = before.appliedIndex() + RecoveryPlan.SKIPPED_ENTRIES;
        Path snapshots = Files.createDirectories(target.resolve("sm"));
        Path snapshot = snapshots.resolve("snapshot." + term + "_" + index);
        DurableFile.replace(
                snapshot, ByteBuffer.wrap(ImageCodec.encode(plan.image().stepped(index))));
        MD5FileUtil.computeAndSaveMd5ForFile(snapshot.toFile());
        RaftPeerProto.Builder voter =
                RaftPeerProto.newBuilder()
                        .setId(ByteString.copyFromUtf8(self.toString()))
                        .setAddress(broker.raftAddress().toString())
                        .setStartupRole(RaftPeerRole.FOLLOWER);
        LogEntryProto voters =
                LogEntryProto.newBuilder()
                        .setTerm(term)
                        .setIndex(index)
                        .setConfigurationEntry(RaftConfigurationProto.newBuilder().addPeers(voter))
                        .build();
        Path current = Files.createDirectory(target.resolve("current"));
        writeWithCopy(current.resolve(StoredVoters.FILE), voters.toByteArray());
        writeWithCopy(current.resolve(StoredVote.FILE), new StoredVote(term, "").toBytes());
        DurableFile.forceNames(target);
    }

    private static Path intactGroup(Path directory) throws IOException {
        List<Path> corrupt = new ArrayList<>();
        boolean found =
                new RaftDirectoryCheck(
                                directory,
                                (file, _, _, _, torn) -> {
                                    if (!torn) {
                                        corrupt.add(file);
                                    }
                                })
                        .run();
        if (!found || !corrupt.isEmpty()) {
            throw new IOException(
                    "the metadata log in %s is missing or corrupt: run mlog verify for details"
                            .formatted(directory));
        }
        try (Stream<Path> children = Files.list(directory)) {
            return children.filter(child -> Files.isDirectory(child.resolve("current")))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** The voters that were last applied, and those of later entries. */
    private static Set<PeerId> voters(Path current, LoggedQuorum logged) throws IOException {
        Path file = current.resolve(StoredVoters.FILE);
        StoredVoters applied =
                StoredVoters.parse(Files.readAllBytes(file))
                        .orElseThrow(() -> new IOException(file + " is corrupt"));
        Set<PeerId> voters = new HashSet<>(applied.voters());
        logged.voters().stream()
                .filter(entry -> entry.getIndex() > applied.index())
                .flatMap(entry -> StoredVoters.parse(entry.toByteArray()).stream())
                .forEach(later -> voters.addAll(later.voters()));
        return voters;
    }

    private static void writeWithCopy(Path file, byte[] content) throws IOException {
        DurableFile.replace(file, ByteBuffer.wrap(content));
        CheckedCopy.write(file, content);
    }

    private static Path staged(Path directory) {
        return directory.resolveSibling("raft.recovered");
    }

    private static void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        DurableFile.forceNames(to.resolveSibling("."));
    }

    private static void delete(Path tree) throws IOException {
        if (Files.exists(tree)) {
            try (Stream<Path> all = Files.walk(tree)) {
                for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(path);
                }
            }
        }
    }
}
