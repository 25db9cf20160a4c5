package io.mlog.cluster.raft;

import io.mlog.cluster.raft.rpc.CommandOutcome;
import io.mlog.core.metadata.codec.ResultCodec;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.model.ErrorCode;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * A command that this node, as the Raft leader, is to append to the log. It completes once, with
 * the first outcome. Thread-safe.
 *
 * <p>The command is appended only in {@code term}. The meaning of a failure depends on whether it
 * was appended, because a later leader may commit a command that reached the log.
 */
final class Proposal {
    /** The outcome of a proposal. */
    sealed interface Settled {
        /** The command was applied on this node. */
        record Applied(long index, CommandResult result) implements Settled {}

        /** The command was not applied on this node, or not yet. */
        record Otherwise(CommandOutcome outcome) implements Settled {}
    }

    private final long term;
    private final CompletableFuture<Settled> settled = new CompletableFuture<>();
    private volatile boolean appended;

    Proposal(long term) {
        this.term = term;
    }

    /**
     * Returns a completed proposal for a duplicate command. The first proposal decides the
     * command's outcome.
     */
    static Proposal duplicate() {
        Proposal duplicate = new Proposal(0);
        duplicate.settled.complete(
                new Settled.Otherwise(
                        new CommandOutcome.Unknown("the command was already received")));
        return duplicate;
    }

    CompletableFuture<Settled> settled() {
        return settled;
    }

    /**
     * Called just before the command is appended in {@code currentTerm}.
     *
     * @return whether the command may be appended
     */
    boolean append(long currentTerm) {
        appended = currentTerm == term;
        return appended;
    }

    /** Whether the command has reached the log, and so may be committed despite a later failure. */
    boolean isAppended() {
        return appended;
    }

    void applied(long index, CommandResult result) {
        settled.complete(new Settled.Applied(index, result));
    }

    /** Completes the proposal with a transient failure. */
    void failed(String reason) {
        settled.complete(
                new Settled.Otherwise(
                        appended
                                ? new CommandOutcome.Unknown(reason)
                                : new CommandOutcome.Untaken(reason)));
    }

    /** Completes the proposal with an error that is returned to the caller without a retry. */
    void rejected(ErrorCode code, String message) {
        settled.complete(new Settled.Otherwise(new CommandOutcome.Refused(code, message)));
    }

    /** Converts the outcome for the response to the node that forwarded the command. */
    static CommandOutcome toOutcome(Settled settled) {
        return switch (settled) {
            case Settled.Applied(long index, CommandResult result) ->
                    new CommandOutcome.Applied(
                            index, UnsafeByteOperations.unsafeWrap(ResultCodec.encode(result)));
            case Settled.Otherwise(CommandOutcome outcome) -> outcome;
        };
    }
}
