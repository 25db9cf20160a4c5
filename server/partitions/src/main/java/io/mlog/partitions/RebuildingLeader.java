package io.mlog.partitions;

import io.mlog.core.metadata.command.MetadataCommand.RemoteChange;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.replication.LinkView;
import io.mlog.core.replication.PartitionView;
import io.mlog.model.MlogException;
import io.mlog.records.BatchHeader;
import io.mlog.services.runtime.Retry;
import io.mlog.storage.log.PartitionLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.locks.Condition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The role of an elected replica whose log is behind the remote store (R14). It serves nothing, and
 * replaces its log by the end of the remote log, or by all of a backup. It then asks for the next
 * leader epoch, in which it leads. A truncation for a cluster link takes the same steps (R16).
 * Guarded by the partition's lock, which is not held while the log changes.
 */
final class RebuildingLeader implements Role {
    private static final Logger LOG = LoggerFactory.getLogger(Partition.class);
    private static final Retry RETRY = Retry.every(1000);

    private final ReplicaState replica;
    private final PartitionView view;
    private final Condition cutEnded;
    private boolean cutting;
    private volatile String problem = "";

    /** Where the local tail is to be set aside from, after the remote tail; -1 until then. */
    private volatile long localTailOffset = -1;

    /** The backup whose first batches have replaced the log; null until then. */
    private volatile @Nullable RemoteLog downloading;

    /** Ends the work of a role that was replaced. */
    private static final class Replaced extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    RebuildingLeader(ReplicaState replica, PartitionView view) {
        this.replica = replica;
        this.view = view;
        this.cutEnded = replica.newCondition();
    }

    /** Whether an elected replica must take this role before it leads. */
    static boolean isNeeded(ReplicaState replica) {
        return replica.tiered().isBehind(replica.tiered().remote())
                || (replica.link() instanceof LinkView.Truncating wanted
                        && new LinkTruncation(replica, wanted).isDue());
    }

    @Override
    public String toString() {
        return "is " + work() + " to lead after epoch " + leaderEpoch();
    }

    @Override
    public int leaderEpoch() {
        return view.leaderEpoch();
    }

    @Override
    public int partitionEpoch() {
        return view.partitionEpoch();
    }

    @Override
    public boolean isTruncating() {
        return cutting;
    }

    @Override
    public void awaitTruncation() {
        while (cutting) {
            cutEnded.awaitUninterruptibly();
        }
    }

    /** Why the last attempt failed; empty if none did. Any thread. */
    String problem() {
        return problem;
    }

    /** Any thread. */
    void begin() {
        replica.tiered().tier().background().execute(this::attempt);
    }

    private void attempt() {
        RemoteLog remote = replica.tiered().remote();
        // If a later leader has uploaded, the image that ends this role is about to arrive.
        if (!isPresent() || remote.version().leaderEpoch() > leaderEpoch()) {
            return;
        }
        try {
            if (view.link() instanceof LinkView.Truncating wanted
                    && new LinkTruncation(replica, wanted).isDue()) {
                truncate(new LinkTruncation(replica, wanted));
            } else if (replica.tiered().isBehind(replica.tiered().remote())) {
                rebuild(remote);
            }
            problem = "";
            var _ =
                    replica.tiered()
                            .tier()
                            .commit(new RemoteChange.Rebuilt(replica.tiered().id(), leaderEpoch()))
                            .whenComplete((done, failure) -> later());
        } catch (Replaced replaced) {
            LOG.debug("the rebuild of {} ends with its leadership", replica.name());
        } catch (IOException | MlogException failure) {
            failed(failure);
        }
    }

    /** The controller removes the remote log when it grants the next epoch. */
    private void truncate(LinkTruncation truncation) throws IOException {
        if (localTailOffset < 0) {
            localTailOffset = truncation.setAsideRemoteTail();
        }
        // A long copy must not delay a change of the role, after which nothing is truncated here.
        truncation.setAsideLocalTail(localTailOffset);
        localTailOffset = Long.MAX_VALUE;
        change(truncation::truncate);
    }

    /** What happens to the log, for messages. Any thread. */
    String work() {
        return view.link() instanceof LinkView.Truncating wanted
                ? "truncated for link '%s'".formatted(wanted.link())
                : "rebuilt from the remote store";
    }

    private void rebuild(RemoteLog remote) throws IOException {
        TieredLog tiered = replica.tiered();
        PartitionLog log = replica.log();
        long endBefore = log.logEndOffset();
        if (remote.isEmpty()) {
            change(() -> {
                new LostRecords(remote.end(), replica.readableEnd()).setAside(replica);
                log.restartAt(remote.end());
            });
        } else if (tiered.isKeptLocally()) {
            download(remote);
        } else {
            ByteBuffer producers = tiered.tier().producers(tiered.id(), remote);
            LocalOnlyRecords localOnly = LocalOnlyRecords.find(replica, remote);
            change(() -> {
                localOnly.lost().setAside(replica);
                localOnly.saveMissing(replica);
                log.restartAt(remote.end(), remote.lastEpoch(), producers);
            });
        }
        LOG.info(
                "the log of {}, which ended at offset {}, was rebuilt from the remote store and continues at offset {}",
                replica.name(),
                endBefore,
                remote.end());
    }

    /** The local log may have the last intact copy of a record, so the backup is checked first. */
    private void requireIntact(RemoteLog remote) throws IOException {
        PartitionLog log = replica.log();
        long stored =
                replica.tiered()
                        .tier()
                        .storedEnd(replica.tiered(), remote, remote.start(), remote.end());
        if (stored < remote.end()) {
            throw new IOException(
                    "the object with offset " + stored + " is missing from the remote store");
        }
        if (log.logEndOffset() > log.logStartOffset() && !remote.equals(downloading)) {
            replica.tiered().tier().download(replica.tiered().id(), remote, _ -> requirePresent());
        }
    }

    private void download(RemoteLog remote) throws IOException {
        PartitionLog log = replica.log();
        requireIntact(remote);
        // Each new beginning would leave another copy of the downloaded segments on the disk.
        RemoteLog rest =
                remote.equals(downloading) ? remote.startingAt(log.logEndOffset()) : remote;
        replica.tiered()
                .tier()
                .download(
                        replica.tiered().id(),
                        rest,
                        batches -> change(() -> append(remote, batches)));
        change(() -> {
            log.advanceLogStart(remote.start());
            log.flush();
            // The remote store has only committed records.
            replica.locked(() -> replica.highWatermark().raise(log.logEndOffset()));
        });
    }

    /** The first chunk replaces the log. A failed attempt may have appended part of a chunk. */
    private void append(RemoteLog remote, ByteBuffer batches) {
        PartitionLog log = replica.log();
        int at = batches.position();
        if (!remote.equals(downloading)) {
            log.restartAt(BatchHeader.baseOffset(batches, at), /* keep= */ true);
            downloading = remote;
        }
        while (at < batches.limit() && BatchHeader.lastOffset(batches, at) < log.logEndOffset()) {
            at += BatchHeader.sizeBytes(batches, at);
        }
        if (at < batches.limit()) {
            log.appendAsFollower(batches.position(at), replica.nowMs());
        }
    }

    /**
     * Changes the log without the lock. The role stays, and no other thread writes to the log
     * meanwhile.
     */
    private void change(Runnable step) {
        replica.locked(() -> {
            requirePresent();
            cutting = true;
        });
        try {
            step.run();
        } finally {
            replica.locked(() -> {
                cutting = false;
                cutEnded.signalAll();
                replica.highWatermark().truncated(replica.log().logEndOffset());
                replica.highWatermark().raise(replica.log().logStartOffset());
                replica.publishToConsumers(replica.highWatermarkWasPublished());
            });
        }
    }

    private void failed(Exception failure) {
        if (failure instanceof MlogException refusal && replica.log().offlineReason().isPresent()) {
            replica.locked(() -> replica.markOffline(refusal));
            return;
        }
        if (problem.isEmpty()) {
            LOG.warn(
                    "{} cannot be served until its log is {} (will retry): {}",
                    replica.name(),
                    work(),
                    failure.getMessage());
        }
        problem = "the leader's log cannot be %s: %s".formatted(work(), failure.getMessage());
        later();
    }

    private void later() {
        replica.context()
                .timer()
                .after(
                        RETRY.delayMs(1),
                        () -> {
                            if (isPresent()) {
                                begin();
                            }
                        });
    }

    private void requirePresent() {
        if (!isPresent()) {
            throw new Replaced();
        }
    }

    private boolean isPresent() {
        return replica.stopped() == null && replica.role() == this;
    }
}
