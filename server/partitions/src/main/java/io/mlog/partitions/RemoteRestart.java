package io.mlog.partitions;

import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.storage.log.PartitionLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides where a follower of a tiered partition restarts its log (R14). A follower never restarts
 * at the leader's local start while earlier records are retained, because it would lack the state
 * of their producers. It restarts at the remote end, with the state from the manifest.
 */
final class RemoteRestart {
    private static final Logger LOG = LoggerFactory.getLogger(Partition.class);

    private final ReplicaState replica;
    private final int leaderEpoch;
    private volatile String problem = "";

    RemoteRestart(ReplicaState replica, int leaderEpoch) {
        this.replica = replica;
        this.leaderEpoch = leaderEpoch;
    }

    /** Why the last attempt failed; empty once the follower copies records. Any thread. */
    String problem() {
        return problem;
    }

    void copying() {
        problem = "";
    }

    /**
     * Whether this response calls for {@link #plan}. If the store fails, an empty replica copies
     * from a leader that still has the records. The partition's lock is held.
     */
    boolean isNeeded(ReplicaData data) {
        TieredLog tiered = replica.tiered();
        PartitionLog log = replica.log();
        boolean empty = log.logStartOffset() == log.logEndOffset();
        if (data.error() == ErrorCode.OFFSET_OUT_OF_RANGE) {
            // An empty log that is at the leader's start only has to forget its leader epoch.
            return tiered.isInUse()
                    && !tiered.isKeptLocally()
                    && data.logStartOffset() > tiered.remote().start()
                    && !(empty && log.logEndOffset() == data.logStartOffset());
        }
        return empty
                && data.error() == ErrorCode.NONE
                && problem.isEmpty()
                && !tiered.policy().isDisabled()
                && log.logEndOffset() < tiered.remote().end()
                && tiered.isReadable(tiered.remote());
    }

    /**
     * Finds the restart in the background. Called without the lock, while the follower fetches
     * nothing.
     *
     * @param done receives nothing if the follower must try again later; it may block
     */
    void plan(ReplicaData data, Consumer<Optional<FollowerTruncation>> done) {
        RemoteTier tier = replica.tiered().tier();
        long leaderStart = data.error() == ErrorCode.NONE ? 0 : data.logStartOffset();
        if (leaderStart <= replica.tiered().remote().end()) {
            tier.background().execute(() -> done.accept(restart(leaderStart)));
            return;
        }
        // Either retention has deleted the records in between, or they were uploaded and this
        // broker's metadata is older than the leader's.
        var _ =
                tier.catchUp()
                        .whenComplete((caughtUp, failure) ->
                                tier.background()
                                        .execute(() ->
                                                done.accept(
                                                        failure == null
                                                                ? restart(leaderStart)
                                                                : failed(
                                                                        MlogException.causeOf(
                                                                                failure)))));
    }

    /** Blocks on the store. */
    private Optional<FollowerTruncation> restart(long leaderStart) {
        TieredLog tiered = replica.tiered();
        RemoteLog remote = tiered.remote();
        long highWatermark = replica.readableEnd();
        if (remote.version().leaderEpoch() > leaderEpoch) {
            return Optional.empty(); // The image that ends this role is about to arrive.
        }
        if (remote.isEmpty() || leaderStart > remote.end()) {
            long start = Math.max(leaderStart, remote.start());
            LOG.info(
                    "resetting the log of {} to offset {}, the leader's log start offset",
                    replica.name(),
                    start);
            return Optional.of(FollowerTruncation.anew(start, highWatermark));
        }
        try {
            ByteBuffer producers = tiered.tier().producers(tiered.id(), remote);
            requireSkippedRecords(remote, leaderStart);
            LocalOnlyRecords localOnly = LocalOnlyRecords.find(replica, remote);
            LOG.info(
                    "resetting the log of {} to offset {}, the end of its remote log",
                    replica.name(),
                    remote.end());
            return Optional.of(FollowerTruncation.after(remote, producers, localOnly));
        } catch (IOException | MlogException failure) {
            return failed(failure);
        }
    }

    /** A new replica may replace the last one that has these records on its disk. */
    private void requireSkippedRecords(RemoteLog remote, long leaderStart) throws IOException {
        TieredLog tiered = replica.tiered();
        if (replica.log().logStartOffset() == replica.log().logEndOffset()) {
            long from = Math.max(leaderStart, replica.log().logEndOffset());
            long stored = tiered.tier().storedEnd(tiered, remote, from, remote.end());
            if (stored < remote.end()) {
                throw new IOException("the remote store lacks offset " + stored);
            }
        }
    }

    private Optional<FollowerTruncation> failed(Throwable failure) {
        if (problem.isEmpty()) {
            LOG.warn(
                    "the replica of {} cannot start after the remote log: {}",
                    replica.name(),
                    failure.getMessage());
        }
        problem = "the replica cannot start after the remote log: " + failure.getMessage();
        return Optional.empty();
    }
}
