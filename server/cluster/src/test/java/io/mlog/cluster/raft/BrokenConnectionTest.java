package io.mlog.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand.AllocateProducerIds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands on their way to a leader that stays, over connections that do not. */
@Timeout(120)
class BrokenConnectionTest {
    private static final int SUBMIT = 5;
    private static final int SUBMIT_AGAIN = 9;
    private static final int COMMAND_TIMEOUT_MS = 60_000;

    /** Far below the timeout of a command, far above what one takes. */
    private static final int SOON_S = 20;

    @TempDir Path directory;

    private Cluster cluster;
    private Cluster.Member follower;
    private Relay way;
    private Relay back;

    @BeforeEach
    void startThree() throws Exception {
        cluster = new Cluster(directory, 5000, COMMAND_TIMEOUT_MS);
        cluster.grow(3);
        Cluster.Member leader = cluster.leader();
        follower = cluster.others(leader.name).getFirst();
        way = cluster.relay(follower.name, leader.name);
        back = cluster.relay(leader.name, follower.name);
    }

    @AfterEach
    void stop() throws Exception {
        cluster.close();
    }

    @Test
    void aCommandThatIsLostWithItsConnectionIsSentAgain() throws Exception {
        way.watch((relay, frame) -> {
            if (frame[0] == SUBMIT) {
                throw new IOException("the connection breaks before the leader has it");
            }
        });

        follower.log().submit(new AllocateProducerIds(1)).get(SOON_S, TimeUnit.SECONDS);

        cluster.awaitProducerIds(1);
    }

    @Test
    void aCommandWhoseAnswerIsLostIsNotTakenTwice() throws Exception {
        CountDownLatch again = new CountDownLatch(1);
        // Else the follower may hear from the log that its command was taken, and has no need to
        // ask.
        back.stall();
        way.watch((relay, frame) -> {
            if (frame[0] == SUBMIT) {
                relay.loseReplyTo(frame);
            } else if (frame[0] == SUBMIT_AGAIN) {
                back.open();
                again.countDown();
            }
        });
        CompletableFuture<CommandResult> first = follower.log().submit(new AllocateProducerIds(1));

        assertThat(again.await(SOON_S, TimeUnit.SECONDS)).isTrue();
        first.get(SOON_S, TimeUnit.SECONDS);
        way.watch((relay, frame) -> {});
        // Behind the one that was sent again, on the same connection.
        follower.log().submit(new AllocateProducerIds(1)).get(SOON_S, TimeUnit.SECONDS);
        cluster.awaitProducerIds(2);
    }
}
