package io.mlog.cluster.raft;

import io.mlog.cluster.raft.LeaderLocator.Found;
import io.mlog.cluster.raft.rpc.CommandOutcome;
import io.mlog.cluster.raft.rpc.PeerLines;
import io.mlog.cluster.raft.rpc.QuorumClient;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.model.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.protocol.ClientInvocationId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The commands of this node until their outcome is known, at most a fixed number, each for a
 * bounded time. Brings them to the metadata's leader: into this node's log, or over the wire. What
 * no leader has taken is tried again until its time is over; commands submitted one after the other
 * stay in their order unless that happens. Any thread.
 */
final class CommandSubmitter {
    private static final int RETRY_MS = 10;

    private final int most;
    private final int timeoutMs;
    private final RatisServer server;
    private final LeaderLocator leaders;
    private final Proposals proposals;
    private final QuorumClient client;
    private final PeerLines lines;
    private final AppliedIndex applied;
    private final AtomicInteger count = new AtomicInteger();
    private final Set<Submission> waiting = ConcurrentHashMap.newKeySet();
    private final Map<Long, Submission> byCall = new ConcurrentHashMap<>();
    private final Queue<Submission> parked = new ConcurrentLinkedQueue<>(); // at most most
    private final AtomicBoolean retrying = new AtomicBoolean();
    private final Executor retries =
            CompletableFuture.delayedExecutor(
                    RETRY_MS,
                    TimeUnit.MILLISECONDS,
                    task -> Thread.ofVirtual().name("raft-retry").start(task));
    private @Nullable Forwarder forwarder; // guarded by this
    private volatile long appliedTerm; // written on the apply thread

    CommandSubmitter(
            RaftSettings settings,
            RatisServer server,
            LeaderLocator leaders,
            Proposals proposals,
            QuorumClient client,
            PeerLines lines,
            AppliedIndex applied) {
        this.most = settings.maxPending();
        this.timeoutMs = settings.submitTimeoutMs();
        this.server = server;
        this.leaders = leaders;
        this.proposals = proposals;
        this.client = client;
        this.lines = lines;
        this.applied = applied;
    }

    // ---- commands that wait

    /** A new one; already failed when too many wait. */
    Submission open(ByteString command) {
        Submission submission = new Submission(command, timeoutMs);
        if (count.incrementAndGet() > most) {
            count.decrementAndGet();
            submission.fail(
                    ErrorCode.NOT_READY,
                    "too many metadata changes are pending (the limit is %d); try again"
                            .formatted(most));
            return submission;
        }
        waiting.add(submission);
        CompletableFuture<Void> timer = expire(submission);
        submission
                .result()
                .whenComplete((result, failure) -> {
                    timer.cancel(false);
                    waiting.remove(submission);
                    submission.call().ifPresent(byCall::remove);
                    count.decrementAndGet();
                });
        return submission;
    }

    /**
     * About to give the command to the leader of {@code term} under {@code callId}.
     *
     * @return false when it is not to be given to it
     */
    boolean take(Submission submission, long callId, long term) {
        byCall.put(callId, submission);
        if (submission.take(callId, term) && !submission.isDone()) {
            if (term >= appliedTerm) {
                return true;
            }
            // Too late to be told that it was lost.
            submission.untaken(callId, "the controller changed");
        }
        byCall.remove(callId);
        return false;
    }

    /**
     * The leader certainly did not take it.
     *
     * @return whether it is to be given to another one
     */
    boolean untaken(Submission submission, long callId, String reason) {
        boolean again = submission.untaken(callId, reason);
        if (again) {
            byCall.remove(callId);
        }
        return again;
    }

    /** A command of this node was applied. Apply thread. */
    void applied(long callId, CommandResult result) {
        Submission submission = byCall.get(callId);
        if (submission != null) {
            submission.answer(result);
        }
    }

    /**
     * An entry of {@code term} was applied. Those that were lost with an earlier leader go to the
     * present one, and so does what waits to be sent to the earlier one, behind a call that may
     * never be answered. Apply thread.
     */
    void termApplied(long term) {
        if (term == appliedTerm) {
            return;
        }
        appliedTerm = term;
        List<Submission> lost = new ArrayList<>();
        for (Submission submission : waiting) {
            submission
                    .lost(term)
                    .ifPresent(callId -> {
                        byCall.remove(callId);
                        lost.add(submission);
                    });
        }
        // Off the apply thread: handing over may wait for it.
        Thread.ofVirtual()
                .name("raft-again")
                .start(() -> {
                    leaveLeaderBefore(term);
                    lost.forEach(this::route);
                });
    }

    /** Entries up to one of {@code term} were skipped by a snapshot. Apply thread. */
    void skipped(long term) {
        waiting.forEach(submission -> submission.skipped(term));
    }

    /** Waits until none waits any more, at most so long. */
    void awaitNone(long limitMs) throws InterruptedException {
        try {
            CompletableFuture.allOf(
                            waiting.stream()
                                    .map(Submission::result)
                                    .toArray(CompletableFuture<?>[]::new))
                    .get(limitMs, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            // A refusal is an end, too; what still waits is failed.
        }
    }

    /** Fails all that wait. */
    void failAll(ErrorCode code, String message) {
        waiting.forEach(submission -> submission.fail(code, message));
    }

    private CompletableFuture<Void> expire(Submission submission) {
        return new CompletableFuture<Void>()
                .orTimeout(timeoutMs, TimeUnit.MILLISECONDS)
                .exceptionally(timeout -> {
                    submission.expire(timeoutMs);
                    return null;
                });
    }

    // ---- their way to the leader

    /** Gives the command to the leader, now or as soon as there is one. */
    void route(Submission submission) {
        switch (leaders.find()) {
            case Found.Here here -> propose(submission, here.term());
            case Found.There there -> forward(submission, there);
            case Found.Nobody nobody -> park(submission);
        }
    }

    private synchronized void leaveLeaderBefore(long term) {
        if (forwarder != null && forwarder.leadsBefore(term)) {
            forwarder.close();
            forwarder = null;
        }
    }

    /** Tries again in a moment, unless somebody has it. */
    void park(Submission submission) {
        if (!submission.isDone() && submission.call().isEmpty()) {
            parked.add(submission);
            retryLater();
        }
    }

    /** Stops forwarding; nothing is tried again. */
    synchronized void close() {
        if (forwarder != null) {
            forwarder.close();
        }
    }

    private void retryLater() {
        if (retrying.compareAndSet(false, true)) {
            retries.execute(this::retry);
        }
    }

    private void retry() {
        retrying.set(false);
        parked.removeIf(Submission::isDone);
        if (parked.isEmpty()) {
            return;
        }
        if (leaders.find() instanceof Found.Nobody) {
            leaders.ask();
            retryLater();
            return;
        }
        // No more than are there now: what is parked again meanwhile waits its time.
        for (int i = parked.size(); i > 0; i--) {
            Submission next = parked.poll();
            if (next != null) {
                route(next);
            }
        }
    }

    private void propose(Submission submission, long term) {
        long callId = server.nextCallId();
        if (!take(submission, callId, term)) {
            park(submission);
            return;
        }
        proposals
                .propose(
                        ClientInvocationId.valueOf(server.client(), callId),
                        term,
                        submission.command())
                .settled()
                .thenAccept(settled -> {
                    if (settled instanceof Proposal.Settled.Otherwise(CommandOutcome outcome)) {
                        settled(submission, callId, outcome);
                    }
                });
    }

    /** A command that was applied here is answered by the log itself. */
    private void settled(Submission submission, long callId, CommandOutcome outcome) {
        switch (outcome) {
            case CommandOutcome.Untaken(String reason) -> {
                if (untaken(submission, callId, reason)) {
                    park(submission);
                }
            }
            case CommandOutcome.Refused(var code, var sentence) -> submission.fail(code, sentence);
            case CommandOutcome.Applied done -> {}
            case CommandOutcome.Unknown unknown -> {}
        }
    }

    private void forward(Submission submission, Found.There there) {
        if (!forwarderTo(there).add(submission)) {
            park(submission);
        }
    }

    private synchronized Forwarder forwarderTo(Found.There there) {
        Forwarder present = forwarder;
        if (present != null && present.isTo(there)) {
            return present;
        }
        if (present != null) {
            present.close();
        }
        Forwarder next = new Forwarder(there, server, leaders, this, client, lines, applied);
        forwarder = next;
        return next;
    }
}
