package io.mlog.cluster.raft;

import static io.mlog.fixtures.Await.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.cluster.raft.files.LogEntries;
import io.mlog.cluster.raft.files.RaftFile;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.CommandResult.Done;
import io.mlog.core.metadata.command.CommandResult.Outcome;
import io.mlog.core.metadata.command.CommandResult.Refused;
import io.mlog.core.metadata.command.MetadataCommand.AllocateProducerIds;
import io.mlog.core.metadata.command.MetadataCommand.CreateTopic;
import io.mlog.core.metadata.quorum.QuorumChange;
import io.mlog.core.metadata.quorum.QuorumMember;
import io.mlog.core.metadata.quorum.QuorumView;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.model.PeerId;
import io.mlog.model.TopicId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members come, go, and come back. */
@Order(1)
@Timeout(180)
@Tag("long")
class QuorumTest {
    @TempDir Path directory;

    @Test
    void nodesJoinAsListenersAndBecomeVotersUpToFive() throws Exception {
        try (Cluster cluster = new Cluster(directory)) {
            cluster.found("a");
            cluster.done("a", new AllocateProducerIds(10));

            cluster.join("b");
            assertThat(cluster.voters("a")).containsExactly("a");
            assertThat(cluster.listeners("a")).containsExactly("b");
            assertThat(cluster.done("b", new AllocateProducerIds(1)))
                    .extracting(result -> ((Done) result).outcome())
                    .isEqualTo(new Outcome.ProducerIds(10, 1));
            assertThat(cluster.log("b").image().nextProducerId())
                    .as("a node reads what it wrote")
                    .isEqualTo(11);

            cluster.join("c");
            cluster.promoteAll();
            assertThat(cluster.voters("a")).containsExactly("a", "b", "c");
            eventually("c knows", () -> cluster.voters("c").size() == 3);

            cluster.join("d");
            cluster.join("e");
            cluster.promoteAll();
            assertThat(cluster.voters("a")).containsExactly("a", "b", "c", "d", "e");
            for (String node : new String[] {"a", "b", "c", "d", "e"}) {
                cluster.done(node, new AllocateProducerIds(1));
            }
            cluster.awaitProducerIds(16);
            assertThat(cluster.fatal).isEmpty();
        }
    }

    @Test
    void aRefusalTravelsToTheNodeThatAsked() throws Exception {
        try (Cluster cluster = Cluster.of(directory, 2)) {
            assertThat(
                            cluster.log("b")
                                    .submit(
                                            new CreateTopic(
                                                    "t",
                                                    new TopicId(1, 1),
                                                    1,
                                                    5,
                                                    List.of(),
                                                    Map.of()))
                                    .get(10, TimeUnit.SECONDS))
                    .isInstanceOfSatisfying(
                            Refused.class,
                            refused ->
                                    assertThat(refused.code())
                                            .isEqualTo(ErrorCode.INVALID_REPLICATION_FACTOR));
        }
    }

    @Test
    void commandsOfOneNodeKeepTheirOrderOnTheirWayToTheLeader() throws Exception {
        try (Cluster cluster = Cluster.of(directory, 3)) {
            String follower = cluster.others(cluster.leader().name).getFirst().name;
            cluster.done(follower, new AllocateProducerIds(1));
            List<CompletableFuture<CommandResult>> results = new ArrayList<>();
            for (int i = 0; i < 60; i++) {
                results.add(cluster.log(follower).submit(new AllocateProducerIds(1)));
            }
            List<Long> firsts = new ArrayList<>();
            for (var result : results) {
                Done done = (Done) result.get(20, TimeUnit.SECONDS);
                firsts.add(((Outcome.ProducerIds) done.outcome()).first());
            }
            assertThat(firsts)
                    .isEqualTo(IntStream.rangeClosed(1, 60).mapToObj(Long::valueOf).toList());
        }
    }

    @Test
    void whoIsFarAwayReceivesEntriesAlthoughTheOthersCommitMoreDuringEachRequest()
            throws Exception {
        try (Cluster cluster = Cluster.of(directory, 3)) {
            // An election on a busy machine ends the requests; then start again with the new
            // leader.
            while (true) {
                Cluster.Member leader = cluster.leader();
                Cluster.Member far = cluster.others(leader.name).getFirst();
                long before = leader.log().image().nextProducerId();
                AtomicInteger requests = new AtomicInteger();
                Relay toFar = cluster.relay(leader.name, far.name);
                toFar.watch((_, _) -> {
                    if (requests.getAndIncrement() < 20) {
                        commit(cluster, leader.name);
                    }
                });

                eventually(
                        "there were 20 requests or an election",
                        () -> requests.get() >= 20 || !leader.log().quorumLeadership().leading());

                if (requests.get() >= 20) {
                    assertThat(far.log().image().nextProducerId()).isGreaterThan(before + 5);
                    return;
                }
                toFar.watch((_, _) -> {});
            }
        }
    }

    private static void commit(Cluster cluster, String node) throws IOException {
        try {
            cluster.done(node, new AllocateProducerIds(1));
        } catch (Exception e) {
            throw new IOException(e);
        }
    }

    @Test
    void changesUnderWayComeToTheirEndBeforeANodeStops() throws Exception {
        try (Cluster cluster = new Cluster(directory, 5000, 40_000, 40_000)) {
            cluster.grow(3);
            String follower = cluster.others(cluster.leader().name).getFirst().name;
            cluster.done(follower, new AllocateProducerIds(1));
            List<CompletableFuture<CommandResult>> results = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                results.add(cluster.log(follower).submit(new AllocateProducerIds(1)));
            }
            cluster.stop(follower);

            for (var result : results) {
                assertThat(result.get(1, TimeUnit.SECONDS)).isInstanceOf(Done.class);
            }
        }
    }

    @Test
    void oneNodeAndThenAllOfThemComeBackOnOtherPorts() throws Exception {
        try (Cluster cluster = Cluster.of(directory, 3)) {
            cluster.done("a", new AllocateProducerIds(1));
            cluster.stop("b");
            cluster.done("a", new AllocateProducerIds(1));
            cluster.restart("b");
            cluster.done("b", new AllocateProducerIds(1));
            cluster.awaitProducerIds(3);

            for (String node : List.of("a", "b", "c")) {
                cluster.kill(node);
            }
            for (String node : List.of("c", "a", "b")) {
                cluster.restart(node);
            }
            cluster.done("a", new AllocateProducerIds(1));
            cluster.awaitProducerIds(4);
            assertThat(cluster.voters("c")).containsExactly("a", "b", "c");
            assertThat(cluster.fatal).isEmpty();
        }
    }

    @Test
    void allNodesComeBackOnTheSamePorts() throws Exception {
        try (Cluster cluster = Cluster.of(directory, 3)) {
            cluster.done("c", new AllocateProducerIds(5));
            Map<String, HostPort> ports =
                    Map.of(
                            "a", cluster.member("a").address,
                            "b", cluster.member("b").address,
                            "c", cluster.member("c").address);
            for (String node : ports.keySet()) {
                cluster.stop(node);
            }
            for (String node : ports.keySet()) {
                cluster.restart(node, ports.get(node).port());
            }
            cluster.done("b", new AllocateProducerIds(1));
            cluster.awaitProducerIds(6);
        }
    }

    @Test
    void whoseLogEndsBeforeItsSnapshotGoesOnBehindItAsFollowerAndAsLeader() throws Exception {
        try (Cluster cluster = Cluster.of(directory, 3)) {
            cluster.done("a", new AllocateProducerIds(7));
            String cut = cluster.others(cluster.leader().name).getFirst().name;
            cluster.stop(cut);
            cluster.done(cluster.leader().name, new AllocateProducerIds(1));
            loseTheLog(cluster.member(cut).directory);

            cluster.restart(cut);
            cluster.awaitProducerIds(8);
            cluster.transferLeadership(cluster.member(cut));
            cluster.done(cut, new AllocateProducerIds(1));
            cluster.awaitProducerIds(9);
            assertThat(cluster.fatal).isEmpty();
        }
    }

    /** But for its first entry. */
    private static void loseTheLog(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.toList()) {
                if (RaftFile.of(file).orElse(null) instanceof RaftFile.Log log) {
                    if (log.firstIndex() > 0) {
                        Files.delete(file);
                    } else {
                        byte[] bytes = Files.readAllBytes(file);
                        int first = LogEntries.sizeAt(ByteBuffer.wrap(bytes), 8);
                        Files.write(file, Arrays.copyOf(bytes, 8 + first));
                    }
                }
            }
        }
    }

    /** As docs/operations/troubleshooting.md describes it. */
    @Test
    void aVoteThatIsLostWithItsCopyCanBeWrittenByHand() throws Exception {
        try (Cluster cluster = Cluster.of(directory, 3)) {
            String node = cluster.others(cluster.leader().name).getFirst().name;
            cluster.stop(node);
            Path vote =
                    Node.settings(cluster.member(node).directory)
                            .groupDirectory()
                            .resolve("raft-meta");
            Files.write(vote, new byte[] {1});
            Files.write(vote.resolveSibling("raft-meta.copy"), new byte[] {1});
            assertThatThrownBy(() -> cluster.restart(node))
                    .hasMessageContaining(vote + " is corrupt or missing");

            long term = cluster.leader().log().quorumLeadership().term();
            Files.writeString(vote, "term=" + term + "\nvotedFor=nobody\n");
            cluster.restart(node);
            cluster.done(node, new AllocateProducerIds(1));
            cluster.kill(cluster.leader().name);
            cluster.done(node, new AllocateProducerIds(1));
            assertThat(cluster.fatal).isEmpty();
        }
    }

    @Test
    void whoseLogIsDamagedFetchesItFromTheRunningLeader() throws Exception {
        try (Cluster cluster = Cluster.of(directory, 3)) {
            cluster.done("a", new AllocateProducerIds(7));
            List<Cluster.Member> followers = cluster.others(cluster.leader().name);
            Cluster.Member damaged = followers.getFirst();
            cluster.stop(damaged.name);
            Path log = Node.settings(damaged.directory).groupDirectory();
            try (Stream<Path> snapshots = Files.list(log.resolveSibling("sm"))) {
                for (Path snapshot : snapshots.toList()) {
                    Files.write(snapshot, new byte[] {1});
                }
            }
            Files.write(log.resolve("log_inprogress_0"), new byte[100]);

            cluster.restart(damaged.name);
            cluster.done(damaged.name, new AllocateProducerIds(1));
            cluster.awaitProducerIds(8);
            assertThat(cluster.fatal).isEmpty();
        }
    }

    @Test
    void aNodeWithAWipedDiskIsAnotherPeerAndTakesTheFormersPlace() throws Exception {
        try (Cluster cluster = Cluster.of(directory, 3)) {
            cluster.done("a", new AllocateProducerIds(7));
            String wiped = cluster.others(cluster.leader().name).getFirst().name;
            PeerId former = cluster.member(wiped).peer;
            cluster.kill(wiped);

            Cluster.Member back = cluster.restartWiped(wiped);
            assertThat(back.peer).isNotEqualTo(former);
            cluster.done(cluster.leader().name, new AllocateProducerIds(1));
            assertThat(back.log().view().members()).as("it is nobody yet").isEmpty();

            String leader = cluster.leader().name;
            cluster.change(
                    new QuorumChange.AddListeners(
                            back.peer, cluster.relayedAddress(leader, wiped)));
            cluster.change(new QuorumChange.Replace(former, back.peer));
            cluster.awaitProducerIds(8);
            assertThat(cluster.log(leader).view().voters())
                    .extracting(QuorumMember::id)
                    .contains(back.peer)
                    .doesNotContain(former)
                    .hasSize(3);
            cluster.done(wiped, new AllocateProducerIds(1));
            cluster.kill(leader);
            cluster.done(wiped, new AllocateProducerIds(1));
            assertThat(cluster.fatal).isEmpty();
        }
    }

    @Test
    void aRunningVoterBecomesAListenerAndOutlivesTheLeader() throws Exception {
        try (Cluster cluster = Cluster.of(directory, 3)) {
            String leader = cluster.leader().name;
            Cluster.Member former = cluster.others(leader).getFirst();
            Cluster.Member heir = cluster.join("d");

            cluster.change(new QuorumChange.Swap(former.peer, heir.peer));
            cluster.kill(leader);

            cluster.leaderBesides(leader);
            cluster.done(former.name, new AllocateProducerIds(1));
            assertThat(cluster.listeners(former.name)).containsExactly(former.name);
            assertThat(former.removed).isFalse();
        }
    }

    /** It still takes itself for a voter, and asks for votes before it hears the leader. */
    @Test
    void aVoterThatBecameAListenerWhileOfflineIsNotShutDown() throws Exception {
        try (Cluster cluster = Cluster.of(directory, 3)) {
            String leader = cluster.leader().name;
            Cluster.Member former = cluster.others(leader).getFirst();
            Cluster.Member heir = cluster.join("d");
            cluster.isolate(former.name);
            cluster.change(new QuorumChange.Swap(former.peer, heir.peer));

            AtomicInteger requests = new AtomicInteger();
            Relay toLeader = cluster.relay(former.name, leader);
            toLeader.watch((relay, frame) -> requests.incrementAndGet());
            toLeader.open();
            eventually("it has asked several times", () -> requests.get() >= 4 || former.removed);
            cluster.heal(former.name);

            assertThat(former.removed).isFalse();
            cluster.done(former.name, new AllocateProducerIds(1));
            assertThat(cluster.listeners(former.name)).containsExactly(former.name);
        }
    }

    @Test
    void aNodeThatIsTakenOutIsToldAndTheOthersGoOn() throws Exception {
        try (Cluster cluster = Cluster.of(directory, 3)) {
            Cluster.Member out = cluster.others(cluster.leader().name).getFirst();
            cluster.change(new QuorumChange.Remove(out.peer));

            eventually(out.name + " is told", () -> out.removed);
            assertThat(Cluster.failureOf(out.log().submit(new AllocateProducerIds(1))))
                    .isInstanceOfSatisfying(
                            MlogException.class,
                            e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_READY));
            cluster.done(cluster.leader().name, new AllocateProducerIds(1));
            assertThat(cluster.voters(cluster.leader().name)).hasSize(2).doesNotContain(out.name);
            assertThat(cluster.fatal).as("leaving is no failure").isEmpty();
        }
    }

    @Test
    void aChangeIsMadeByTheLeaderOnlyAndAgainstTheMembersItWasDecidedOn() throws Exception {
        try (Cluster cluster = Cluster.of(directory, 3)) {
            Cluster.Member leader = cluster.leader();
            Cluster.Member follower = cluster.others(leader.name).getFirst();
            QuorumView before = leader.log().view();
            assertThat(
                            codeOf(
                                    follower,
                                    follower.log().view(),
                                    new QuorumChange.Remove(leader.peer)))
                    .isEqualTo(ErrorCode.NOT_CONTROLLER);
            assertThat(codeOf(leader, before, new QuorumChange.Remove(leader.peer)))
                    .as("it leads")
                    .isEqualTo(ErrorCode.INVALID_REQUEST);
            assertThat(codeOf(leader, before, new QuorumChange.Promote(Set.of(follower.peer))))
                    .isEqualTo(ErrorCode.INVALID_REQUEST);

            cluster.join("d");
            assertThat(codeOf(leader, before, new QuorumChange.Remove(follower.peer)))
                    .as("there is another member by now")
                    .isEqualTo(ErrorCode.INVALID_REQUEST);
            assertThat(cluster.voters(leader.name)).hasSize(3);
        }
    }

    @Test
    void aPeerThatDoesNotAnswerIsNotAddedAndHoldsNothingUp() throws Exception {
        try (Cluster cluster = Cluster.of(directory, 1)) {
            PeerId ghost = new PeerId("ghost", "dir-0");
            QuorumView view = cluster.view("a");
            assertThat(
                            codeOf(
                                    cluster.member("a"),
                                    view,
                                    new QuorumChange.AddListeners(
                                            ghost, new HostPort("127.0.0.1", 1))))
                    .isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
            cluster.done("a", new AllocateProducerIds(1));
            cluster.join("b");
            assertThat(cluster.listeners("a")).containsExactly("b");
        }
    }

    @Test
    void theLeaderKnowsHowFarEachMemberIsAndWhenItLastAnswered() throws Exception {
        try (Cluster cluster = Cluster.of(directory, 3)) {
            cluster.done("a", new AllocateProducerIds(1));
            Cluster.Member leader = cluster.leader();
            Cluster.Member follower = cluster.others(leader.name).getFirst();
            eventually(
                    "all have everything",
                    () ->
                            leader.log().view().members().stream()
                                    .allMatch(member ->
                                            member.matchIndex().orElse(-1)
                                                            >= leader.log().view().commitIndex()
                                                    && member.silentMs().orElse(9999) < 2000));
            assertThat(follower.log().view().members())
                    .allMatch(member -> member.matchIndex().isEmpty());

            cluster.isolate(follower.name);
            eventually(
                    "its silence is seen",
                    () ->
                            leader.log()
                                            .view()
                                            .member(follower.peer)
                                            .orElseThrow()
                                            .silentMs()
                                            .orElse(0)
                                    > 1000);
            cluster.heal(follower.name);
            eventually(
                    "it is heard again",
                    () ->
                            leader.log()
                                            .view()
                                            .member(follower.peer)
                                            .orElseThrow()
                                            .silentMs()
                                            .orElse(9999)
                                    < 1000);
        }
    }

    private static ErrorCode codeOf(Cluster.Member member, QuorumView present, QuorumChange change)
            throws Exception {
        return ((MlogException) Cluster.failureOf(member.log().change(present, change))).code();
    }
}
