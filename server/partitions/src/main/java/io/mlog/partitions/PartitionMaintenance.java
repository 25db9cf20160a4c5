package io.mlog.partitions;

import io.mlog.core.producer.ProducerStates;
import io.mlog.model.MlogException;
import io.mlog.partitions.flush.FlushTarget;
import io.mlog.partitions.flush.FlushTicket;
import io.mlog.partitions.flush.JournaledFlush;
import io.mlog.services.runtime.Retry;
import io.mlog.services.runtime.WakeUps;
import io.mlog.storage.compaction.CompactionBacklog;
import io.mlog.storage.compaction.CompactionConfig;
import io.mlog.storage.compaction.CompactionRun;
import io.mlog.storage.journal.JournalRound;
import io.mlog.storage.log.RetentionLimits;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Flushing, retention and compaction of one partition. Any thread; takes the partition's lock, but
 * not while it flushes or compacts, which waits for the disk.
 */
public final class PartitionMaintenance implements FlushTarget {
    /** The delay before a flush that failed for lack of disk space is retried. */
    private static final Retry FLUSH_RETRY = Retry.every(1000);

    private final FlushTicket ticket = new FlushTicket();
    private final ReplicaState replica;
    private final LocalRetention localRetention;

    /**
     * After a failed checkpoint of the journal, a flush fails too and takes the replica offline.
     */
    private final Runnable flushSoon;

    PartitionMaintenance(ReplicaState replica) {
        this.replica = replica;
        this.localRetention = new LocalRetention(replica, this);
        this.flushSoon = replica::flushSoon;
    }

    @Override
    public FlushTicket ticket() {
        return ticket;
    }

    @Override
    public long prefetch() {
        return replica.prefetch();
    }

    /** Fsyncs the log's segments, then continues the requests that wait for the flush. */
    @Override
    public long flush() {
        if (replica.stopped() != null) {
            return 0;
        }
        long before = replica.log().flushedOffset();
        long now;
        try {
            now = replica.log().flush();
        } catch (MlogException failure) {
            failed(failure);
            return 0;
        }
        WakeUps.after(() -> replica.locked(replica::flushed));
        return Math.max(0, now - before);
    }

    /**
     * No request waits for the flush of a topic with {@code flush=os}, so its records are not also
     * written to the journal.
     */
    @Override
    public boolean usesJournal() {
        return replica.stopped() == null && replica.flushesBeforeCommit();
    }

    @Override
    public long pendingBytes() {
        return replica.log().pendingBytes();
    }

    @Override
    public @Nullable JournaledFlush addTo(JournalRound round) {
        if (!usesJournal()) {
            return null;
        }
        long before = replica.log().flushedOffset();
        Runnable durable = replica.log().addTo(round, flushSoon);
        return durable == null ? null : new InRound(before, durable);
    }

    private final class InRound implements JournaledFlush {
        private final long before;
        private final Runnable durable;

        InRound(long before, Runnable durable) {
            this.before = before;
            this.durable = durable;
        }

        @Override
        public long end() {
            durable.run();
            replica.lock();
            try {
                replica.flushed();
            } finally {
                replica.unlock();
            }
            return Math.max(0, replica.log().flushedOffset() - before);
        }

        @Override
        public void wakeRequests() {
            replica.runDeferred();
        }
    }

    /** Retries after a temporary failure such as a full disk. An offline log stays offline. */
    private void failed(MlogException failure) {
        if (replica.log().offlineReason().isPresent()) {
            replica.locked(() -> replica.markOffline(failure));
        } else {
            replica.context().timer().after(FLUSH_RETRY.delayMs(1), replica::flushSoon);
        }
    }

    /**
     * Whether the log may be changed: not after the replica has stopped, and not while a follower
     * truncates it. Called with the lock held.
     */
    boolean mayChangeLog() {
        return replica.stopped() == null && !replica.isTruncating();
    }

    /**
     * Drops expired segments, and frees dropped segments that have no readers any more.
     *
     * @return how many were dropped
     */
    public int clean() {
        return clean(() -> true);
    }

    /**
     * As {@link #clean()}, but a leader with followers applies the topic's retention only if {@code
     * followersReady} returns true. That supplier is called after the retention limits were read,
     * so its result applies to those limits.
     */
    public int clean(BooleanSupplier followersReady) {
        int[] dropped = {0};
        boolean[] needsBase = {false};
        PartitionSettings now = replica.settings();
        long nowMs = replica.nowMs();
        long deletionMs = deletionMs();
        long stampMs = replica.context().deletionClock().stampMs(nowMs);
        replica.locked(() -> {
            if (mayChangeLog()) {
                replica.producers().expire(nowMs);
                replica.log().redateFutureSegments(stampMs, replica.highWatermark().value());
                dropped[0] =
                        replica.log()
                                .deleteExpired(
                                        totalRetention(now, followersReady),
                                        deletionMs,
                                        replica.context().timer().nowMs());
                dropped[0] += localRetention.apply(deletionMs);
                needsBase[0] = replica.tiered().needsProducerBase();
                now.compaction().ifPresent(config -> closeOldSegment(config, nowMs));
            }
        });
        if (now.compaction().filter(config -> config.maxLagMs() < Long.MAX_VALUE).isPresent()
                && replica.log().compactionAwaitsFlush()) {
            flush(); // A quiet partition has no append that would cause this flush.
        }
        if (needsBase[0]) {
            dropped[0] += deleteAfterSavingProducers(deletionMs);
        }
        free(dropped[0]);
        localRetention.checkStore();
        replica.log().unloadIdleSegments();
        return dropped[0];
    }

    /** The time by which records expire. */
    long deletionMs() {
        return replica.context().deletionClock().limit(replica.nowMs());
    }

    /**
     * The retention limits for the whole log. A linked log keeps what its source keeps, because it
     * may have the only remaining records if the source is lost. Old segments are still rolled, so
     * that they can be dropped when the source's log start offset advances.
     */
    private RetentionLimits totalRetention(
            PartitionSettings settings, BooleanSupplier followersReady) {
        boolean delayed =
                replica.role() instanceof LeaderReplica leader
                        && leader.hasFollowers()
                        && !followersReady.getAsBoolean();
        long highWatermark = replica.highWatermark().value();
        // Only the leader deletes by time, and the other replicas follow its log start offset. A
        // follower with a wrong clock therefore loses no records.
        return new RetentionLimits(
                replica.leads() ? settings.retentionMs() : -1,
                settings.retentionBytes(),
                highWatermark,
                knowsLink() && !replica.link().isCopy() && !delayed
                        ? Math.min(highWatermark, replica.tiered().expirableEnd())
                        : 0,
                false);
    }

    /** A replica is hosted a moment before it receives its first metadata. */
    private boolean knowsLink() {
        return !replica.role().equals(LeaderlessReplica.FOR_METADATA);
    }

    /**
     * Each replica's local start offset by broker ID; empty unless all are known. Takes the lock.
     */
    public Map<Integer, Long> localStarts() {
        replica.lock();
        try {
            return replica.role() instanceof LeaderReplica leader
                    ? leader.localStarts(replica.tiered().remote().end())
                    : Map.of();
        } finally {
            replica.unlock();
        }
    }

    /** Why local retention keeps expired segments, if it does. Any thread. */
    public Optional<String> localRetentionProblem() {
        return localRetention.problem();
    }

    /** Called without the lock, after retention has dropped that many segments. */
    void free(int dropped) {
        replica.log().reapDeleted();
        if (dropped > 0 && replica.log().hasUnsavedEpoch()) {
            flush(); // A recovery cannot read the epoch from the dropped batches.
        }
    }

    /**
     * Saves the producer state, then applies local retention. Without that state, a restart would
     * forget the producers whose batches are only in the remote store.
     */
    private int deleteAfterSavingProducers(long deletionMs) {
        try {
            replica.log().producerBase().advance(replica.readableEnd());
        } catch (MlogException failure) {
            failed(failure);
            return 0;
        }
        int[] dropped = {0};
        replica.locked(() -> {
            if (mayChangeLog()) {
                replica.flushed();
                dropped[0] = localRetention.apply(deletionMs);
            }
        });
        return dropped[0];
    }

    /** Lets the {@link ProducerBudget} evict producers, and limits the guards and late starts. */
    void evictProducers(Consumer<ProducerStates> eviction) {
        replica.locked(() -> {
            if (mayChangeLog()) {
                eviction.accept(replica.producers());
            }
            if (replica.role() instanceof LeaderReplica leader) {
                leader.admission().limitStarts();
            } else {
                replica.producers().account().holdsStarts(0);
            }
        });
    }

    /** Returns the memory of a deleted partition's producers to the budget. */
    public void releaseProducers() {
        replica.producers().account().close();
    }

    /** Only closed segments are compacted. */
    private void closeOldSegment(CompactionConfig config, long nowMs) {
        if (config.maxLagMs() < Long.MAX_VALUE) {
            replica.log().rollIfOlder(nowMs, config.maxLagMs(), replica.highWatermark().value());
        }
    }

    /** How much there is to compact; nothing unless the topic is compacted. Takes no lock. */
    public CompactionBacklog dirtiness() {
        Optional<CompactionConfig> config = replica.settings().compaction();
        return config.isEmpty() || replica.stopped() != null
                ? CompactionBacklog.NONE
                : replica.log()
                        .dirtiness(config.get(), deletionMs(), replica.tiered().compactableEnd());
    }

    /** Whether a compaction is due, and the disk has space for it. Takes no lock. */
    public boolean wantsCompaction() {
        return replica.log().mayCompact()
                && replica.settings().compaction().filter(dirtiness()::isDue).isPresent();
    }

    /**
     * Plans a compaction, which the caller then runs without the lock; empty when there is nothing
     * to compact. One thread at a time.
     *
     * @throws MlogException when the log is offline
     */
    public Optional<CompactionRun> compaction() {
        long nowMs = replica.nowMs();
        long deletionMs = replica.context().deletionClock().limit(nowMs);
        long lagMs = replica.context().deletionClock().stampMs(nowMs) - deletionMs;
        Optional<CompactionConfig> config =
                replica.settings().compaction().map(topicConfig -> delayed(topicConfig, lagMs));
        replica.lock();
        try {
            return config.isPresent() && mayChangeLog()
                    ? replica.log()
                            .compaction(
                                    config.get()
                                            .keepingTombstonesFrom(
                                                    knowsLink()
                                                            ? replica.link().rollbackOffset()
                                                            : 0),
                                    deletionMs,
                                    replica.tiered().compactableEnd(),
                                    replica.allInSync())
                    : Optional.empty();
        } finally {
            replica.unlock();
        }
    }

    /**
     * Extends the tombstones' retention by {@code lagMs}. A compaction computes new delete horizons
     * from {@link #deletionMs}. If that time lags, or the clock may be slow, the horizons must be
     * later by the same amount. Otherwise the tombstones would expire as soon as that time catches
     * up.
     */
    private static CompactionConfig delayed(CompactionConfig config, long lagMs) {
        return new CompactionConfig(
                config.minDirtyRatio(),
                config.minLagMs(),
                config.maxLagMs(),
                Math.min(config.deleteRetentionMs(), Long.MAX_VALUE - lagMs) + lagMs,
                config.tombstonesNeededFrom());
    }

    /** The problem of a log that is still being served; empty if there is none. */
    String problem() {
        String corrupt = replica.repair().problem();
        if (corrupt.isEmpty()) {
            return notCompacted();
        }
        return notCompacted().isEmpty()
                ? corrupt
                : notCompacted() + ". " + replica.repair().state();
    }

    /** Why the log is not compacted although it should be; empty when it can be. */
    private String notCompacted() {
        return !replica.settings().topic().compact()
                ? ""
                : replica.log()
                        .uncleanable()
                        .map(corruption -> "compaction has stopped: " + corruption)
                        .orElse("");
    }
}
