package io.mlog.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.cluster.raft.files.CheckedCopy;
import io.mlog.cluster.raft.files.DamagedMetadataException;
import io.mlog.cluster.raft.files.QuorumFiles;
import io.mlog.cluster.raft.files.StoredVote;
import io.mlog.cluster.raft.files.StoredVoters;
import io.mlog.core.metadata.command.MetadataCommand.AllocateProducerIds;
import io.mlog.model.PeerId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The only voter of a cluster, after two lives. */
class QuorumFilesTest {
    private static final PeerId OTHER = new PeerId("node-2", "dir-2");

    @TempDir static Path origin;
    @TempDir Path root;
    private Path current;
    private Path vote;
    private Path voters;
    private StoredVote lastVote = new StoredVote(0, "");
    private byte[] lastVoters = {};

    @BeforeAll
    static void twoLives() throws Exception {
        Node.start(Node.settings(origin)).found().close();
        Node.start(Node.settings(origin)).close();
    }

    @BeforeEach
    void aCopy() throws IOException {
        try (Stream<Path> files = Files.walk(origin)) {
            for (Path file : files.skip(1).toList()) {
                Files.copy(file, root.resolve(origin.relativize(file).toString()));
            }
        }
        current = Node.settings(root).groupDirectory();
        vote = current.resolve("raft-meta");
        voters = current.resolve("raft-meta.conf");
        lastVote = StoredVote.parse(Files.readAllBytes(vote)).orElseThrow();
        lastVoters = Files.readAllBytes(voters);
        assertThat(lastVote).isEqualTo(new StoredVote(2, "node-1@dir-1"));
    }

    @Test
    void aFlippedBitInEitherFileOrItsCopyIsMadeGood() throws IOException {
        for (String name : List.of("raft-meta", "raft-meta.conf")) {
            for (String ending : List.of("", ".copy")) {
                Path file = current.resolve(name + ending);
                byte[] good = Files.readAllBytes(file);
                for (int bit = 0; bit < good.length * 8; bit += 11) {
                    byte[] bad = good.clone();
                    bad[bit / 8] ^= (byte) (1 << bit % 8);
                    Files.write(file, bad);

                    new QuorumFiles(current).repair(Node.SELF);

                    StoredVote found = StoredVote.parse(Files.readAllBytes(vote)).orElseThrow();
                    assertThat(found.equals(lastVote) || found.term() > lastVote.term())
                            .as("bit %d of %s: %s; a higher term does no harm", bit, file, found)
                            .isTrue();
                    assertThat(voters).as("bit %d of %s", bit, file).hasBinaryContent(lastVoters);
                    Files.delete(vote);
                    Files.write(vote, lastVote.toBytes());
                    CheckedCopy.write(vote, lastVote.toBytes());
                }
            }
        }
    }

    /** As an earlier build leaves it. */
    @Test
    void withoutCopiesTheLogSaysWhoVotesAndTheOnlyVoterNeedsNoVote() throws Exception {
        for (Path damaged : List.of(vote, voters)) {
            for (byte[] bytes : new byte[][] {{}, {1, 2, 3}}) {
                Files.delete(CheckedCopy.pathOf(vote));
                Files.delete(CheckedCopy.pathOf(voters));
                Files.write(damaged, bytes);
                try (Node node = Node.start(Node.settings(root))) {
                    node.done(new AllocateProducerIds(1));
                }
                assertThat(StoredVoters.parse(Files.readAllBytes(voters)).orElseThrow().voters())
                        .containsExactly(Node.SELF);
            }
        }
    }

    @Test
    void anEarlierBuildsFilesGetTheirCopies() throws IOException {
        Files.delete(CheckedCopy.pathOf(vote));
        Files.delete(CheckedCopy.pathOf(voters));
        new QuorumFiles(current).repair(Node.SELF);
        assertThat(CheckedCopy.read(vote).flatMap(StoredVote::parse)).contains(lastVote);
        assertThat(CheckedCopy.read(voters)).contains(lastVoters);
    }

    @Test
    void aVoteIsCopiedBeforeItCountsAndALaterOneThanTheCopysStays() throws IOException {
        StoredVote next = new StoredVote(3, "node-1@dir-1");
        CheckedCopy.write(vote, next.toBytes());
        new QuorumFiles(current).repair(Node.SELF);
        assertThat(StoredVote.parse(Files.readAllBytes(vote))).contains(next);

        StoredVote latest = new StoredVote(9, "node-1@dir-1");
        Files.write(vote, latest.toBytes());
        new QuorumFiles(current).repair(Node.SELF);
        assertThat(StoredVote.parse(Files.readAllBytes(vote))).contains(latest);
        assertThat(CheckedCopy.read(vote).flatMap(StoredVote::parse)).contains(latest);
    }

    @Test
    void aLostVoteAmongOthersIsRefusedWithTheFileAndTheWayOut() throws IOException {
        Files.write(vote, new byte[] {1});
        Files.write(CheckedCopy.pathOf(vote), new byte[] {1});
        assertThatThrownBy(() -> new QuorumFiles(current).repair(OTHER))
                .isInstanceOf(DamagedMetadataException.class)
                .hasMessageContaining(vote + " is corrupt or missing")
                .hasMessageContaining("write the lines 'term=N' and 'votedFor=nobody'");
        assertThat(vote).hasBinaryContent(new byte[] {1});
    }
}
