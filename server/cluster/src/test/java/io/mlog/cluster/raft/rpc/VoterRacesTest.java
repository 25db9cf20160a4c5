package io.mlog.cluster.raft.rpc;

import static io.mlog.fixtures.Await.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.cluster.net.Sealing;
import io.mlog.cluster.raft.RaftSettings;
import io.mlog.cluster.raft.RatisMetadataLog;
import io.mlog.cluster.raft.files.StoredVote;
import io.mlog.model.HostPort;
import io.mlog.model.PeerId;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One real voter, for which the test plays the other two and decides the order of events. */
@Timeout(120)
class VoterRacesTest {
    private static final PeerId SELF = new PeerId("self", "dir-0");
    private static final PeerId LEADER = new PeerId("leader", "dir-1");
    private static final PeerId CANDIDATE = new PeerId("candidate", "dir-2");
    private static final TermIndex FIRST = TermIndex.valueOf(1, 0);

    private final CompletableFuture<Void> resume = new CompletableFuture<>();
    @TempDir private Path directory;
    private RaftPort port;
    private RatisMetadataLog log;
    private VoteGuard guard;
    private RaftServer.Division voter;

    /** An append on its own thread, as each connection has one. */
    private record Append(Thread thread, FutureTask<AppendEntriesReplyProto> reply) {
        boolean isDoneOr(Thread.State state) {
            return reply.isDone() || thread.getState() == state;
        }
    }

    @BeforeEach
    void startAsFollowerInTermOne() throws Exception {
        port = RaftPort.bind(new HostPort("127.0.0.1", 0));
        var settings =
                new RaftSettings(
                        SELF,
                        "cluster",
                        directory,
                        port.address(),
                        RaftSettings.Start.JOIN,
                        Sealing.NONE,
                        5000,
                        64,
                        5000,
                        1000);
        log = RatisMetadataLog.start(settings, port, Map::of, _ -> {}, _ -> {});
        guard = (VoteGuard) field(log, "guard");
        voter = (RaftServer.Division) field(guard, "division");
        var voters = RaftConfigurationProto.newBuilder();
        List.of(SELF, LEADER, CANDIDATE).forEach(each -> voters.addPeers(peer(each)));
        guard.append(
                AppendEntriesRequestProto.newBuilder()
                        .setServerRequest(from(LEADER))
                        .setLeaderTerm(1)
                        .setLeaderCommit(-1)
                        .addEntries(
                                LogEntryProto.newBuilder().setTerm(1).setConfigurationEntry(voters))
                        .build());
    }

    @AfterEach
    void close() {
        resume.complete(null);
        log.close();
    }

    /** RATIS-2644. */
    @Test
    void anEntryIsNotAcknowledgedAfterAVoteForACandidateThatLacksIt() throws Exception {
        Append append = startPausedAppend();

        assertThat(votesForCandidateInTermTwo()).isTrue();
        resume.complete(null);

        AppendEntriesReplyProto reply = append.reply().get();
        assertThat(reply.getResult()).isEqualTo(AppendResult.NOT_LEADER);
        assertThat(reply.getServerReply().getSuccess()).isFalse();
        assertThat(reply.getTerm()).isEqualTo(2);
    }

    /** A vote holds the server's lock from its comparison of the logs until the term is raised. */
    @Test
    void anAcknowledgementWaitsForAVoteThatIsBeingDecided() throws Exception {
        Append append = startPausedAppend();

        Object serverLock = voter;
        synchronized (serverLock) {
            resume.complete(null);
            eventually("the append has run", () -> append.isDoneOr(Thread.State.BLOCKED));
            assertThat(append.reply()).isNotDone();
        }

        assertThat(append.reply().get().getResult()).isEqualTo(AppendResult.SUCCESS);
        assertThat(votesForCandidateInTermTwo()).isFalse();
    }

    /** Ratis mistakes the new entry for the pending one, because both have the same index. */
    @Test
    void theEntryOfTheNextLeaderIsAcknowledgedOnlyIfItReplacedThePendingOne() throws Exception {
        startPausedAppend();
        Append next = start(secondEntry(CANDIDATE, 2));
        eventually(
                "the second append waits",
                () ->
                        next.isDoneOr(Thread.State.TIMED_WAITING)
                                || next.isDoneOr(Thread.State.WAITING));
        resume.complete(null);

        try {
            assertThat(next.reply().get().getResult()).isEqualTo(AppendResult.SUCCESS);
        } catch (ExecutionException slowMachine) {
            assertThat(slowMachine).hasMessageContaining("try again");
            guard.append(secondEntry(CANDIDATE, 2));
        }

        assertThat(voter.getRaftLog().getLastEntryTermIndex()).isEqualTo(TermIndex.valueOf(2, 1));
        assertThat(voter.getRaftLog().getFlushIndex()).isOne();
    }

    /** RATIS-2902. The writes bypass the guard, as those of a former leader do. */
    @Test
    void aSnapshotDropsNoQueuedWrite() throws Exception {
        RaftLog entries = voter.getRaftLog();
        var lastChunk =
                InstallSnapshotRequestProto.newBuilder()
                        .setServerRequest(from(LEADER))
                        .setLeaderTerm(1)
                        .setSnapshotChunk(
                                SnapshotChunkProto.newBuilder()
                                        .setTermIndex(TermIndex.valueOf(1, 9).toProto())
                                        .setDone(true))
                        .build();
        CompletableFuture<Long> queued;

        // The writing thread needs this monitor after each flush.
        synchronized (field(field(entries, "fileLogWorker"), "writeTasks")) {
            var _ = entries.appendEntry(entry(1, 1));
            eventually("the first entry is flushed", () -> entries.getFlushIndex() == 1);
            queued = entries.appendEntry(entry(1, 2));
            assertThatThrownBy(() -> guard.install(lastChunk))
                    .hasMessageContaining("still writing");
        }

        assertThat(queued.get(60, TimeUnit.SECONDS)).isEqualTo(2);
    }

    /** RATIS-2761: a candidate's thread can write the state that it read before the vote. */
    @Test
    void anOutdatedWriteDoesNotReplaceAStoredVote() throws Exception {
        assertThat(votesForCandidateInTermTwo()).isTrue();

        voter.getRaftLog().persistMetadata(RaftStorageMetadata.valueOf(1, RaftIds.of(SELF)));
        voter.getRaftLog().persistMetadata(RaftStorageMetadata.valueOf(2, null));

        assertThat(storedVote()).isEqualTo(new StoredVote(2, CANDIDATE.toString()));
    }

    /** RATIS-2645. After a restart, the voter would follow the former leader again. */
    @Test
    void noEntryIsAcknowledgedInATermThatIsNotStored() throws Exception {
        Path obstacle = blockTheVoteFile();
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> guard.append(secondEntry(CANDIDATE, 2)))
                    .isInstanceOf(IOException.class);
        }
        Files.delete(obstacle);

        assertThat(guard.append(secondEntry(CANDIDATE, 2)).getResult())
                .isEqualTo(AppendResult.SUCCESS);
        assertThat(storedVote().term()).isEqualTo(2);
    }

    /** RATIS-2645. */
    @Test
    void aSingleVoterIsElectedOnceItCanStoreItsVote() throws Exception {
        Path obstacle = blockTheVoteFile();
        var alone = RaftConfigurationProto.newBuilder().addPeers(peer(SELF));

        guard.append(
                secondEntry(LEADER, 1).toBuilder()
                        .setEntries(0, entry(1, 1).toBuilder().setConfigurationEntry(alone))
                        .build());
        eventually("an election has failed twice", () -> voter.getInfo().getCurrentTerm() >= 3);
        Files.delete(obstacle);

        log.leaderReady().get(60, TimeUnit.SECONDS);
    }

    /** Ratis has checked the term of this append, but has not passed its entry to the log. */
    private Append startPausedAppend() throws Exception {
        var executor = (ThreadPoolExecutor) field(voter, "serverExecutor");
        executor.setCorePoolSize(1);
        executor.setMaximumPoolSize(1);
        eventually("one thread is left", () -> executor.getPoolSize() <= 1);
        CompletableFuture<Void> occupied = new CompletableFuture<>();
        executor.execute(() -> {
            occupied.complete(null);
            resume.join();
        });
        occupied.join();
        Append append = start(secondEntry(LEADER, 1));
        eventually("the append is queued", () -> !executor.getQueue().isEmpty());
        return append;
    }

    private Append start(AppendEntriesRequestProto request) {
        FutureTask<AppendEntriesReplyProto> reply = new FutureTask<>(() -> guard.append(request));
        return new Append(Thread.ofPlatform().start(reply), reply);
    }

    private boolean votesForCandidateInTermTwo() throws IOException {
        var request =
                RequestVoteRequestProto.newBuilder()
                        .setServerRequest(from(CANDIDATE))
                        .setCandidateTerm(2)
                        .setCandidateLastEntry(FIRST.toProto());
        return guard.vote(request.build()).getServerReply().getSuccess();
    }

    private AppendEntriesRequestProto secondEntry(PeerId leader, long term) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(from(leader))
                .setLeaderTerm(term)
                .setLeaderCommit(-1)
                .setPreviousLog(FIRST.toProto())
                .addEntries(entry(term, 1))
                .build();
    }

    private static LogEntryProto entry(long term, long index) {
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setStateMachineLogEntry(
                        StateMachineLogEntryProto.newBuilder()
                                .setClientId(ClientId.randomId().toByteString()))
                .build();
    }

    /** Every voter has this test's port, which rejects the calls that are meant for the others. */
    private RaftPeerProto peer(PeerId id) {
        return RaftPeerProto.newBuilder()
                .setId(RaftIds.of(id).toByteString())
                .setAddress(port.address().toString())
                .build();
    }

    private RaftRpcRequestProto from(PeerId sender) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(RaftIds.of(sender).toByteString())
                .setReplyId(RaftIds.of(SELF).toByteString())
                .setRaftGroupId(
                        RaftGroupIdProto.newBuilder()
                                .setId(voter.getMemberId().getGroupId().toByteString()))
                .build();
    }

    /** Puts a directory where Ratis creates its temporary file. */
    private Path blockTheVoteFile() throws IOException {
        return Files.createDirectory(current().resolve("raft-meta.tmp"));
    }

    private StoredVote storedVote() throws IOException {
        return StoredVote.parse(Files.readAllBytes(current().resolve("raft-meta"))).orElseThrow();
    }

    private Path current() {
        return voter.getRaftStorage().getStorageDir().getCurrentDir().toPath();
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }
}
