package io.mlog.broker.replica;

import io.mlog.model.ErrorCode;
import io.mlog.partitions.FetchPosition;
import io.mlog.partitions.FetchTarget;
import io.mlog.partitions.FollowerListener;
import io.mlog.partitions.ReplicaData;
import io.mlog.partitions.flush.WakeUps;
import io.mlog.services.LeaderAnswer;
import io.mlog.services.ReplicaFetchCommand;
import io.mlog.services.ReplicaFetchPartition;
import io.mlog.services.ReplicaFetched;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies from one leader broker all partitions that this broker follows there (decision 23). Owner:
 * the thread of its {@link ReplicaLink}; only {@link #fetchable} and {@link #close} may be called
 * from elsewhere.
 *
 * <p>Two rules: while any ask waits at the leader, at least one request waits there too, so that an
 * append is answered at once. And a partition that can be fetched is requested at once, by another
 * request of the session; at most {@link ReplicaFetchCommand#MAX_OUTSTANDING} are unanswered. No
 * timer is involved. Pauses, with jitter, follow only failures: a failure of the leader pauses all
 * its partitions, a failure of a partition only that one.
 *
 * <p>Decides nothing about logs: the partition interprets its answers.
 */
final class ReplicaFetcher {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaFetcher.class);

    private final BrokerEndpoint leader;
    private final FollowerContext context;
    private final ReplicaLink link;
    private final FollowerListener orphaned;
    private final PartitionFetches asks;
    private final Queue<FetchTarget> woken = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean turnScheduled = new AtomicBoolean();
    private final Runnable scheduleTurn = this::scheduleTurn;

    private SessionState session = new SessionState.Idle();

    /** Number of the present session, by which answers to earlier ones are recognized. */
    private int generation;

    private int outstanding;
    private int failures;

    /**
     * Sends nothing before a partition is fetchable.
     *
     * @param orphaned receives the remaining partitions when the fetcher is closed
     */
    ReplicaFetcher(
            BrokerEndpoint leader,
            ReplicaLink link,
            FollowerContext context,
            FollowerListener orphaned) {
        this.leader = leader;
        this.link = link;
        this.context = context;
        this.orphaned = orphaned;
        this.asks =
                new PartitionFetches(
                        leader.brokerId(),
                        context.limits(),
                        context.throttle(),
                        context.random(),
                        this::pausePartitions);
    }

    BrokerEndpoint leader() {
        return leader;
    }

    /**
     * The partition may have a position to fetch from this leader. The partitions of one journal
     * round share a request. Any thread.
     */
    void fetchable(FetchTarget partition) {
        woken.add(partition);
        WakeUps.fetch(scheduleTurn);
    }

    private void scheduleTurn() {
        if (!woken.isEmpty() && turnScheduled.compareAndSet(false, true)) {
            link.execute(guarded(this::turn));
        }
    }

    /** Ends the fetcher; its partitions are passed on. Any thread; idempotent. */
    void close() {
        link.execute(
                guarded(() -> {
                    session = new SessionState.Closed();
                    generation++;
                    link.close();
                    asks.forgetAll().forEach(orphaned::fetchable);
                    turn();
                }));
    }

    private void turn() {
        turnScheduled.set(false);
        for (FetchTarget next = woken.poll(); next != null; next = woken.poll()) {
            if (session instanceof SessionState.Closed) {
                orphaned.fetchable(next);
            } else {
                asks.wake(next);
            }
        }
        send();
    }

    private void send() {
        while (maySend()) {
            List<ReplicaFetchPartition> next = asks.next();
            boolean needless = outstanding > 0 || asks.standing() == 0;
            if (next.isEmpty() && needless) {
                return;
            }
            request(next);
        }
    }

    private boolean maySend() {
        return switch (session) {
            case SessionState.Idle() -> true;
            case SessionState.Open(int sessionId, int epoch) ->
                    outstanding < ReplicaFetchCommand.MAX_OUTSTANDING;
            case SessionState.Opening(), SessionState.Paused(), SessionState.Closed() -> false;
        };
    }

    private void request(List<ReplicaFetchPartition> next) {
        ReplicaFetchCommand command =
                switch (session) {
                    case SessionState.Open(int sessionId, int epoch) -> {
                        session =
                                new SessionState.Open(
                                        sessionId, ReplicaFetchCommand.epochAfter(epoch));
                        yield command(sessionId, epoch, context.limits().maxWaitMs(), next);
                    }
                    default -> {
                        session = new SessionState.Opening();
                        yield command(
                                ReplicaFetchCommand.NO_SESSION,
                                ReplicaFetchCommand.FIRST_EPOCH,
                                0,
                                next);
                    }
                };
        int of = generation;
        outstanding++;
        context.stats().requested(next.size());
        link.fetch(command, outcome -> guarded(() -> arrived(of, outcome)).run());
    }

    private ReplicaFetchCommand command(
            int sessionId, int epoch, int maxWaitMs, List<ReplicaFetchPartition> next) {
        return new ReplicaFetchCommand(
                context.self(), sessionId, epoch, maxWaitMs, context.limits().maxBytes(), next);
    }

    private void arrived(int of, FetchOutcome outcome) {
        if (of != generation) {
            return; // its session has ended, and its asks are void
        }
        outstanding--;
        switch (outcome) {
            case FetchOutcome.Answered(LeaderAnswer answer) -> take(answer);
            case FetchOutcome.Lost lost -> lost(lost);
        }
        turn();
    }

    private void lost(FetchOutcome.Lost lost) {
        context.stats().lost(lost.cause());
        if (lost.cause() == FetchOutcome.Cause.UNREACHABLE) {
            context.hints().lost(leader.brokerId());
        }
        end(lost.reason());
    }

    private void take(LeaderAnswer answer) {
        if (answer.error() != ErrorCode.NONE) {
            context.stats().refused(answer.error());
            end("the leader rejected the request: " + answer.error());
        } else if (session instanceof SessionState.Opening) {
            opened(answer);
        } else if (session instanceof SessionState.Open open
                && open.sessionId() == answer.sessionId()) {
            failures = 0;
            WakeUps.after(() -> answer.entries().forEach(this::take));
        } else {
            end(
                    "the leader responded for session "
                            + answer.sessionId()
                            + " instead of "
                            + session);
        }
    }

    private void opened(LeaderAnswer answer) {
        if (answer.sessionId() == ReplicaFetchCommand.NO_SESSION) {
            end("the leader did not create a fetch session");
            return;
        }
        context.stats().opened();
        LOG.info("following {} in session {}", leader, answer.sessionId());
        session = new SessionState.Open(answer.sessionId(), 1);
        answer.entries().forEach(this::take);
    }

    private void take(LeaderAnswer.Entry entry) {
        PartitionFetchState followed = asks.asked(entry.partition());
        if (followed == null) {
            return; // an answer for a partition that was not requested is ignored
        }
        FetchPosition asked = followed.asked();
        int bytes = entry.records().remaining();
        if (entry.endsAsk()) {
            asks.answered(followed);
        }
        if (bytes > 0) {
            context.stats().took(bytes);
            context.throttle().took(entry.partition(), bytes);
        }
        if (entry.error() == ErrorCode.NONE || entry.error() == ErrorCode.OFFSET_OUT_OF_RANGE) {
            followed.partition()
                    .received(
                            asked,
                            new ReplicaData(
                                    entry.error(),
                                    entry.highWatermark(),
                                    entry.logStartOffset(),
                                    entry.divergence(),
                                    entry.records()));
        }
        if (entry.error() != ErrorCode.NONE && entry.error() != ReplicaFetched.REPORT_LOG_START) {
            context.stats().refused(entry.error());
            LOG.debug("{} returned {} for {}", leader, entry.error(), followed.partition().name());
        }
    }

    /** Ends the session; the next one begins after a pause. */
    private void end(String reason) {
        generation++;
        outstanding = 0;
        failures++;
        asks.voidStanding();
        session = new SessionState.Paused();
        long pauseMs = context.limits().leaderPauses().delayMs(failures, context.random());
        if (failures == 1) {
            LOG.info("fetching from {} failed: {}; retrying in {} ms", leader, reason, pauseMs);
        } else {
            LOG.debug("fetching from {} failed (attempt {}): {}", leader, failures, reason);
        }
        int of = generation;
        context.timer().after(pauseMs, () -> link.execute(guarded(() -> pauseOver(of))));
    }

    private void pauseOver(int of) {
        if (of == generation && session instanceof SessionState.Paused) {
            session = new SessionState.Idle();
            turn();
        }
    }

    private void pausePartitions(long delayMs, Runnable resume) {
        Runnable over =
                () -> {
                    resume.run();
                    send();
                };
        context.timer().after(delayMs, () -> link.execute(guarded(over)));
    }

    private Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | Error bug) {
                context.fatal().accept(bug);
            }
        };
    }
}
