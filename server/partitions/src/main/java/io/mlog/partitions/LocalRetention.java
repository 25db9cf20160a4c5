package io.mlog.partitions;

import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.TopicSettings;
import io.mlog.model.MlogException;
import io.mlog.storage.log.RetentionLimits;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies {@code local.retention.*} to one replica. A segment is dropped only directly after this
 * broker has read its records back from the remote store, because the metadata does not prove that
 * they are there. At most one check runs at a time, in the background and without the partition's
 * lock.
 */
final class LocalRetention {
    private static final Logger LOG = LoggerFactory.getLogger(Partition.class);

    /** {@code Retry} is not used, because this is a rate limit on the checks after a failure. */
    private static final long RETRY_MS = 1000;

    /** A check may also fail because an upload has just replaced the manifest. */
    private static final long REPORT_MS = 5000;

    /**
     * A large backlog is read back in steps, so that the disk gets space early and others get a
     * turn.
     */
    private static final long STEP_BYTES = 256 << 20;

    private final ReplicaState replica;
    private final PartitionMaintenance maintenance;
    private final AtomicBoolean checking = new AtomicBoolean();
    private volatile long expiredEnd;
    private volatile long notBeforeMs = Long.MIN_VALUE;
    private volatile @Nullable Failure failure;

    private record Failure(long sinceMs, long atMs, String problem) {}

    LocalRetention(ReplicaState replica, PartitionMaintenance maintenance) {
        this.replica = replica;
        this.maintenance = maintenance;
    }

    /**
     * Finds the expired segments for {@link #checkStore}. The partition's lock is held.
     *
     * @return how many segments were dropped because their records are deleted
     */
    int apply(long deletionMs) {
        if (replica.leads()) {
            replica.log()
                    .advanceLogStart(
                            Math.min(
                                    replica.tiered().remote().start(),
                                    replica.highWatermark().value()));
        }
        if (!applies()) {
            expiredEnd = 0;
            return 0;
        }
        int dropped = replica.log().deleteExpired(limits(0), deletionMs, uptimeMs());
        expiredEnd = replica.log().expiredEnd(limits(Long.MAX_VALUE), deletionMs, uptimeMs());
        return dropped;
    }

    /** Starts to look for the expired segments' records in the store. Called without the lock. */
    void checkStore() {
        if (expiredEnd <= replica.log().logStartOffset()) {
            failure = null;
        } else if (uptimeMs() >= notBeforeMs && checking.compareAndSet(false, true)) {
            replica.tiered().tier().background().execute(this::check);
        }
    }

    /** Why expired segments have been kept for some time. Any thread. */
    Optional<String> problem() {
        return Optional.ofNullable(failure)
                .filter(last -> last.atMs - last.sinceMs >= REPORT_MS)
                .map(Failure::problem);
    }

    private void check() {
        TieredLog tiered = replica.tiered();
        long wanted = Math.min(expiredEnd, replica.log().endOfFirstSegments(STEP_BYTES));
        long startBefore = replica.log().logStartOffset();
        try {
            RemoteLog remote = tiered.remote();
            long from = Math.max(replica.log().logStartOffset(), remote.start());
            long present = tiered.tier().verifiedEnd(tiered, remote, from, wanted);
            // After an unclean election, the store may have other records at these offsets.
            long stored =
                    Math.min(present, LocalOnlyRecords.divergence(replica, remote, from, present));
            dropBelow(stored);
            if (stored < wanted) {
                failed("the remote store lacks offset " + stored);
            } else {
                failure = null;
            }
        } catch (IOException | MlogException thrown) {
            failed(String.valueOf(thrown.getMessage()));
        } finally {
            checking.set(false);
        }
        if (wanted < expiredEnd && replica.log().logStartOffset() > startBefore) {
            checkStore();
        }
    }

    private void dropBelow(long storedEnd) {
        int[] dropped = {0};
        replica.locked(() -> {
            if (maintenance.mayChangeLog() && applies()) {
                dropped[0] =
                        replica.log()
                                .deleteExpired(
                                        limits(storedEnd), maintenance.deletionMs(), uptimeMs());
                if (!replica.leads()) {
                    // The leader learns only a durable start, and needs it if objects are lost.
                    replica.saveLogStartSoon();
                }
            }
        });
        if (dropped[0] > 0) {
            maintenance.free(dropped[0]);
        }
    }

    private void failed(String problem) {
        Failure earlier = failure;
        if (earlier == null && replica.stopped() == null && applies()) {
            LOG.warn(
                    "{} keeps its segments beyond local retention (will retry): {}",
                    replica.name(),
                    problem);
        }
        failure = new Failure(earlier == null ? uptimeMs() : earlier.sinceMs, uptimeMs(), problem);
        notBeforeMs = uptimeMs() + RETRY_MS;
    }

    /** A rewrite of the remote log needs the whole local log. */
    private boolean applies() {
        TieredLog tiered = replica.tiered();
        return tiered.isReadable(tiered.remote())
                && replica.settings().topic().remote().enabled()
                && !tiered.needsRewrite();
    }

    private RetentionLimits limits(long storedEnd) {
        TopicSettings.Remote configs = replica.settings().topic().remote();
        RemoteLog remote = replica.tiered().remote();
        return new RetentionLimits(
                configs.localRetentionMs(),
                configs.localRetentionBytes(),
                Math.min(replica.highWatermark().value(), remote.end()),
                Math.min(storedEnd, replica.log().producerBase().offset()),
                true);
    }

    private long uptimeMs() {
        return replica.context().timer().nowMs();
    }
}
