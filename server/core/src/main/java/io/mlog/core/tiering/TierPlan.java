package io.mlog.core.tiering;

import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.TopicSettings;
import org.jspecify.annotations.Nullable;

/** Decides what the leader of a partition does next in the remote store. */
public final class TierPlan {
    /** A smaller backup is not worth rewriting. */
    private static final long LEAST_REWRITE_BYTES = 1 << 20;

    /**
     * The year 2000. Earlier timestamps are mistakes of producers, and do not count for retention.
     */
    private static final long FIRST_CREDIBLE_MS = 946_684_800_000L;

    /** A producer's clock may be this far ahead before its timestamps count as wrong. */
    private static final long CLOCK_SKEW_MS = 10_000;

    private TierPlan() {}

    /** The next step. */
    public enum Step {
        WAIT,
        /**
         * Deletes the whole remote log through the metadata alone, which works while the store is
         * down.
         */
        DELETE_ALL,
        /** Writes a manifest without the objects that are deleted or beyond retention. */
        EXPIRE,
        /** Uploads the next records, and also does what {@link #EXPIRE} does. */
        UPLOAD,
        /** Uploads the next object of a {@link Rewrite}. Nothing is committed. */
        REWRITE,
        /** Replaces a backup with the complete draft of its {@link Rewrite}. */
        REPLACE
    }

    /**
     * The leader's local log.
     *
     * @param stableEnd the last stable offset; only records below it are uploaded
     * @param cleanedOffset the first offset that no compaction, finished or not, has reached
     * @param waitingBytes an estimate of the bytes after the remote end
     * @param waitingMs how long the oldest record that can be uploaded has waited
     * @param erasureDue whether the backup must now lose the records that compaction has removed
     */
    public record Local(
            long start,
            long stableEnd,
            long cleanedOffset,
            long bytes,
            long waitingBytes,
            long waitingMs,
            boolean erasureDue) {}

    /**
     * The next step.
     *
     * @param rewrite the rewrite in progress, if there is one that can continue
     */
    public static Step next(
            TierPolicy policy,
            RemoteLog remote,
            Local local,
            @Nullable Rewrite rewrite,
            long nowMs) {
        if (rewrite != null) {
            return nextOf(rewrite, policy, remote, local);
        }
        if (isAllExpired(policy, remote, local, nowMs)) {
            return Step.DELETE_ALL;
        }
        return nextInStore(policy, remote, local, nowMs);
    }

    /**
     * The next step while an entry keeps what retention removes. Objects then leave only through a
     * manifest, and no upload is delayed, because local retention waits for it.
     */
    public static Step nextWhileKeeping(
            TierPolicy policy,
            RemoteLog remote,
            Local local,
            @Nullable Rewrite rewrite,
            long nowMs) {
        if (rewrite != null) {
            return nextOf(rewrite, policy, remote, local);
        }
        boolean waits = local.stableEnd() > firstWaiting(remote, local.start());
        return policy.uploads() && waits && local.waitingMs() >= policy.uploadMs()
                ? Step.UPLOAD
                : nextInStore(policy, remote, local, nowMs);
    }

    private static Step nextInStore(TierPolicy policy, RemoteLog remote, Local local, long nowMs) {
        if (policy.uploads() && policy.keptLocally() && needsRewrite(policy, remote, local)) {
            return Step.REWRITE;
        }
        if (hasHole(policy, remote, local) || (policy.uploads() && isDue(policy, remote, local))) {
            return Step.UPLOAD;
        }
        RemoteLog.Oldest oldest = remote.oldest();
        boolean expired =
                oldest.bytes() > 0
                        && isExpired(
                                policy,
                                oldest,
                                remote.start(),
                                remote.bytes() + local.waitingBytes(),
                                nowMs);
        return expired || startsEarlier(policy, remote, local) ? Step.EXPIRE : Step.WAIT;
    }

    /** The next step of replacing a remote log that has lost objects with the local log. */
    public static Step nextOfRepair(RemoteLog remote, Local local, @Nullable Rewrite rewrite) {
        if (local.stableEnd() < Math.max(remote.end(), local.cleanedOffset())
                || local.stableEnd() <= local.start()) {
            return Step.WAIT;
        }
        return rewrite != null && rewrite.isComplete(remote) ? Step.REPLACE : Step.REWRITE;
    }

    private static Step nextOf(Rewrite rewrite, TierPolicy policy, RemoteLog remote, Local local) {
        if (rewrite.isComplete(remote)) {
            return Step.REPLACE;
        }
        return rewrite.givesWay(remote)
                        && !isOutdated(remote, local)
                        && isDue(policy, remote, local)
                ? Step.UPLOAD
                : Step.REWRITE;
    }

    /**
     * Whether the first object of a remote log is deleted or beyond retention.
     *
     * @param totalBytes the remote bytes, that object's included, and the local bytes after them
     */
    public static boolean isExpired(
            TierPolicy policy, RemoteLog.Oldest oldest, long start, long totalBytes, long nowMs) {
        return oldest.end() <= start
                || policy.isOverAge(oldest.ageFromMs(), nowMs)
                || policy.isEnough(totalBytes - oldest.bytes());
    }

    /** The time from which records age. A timestamp in the future does not delay their deletion. */
    public static long ageFromMs(long maxTimestampMs, long uploadedMs) {
        return maxTimestampMs < FIRST_CREDIBLE_MS
                ? uploadedMs
                : Math.min(maxTimestampMs, uploadedMs);
    }

    /**
     * The time from which retention counts at {@code nowMs}. A timestamp that is no longer in the
     * future takes precedence over an earlier upload time, which may come from a slow clock.
     */
    public static long ageFromMs(long maxTimestampMs, long uploadedMs, long nowMs) {
        return maxTimestampMs >= FIRST_CREDIBLE_MS && maxTimestampMs <= nowMs + CLOCK_SKEW_MS
                ? maxTimestampMs
                : ageFromMs(maxTimestampMs, uploadedMs);
    }

    /** Whether all remote records are beyond the retention time. */
    public static boolean isAllOverAge(TierPolicy policy, RemoteLog remote, long nowMs) {
        return policy.isOverAge(
                        ageFromMs(remote.maxTimestampMs(), remote.uploadedMs(), nowMs), nowMs)
                && (remote.oldest().end() <= remote.start()
                        || policy.isOverAge(remote.oldest().ageFromMs(), nowMs));
    }

    /** The first offset that the next upload reads from the local log. */
    public static long firstWaiting(RemoteLog remote, long localStart) {
        return Math.max(remote.end(), localStart);
    }

    /**
     * The size counts only after a hole, where the waiting bytes are the whole local log and no
     * estimate.
     */
    private static boolean isAllExpired(
            TierPolicy policy, RemoteLog remote, Local local, long nowMs) {
        return !remote.isEmpty()
                && (isAllOverAge(policy, remote, nowMs)
                        || (local.start() > remote.end() && policy.isEnough(local.bytes())));
    }

    /**
     * Whether records left the local log before their upload, for example because an operator
     * removed segment files. The next upload covers their offsets with a gap, so the older records
     * survive.
     */
    private static boolean hasHole(TierPolicy policy, RemoteLog remote, Local local) {
        return !policy.keptLocally() && !remote.isEmpty() && local.start() > remote.end();
    }

    /**
     * A backup drops what its log has deleted only when it has everything that replaces those
     * records.
     */
    private static boolean startsEarlier(TierPolicy policy, RemoteLog remote, Local local) {
        return policy.keptLocally()
                && !remote.isEmpty()
                && local.start() > remote.start()
                && (!policy.replacesRecords()
                        || local.stableEnd() <= firstWaiting(remote, local.start()));
    }

    /**
     * A log that was compacted beyond its backup may have lost tombstones that the backup needs.
     */
    private static boolean isOutdated(RemoteLog remote, Local local) {
        return local.cleanedOffset() > firstWaiting(remote, local.start());
    }

    private static boolean needsRewrite(TierPolicy policy, RemoteLog remote, Local local) {
        boolean tooLarge =
                policy.replacesRecords()
                        && remote.bytes() > 2 * local.bytes() + LEAST_REWRITE_BYTES;
        return (isOutdated(remote, local) || tooLarge || local.erasureDue())
                && local.stableEnd() > local.start()
                && local.stableEnd() >= Math.max(remote.end(), local.cleanedOffset());
    }

    private static boolean isDue(TierPolicy policy, RemoteLog remote, Local local) {
        if (local.stableEnd() <= firstWaiting(remote, local.start())) {
            return false;
        }
        // Compaction waits for the upload, which therefore must not outlast max.compaction.lag.ms.
        long dueMs =
                policy.topic().compact()
                        ? Math.min(dueMs(policy), policy.topic().compaction().maxLagMs())
                        : dueMs(policy);
        long dueBytes =
                isDelayed(policy) ? policy.topic().remote().lagBytes() : policy.objectBytes();
        return (dueMs >= 0 && local.waitingMs() >= dueMs)
                || (dueBytes >= 0 && local.waitingBytes() >= dueBytes);
    }

    /**
     * The age at which an upload starts, which leaves time to finish it; -1 if only the size starts
     * one.
     */
    public static long dueMs(TierPolicy policy) {
        return isDelayed(policy) ? policy.topic().remote().lagMs() : policy.uploadMs() / 5 * 4;
    }

    /** Whether the topic postpones its uploads with {@code remote.copy.lag.*}. */
    public static boolean isDelayed(TierPolicy policy) {
        TopicSettings.Remote remote = policy.topic().remote();
        return !policy.keptLocally() && remote.lagMs() != 0 && remote.lagBytes() != 0;
    }
}
