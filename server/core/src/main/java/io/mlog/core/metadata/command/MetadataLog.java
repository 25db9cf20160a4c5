package io.mlog.core.metadata.command;

import io.mlog.core.metadata.image.MetadataImage;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The replicated log of commands with the machine that applies them. Every node applies the
 * commands in the same order, and passes each new image, on its apply thread, to the listener given
 * to the adapter. Methods may be called from any thread and do not block, except {@link #close}.
 */
public interface MetadataLog extends AutoCloseable {
    /**
     * Proposes a command, on any node: a node that does not lead forwards it to the leader. The
     * future completes with the machine's answer, once the command is durable on a majority and
     * applied on this node, so that {@link #image} shows it; a refusal is a {@link
     * CommandResult.Refused}.
     *
     * <p>A command is applied at most once. It is proposed again, before its timeout, only when the
     * leader certainly did not accept it, or when it was certainly lost with that leader.
     *
     * <p>The future fails with {@link io.mlog.model.MlogException}: NOT_CONTROLLER when no leader
     * was found in time, and NOT_READY, INVALID_REQUEST, STORAGE_ERROR or DISK_FULL when too many
     * commands wait, the log is closed, the command is too large or the log cannot be written; the
     * command was not applied then. REQUEST_TIMED_OUT means that the outcome is unknown: the
     * command may have been applied or may still be. Commands that compare before they set, or that
     * may be repeated, can be sent again; for others read the image first.
     *
     * <p>The future completes on a thread of the log: do not block there.
     */
    CompletableFuture<CommandResult> submit(MetadataCommand command);

    /**
     * Catches up: completes once this node has applied everything that was committed anywhere
     * before the call, with {@link #appliedIndex} as it was then. The leader confirms with a
     * majority that it still leads, so that no caller gets an outdated state.
     *
     * <p>Fails with {@link io.mlog.model.MlogException}: NOT_CONTROLLER when no leader was found in
     * time, REQUEST_TIMED_OUT when the leader or this node was too slow, NOT_READY when too many
     * wait or the log is closed, STORAGE_ERROR or DISK_FULL while the log cannot be written. The
     * future completes on a thread of the log: do not block there.
     */
    CompletableFuture<Long> barrier();

    /** The metadata as this node has applied it. */
    MetadataImage image();

    /** Index of the last command that this node has applied. */
    default long appliedIndex() {
        return image().appliedIndex();
    }

    /** Whether this node is applying a command that {@link #image} does not show yet. */
    default boolean isApplying() {
        return false;
    }

    /**
     * Sets the check that this node runs, while it is the controller, before it appends a command.
     * A rejected command is not applied; its submission fails or is refused.
     */
    default void admitBy(CommandAdmission admission) {}

    /** The check that was set. */
    default CommandAdmission admission() {
        return CommandAdmission.ALL;
    }

    /** The leader and the voters, as far as this node knows. */
    Leadership leadership();

    /** Stops taking part, within a few seconds. Idempotent; blocks. */
    @Override
    void close();

    /**
     * A view of the quorum.
     *
     * @param leaderNodeId empty while none is known
     * @param term number of the present Raft leadership
     * @param voters node ids, without nodes whose promotion is unfinished
     */
    record Leadership(Optional<String> leaderNodeId, long term, List<String> voters) {
        public Leadership {
            voters = List.copyOf(voters);
        }
    }
}
