package io.mlog.broker.replica;

import io.mlog.model.ErrorCode;
import io.mlog.partitions.FetchPosition;
import io.mlog.partitions.FetchTarget;
import io.mlog.partitions.FollowerListener;
import io.mlog.partitions.ReplicaData;
import io.mlog.services.records.LeaderAnswer;
import io.mlog.services.replication.ReplicaFetchCommand;
import io.mlog.services.replication.ReplicaFetchPartition;
import io.mlog.services.replication.ReplicaFetched;
import io.mlog.services.runtime.WakeUps;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates all partitions that this broker follows from one leader broker (decision 23). Owner:
 * the thread of its {@link ReplicaLink}; only {@link #fetchable} and {@link #close} may be called
 * from other threads.
 *
 * <p>The fetcher follows two rules, and neither needs a timer. First, while any partition has a
 * fetch pending at the leader, at least one request is waiting there, so that the leader can return
 * an append immediately. Second, a partition that becomes fetchable is requested immediately, in
 * another request of the same session. At most {@link ReplicaFetchCommand#MAX_OUTSTANDING} requests
 * are in flight.
 *
 * <p>The fetcher backs off, with jitter, only after failures. A failure of the leader pauses all
 * its partitions, and a failure of a partition pauses only that partition.
 *
 * <p>The fetcher makes no decisions about logs: each partition interprets its own responses.
 */
final class ReplicaFetcher {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaFetcher.class);

    private final BrokerEndpoint leader;
    private final FollowerContext context;
    private final ReplicaLink link;
    private final FollowerListener orphaned;
    private final PartitionFetches fetches;
    private final Queue<FetchTarget> woken = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean wakeUpsScheduled = new AtomicBoolean();
    private final Runnable scheduleWakeUps = this::scheduleWakeUps;

    private SessionState session = new SessionState.Idle();

    /** The number of the current session, used to ignore responses from earlier sessions. */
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
        this.fetches =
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
     * Signals that the partition may have a position to fetch from this leader. The partitions of
     * one journal round share a request. May be called from any thread.
     */
    void fetchable(FetchTarget partition) {
        woken.add(partition);
        WakeUps.fetch(scheduleWakeUps);
    }

    private void scheduleWakeUps() {
        if (!woken.isEmpty() && wakeUpsScheduled.compareAndSet(false, true)) {
            link.execute(guarded(this::processWakeUps));
        }
    }

    /**
     * Closes the fetcher and passes its partitions to {@code orphaned}. Idempotent; may be called
     * from any thread.
     */
    void close() {
        link.execute(
                guarded(() -> {
                    session = new SessionState.Closed();
                    generation++;
                    link.close();
                    fetches.forgetAll().forEach(orphaned::fetchable);
                    processWakeUps();
                }));
    }

    private void processWakeUps() {
        wakeUpsScheduled.set(false);
        for (FetchTarget next = woken.poll(); next != null; next = woken.poll()) {
            if (session instanceof SessionState.Closed) {
                orphaned.fetchable(next);
            } else {
                fetches.wake(next);
            }
        }
        send();
    }

    private void send() {
        while (maySend()) {
            List<ReplicaFetchPartition> next = fetches.next();
            boolean needless = outstanding > 0 || fetches.pendingCount() == 0;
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
        int requestGeneration = generation;
        outstanding++;
        context.stats().requested(next.size());
        link.fetch(
                command, outcome -> guarded(() -> handleOutcome(requestGeneration, outcome)).run());
    }

    private ReplicaFetchCommand command(
            int sessionId, int epoch, int maxWaitMs, List<ReplicaFetchPartition> next) {
        return new ReplicaFetchCommand(
                context.self(), sessionId, epoch, maxWaitMs, context.limits().maxBytes(), next);
    }

    private void handleOutcome(int requestGeneration, FetchOutcome outcome) {
        if (requestGeneration != generation) {
            return; // the request's session has ended, and its fetches were abandoned
        }
        outstanding--;
        switch (outcome) {
            case FetchOutcome.Answered(LeaderAnswer response) -> handleResponse(response);
            case FetchOutcome.Lost lost -> lost(lost);
        }
        processWakeUps();
    }

    private void lost(FetchOutcome.Lost lost) {
        context.stats().lost(lost.cause());
        if (lost.cause() == FetchOutcome.Cause.UNREACHABLE) {
            context.hints().lost(leader.brokerId());
        }
        endSession(lost.reason());
    }

    private void handleResponse(LeaderAnswer response) {
        if (response.error() != ErrorCode.NONE) {
            context.stats().refused(response.error());
            endSession("the leader rejected the request: " + response.error());
        } else if (session instanceof SessionState.Opening) {
            opened(response);
        } else if (session instanceof SessionState.Open open
                && open.sessionId() == response.sessionId()) {
            failures = 0;
            WakeUps.after(() -> response.entries().forEach(this::handlePartition));
        } else {
            endSession(
                    "the leader responded for session "
                            + response.sessionId()
                            + " instead of "
                            + session);
        }
    }

    private void opened(LeaderAnswer response) {
        if (response.sessionId() == ReplicaFetchCommand.NO_SESSION) {
            endSession("the leader did not create a fetch session");
            return;
        }
        context.stats().opened();
        LOG.info("following {} in session {}", leader, response.sessionId());
        session = new SessionState.Open(response.sessionId(), 1);
        response.entries().forEach(this::handlePartition);
    }

    private void handlePartition(LeaderAnswer.Entry entry) {
        PartitionFetchState followed = fetches.pendingFetch(entry.partition());
        if (followed == null) {
            return; // ignore a response for a partition that has no pending fetch
        }
        FetchPosition position = followed.pendingPosition();
        int bytes = entry.records().remaining();
        if (entry.endsAsk()) {
            fetches.completeFetch(followed);
        }
        if (bytes > 0) {
            context.stats().took(bytes);
            context.throttle().took(entry.partition(), bytes);
        }
        if (entry.error() == ErrorCode.NONE || entry.error() == ErrorCode.OFFSET_OUT_OF_RANGE) {
            followed.partition()
                    .received(
                            position,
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
    private void endSession(String reason) {
        generation++;
        outstanding = 0;
        failures++;
        fetches.abandonPending();
        session = new SessionState.Paused();
        long pauseMs = context.limits().leaderPauses().delayMs(failures, context.random());
        if (failures == 1) {
            LOG.info("fetching from {} failed: {}; retrying in {} ms", leader, reason, pauseMs);
        } else {
            LOG.debug("fetching from {} failed (attempt {}): {}", leader, failures, reason);
        }
        int pauseGeneration = generation;
        context.timer()
                .after(pauseMs, () -> link.execute(guarded(() -> pauseOver(pauseGeneration))));
    }

    private void pauseOver(int pauseGeneration) {
        if (pauseGeneration == generation && session instanceof SessionState.Paused) {
            session = new SessionState.Idle();
            processWakeUps();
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
