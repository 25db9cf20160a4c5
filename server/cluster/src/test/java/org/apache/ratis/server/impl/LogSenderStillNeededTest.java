package org.apache.ratis.server.impl;

import static org.apache.ratis.server.impl.PlainRatis.done;
import static org.apache.ratis.server.impl.PlainRatis.voter;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.leader.SteppedAppender;
import org.apache.ratis.util.Timestamp;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Whether the corrections are still needed that concern how Ratis' leader sends its log to a
 * follower. The leader is "a", "b" follows.
 */
class LogSenderStillNeededTest {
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
    void aFollowerWithTheWholeLogIsNotToldWhatIsCommitted() throws Exception {
        RaftServerImpl b = ratis.start("b", voter("a"), voter("b"));
        RaftServerImpl a = ratis.start("a", voter("a"), voter("b"));
        SteppedAppender toB = ratis.elect(a);
        toB.sendAll();
        PlainRatis.leading(a);
        long committed;
        synchronized (a) { // Held by Ratis until all has been done that a commit leads to.
            committed = a.getRaftLog().getLastCommittedIndex();
        }

        toB.sendAll();

        assertThat(b.getRaftLog().getLastCommittedIndex())
                .as("Ratis tells followers at once what is committed itself: CommitNews can go")
                .isLessThan(committed);

        toB.triggerHeartbeat(); // As CommitNews does.
        toB.sendAll();
        assertThat(b.getRaftLog().getLastCommittedIndex()).isEqualTo(committed);
    }

    @Test
    void aHigherTermIsReportedWithTheLockOfTheDivision() throws Exception {
        RaftServerImpl a = ratis.start("a", voter("a"));
        PlainRatis.stand(a);
        LeaderStateImpl leader = PlainRatis.leading(a);
        AtomicBoolean held = new AtomicBoolean();
        LeaderState told =
                (LeaderState)
                        Proxy.newProxyInstance(
                                LeaderState.class.getClassLoader(),
                                new Class<?>[] {LeaderState.class},
                                (proxy, method, arguments) -> {
                                    held.set(Thread.holdsLock(a));
                                    return method.invoke(leader, arguments);
                                });
        FollowerInfoImpl follower =
                new FollowerInfoImpl(
                        a.getMemberId(), voter("b"), id -> null, Timestamp.currentTime(), 0, true);

        assertThat(LogAppender.newLogAppenderDefault(a, told, follower).onFollowerTerm(9)).isTrue();

        assertThat(held)
                .as(
                        "Ratis reports a higher term without the lock of its division itself: "
                                + "SocketRpcType.ownMonitor can go")
                .isTrue();
    }

    @Test
    void aFollowerThatDidNotAnswerInTimeCountsAsOneThatIsBeingAdded() throws Exception {
        assertThat(isNewAfter(new SocketTimeoutException()))
                .as(
                        "Ratis goes on after a SocketTimeoutException itself: "
                                + "PeerConnection need not make another exception of it")
                .isTrue();

        // As PeerConnection tells it.
        assertThat(isNewAfter(new TimeoutIOException("late"))).isFalse();
    }

    /** Whether "a" takes "b" for a new node after its first request to it has failed so. */
    private boolean isNewAfter(IOException failure) throws Exception {
        try (PlainRatis pair = new PlainRatis(directory.resolve(failure.getClass().getName()))) {
            pair.start("b", voter("a"), voter("b"));
            RaftServerImpl a = pair.start("a", voter("a"), voter("b"));
            AtomicBoolean failed = new AtomicBoolean();
            CompletableFuture<Void> again = new CompletableFuture<>();
            pair.way =
                    request -> {
                        if (failed.compareAndSet(false, true)) {
                            throw failure;
                        }
                        again.complete(null);
                    };
            PlainRatis.stand(a);
            done(again);
            return a.getRole().getLeaderStateNonNull().isBootStrappingPeer(B);
        }
    }
}
