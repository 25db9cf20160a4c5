package io.mlog.partitions;

import io.mlog.core.metadata.command.MetadataCommand.RemoteChange;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.TopicSettings;
import io.mlog.core.tiering.Coverage;
import io.mlog.core.tiering.TierPlan;
import io.mlog.core.tiering.TierPolicy;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import io.mlog.services.records.OffsetFound;
import io.mlog.services.records.PartitionStatus;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.log.StableReader;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A replica's local log together with the partition's remote log. The local log's start offset is
 * only the start of what this disk has; clients see {@link #startOffset}. Any thread; takes no lock
 * unless a method says so.
 */
public final class TieredLog {
    /** How long a failed read is reported if no consumer repeats it. */
    private static final long FAILED_READ_MS = 60_000;

    /** Group state that waits for its upload grows by this many segments before it is cleaned. */
    private static final int MOST_WAITING_SEGMENTS = 8;

    /** The compaction of a topic without tiering waits this long for its backup. */
    private static final long MAX_COMPACTION_WAIT_MS = 60_000;

    private final ReplicaState replica;

    /**
     * One object, so that a download keeps one entry for this replica however often it is asked.
     */
    private volatile @Nullable Runnable wake;

    private volatile Uploads uploads = Uploads.IDLE;
    private volatile int rewritingEpoch = -1;
    private volatile @Nullable Pruned pruned;
    private volatile @Nullable AwaitedUpload awaited;
    private volatile @Nullable FailedRead failedRead;

    private volatile @Nullable Missing missing;

    /**
     * Adjacent objects that the store has lost, and that this replica cannot upload under their
     * keys.
     *
     * @param key of the first object
     * @param rewritable whether the store is known to be the right one for a new remote log
     * @param corrupt whether the first object is a data object that exists with wrong bytes
     */
    public record Missing(String key, long from, long to, boolean rewritable, boolean corrupt) {
        /** False for a manifest or page. */
        public boolean isData() {
            return key.endsWith(".data");
        }

        public Missing endingAt(long end) {
            return new Missing(key, from, end, rewritable, corrupt);
        }
    }

    private record Pruned(int leaderEpoch, long logEnd) {}

    private record AwaitedUpload(long end, long sinceMs) {}

    private record FailedRead(long offset, long atMs, String problem) {}

    /** What the uploader reports; see {@link PartitionStatus.Remote}. */
    public record Uploads(long waitingMs, boolean overdue, String problem) {
        public static final Uploads IDLE = new Uploads(0, false, "");
    }

    TieredLog(ReplicaState replica) {
        this.replica = replica;
    }

    RemoteTier tier() {
        return replica.context().remote();
    }

    public TopicIdPartition id() {
        return new TopicIdPartition(replica.topicId(), replica.name().partition());
    }

    public RemoteLog remote() {
        return tier().log(replica.topicId(), replica.name().partition());
    }

    /** The size of the remote log if this replica leads, so that a sum counts each log once. */
    public long ledBytes() {
        RemoteLog remote = remote();
        return replica.leads() && !remote.isEmpty() ? remote.bytes() : 0;
    }

    public TierPolicy policy() {
        TierPolicy policy = tier().policy(replica.name().topic(), replica.settings().topic());
        return replica.link().isCopy() ? policy.retaining() : policy;
    }

    /** Whether the partition uploads records, or has done so. */
    public boolean isInUse() {
        return remote().isUsed() || policy().uploads();
    }

    /** The log start offset: the first offset that can be read, from either log. */
    public long startOffset() {
        long localStart = replica.log().logStartOffset();
        RemoteLog remote = remote();
        return isReadable(remote) ? remote.start() : Math.max(localStart, remote.start());
    }

    /** Whether consumers read from this remote log, which is then more than a backup. */
    boolean isReadable(RemoteLog remote) {
        return !remote.isEmpty() && !isKeptLocally();
    }

    boolean isKeptLocally() {
        return TierPolicy.isKeptLocally(replica.name().topic(), replica.settings().topic());
    }

    /** Whether a consumer gets this offset from the remote store. */
    public boolean isOnlyRemote(long offset) {
        return offset < replica.log().logStartOffset() && offset >= startOffset();
    }

    /**
     * Reads an offset for which {@link #isOnlyRemote} is true. Waiting consumers are woken when it
     * is worth repeating.
     */
    RemoteTier.Read read(long offset, int maxBytes, boolean atLeastOneBatch) {
        Runnable waking = wake;
        if (waking == null) {
            waking = () -> replica.locked(replica::wakeConsumers);
            wake = waking;
        }
        RemoteTier.Read read =
                tier().read(
                                new RemoteTier.Range(
                                        id(),
                                        offset,
                                        replica.log().logStartOffset(),
                                        maxBytes,
                                        atLeastOneBatch),
                                waking);
        FailedRead failed = failedRead;
        if (failed != null && failed.offset == offset && read instanceof RemoteTier.Read.Ready) {
            failedRead = null;
        }
        return read;
    }

    /**
     * Notes for {@link #status} that a client gets an error instead of this offset, or -1 for a
     * lookup.
     */
    void readFailed(long offset, String problem) {
        failedRead = new FailedRead(offset, replica.context().timer().nowMs(), problem);
    }

    private String readProblem() {
        FailedRead failed = failedRead;
        return failed != null && replica.context().timer().nowMs() - failed.atMs < FAILED_READ_MS
                ? failed.problem
                : "";
    }

    /**
     * Whether the local log lacks the last uploaded record, or has another one at its offset. That
     * happens after an unclean election, a lost disk or a restore.
     */
    boolean isBehind(RemoteLog remote) {
        PartitionLog log = replica.log();
        if (log.logEndOffset() < remote.end()) {
            return true;
        }
        boolean comparable = remote.lastEpoch() >= 0 && remote.end() > log.logStartOffset();
        int epoch = comparable ? log.epochForOffset(remote.end() - 1) : -1;
        return epoch >= 0 && epoch != remote.lastEpoch();
    }

    // ---- deleting

    /**
     * Total retention stays below this offset. While the store keeps what a shortened retention
     * removes, records are uploaded first, unless uploads fail and the disk would fill.
     */
    long expirableEnd() {
        Uploads now = uploads;
        return tier().keepsExpired(replica.topicId())
                        && replica.leads()
                        && policy().uploads()
                        && !isKeptLocally()
                        && now.problem().isEmpty()
                        && !now.overdue()
                ? remote().end()
                : Long.MAX_VALUE;
    }

    /** Whether local retention waits for a durable producer state. The partition's lock is held. */
    boolean needsProducerBase() {
        RemoteLog remote = remote();
        return isReadable(remote)
                && replica.log().producerBase().offset() < remote.end()
                && replica.log().producerBase().prepareAdvance();
    }

    /**
     * Records a DeleteRecords request in the metadata, which hides the remote records. Takes the
     * lock.
     *
     * @return the offset to which the local log is then to be deleted
     * @throws MlogException as {@link PartitionWriter#deleteBefore}
     */
    CompletableFuture<Long> deleteRemoteBefore(long offset) {
        RemoteChange.Deleted change;
        replica.lock();
        try {
            LeaderReplica leader = replica.leaderForDeletion();
            change = new RemoteChange.Deleted(id(), leader.leaderEpoch(), leader.deletable(offset));
        } finally {
            replica.unlock();
        }
        return tier().commit(change)
                .handle((done, failure) -> {
                    if (remote().start() < change.start()
                            || tier().keepsBelow(id(), change.start())) {
                        throw failure == null
                                ? new MlogException(
                                        ErrorCode.NOT_LEADER,
                                        "the leader of "
                                                + replica.name()
                                                + " has changed; repeat the request")
                                : new MlogException(
                                        ErrorCode.REQUEST_TIMED_OUT,
                                        "the deletion of records of %s was not recorded in the metadata (%s); repeat the request"
                                                .formatted(
                                                        replica.name(),
                                                        MlogException.causeOf(failure)
                                                                .getMessage()));
                    }
                    return change.start();
                });
    }

    // ---- uploading

    /** Compaction stays below this offset, so that tombstones and markers reach the backup. */
    long compactableEnd() {
        if (rewritingEpoch >= 0 && rewritingEpoch == replica.role().leaderEpoch()) {
            return 0;
        }
        return policy().uploads() && !outgrowsBackup() && !hasWaitedForBackup()
                ? Math.min(replica.stableEnd(), remote().end())
                : replica.stableEnd();
    }

    /**
     * Whether a topic without tiering has a closed segment that is not backed up, and could be
     * compacted.
     */
    public boolean delaysCompaction() {
        return isBackupOnly()
                && replica.settings().topic().compact()
                && remote().end() < closedEnd();
    }

    /**
     * Waiting saves a rewrite of the backup, but a failing store must not fill the disk with a
     * topic that never chose to depend on the store. Concurrent calls only shift the time a little.
     */
    private boolean hasWaitedForBackup() {
        long nowMs = replica.context().timer().nowMs();
        AwaitedUpload upload = awaited;
        if (!delaysCompaction()) {
            upload = null;
        } else if (upload == null || remote().end() >= upload.end) {
            upload = new AwaitedUpload(closedEnd(), nowMs);
        }
        awaited = upload;
        return upload != null && nowMs - upload.sinceMs >= MAX_COMPACTION_WAIT_MS;
    }

    private long closedEnd() {
        PartitionLog log = replica.log();
        long end = Math.min(log.activeBaseOffset(), replica.stableEnd());
        return end > log.logStartOffset() ? end : 0;
    }

    private boolean isBackupOnly() {
        return replica.settings().topic().remote().backupOnly();
    }

    /**
     * The upload of group state waits for all other partitions, which must not fill the disk. The
     * pauses between such cleanings let a rewrite of the backup begin.
     */
    private boolean outgrowsBackup() {
        PartitionLog log = replica.log();
        long cleaned = Math.max(log.cleanedOffset(), prunedEnd());
        return Coverage.isGroupState(name().topic())
                && log.estimateBytesFrom(Math.max(remote().end(), cleaned))
                        > (long) MOST_WAITING_SEGMENTS
                                * replica.settings().topic().segments().bytes();
    }

    /**
     * Whether the leader may now delete old share state although the backup lacks the records that
     * replace it. If so, this raises {@link #cleanedEnd}.
     */
    public boolean beginPruningBeyondBackup() {
        boolean allowed = outgrowsBackup();
        if (allowed) {
            pruned = new Pruned(replica.role().leaderEpoch(), replica.log().logEndOffset());
        }
        return allowed;
    }

    private long prunedEnd() {
        Pruned last = pruned;
        return last != null && last.leaderEpoch == replica.role().leaderEpoch() ? last.logEnd : 0;
    }

    /**
     * A copy of the local log must reach this offset, or it lacks what replaced removed records.
     */
    public long cleanedEnd() {
        return Math.max(replica.log().compactionReach(), prunedEnd());
    }

    /**
     * No compaction begins while the leader of that epoch rewrites the backup: it could remove a
     * tombstone whose key is already in the draft. Calls come from one thread.
     */
    public void rewriting(int leaderEpoch, boolean now) {
        if (leaderEpoch >= rewritingEpoch) {
            rewritingEpoch = now ? leaderEpoch : -1;
        }
    }

    /**
     * Local batches below {@code limitOffset}, which is at most the last stable offset. Blocks on
     * the disk.
     */
    public StableReader.Read readLocal(long offset, int maxBytes, long limitOffset) {
        return replica.log()
                .stable()
                .read(offset, maxBytes, limitOffset, true, replica.firstTransactional());
    }

    /** An estimate of the local bytes that a new replica does not copy, because they are remote. */
    public long uploadedLocalBytes() {
        RemoteLog remote = remote();
        PartitionLog log = replica.log();
        return isReadable(remote)
                ? Math.max(0, log.sizeBytes() - log.estimateBytesFrom(remote.end()))
                : 0;
    }

    /**
     * Runs {@code listener} at the next change of the committed offsets, the role, the config or
     * the missing objects, and when the replica stops. It replaces an earlier listener, and must
     * not block.
     */
    public void whenChanged(Runnable listener) {
        replica.whenChanged(listener);
    }

    public void report(Uploads now) {
        uploads = now;
    }

    public Optional<PartitionStatus.Remote> status() {
        RemoteLog remote = remote();
        boolean uploading = policy().uploads();
        if (remote.isEmpty() && !uploading) {
            return Optional.empty();
        }
        Uploads now = replica.leads() ? uploads : Uploads.IDLE;
        String problem =
                switch (replica.role()) {
                    case RebuildingLeader rebuilding -> rebuilding.problem();
                    case FollowerReplica follower -> follower.remoteProblem();
                    case LeaderReplica _, LeaderlessReplica _ -> now.problem();
                };
        return Optional.of(
                new PartitionStatus.Remote(
                        replica.log().logStartOffset(),
                        remote.end(),
                        remote.isEmpty() ? 0 : remote.bytes(),
                        uploading && replica.leads()
                                ? replica.log().estimateBytesFrom(remote.end())
                                : 0,
                        now.waitingMs(),
                        now.overdue(),
                        problem,
                        readProblem(),
                        replica.role() instanceof RebuildingLeader,
                        isKeptLocally()));
    }

    // ---- missing objects

    public TopicPartition name() {
        return replica.name();
    }

    /** Whether the local log has the batches of this range exactly as they were uploaded. */
    public boolean hasUploaded(RemoteLog remote, long from, long to) {
        PartitionLog log = replica.log();
        return from >= Math.max(log.logStartOffset(), log.compactionReach())
                && to <= replica.stableEnd()
                && !isBehind(remote);
    }

    public void missing(@Nullable Missing object) {
        missing = object;
        replica.changed();
    }

    /**
     * The first objects that are known to be missing, unless their records have been deleted since.
     */
    public Optional<Missing> missing() {
        return Optional.ofNullable(missing)
                .filter(object -> !remote().isEmpty() && object.to > remote().start());
    }

    /** Whether an object is missing, and the local log can replace the whole remote log. */
    public boolean needsRewrite() {
        return missing().filter(Missing::rewritable).isPresent()
                && policy().uploads()
                && (isKeptLocally() || replica.log().logStartOffset() <= remote().start());
    }

    /**
     * The leader epoch in which this broker must rebuild a lost manifest or page from the data
     * objects, because its local log cannot replace them; -1 if it need not.
     */
    public int indexRebuildEpoch() {
        if (missing == null || replica.stopped() != null) {
            return -1;
        }
        Role role = replica.role();
        boolean responsible =
                role instanceof RebuildingLeader
                        || (role instanceof LeaderReplica && !needsRewrite());
        return responsible && missing().filter(it -> !it.isData() && it.rewritable).isPresent()
                ? role.leaderEpoch()
                : -1;
    }

    // ---- ListOffsets

    OffsetFound earliestLocal() {
        long start = Math.max(replica.log().logStartOffset(), startOffset());
        return new OffsetFound(
                start,
                -1,
                isInUse() && !isBackupOnly() ? epochAt(start) : replica.role().leaderEpoch());
    }

    /**
     * As in Kafka, a deleted record still counts, but has no leader epoch. A mere backup does not
     * count.
     */
    OffsetFound latestUploaded() {
        RemoteLog remote = isBackupOnly() ? RemoteLog.NONE : remote();
        if (!remote.isEmpty()) {
            return new OffsetFound(remote.end() - 1, -1, remote.lastEpoch());
        }
        // A deletion beyond the remote end has moved that end, and has removed the epoch.
        return new OffsetFound(remote.lastEpoch() >= 0 ? remote.end() - 1 : -1, -1, -1);
    }

    /** As in Kafka, the result is -1 unless a record below {@code readableEnd} is waiting. */
    OffsetFound earliestPending(long readableEnd) {
        RemoteLog remote = remote();
        TopicSettings.Remote configs = replica.settings().topic().remote();
        boolean paused = configs.enabled() && configs.copyDisabled();
        boolean tiered = !remote.isEmpty() || policy().uploads() || paused;
        long pending = TierPlan.firstWaiting(remote, replica.log().logStartOffset());
        return tiered && !isBackupOnly() && pending < readableEnd
                ? new OffsetFound(pending, -1, epochAt(pending))
                : new OffsetFound(-1, -1, -1);
    }

    /** The leader epoch of a local record, or of the next one to be appended. */
    private int epochAt(long offset) {
        return offset < replica.log().logEndOffset()
                ? replica.log().epochForOffset(offset)
                : replica.role().leaderEpoch();
    }
}
