package io.mlog.cluster.raft;

import io.mlog.cluster.raft.LeaderLocator.Found;
import io.mlog.cluster.raft.rpc.CommandOutcome;
import io.mlog.cluster.raft.rpc.ForwardedCommands;
import io.mlog.cluster.raft.rpc.ForwardedCommands.Command;
import io.mlog.cluster.raft.rpc.NotSentException;
import io.mlog.cluster.raft.rpc.PeerLines;
import io.mlog.cluster.raft.rpc.QuorumClient;
import io.mlog.cluster.raft.rpc.QuorumReply;
import io.mlog.core.metadata.codec.ResultCodec;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.image.MetadataFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards commands to one leader in one term, in order. Commands that arrive while a batch is in
 * flight are sent in the next batch. A virtual thread runs while there is something to send. The
 * queue is guarded by this object's monitor, and bounded by the limit on pending commands.
 */
final class Forwarder {
    private static final Logger LOG = LoggerFactory.getLogger(Forwarder.class);

    /** How often a batch is resent after its connection failed. */
    private static final int MAX_RESENDS = 5;

    /** {@code Retry} is not used, because this module cannot depend on services. */
    private static final int RESEND_BACKOFF_MS = 20;

    private final Found.There leader;
    private final RatisServer server;
    private final LeaderLocator leaders;
    private final CommandSubmitter submitter;
    private final QuorumClient client;
    private final PeerLines lines;
    private final AppliedIndex applied;
    private final Deque<Submission> queue = new ArrayDeque<>();
    private boolean sending;
    private boolean closed;

    private record Sent(Submission submission, long callId) {}

    Forwarder(
            Found.There leader,
            RatisServer server,
            LeaderLocator leaders,
            CommandSubmitter submitter,
            QuorumClient client,
            PeerLines lines,
            AppliedIndex applied) {
        this.leader = leader;
        this.server = server;
        this.leaders = leaders;
        this.submitter = submitter;
        this.client = client;
        this.lines = lines;
        this.applied = applied;
    }

    boolean isTo(Found.There there) {
        return leader.equals(there);
    }

    boolean leadsBefore(long term) {
        return leader.term() < term;
    }

    /**
     * Queues a command for the leader.
     *
     * @return false if this forwarder is closed
     */
    synchronized boolean add(Submission submission) {
        if (closed) {
            return false;
        }
        queue.add(submission);
        if (!sending) {
            sending = true;
            Thread.ofVirtual().name("raft-forward").start(this::sendAll);
        }
        return true;
    }

    /**
     * Closes this forwarder after a leader change. Unsent commands return to the submitter, and the
     * forwarder stops waiting for responses.
     */
    void close() {
        List<Submission> unsent;
        synchronized (this) {
            closed = true;
            unsent = List.copyOf(queue);
            queue.clear();
        }
        lines.dropCommands(leader.peer());
        unsent.forEach(submitter::park);
    }

    private void sendAll() {
        for (List<Sent> batch = nextBatch(); !batch.isEmpty(); batch = nextBatch()) {
            send(batch);
        }
    }

    /** Returns the next batch, which is empty if nothing is queued. */
    private List<Sent> nextBatch() {
        List<Sent> batch = new ArrayList<>();
        int bytes = 0;
        while (batch.size() < ForwardedCommands.MOST && bytes < ForwardedCommands.ENOUGH_BYTES) {
            Submission next;
            synchronized (this) {
                next = queue.poll();
                if (next == null) {
                    sending = !batch.isEmpty();
                    return batch;
                }
            }
            long callId = server.nextCallId();
            if (submitter.take(next, callId, leader.term())) {
                batch.add(new Sent(next, callId));
                bytes += next.command().size();
            } else {
                submitter.park(next);
            }
        }
        return batch;
    }

    private void send(List<Sent> batch) {
        int timeoutMs = 1;
        List<Command> commands = new ArrayList<>(batch.size());
        for (Sent sent : batch) {
            commands.add(new Command(sent.callId(), sent.submission().command()));
            timeoutMs = Math.max(timeoutMs, sent.submission().remainingMs());
        }
        ForwardedCommands forwarded =
                new ForwardedCommands(server.clientUuid(), leader.term(), timeoutMs, commands);
        try {
            replied(batch, client.submit(leader.peer(), forwarded));
        } catch (NotSentException e) {
            leaders.forget(leader);
            returnToSubmitter(
                    batch, "%s cannot be reached: %s".formatted(leader.peer(), e.getMessage()));
        } catch (IOException e) {
            LOG.debug("no response to the commands forwarded to {}", leader.peer(), e);
            // A node that is not a member yet learns of a new leader only by querying again.
            leaders.forget(leader);
            resend(batch, forwarded);
        }
    }

    /**
     * Resends a batch that got no response. The leader may have the commands, or they were lost on
     * a connection that had long been broken. If the leader stays unreachable, the log decides the
     * outcome: either the commands are applied, or an entry of a later term is.
     */
    private void resend(List<Sent> batch, ForwardedCommands forwarded) {
        for (int i = 0; i < MAX_RESENDS && !isClosed() && !areDone(batch); i++) {
            try {
                TimeUnit.MILLISECONDS.sleep(i == 0 ? 0 : RESEND_BACKOFF_MS);
                if (client.submitAgain(leader.peer(), forwarded)
                        instanceof QuorumReply.Outcomes outcomes) {
                    replied(batch, outcomes);
                }
                return;
            } catch (IOException e) {
                LOG.debug("no response to the commands resent to {}", leader.peer(), e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    private static boolean areDone(List<Sent> batch) {
        return batch.stream().allMatch(sent -> sent.submission().isDone());
    }

    private void replied(List<Sent> batch, QuorumReply reply) {
        switch (reply) {
            case QuorumReply.Outcomes(var outcomes) when outcomes.size() == batch.size() -> {
                for (int i = 0; i < batch.size(); i++) {
                    settled(batch.get(i), outcomes.get(i));
                }
            }
            case QuorumReply.Leads leads -> {
                leaders.forget(leader);
                leaders.learn(leads);
                returnToSubmitter(batch, leader.peer() + " is not the controller");
            }
            case QuorumReply.TryLater(String reason) -> returnToSubmitter(batch, reason);
            case QuorumReply.Outcomes others ->
                    LOG.warn(
                            "the response from {} has the wrong number of results: expected {}, found {}",
                            leader.peer(),
                            batch.size(),
                            others.outcomes().size());
            case QuorumReply.Committed _, QuorumReply.Known _ ->
                    LOG.warn(
                            "the response from {} to forwarded commands has the unexpected type {}",
                            leader.peer(),
                            reply.getClass().getSimpleName());
        }
    }

    private void returnToSubmitter(List<Sent> batch, String reason) {
        for (Sent sent : batch) {
            returnToSubmitter(sent, reason);
        }
    }

    private void returnToSubmitter(Sent sent, String reason) {
        if (submitter.untaken(sent.submission(), sent.callId(), reason)) {
            submitter.park(sent.submission());
        }
    }

    private void settled(Sent sent, CommandOutcome outcome) {
        switch (outcome) {
            case CommandOutcome.Applied(long index, var result) ->
                    completeOnceApplied(sent.submission(), index, result.asReadOnlyByteBuffer());
            case CommandOutcome.Untaken(String reason) -> returnToSubmitter(sent, reason);
            case CommandOutcome.Refused(var code, String message) ->
                    sent.submission().fail(code, message);
            case CommandOutcome.Unknown unknown -> {}
        }
    }

    /**
     * Completes the submission once this node has applied {@code index}. Usually the node has
     * already applied the command, and so completed the submission.
     */
    private void completeOnceApplied(Submission submission, long index, ByteBuffer bytes) {
        if (submission.isDone()) {
            return;
        }
        CommandResult result;
        try {
            result = ResultCodec.decode(bytes);
        } catch (MetadataFormatException e) {
            LOG.warn("{} returned an unreadable result: {}", leader.peer(), e.getMessage());
            return;
        }
        CompletableFuture<Long> reached = applied.reached(index);
        reached.thenAccept(any -> submission.complete(result));
        submission.result().whenComplete((done, failure) -> reached.cancel(false));
    }
}
