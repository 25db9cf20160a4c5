package io.mlog.tiering.write;

import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.tiering.Rewrite;
import io.mlog.core.tiering.TierPlan;
import io.mlog.core.tiering.TierPolicy;
import io.mlog.partitions.Partition;
import io.mlog.partitions.TieredLog;
import io.mlog.storage.log.PartitionLog;
import org.jspecify.annotations.Nullable;

/**
 * The uploads of one partition during one leader epoch of this broker. Owned by the uploader's
 * thread.
 */
final class Tenure {
    /**
     * Uploads count as late only after this much more than their limit, which a short limit needs.
     */
    private static final long SLACK_MS = 5000;

    /**
     * After this many failures in a row, a rewrite no longer pauses the compaction of a topic
     * without tiering.
     */
    private static final int MAX_REWRITE_ATTEMPTS = 8;

    final Partition partition;
    final int leaderEpoch;
    final BackupErasure erasure = new BackupErasure();
    private boolean looked;
    private boolean waiting;
    private long waitingSinceMs;

    /** How long records may have waited under an earlier leader. */
    private long inheritedMs;

    private long notBeforeMs;
    private long startedMs = Long.MIN_VALUE;
    private int attempts;
    private boolean busy;
    private String problem = "";
    private @Nullable Rewrite rewrite;

    /** The remote end when the oldest object was first seen to be dated in the future. */
    private long aheadEnd;

    private long aheadSinceMs;

    Tenure(Partition partition, int leaderEpoch, long nowMs) {
        this.partition = partition;
        this.leaderEpoch = leaderEpoch;
        this.notBeforeMs = nowMs;
    }

    boolean isPresent() {
        return partition.writer().leaderEpoch() == leaderEpoch;
    }

    /**
     * Reads the local log, whose start is read first: the end must include what replaced deleted
     * records.
     */
    TierPlan.Local look(TierPolicy policy, RemoteLog remote, long limit, long nowMs, long wallMs) {
        PartitionLog log = partition.log();
        long start = log.logStartOffset();
        long stableEnd = Math.min(partition.lastStableOffset(), Math.max(start, limit));
        long first = TierPlan.firstWaiting(remote, start);
        boolean waits = policy.uploads() && stableEnd > first;
        if (waits && !waiting) {
            waitingSinceMs = nowMs;
            inheritedMs =
                    !looked && leaderEpoch > 0 ? Math.max(0, wallMs - remote.uploadedMs()) : 0;
        }
        waiting = waits;
        looked |= stableEnd >= log.logEndOffset() || waits;
        long waitingMs = waitingMs(nowMs);
        long dueMs = TierPlan.dueMs(policy);
        boolean overdue = dueMs >= 0 && waitingMs > dueMs + policy.uploadMs() / 5 + SLACK_MS;
        partition
                .tiered()
                .report(
                        waitingMs == 0 && problem.isEmpty()
                                ? TieredLog.Uploads.IDLE
                                : new TieredLog.Uploads(waitingMs, overdue, problem));
        long uncommitted = log.estimateBytesFrom(stableEnd);
        return new TierPlan.Local(
                start,
                stableEnd,
                erasure.compactedEnd(partition.tiered()),
                log.sizeBytes(),
                Math.max(0, log.estimateBytesFrom(first) - uncommitted),
                waits ? waitingMs + inheritedMs : 0,
                !remote.isEmpty() && erasure.isDue(policy, log, nowMs));
    }

    /**
     * The offset below which records have outlived the retention time on the monotonic clock, or 0.
     * This expires records that a fast clock has dated in the future, as on the local disk.
     */
    long outlivedEnd(TierPolicy policy, RemoteLog remote, long nowMs, long wallMs) {
        if (remote.isEmpty() || remote.oldest().ageFromMs() <= wallMs) {
            aheadEnd = 0;
        } else if (aheadEnd <= remote.start()) {
            aheadEnd = remote.end();
            aheadSinceMs = nowMs;
        }
        return policy.isOverAge(aheadSinceMs, nowMs) ? aheadEnd : 0;
    }

    boolean hasWaitingRecords() {
        return waiting;
    }

    long waitingMs(long nowMs) {
        return waiting ? nowMs - waitingSinceMs : 0;
    }

    /** The rewrite in progress. One that cannot continue is abandoned. */
    @Nullable Rewrite rewrite(TierPolicy policy, RemoteLog remote, TierPlan.Local local) {
        rewriting(
                rewrite != null
                                && rewrite.canContinue(policy, remote, local.start())
                                && local.cleanedOffset() <= rewrite.leastEnd()
                        ? rewrite
                        : null);
        return rewrite;
    }

    /** Ignored if the rewrite was abandoned during the upload, because compaction may have run. */
    void rewrote(Upload.Task task, RemoteLog draft) {
        if (rewrite != null) {
            rewriting(rewrite.advanced(draft, task.remote()));
        }
    }

    /** Compaction pauses from the first step of a rewrite until this is called with null. */
    void rewriting(@Nullable Rewrite progress) {
        if (rewrite == null && progress != null) {
            erasure.rewriteBegan(partition.log());
        }
        rewrite = progress;
        partition.tiered().rewriting(leaderEpoch, progress != null);
    }

    /** After a plan without a step: whether only a change or an expiry can make a step due. */
    boolean rests(long nowMs) {
        TierPolicy policy = partition.tiered().policy();
        return mayStart(nowMs)
                && !waiting
                && !hasProblem()
                && rewrite == null
                && !policy.replacesRecords()
                && (!policy.isDisabled() || partition.tiered().remote().isEmpty());
    }

    boolean hasProblem() {
        return !problem.isEmpty();
    }

    boolean mayStart(long nowMs) {
        return !busy && nowMs >= notBeforeMs;
    }

    void started(long nowMs) {
        busy = true;
        startedMs = nowMs;
    }

    /** When its last step began; the lowest value before the first one. */
    long startedMs() {
        return startedMs;
    }

    /** Everything that waited at {@code lookedMs} is uploaded. */
    void uploadedAll(long lookedMs) {
        waitingSinceMs = lookedMs;
        inheritedMs = 0;
    }

    /** Returns whether a problem has ended. */
    boolean succeeded() {
        boolean recovered = !problem.isEmpty();
        busy = false;
        attempts = 0;
        problem = "";
        return recovered;
    }

    /** The attempt had no result. {@code why} is empty if nothing failed. */
    void retry(String why, UploadPace pace, long nowMs) {
        busy = false;
        problem = why;
        notBeforeMs = nowMs + pace.retryMs(++attempts);
        if (attempts >= MAX_REWRITE_ATTEMPTS
                && partition.tiered().policy().topic().remote().backupOnly()) {
            rewriting(null);
        }
    }

    /** Nothing is left to do, so an earlier failure no longer matters. */
    void idle() {
        problem = "";
    }
}
