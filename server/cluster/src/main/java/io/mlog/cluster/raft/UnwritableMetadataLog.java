package io.mlog.cluster.raft;

import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.quorum.QuorumChange;
import io.mlog.core.metadata.quorum.QuorumLeadership;
import io.mlog.core.metadata.quorum.QuorumListener;
import io.mlog.core.metadata.quorum.QuorumView;
import io.mlog.model.MlogException;
import io.mlog.model.PeerId;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Stands in for a metadata log that could not be written any more: the last image and members, no
 * leader, and the reason for every change. Any thread.
 */
final class UnwritableMetadataLog implements ReopeningMetadataLog.MetadataLogInstance {
    private final PeerId self;
    private final MetadataImage image;
    private final QuorumView view;
    private final MlogException refusal;
    private final long sinceNanos = System.nanoTime();

    UnwritableMetadataLog(ReopeningMetadataLog.MetadataLogInstance before, MlogException refusal) {
        QuorumView last = before.view();
        this.self = before.self();
        this.image = before.image();
        this.view =
                new QuorumView(
                        new QuorumLeadership(last.leadership().term(), Optional.empty(), false),
                        last.commitIndex(),
                        false,
                        last.members());
        this.refusal = refusal;
    }

    @Override
    public CompletableFuture<CommandResult> submit(MetadataCommand command) {
        return CompletableFuture.failedFuture(refusal);
    }

    @Override
    public CompletableFuture<Long> barrier() {
        return CompletableFuture.failedFuture(refusal);
    }

    @Override
    public CompletableFuture<Void> change(QuorumView present, QuorumChange change) {
        return CompletableFuture.failedFuture(refusal);
    }

    @Override
    public CompletableFuture<Void> transferLeadership(PeerId to) {
        return CompletableFuture.failedFuture(refusal);
    }

    @Override
    public MetadataImage image() {
        return image;
    }

    @Override
    public Leadership leadership() {
        return new Leadership(
                Optional.empty(),
                view.leadership().term(),
                view.voters().stream().map(voter -> voter.id().nodeId()).toList());
    }

    @Override
    public PeerId self() {
        return self;
    }

    @Override
    public QuorumLeadership quorumLeadership() {
        return view.leadership();
    }

    @Override
    public QuorumView view() {
        return view;
    }

    /** Nothing changes before another log takes the place of this one. */
    @Override
    public void listen(QuorumListener listener) {
        listener.leadershipChanged(view.leadership());
    }

    /** While nobody else votes, nobody can have decided anything without this node. */
    @Override
    public long silentMs() {
        return view.voters().size() == 1 && view.isVoter(self)
                ? 0
                : TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sinceNanos);
    }

    @Override
    public CompletableFuture<Throwable> unwritable() {
        return CompletableFuture.completedFuture(refusal);
    }

    @Override
    public void close() {
        // Nothing is open.
    }
}
