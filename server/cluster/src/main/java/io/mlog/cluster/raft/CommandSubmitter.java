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
 * Tracks this node's metadata commands until their outcome is known, and routes them to the
 * controller. A command is proposed to the local log if this node is the Raft leader, and is
 * forwarded otherwise. The number of pending commands is bounded, and each has a timeout.
 * Thread-safe.
 *
 * <p>A command that no leader has accepted is retried until it times out. Commands that are
 * submitted one after another keep their order, unless one is retried.
 */
final class CommandSubmitter {
    /** {@code Retry} is not used, because this module cannot depend on services. */
    private static final int RETRY_MS = 10;

    private final int maxPending;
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
    private final Queue<Submission> parked = new ConcurrentLinkedQueue<>(); // bounded by maxPending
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
        this.maxPending = settings.maxPending();
        this.timeoutMs = settings.submitTimeoutMs();
        this.server = server;
        this.leaders = leaders;
        this.proposals = proposals;
        this.client = client;
        this.lines = lines;
        this.applied = applied;
    }

    // ---- pending commands

    /** Registers a new submission. It has already failed if too many commands are pending. */
    Submission open(ByteString command) {
        Submission submission = new Submission(command, timeoutMs);
        if (count.incrementAndGet() > maxPending) {
            count.decrementAndGet();
            submission.fail(
                    ErrorCode.NOT_READY,
                    "too many metadata changes are pending (the limit is %d); try again"
                            .formatted(maxPending));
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
     * Records that the command is about to be sent to the leader of {@code term} as {@code callId}.
     *
     * @return false if the command must not be sent to that leader
     */
    boolean take(Submission submission, long callId, long term) {
        byCall.put(callId, submission);
        if (submission.markSent(callId, term) && !submission.isDone()) {
            if (term >= appliedTerm) {
                return true;
            }
            // A later term was already applied, so termApplied would not detect the command's loss.
            submission.markUnsent(callId, "the controller changed");
        }
        byCall.remove(callId);
        return false;
    }

    /**
     * Records that the leader definitely did not accept the command.
     *
     * @return whether the command should be submitted again
     */
    boolean untaken(Submission submission, long callId, String reason) {
        boolean again = submission.markUnsent(callId, reason);
        if (again) {
            byCall.remove(callId);
        }
        return again;
    }

    /** Completes the submission of a command that was applied. Called on the apply thread. */
    void applied(long callId, CommandResult result) {
        Submission submission = byCall.get(callId);
        if (submission != null) {
            submission.complete(result);
        }
    }

    /**
     * Handles an applied entry of {@code term}. Commands that were lost with an earlier leader are
     * routed to the current leader. So are the commands still queued for the earlier leader, which
     * wait for a call that may never get a response. Called on the apply thread.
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
        // Use another thread, because proposing a command may wait for the apply thread.
        Thread.ofVirtual()
                .name("raft-again")
                .start(() -> {
                    closeStaleForwarder(term);
                    lost.forEach(this::route);
                });
    }

    /**
     * Records that a snapshot skipped the entries up to one of {@code term}. Called on the apply
     * thread.
     */
    void skipped(long term) {
        waiting.forEach(submission -> submission.skipped(term));
    }

    /** Waits for the currently pending commands to complete, for at most {@code limitMs}. */
    void awaitNone(long limitMs) throws InterruptedException {
        try {
            CompletableFuture.allOf(
                            waiting.stream()
                                    .map(Submission::result)
                                    .toArray(CompletableFuture<?>[]::new))
                    .get(limitMs, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            // A rejected command is complete too. The caller fails the commands still pending.
        }
    }

    /** Fails all pending commands. */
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

    // ---- routing to the leader

    /** Sends the command to the leader, now or as soon as a leader is known. */
    void route(Submission submission) {
        switch (leaders.find()) {
            case Found.Here here -> propose(submission, here.term());
            case Found.There there -> forward(submission, there);
            case Found.Nobody nobody -> park(submission);
        }
    }

    private synchronized void closeStaleForwarder(long term) {
        if (forwarder != null && forwarder.leadsBefore(term)) {
            forwarder.close();
            forwarder = null;
        }
    }

    /** Queues the command for a retry, unless it is complete or a leader may already have it. */
    void park(Submission submission) {
        if (!submission.isDone() && submission.call().isEmpty()) {
            parked.add(submission);
            retryLater();
        }
    }

    /** Closes the current forwarder. */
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
            leaders.discover();
            retryLater();
            return;
        }
        // Route only the commands parked so far. One that is parked again waits for the next retry.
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

    /**
     * Handles a proposal's outcome. A command that was applied locally is completed by {@link
     * #applied(long, CommandResult)} instead.
     */
    private void settled(Submission submission, long callId, CommandOutcome outcome) {
        switch (outcome) {
            case CommandOutcome.Untaken(String reason) -> {
                if (untaken(submission, callId, reason)) {
                    park(submission);
                }
            }
            case CommandOutcome.Refused(var code, var message) -> submission.fail(code, message);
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
        Forwarder current = forwarder;
        if (current != null && current.isTo(there)) {
            return current;
        }
        if (current != null) {
            current.close();
        }
        Forwarder next = new Forwarder(there, server, leaders, this, client, lines, applied);
        forwarder = next;
        return next;
    }
}
