package io.mlog.cluster.raft;

import static io.mlog.fixtures.Await.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.cluster.raft.files.QuorumRecovery;
import io.mlog.cluster.raft.files.RaftFile;
import io.mlog.cluster.raft.files.RaftFileContent;
import io.mlog.cluster.raft.files.RaftFileReader;
import io.mlog.cluster.raft.rpc.OverruledException;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataCommand.AllocateProducerIds;
import io.mlog.core.metadata.quorum.QuorumChange;
import io.mlog.fixtures.Await;
import io.mlog.model.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.util.FileUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Voters whose metadata log is shorter than what they have acknowledged, or only seems to be. */
@Tag("long")
class LostEntriesTest {
    private static final MetadataCommand CHANGE = new AllocateProducerIds(1);
    private static final String INDEX = "durable-index";

    @TempDir Path root;

    @Test
    void aVoterThatLostItsLastEntryElectsNobodyUntilItHasCaughtUp() throws Exception {
        try (Cluster cluster = Cluster.of(root, 3)) {
            loseAnEntryThatOnlyAHas(cluster);

            cluster.restart("b");
            cluster.restart("c");
            awaitAbstention(cluster, "c", "b");
            cluster.stop("b");
            cluster.restart("b");
            assertThat(cluster.log("b").abstaining()).as("after a restart").containsExactly("b");
            cluster.restart("a");

            cluster.awaitProducerIds(1);
            eventually("b votes again", () -> cluster.log("b").abstaining().isEmpty());
            cluster.stop("a");
            cluster.done("b", CHANGE);
            cluster.awaitProducerIds(2);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"b", "c"})
    void aQuorumThatAbstainsIsRecoveredWithoutWipingASurvivor(String name) throws Exception {
        try (Cluster cluster = Cluster.of(root, 3)) {
            for (String each : List.of("a", "b", "c")) {
                cluster.done("a", registration(cluster.member(each)));
            }
            cluster.log("c").barrier().get(20, TimeUnit.SECONDS);
            loseAnEntryThatOnlyAHas(cluster);
            cluster.restart("b");
            cluster.stop("b");

            Cluster.Member first = cluster.member(name);
            Cluster.Member kept = cluster.member(name.equals("b") ? "c" : "b");
            Set<String> keep = Set.of(kept.name);
            boolean intact = name.equals("c");
            if (intact) {
                assertThatThrownBy(() -> new QuorumRecovery(first.directory, first.peer, keep))
                        .hasMessageContaining("--force");
            }
            new QuorumRecovery(first.directory, first.peer, keep, intact).apply();
            cluster.restart(name);
            cluster.restart(kept.name);
            cluster.change(
                    new QuorumChange.AddListeners(
                            kept.peer, cluster.relayedAddress(name, kept.name)));

            cluster.done(kept.name, CHANGE);
            eventually("b votes again", () -> cluster.log("b").abstaining().isEmpty());
        }
    }

    @Test
    void aPowerFailureOfAllVotersLosesNoVote() throws Exception {
        try (Cluster cluster = Cluster.of(root, 3)) {
            List<String> names = List.of("a", "b", "c");
            cluster.awaitProducerIds(0);
            List<byte[]> durable = new ArrayList<>();
            for (String name : names) {
                durable.add(Files.readAllBytes(cluster.member(name).directory.resolve(INDEX)));
            }
            for (int i = 0; i < 3; i++) {
                cluster.done("a", CHANGE);
            }
            cluster.awaitProducerIds(3);
            crash(cluster, "a", "b", "c");
            for (int i = 0; i < names.size(); i++) {
                Path directory = cluster.member(names.get(i)).directory;
                Files.write(directory.resolve(INDEX), durable.get(i));
                // The last entry is torn, or an earlier page of the write is missing.
                zeroEntry(directory, i + 1);
            }

            for (String name : names) {
                cluster.restart(name);
                assertThat(cluster.log(name).abstaining()).as(name).isEmpty();
            }
            cluster.done("a", CHANGE);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theOnlyVoterStartsAndReportsALossButNoTornWrite(boolean acknowledged) throws Exception {
        Path running = root.resolve("running");
        Path crashed = root.resolve("crashed");
        try (Node node = Node.start(Node.settings(running)).found()) {
            byte[] before = Files.readAllBytes(running.resolve(INDEX));
            node.done(CHANGE);
            node.done(CHANGE);
            copy(running, crashed);
            if (!acknowledged) {
                Files.write(crashed.resolve(INDEX), before);
            }
        }
        zeroEntry(crashed, acknowledged ? 1 : 2);

        try (Node node = Node.start(Node.settings(crashed))) {
            assertThat(node.log.lostEntries().isPresent()).isEqualTo(acknowledged);
            node.done(CHANGE);
        }
        try (Node node = Node.start(Node.settings(crashed))) {
            assertThat(node.log.lostEntries()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCorruptLogIsFetchedFromTheOthers(boolean snapshots) throws Exception {
        try (Cluster cluster = new Cluster(root, snapshots ? 20 : 5000, 30_000)) {
            cluster.grow(3);
            for (int i = 0; i < 50; i++) {
                cluster.done("a", CHANGE);
            }
            crash(cluster, "a");
            Path directory = cluster.member("a").directory;
            if (snapshots) {
                for (Path file : files(directory)) {
                    if (file.getFileName().toString().matches("snapshot.*|log_.*")) {
                        Files.write(file, new byte[] {1, 2, 3});
                    }
                }
            } else {
                // Only the entries remain in which this node is the only voter.
                zeroEntry(directory, entries(openSegment(directory)).size() - 2);
            }
            // A restart of the others gives them a snapshot, and a log that begins after it.
            cluster.stop("b");
            cluster.stop("c");

            cluster.restart("a");
            assertThat(cluster.log("a").abstaining()).containsExactly("a");
            assertThat(Path.of(directory + ".corrupt")).isDirectory();
            cluster.restart("b");
            cluster.restart("c");

            cluster.done("a", CHANGE);
            cluster.awaitProducerIds(51);
            eventually("a votes again", () -> cluster.log("a").abstaining().isEmpty());
            assertThat(Path.of(directory + ".corrupt")).doesNotExist();
            assertThat(cluster.fatal).isEmpty();
        }
    }

    @Test
    void aVoterThatCannotReadItsLogElectsNobodyUntilItHasCaughtUp() throws Exception {
        try (Cluster cluster = Cluster.of(root, 3)) {
            cluster.stop("c");
            cluster.done("a", CHANGE);
            crash(cluster, "a", "b");
            Path directory = cluster.member("b").directory;
            Path segment = makeUnreadable(directory, "log_inprogress_.*").getFirst();

            cluster.restart("b");
            cluster.restart("c");
            awaitAbstention(cluster, "c", "b");
            Path copy = Path.of(directory + ".corrupt");
            assertThat(copy.resolve("current").resolve(segment.getFileName())).isDirectory();
            cluster.stop("b");
            cluster.restart("b");
            assertThat(cluster.log("b").abstaining()).as("after a restart").containsExactly("b");
            cluster.restart("a");

            cluster.awaitProducerIds(1);
            eventually("b votes again", () -> cluster.log("b").abstaining().isEmpty());
            assertThat(copy).doesNotExist();
        }
    }

    @Test
    void everyKindOfUnreadableFileIsReplaced() throws Exception {
        try (Cluster cluster = new Cluster(root, 20, 30_000)) {
            cluster.grow(3);
            int changes = 0;
            for (; changes < 50; changes++) {
                cluster.done("a", CHANGE);
            }
            Path directory = cluster.member("c").directory;
            for (String names :
                    List.of(
                            "raft-meta|raft-meta.conf.copy|durable-index",
                            "raft-meta.copy|raft-meta.conf|snapshot.*md5",
                            "snapshot[._0-9]*",
                            "snapshot.*|log_.*")) {
                cluster.awaitProducerIds(changes);
                cluster.stop("c");
                makeUnreadable(directory, names);

                cluster.restart("c");

                cluster.done("c", CHANGE);
                cluster.awaitProducerIds(++changes);
                eventually("c votes again", () -> cluster.log("c").abstaining().isEmpty());
                assertThat(Path.of(directory + ".corrupt")).as(names).doesNotExist();
            }
            assertThat(cluster.fatal).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "raft-meta|raft-meta.copy, last vote is unknown",
        "raft-meta.conf.*, the voters are unknown",
        "durable-index|log_.*, unknown which entries"
    })
    void aVoterThatCannotReadWhatItHasPromisedDoesNotStart(String names, String reason)
            throws Exception {
        try (Cluster cluster = Cluster.of(root, 3)) {
            cluster.stop("c");
            Path directory = cluster.member("c").directory;
            List<Path> unreadable = makeUnreadable(directory, names);

            assertThatThrownBy(() -> cluster.restart("c")).hasMessageContaining(reason);

            assertThat(unreadable).allMatch(Files::exists);
            assertThat(Path.of(directory + ".corrupt")).doesNotExist();
        }
    }

    @Test
    void theOnlyVoterKeepsAnUnreadableLogAndDoesNotStart() throws Exception {
        Path directory = root.resolve("raft");
        Node.start(Node.settings(directory)).found().close();
        List<Path> unreadable = makeUnreadable(directory, "log_.*");

        assertThatThrownBy(() -> Node.start(Node.settings(directory)))
                .hasMessageContainingAll(unreadable.getFirst().toString(), "no other voter");

        assertThat(unreadable).allMatch(Files::exists);
    }

    /** Reading a directory fails with the same exception as EIO. */
    private static List<Path> makeUnreadable(Path directory, String names) throws IOException {
        List<Path> matching =
                files(directory).stream()
                        .filter(file -> file.getFileName().toString().matches(names))
                        .sorted()
                        .toList();
        assertThat(matching).isNotEmpty();
        for (Path file : matching) {
            Files.delete(file);
            Files.createDirectory(file);
        }
        return matching;
    }

    /** Release 0.3.0 neither updates the file, nor lowers it when it truncates the log. */
    @Test
    void neitherATruncationNorAnOutdatedIndexCountsAsALoss() throws Exception {
        try (Cluster cluster = Cluster.of(root, 3)) {
            Cluster.Member old = cluster.leader();
            cluster.isolate(old.name);
            int before = entries(openSegment(old.directory)).size();
            for (int i = 0; i < 10; i++) {
                var _ = old.log().submit(CHANGE);
            }
            eventually(
                    "the isolated leader has uncommitted entries",
                    () -> entries(openSegment(old.directory)).size() >= before + 10);
            Cluster.Member next = cluster.leaderBesides(old.name);
            cluster.stop(old.name);
            byte[] outdated = Files.readAllBytes(old.directory.resolve(INDEX));
            cluster.restart(old.name);
            cluster.done(next.name, CHANGE);
            cluster.awaitProducerIds(1);
            assertThat(old.log().abstaining()).isEmpty();

            cluster.stop(old.name);
            Files.write(old.directory.resolve(INDEX), outdated);
            cluster.restart(old.name);

            assertThat(old.log().abstaining()).isEmpty();
            cluster.done(old.name, CHANGE);
            assertThat(old.log().lostEntries()).isEmpty();
        }
    }

    @Test
    void aRevertedVoterIsRejectedByAVoterThatSawItsProgress() throws Exception {
        try (Cluster cluster = Cluster.of(root, 3)) {
            Path snapshot = root.resolve("snapshot");
            copy(cluster.member("b").directory, snapshot);
            // Each round trip lets the leader learn b's commit index, and pass it on.
            for (int i = 0; i < 5; i++) {
                cluster.done("b", CHANGE);
                cluster.done("c", CHANGE);
            }
            cluster.stop("c");
            cluster.done("b", CHANGE);
            crash(cluster, "a", "b");
            copy(snapshot, cluster.member("b").directory);

            cluster.restart("b");
            cluster.restart("c");
            awaitAbstention(cluster, "c", "b");
            assertThat(cluster.log("b").abstaining()).containsExactly("b");
            cluster.restart("a");

            cluster.awaitProducerIds(11);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOverruledVoterKeepsItsLogAndReportsTheLoss(boolean sameTerm) throws Exception {
        try (Cluster cluster = Cluster.of(root, 3)) {
            cluster.stop("c");
            Path snapshot = root.resolve("snapshot");
            copy(cluster.member("b").directory, snapshot);
            if (sameTerm) {
                cluster.transferLeadership(cluster.member("b"));
            }
            for (int i = 0; i < 5; i++) {
                cluster.done("a", CHANGE);
            }
            cluster.stop("b");
            cluster.stop("a");
            copy(snapshot, cluster.member("b").directory);
            cluster.restart("b");
            cluster.restart("c");
            cluster.done("c", new AllocateProducerIds(100));
            // Otherwise the returning voter could win the next election.
            while (cluster.leader().log().quorumLeadership().term() < lastTerm(cluster, "a")) {
                cluster.transferLeadership(cluster.others(cluster.leader().name).getFirst());
            }

            cluster.restart("a");
            assertThat(cluster.log("a").unwritable().get(40, TimeUnit.SECONDS))
                    .isInstanceOf(OverruledException.class);
            cluster.stop("a");
            cluster.restart("a");

            cluster.awaitProducerIds(100);
            String loss = cluster.log("a").lostEntries().orElseThrow();
            assertThat(loss).contains("overruled");
            assertThat(Path.of(loss.substring(loss.indexOf(root.toString()))))
                    .isDirectoryRecursivelyContaining("glob:**/log_*");
        }
    }

    private void loseAnEntryThatOnlyAHas(Cluster cluster) throws Exception {
        cluster.stop("c");
        cluster.done("a", CHANGE);
        crash(cluster, "a", "b");
        zeroEntry(cluster.member("b").directory, 1);
    }

    private static void awaitAbstention(Cluster cluster, String candidate, String voter)
            throws Exception {
        eventually(
                candidate + " has asked for a vote",
                () ->
                        cluster.log(candidate).abstaining().contains(voter)
                                || cluster.log(candidate).quorumLeadership().leader().isPresent());
        assertThat(cluster.log(candidate).quorumLeadership().leader()).isEmpty();
    }

    /** Leaves the files of idle nodes as they were while the nodes ran. */
    private void crash(Cluster cluster, String... names) throws IOException {
        for (String name : names) {
            copy(cluster.member(name).directory, root.resolve("crashed-" + name));
        }
        for (String name : names) {
            cluster.stop(name);
            copy(root.resolve("crashed-" + name), cluster.member(name).directory);
        }
    }

    /** Overwrites one entry with zeros; 1 is the last. */
    private static void zeroEntry(Path directory, int fromEnd) throws IOException {
        RaftFile open = openSegment(directory);
        List<RaftFileContent.Entry> entries = entries(open);
        RaftFileContent.Entry entry = entries.get(entries.size() - fromEnd);
        byte[] bytes = Files.readAllBytes(open.path());
        int position = Math.toIntExact(entry.position());
        Arrays.fill(bytes, position, position + entry.sizeBytes(), (byte) 0);
        Files.write(open.path(), bytes);
    }

    private static long lastTerm(Cluster cluster, String name) throws IOException {
        return entries(openSegment(cluster.member(name).directory)).getLast().term();
    }

    private static RaftFile openSegment(Path directory) throws IOException {
        return files(directory).stream()
                .flatMap(path -> RaftFile.of(path).stream())
                .filter(file -> file instanceof RaftFile.Log log && log.open())
                .findAny()
                .orElseThrow();
    }

    private static List<RaftFileContent.Entry> entries(RaftFile file) throws IOException {
        List<RaftFileContent.Entry> entries = new ArrayList<>();
        RaftFileReader.read(
                file,
                content -> {
                    if (content instanceof RaftFileContent.Entry entry) {
                        entries.add(entry);
                    }
                });
        return entries;
    }

    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.toList();
        }
    }

    /** Repeats the copy if the running node has renamed a file meanwhile. */
    private static void copy(Path from, Path to) {
        Await.until(
                Duration.ofSeconds(30),
                "a copy of " + from,
                () -> {
                    FileUtils.deleteFully(to);
                    for (Path path : files(from)) {
                        Files.copy(path, to.resolve(from.relativize(path).toString()));
                    }
                    return true;
                });
    }

    private static MetadataCommand registration(Cluster.Member member) {
        HostPort address = new HostPort("127.0.0.1", 1);
        return new MetadataCommand.RegisterBroker(
                member.name, member.peer.directoryId(), 1, null, address, address, null, "0.1.0");
    }
}
