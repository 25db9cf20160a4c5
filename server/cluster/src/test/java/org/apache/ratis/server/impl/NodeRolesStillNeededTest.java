package org.apache.ratis.server.impl;

import static java.util.Map.entry;
import static org.apache.ratis.server.impl.PlainRatis.listener;
import static org.apache.ratis.server.impl.PlainRatis.voter;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.fixtures.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.protocol.RaftServerProtocol;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Whether {@link RatisInternals} must still give the node "b" its role, and vote for it. The test
 * plays the leader "a".
 */
class NodeRolesStillNeededTest {
    private static final RaftConfigurationProto ABSENT = quorum(List.of("a"), List.of());
    private static final RaftConfigurationProto LISTENS = quorum(List.of("a"), List.of("b"));
    private static final RaftConfigurationProto VOTES = quorum(List.of("a", "b"), List.of());

    /** The first half of the change from the one to the other. */
    private static final RaftConfigurationProto BETWEEN =
            VOTES.toBuilder()
                    .addAllOldPeers(LISTENS.getPeersList())
                    .addAllOldListeners(LISTENS.getListenersList())
                    .build();

    @TempDir Path directory;
    private PlainRatis ratis;

    @BeforeEach
    void nodes() {
        ratis = new PlainRatis(directory);
    }

    @AfterEach
    void close() throws IOException {
        ratis.close();
    }

    @Test
    void aListenerStaysOneUntilTheChangeThatMakesItAVoterIsFinished() throws Exception {
        RaftServerImpl b = ratis.start("b", voter("a"), listener("b"));
        b.appendEntries(append(BETWEEN, false));
        b.appendEntries(heartbeat());

        assertThat(b.getInfo().getCurrentRole())
                .as(
                        "Ratis makes a listener a voter with the first half of the change itself: "
                                + "RatisInternals.configuredRole need not do it")
                .isEqualTo(RaftPeerRole.LISTENER);

        RatisInternals.takeConfiguredRole(b);
        assertThat(b.getInfo().getCurrentRole()).isEqualTo(RaftPeerRole.FOLLOWER);
    }

    @Test
    void aNodeThatWasAddedAsAListenerRunsAsAVoter() throws Exception {
        RaftServerImpl b = ratis.start("b");
        b.appendEntries(append(LISTENS, true));
        b.appendEntries(heartbeat());

        assertThat(b.getInfo().getCurrentRole())
                .as(
                        "Ratis makes a node that was added as a listener one itself: "
                                + "RatisInternals.configuredRole need not do it")
                .isEqualTo(RaftPeerRole.FOLLOWER);

        RatisInternals.takeConfiguredRole(b);
        assertThat(b.getInfo().getCurrentRole()).isEqualTo(RaftPeerRole.LISTENER);
    }

    @Test
    void aNodeRestartedBetweenTheHalvesOfItsPromotionDoesNotVote() throws Exception {
        ratis.start("b").getState().writeRaftConfiguration(entry(BETWEEN));
        ratis.stop("b");
        RaftServerImpl b = ratis.start("b");

        assertThatThrownBy(
                        () -> b.requestVote(candidacy()),
                        "Ratis lets a node vote that was restarted between the halves itself: "
                                + "RatisInternals.waitsAsVoter need not do it")
                .isInstanceOf(ServerNotReadyException.class);

        RatisInternals.takeConfiguredRole(b);
        assertThat(grants(b, candidacy())).isTrue();
    }

    @Test
    void aNodeCannotBecomeTheLeaderBetweenTheHalvesOfAPromotion() throws Exception {
        RaftServerImpl b = ratis.start("b", voter("b"));
        RaftConfigurationProto before = quorum(List.of("b"), List.of("a"));
        RaftConfigurationProto between =
                VOTES.toBuilder()
                        .addAllOldPeers(before.getPeersList())
                        .addAllOldListeners(before.getListenersList())
                        .build();
        b.appendEntries(append(between, false));

        assertThatThrownBy(
                        () -> new LeaderStateImpl(b),
                        "Ratis creates one sender for each node itself: JointConfigurations can go")
                .hasMessageContaining("Found duplicated element a");
    }

    @Test
    void aNewVoterDoesNotVoteBeforeItHearsThatItHasCaughtUp() throws Exception {
        RaftServerImpl b = ratis.start("b");
        b.appendEntries(append(VOTES, true));

        assertThatThrownBy(
                        () -> b.requestVote(candidacy()),
                        "Ratis lets a new voter vote as soon as its log makes it one itself: "
                                + "RatisInternals.waitsAsVoter need not do it")
                .isInstanceOf(ServerNotReadyException.class);

        RatisInternals.takeConfiguredRole(b);
        assertThat(grants(b, candidacy())).isTrue();
    }

    @Test
    void aListenerThatMissedItsPromotionDoesNotVote() throws Exception {
        RaftServerImpl b = ratis.start("b", voter("a"), listener("b"));
        b.appendEntries(append(LISTENS, false));

        assertThat(grants(b, candidacy()))
                .as(
                        "Ratis lets a listener vote for a candidate that counts on it itself: "
                                + "RatisInternals.vote can go")
                .isFalse();

        assertThat(RatisInternals.vote(b, candidacy()).getServerReply().getSuccess()).isTrue();
    }

    @Test
    void aNewListenerVotesOnceItsLogHasItsAddition() throws Exception {
        RaftServerImpl b = ratis.start("b");
        RatisInternals.takeConfiguredRole(b);
        assertThatThrownBy(() -> RatisInternals.vote(b, candidacy()))
                .isInstanceOf(ServerNotReadyException.class);

        RatisInternals.append(b, append(LISTENS, true));
        RatisInternals.takeConfiguredRole(b);

        assertThat(RatisInternals.vote(b, candidacy()).getServerReply().getSuccess()).isTrue();
        assertThat(b.getInfo().getCurrentRole()).isEqualTo(RaftPeerRole.LISTENER);
    }

    @Test
    void aVoterThatMissedTheAdditionOfACandidateDoesNotVoteForIt() throws Exception {
        RaftServerImpl b = voterWithoutA();

        assertThat(grants(b, candidacy()))
                .as(
                        "Ratis lets a node vote for a candidate that its configuration lacks itself: "
                                + "JointConfigurations.requestVote can go")
                .isFalse();

        assertThat(RatisInternals.vote(b, candidacy()).getServerReply().getSuccess()).isTrue();
        assertThat(b.getRaftConf().containsInConf(voter("a").getId())).isFalse();
    }

    @Test
    void aRemovedVoterWithoutNewerEntriesGetsNoVoteAndCannotRaiseTheTerm() throws Exception {
        RaftServerImpl b = voterWithoutA();
        RequestVoteRequestProto request =
                candidacy().toBuilder()
                        .setPreVote(false)
                        .setCandidateLastEntry(TermIndexProto.newBuilder().setTerm(1))
                        .build();

        assertThat(RatisInternals.vote(b, request).getServerReply().getSuccess()).isFalse();
        assertThat(b.getInfo().getCurrentTerm()).isEqualTo(1);
    }

    private RaftServerImpl voterWithoutA() throws Exception {
        RaftServerImpl b = ratis.start("b", voter("b"), voter("c"));
        JointConfigurations.install(b);
        b.appendEntries(append(quorum(List.of("b", "c"), List.of()), false));
        return b;
    }

    @Test
    void aListenerVotesWhileItsElectionTimerWaitsForTheLock() throws Exception {
        ratis.electionTimeout = TimeDuration.valueOf(20, TimeUnit.MILLISECONDS);
        RaftServerImpl b = ratis.start("b", voter("a"), listener("b"));
        Thread timer = b.getRole().getFollowerState().orElseThrow();
        var vote =
                new FutureTask<>(() -> {
                    synchronized (b) {
                        Await.eventually(() -> timer.getState() == Thread.State.BLOCKED);
                        return RatisInternals.vote(
                                b, candidacy().toBuilder().setPreVote(false).build());
                    }
                });
        Thread.ofPlatform().daemon().start(vote);

        assertThat(PlainRatis.done(vote).getServerReply().getSuccess()).isTrue();
        assertThat(b.getInfo().getCurrentRole()).isEqualTo(RaftPeerRole.LISTENER);
        assertThat(b.getRole().getFollowerState()).as("the election timer").isPresent();
    }

    @Test
    void aVoterThatIsBecomingAListenerWouldStandForElection() throws Exception {
        RaftServerImpl b = ratis.start("b", voter("a"), voter("b"));
        b.appendEntries(
                append(LISTENS.toBuilder().addAllOldPeers(VOTES.getPeersList()).build(), false));

        assertThat(b.getInfo().getCurrentRole())
                .as(
                        "Ratis makes a voter a listener with the first half of the change itself: RatisInternals.configuredRole need not do it")
                .isEqualTo(RaftPeerRole.FOLLOWER);
        RatisInternals.takeConfiguredRole(b);
        assertThat(b.getInfo().getCurrentRole()).isEqualTo(RaftPeerRole.LISTENER);
    }

    @Test
    void aJoiningNodeShutsDownIfTheEntryThatAddsItIsLate() throws Exception {
        ratis.electionTimeout = TimeDuration.valueOf(20, TimeUnit.MILLISECONDS);
        RaftServerImpl b = ratis.start("b");
        b.appendEntries(heartbeat());

        Await.eventually(
                "the shutdown; without it, RatisInternals.configuredRole can ignore joining nodes",
                () -> !b.getInfo().isAlive());
    }

    @Test
    void aJoiningNodeListensUntilItsLogMakesItAVoter() throws Exception {
        RaftServerImpl b = ratis.start("b");
        RatisInternals.takeConfiguredRole(b);
        RatisInternals.append(b, heartbeat());
        RatisInternals.takeConfiguredRole(b);
        assertThat(b.getInfo().getCurrentRole()).isEqualTo(RaftPeerRole.LISTENER);

        RatisInternals.append(b, append(BETWEEN, false));
        RatisInternals.takeConfiguredRole(b);
        assertThat(b.getInfo().getCurrentRole()).isEqualTo(RaftPeerRole.FOLLOWER);
        assertThat(b.getRole().getFollowerState()).as("the election timer").isPresent();
    }

    @Test
    void aJoiningNodeVotesIfItsFirstEntriesMakeItAVoter() throws Exception {
        RaftServerImpl b = ratis.start("b");
        RatisInternals.takeConfiguredRole(b);
        RatisInternals.append(b, append(VOTES, true));
        RatisInternals.takeConfiguredRole(b);

        assertThat(grants(b, candidacy())).isTrue();
    }

    @Test
    void aListenerIsPromotedWhileItsElectionTimerWaitsForTheLock() throws Exception {
        ratis.electionTimeout = TimeDuration.valueOf(20, TimeUnit.MILLISECONDS);
        RaftServerImpl b = ratis.start("b", voter("a"), listener("b"));
        Thread timer = b.getRole().getFollowerState().orElseThrow();
        var promotion =
                new FutureTask<>(() -> {
                    synchronized (b) {
                        Await.eventually(() -> timer.getState() == Thread.State.BLOCKED);
                        RatisInternals.append(b, append(VOTES, false));
                        return b.getInfo().getCurrentRole();
                    }
                });
        Thread.ofPlatform().daemon().start(promotion);

        assertThat(PlainRatis.done(promotion)).isEqualTo(RaftPeerRole.FOLLOWER);
    }

    @Test
    void aFormerVoterThatIsBeingAddedShutsDownIfItStandsForElection() throws Exception {
        RaftServerImpl b = ratis.start("b", voter("a"), voter("b"));

        b.installSnapshot(snapshot(ABSENT));
        PlainRatis.stand(b);

        Await.eventually(
                "the shutdown; without it, RatisInternals.install can go",
                () -> !b.getInfo().isAlive());
    }

    @Test
    void aFormerVoterListensAfterASnapshotThatPrecedesItsAddition() throws Exception {
        RaftServerImpl b = ratis.start("b", voter("a"), voter("b"));

        RatisInternals.install(b, snapshot(ABSENT));
        RatisInternals.takeConfiguredRole(b);

        assertThat(b.getInfo().getCurrentRole()).isEqualTo(RaftPeerRole.LISTENER);
    }

    @Test
    void aFormerVoterListensAfterEntriesThatPrecedeItsAddition() throws Exception {
        RaftServerImpl b = ratis.start("b", voter("a"), voter("b"));

        RatisInternals.append(b, append(ABSENT, true));
        RatisInternals.takeConfiguredRole(b);

        assertThat(b.getInfo().getCurrentRole()).isEqualTo(RaftPeerRole.LISTENER);
    }

    @Test
    void aRemovedVoterKeepsTheElectionTimerThatShutsItDown() throws Exception {
        RaftServerImpl b = ratis.start("b", voter("a"), voter("b"));

        RatisInternals.append(b, append(ABSENT, false));

        assertThat(b.getInfo().getCurrentRole()).isEqualTo(RaftPeerRole.FOLLOWER);
        assertThat(b.getRole().getFollowerState()).as("the election timer").isPresent();
    }

    @Test
    void theElectionTimerIsStoppedOnlyByAConfigurationThatTakesTheVoteAway() throws Exception {
        RaftServerImpl b = ratis.start("b", voter("a"), voter("b"));
        Thread timer = b.getRole().getFollowerState().orElseThrow();

        RatisInternals.install(b, snapshot(VOTES));
        assertThat(b.getRole().getFollowerState()).get().isSameAs(timer);

        RatisInternals.install(b, snapshot(ABSENT));
        assertThat(b.getRole().getFollowerState()).get().isNotSameAs(timer);
    }

    /** A snapshot of no entries, so that only its configuration takes effect. */
    private InstallSnapshotRequestProto snapshot(RaftConfigurationProto quorum) {
        return InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(fromLeader())
                .setLeaderTerm(1)
                .setSnapshotChunk(
                        InstallSnapshotRequestProto.SnapshotChunkProto.newBuilder()
                                .setTermIndex(TermIndexProto.newBuilder().setIndex(-1)))
                .setLastRaftConfigurationLogEntryProto(entry(quorum))
                .build();
    }

    private static boolean grants(RaftServerProtocol node, RequestVoteRequestProto request)
            throws IOException {
        return node.requestVote(request).getServerReply().getSuccess();
    }

    private static RaftConfigurationProto quorum(List<String> voters, List<String> listeners) {
        return RaftConfigurationProto.newBuilder()
                .addAllPeers(
                        voters.stream()
                                .map(PlainRatis::voter)
                                .map(RaftPeer::getRaftPeerProto)
                                .toList())
                .addAllListeners(
                        listeners.stream()
                                .map(PlainRatis::listener)
                                .map(RaftPeer::getRaftPeerProto)
                                .toList())
                .build();
    }

    /**
     * @param initializing whether the leader still takes the node for one that is being added
     */
    private AppendEntriesRequestProto append(RaftConfigurationProto quorum, boolean initializing) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(fromLeader())
                .setLeaderTerm(1)
                .addEntries(entry(quorum))
                .setInitializing(initializing)
                .build();
    }

    /** The first entry of the log. */
    private static LogEntryProto entry(RaftConfigurationProto quorum) {
        return LogEntryProto.newBuilder().setTerm(1).setConfigurationEntry(quorum).build();
    }

    private AppendEntriesRequestProto heartbeat() {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(fromLeader())
                .setLeaderTerm(1)
                .setPreviousLog(TermIndexProto.newBuilder().setTerm(1))
                .build();
    }

    /** "a", whose log is longer, asks whether it would be elected. */
    private RequestVoteRequestProto candidacy() {
        return RequestVoteRequestProto.newBuilder()
                .setServerRequest(fromLeader())
                .setCandidateTerm(2)
                .setCandidateLastEntry(TermIndexProto.newBuilder().setTerm(1).setIndex(1))
                .setPreVote(true)
                .build();
    }

    private RaftRpcRequestProto fromLeader() {
        return ClientProtoUtils.toRaftRpcRequestProtoBuilder(
                        RaftGroupMemberId.valueOf(voter("a").getId(), ratis.group),
                        voter("b").getId())
                .build();
    }
}
