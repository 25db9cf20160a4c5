package org.apache.ratis.server.leader;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.AwaitForSignal;

/**
 * Ratis' part of a leader that sends to one follower, without its thread: a test runs it, until it
 * would wait.
 */
public final class SteppedAppender extends LogAppenderDefault {
    private final Consumer<SteppedAppender> started;
    private final AwaitForSignal end =
            new AwaitForSignal("stepped") {
                @Override
                public boolean await(long time, TimeUnit unit) throws InterruptedException {
                    if (time > 0) {
                        throw new InterruptedException("nothing to send");
                    }
                    return false;
                }
            };

    /**
     * @param started called when the leader would start the thread
     */
    public SteppedAppender(
            RaftServer.Division leader,
            LeaderState state,
            FollowerInfo follower,
            Consumer<SteppedAppender> started) {
        super(leader, state, follower);
        this.started = started;
    }

    @Override
    public void start() {
        started.accept(this);
    }

    @Override
    public AwaitForSignal getEventAwaitForSignal() {
        return end;
    }

    /** Sends what Ratis would send now, and handles the answers. */
    public void sendAll() {
        assertThatThrownBy(this::run).hasMessage("nothing to send");
    }
}
