package io.mlog.broker;

import io.mlog.broker.disk.StorageLostException;
import io.mlog.core.metadata.quorum.QuorumLeadership;
import io.mlog.core.metadata.quorum.QuorumListener;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Ends the broker when its metadata log cannot be written any more for another reason than a full
 * disk: otherwise it would answer clients with outdated metadata for ever. Whenever this node knows
 * no leader, this class checks whether the log is the reason. Called on the quorum's thread; does
 * not block.
 *
 * @param catchUp {@link io.mlog.core.metadata.command.MetadataLog#barrier} of the log
 * @param directory directory of the log, for the message
 * @param fatal called with a {@link StorageLostException}
 */
record MetadataLoss(
        Supplier<CompletableFuture<Long>> catchUp, Path directory, Consumer<Throwable> fatal)
        implements QuorumListener {
    @Override
    public void leadershipChanged(QuorumLeadership leadership) {
        if (leadership.leader().isEmpty()) {
            catchUp.get().whenComplete((_, failure) -> judge(failure));
        }
    }

    private void judge(@Nullable Throwable failure) {
        Throwable cause = failure == null ? null : MlogException.causeOf(failure);
        if (cause instanceof MlogException refusal && refusal.code() == ErrorCode.STORAGE_ERROR) {
            fatal.accept(
                    new StorageLostException(
                            "this broker can no longer use its metadata log in %s, and is exiting so that other brokers can take over: %s"
                                    .formatted(directory.toAbsolutePath(), refusal.reason()),
                            refusal));
        }
    }
}
