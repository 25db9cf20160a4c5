package io.mlog.cluster.raft;

import io.mlog.core.metadata.command.CommandResult;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * A command that this node has submitted to the metadata log. It completes once, with the state
 * machine's result or an {@link MlogException}; the first outcome wins. Guarded by its monitor.
 *
 * <table>
 * <caption>States until the submission completes</caption>
 * <tr><td>UNSENT</td><td>The command is in no log. It becomes SENT when it is passed to the leader
 *     of a term.</td></tr>
 * <tr><td>SENT</td><td>The command may be in the log. It becomes UNSENT when the leader reports
 *     that it is not, or when an entry of a later term is applied, because a command that is not
 *     applied by then never will be. It becomes UNKNOWN when a snapshot skips entries.</td></tr>
 * <tr><td>UNKNOWN</td><td>The command may be among the skipped entries. Only the leader's response
 *     can determine the outcome.</td></tr>
 * </table>
 */
final class Submission {
    private enum State {
        UNSENT,
        SENT,
        UNKNOWN
    }

    private final ByteString command;
    private final long deadlineNanos;
    private final CompletableFuture<CommandResult> result = new CompletableFuture<>();
    private State state = State.UNSENT;
    private long callId;
    private long term;
    private String reason = "no controller is known";

    Submission(ByteString command, int timeoutMs) {
        this.command = command;
        deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    }

    ByteString command() {
        return command;
    }

    CompletableFuture<CommandResult> result() {
        return result;
    }

    boolean isDone() {
        return result.isDone();
    }

    /** Time left, at least 1 ms. */
    int remainingMs() {
        long left = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
        return (int) Math.max(1, left);
    }

    /**
     * Records that the command is about to be sent to the leader of a term.
     *
     * @param newCallId a call ID that was never used before
     * @return false if the command was already sent, or the submission is complete
     */
    synchronized boolean markSent(long newCallId, long leaderTerm) {
        if (state != State.UNSENT || isDone()) {
            return false;
        }
        state = State.SENT;
        callId = newCallId;
        term = leaderTerm;
        return true;
    }

    /**
     * Records that the leader definitely did not accept the call {@code sentCallId}.
     *
     * @return whether the command must be sent to another leader
     */
    synchronized boolean markUnsent(long sentCallId, String why) {
        if (state == State.UNSENT || callId != sentCallId || isDone()) {
            return false;
        }
        state = State.UNSENT;
        reason = why;
        return true;
    }

    /**
     * Records that an entry of a later term was applied.
     *
     * @return the ID of the call that was lost with its leader, if the command must be sent again
     */
    synchronized OptionalLong lost(long laterTerm) {
        if (state != State.SENT || term >= laterTerm || isDone()) {
            return OptionalLong.empty();
        }
        state = State.UNSENT;
        reason = "the controller was lost";
        return OptionalLong.of(callId);
    }

    /** Records that a snapshot skipped entries of terms up to {@code skippedTerm}. */
    synchronized void skipped(long skippedTerm) {
        if (state == State.SENT && term <= skippedTerm) {
            state = State.UNKNOWN;
        }
    }

    /** The ID of the current call; empty if no leader has the command. */
    synchronized OptionalLong call() {
        return state == State.UNSENT ? OptionalLong.empty() : OptionalLong.of(callId);
    }

    void complete(CommandResult response) {
        result.complete(response);
    }

    void fail(ErrorCode code, String message) {
        result.completeExceptionally(new MlogException(code, message));
    }

    /** Fails the submission because its timeout has expired. */
    void expire(int timeoutMs) {
        boolean unsent;
        String why;
        synchronized (this) {
            unsent = state == State.UNSENT;
            why = reason;
        }
        if (unsent) {
            fail(
                    ErrorCode.NOT_CONTROLLER,
                    "no controller accepted the change within %d ms: %s".formatted(timeoutMs, why));
        } else {
            fail(
                    ErrorCode.REQUEST_TIMED_OUT,
                    "the metadata change was not confirmed within %d ms; it may still be applied"
                            .formatted(timeoutMs));
        }
    }
}
