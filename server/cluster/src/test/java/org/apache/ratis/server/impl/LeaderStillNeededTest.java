package org.apache.ratis.server.impl;

import static org.apache.ratis.server.impl.PlainRatis.done;
import static org.apache.ratis.server.impl.PlainRatis.listener;
import static org.apache.ratis.server.impl.PlainRatis.voter;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.leader.SteppedAppender;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.MoreExecutors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Whether the corrections are still needed that concern what Ratis' leader knows and waits for. The
 * leader is "a", "b" follows.
 */
class LeaderStillNeededTest {
    private static final RaftPeerId B = voter("b").getId();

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
    void aListenerThatWasAddedCountsAsOneThatIsBeingAdded() throws Exception {
        RaftServerImpl a = ratis.start("a", voter("a"));
        PlainRatis.stand(a);
        LeaderStateImpl leader = PlainRatis.leading(a);
        ratis.start("b");
        var change =
                SetConfigurationRequest.Arguments.newBuilder()
                        .setServersInNewConf(List.of(voter("a")))
                        .setListenersInNewConf(List.of(listener("b")))
                        .build();
        var request =
                new SetConfigurationRequest(ClientId.randomId(), a.getId(), ratis.group, 1, change);
        assertThat(done(a.setConfigurationAsync(request)).isSuccess()).isTrue();

        assertThat(leader.isBootStrappingPeer(B))
                .as(
                        "Ratis counts a new listener as caught up itself: "
                                + "RatisInternals.caughtUp can go")
                .isTrue();

        RatisInternals.caughtUp(leader.getLogAppender(B).orElseThrow().getFollower());
        assertThat(leader.isBootStrappingPeer(B)).isFalse();
    }

    @Test
    void aReadIndexIsAnsweredWithoutAskingAnybodyWhenNothingWasCommittedSince() throws Exception {
        ratis.start("b", voter("a"), voter("b"));
        RaftServerImpl a = ratis.start("a", voter("a"), voter("b"));
        SteppedAppender toB = ratis.elect(a);
        toB.sendAll();
        LeaderStateImpl leader = PlainRatis.leading(a);
        Future<Long> first = leader.getReadIndex(null);
        assertThat(first).isNotDone();
        toB.sendAll();
        assertThat(first).isDone();

        assertThat(leader.getReadIndex(null))
                .as(
                        "Ratis asks a majority for each read index itself: "
                                + "QuorumCheck.committed can ask Ratis")
                .isDone();
    }

    /** With a direct executor, the call to the stopped follower fails before Ratis checks it. */
    @Test
    void aTransferThatFailsImmediatelyStaysPending() throws Exception {
        ratis.start("b", voter("a"), voter("b"));
        RaftServerImpl a = ratis.start("a", voter("a"), voter("b"));
        ratis.elect(a).sendAll();
        PlainRatis.leading(a);
        ratis.stop("b");
        Field executor = RaftServerImpl.class.getDeclaredField("serverExecutor");
        executor.setAccessible(true);
        ((ExecutorService) executor.get(a)).shutdown();
        executor.set(a, MoreExecutors.newDirectExecutorService());
        var request =
                new TransferLeadershipRequest(
                        ClientId.randomId(), a.getId(), ratis.group, 1, B, 60_000);

        assertThat(done(RatisInternals.transferLeadership(a, request)).isSuccess()).isFalse();
        assertThat(a.isSteppingDown()).as("whether the leader rejects commands").isFalse();

        assertThat(done(a.transferLeadershipAsync(request)).isSuccess()).isFalse();
        assertThat(a.isSteppingDown())
                .as("Ratis ends a failed transfer: RatisInternals.transferLeadership can go")
                .isTrue();
    }

    /** Its wait is interrupted, so that it fails at once and with the locks that it has. */
    @Test
    void aLeaderThatStepsDownHoldsItsLockWhileItWaitsForAFollowersAnswer() throws Exception {
        CompletableFuture<Void> asked = new CompletableFuture<>();
        CompletableFuture<Void> answer =
                new CompletableFuture<Void>().completeOnTimeout(null, 1, TimeUnit.MINUTES);
        CompletableFuture<Void> deposed = new CompletableFuture<>();
        CompletableFuture<Boolean> waitedWithLock = new CompletableFuture<>();
        ratis.way =
                request -> {
                    asked.complete(null);
                    answer.join();
                };
        ratis.deposed =
                () -> {
                    Thread.currentThread().interrupt();
                    deposed.complete(null);
                };
        ratis.start("b", voter("a"), voter("b"));
        RaftServerImpl a = ratis.start("a", voter("a"), voter("b"));
        PlainRatis.stand(a);
        done(asked);
        synchronized (a) { // Else it might be done before anybody listens.
            a.getRole()
                    .getLeaderStateNonNull()
                    .submitStepDownRequestAsync(
                            new TransferLeadershipRequest(
                                    ClientId.randomId(), a.getId(), ratis.group, 1, null, 60_000))
                    .whenComplete((reply, failure) ->
                            waitedWithLock.complete(failure != null && Thread.holdsLock(a)));
        }
        done(deposed);
        synchronized (a) {
            answer.complete(null);
        }

        assertThat(done(waitedWithLock))
                .as(
                        "Ratis steps down without holding its lock for long itself: "
                                + "SocketRpcType.ownMonitor and SocketRpc.notifyNotLeader can go")
                .isTrue();
    }
}
