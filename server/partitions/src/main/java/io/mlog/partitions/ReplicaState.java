package io.mlog.partitions;

import io.mlog.core.metadata.DeletionProtection;
import io.mlog.core.producer.ProducerStates;
import io.mlog.core.replication.DiskTrust.Verdict;
import io.mlog.core.replication.HighWatermark;
import io.mlog.core.replication.HighWatermark.Durability;
import io.mlog.core.replication.LinkView;
import io.mlog.core.replication.SlowDisks;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.keys.KeyIndex;
import io.mlog.services.records.PartitionWatchers;
import io.mlog.services.runtime.WakeUps;
import io.mlog.storage.log.PartitionLog;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state that a replica has in every role: the lock, the log, the producers' sequences, the high
 * watermark and the consumers that wait for it. State that only a leader or only a follower needs
 * belongs to the current {@link Role}.
 *
 * <p>Guarded by the lock, except for methods marked "any thread".
 */
final class ReplicaState {
    private static final Logger LOG = LoggerFactory.getLogger(Partition.class);

    /**
     * More waiting fetches than this are served by the timer's thread, after a short delay. Their
     * responses would otherwise hold up the producers' responses and the journal's next round.
     */
    private static final int MAX_IMMEDIATE_WAKE_UPS = 64;

    private static final long MANY_READERS_DELAY_MS = 1;

    private final ReentrantLock lock = new ReentrantLock();
    private final DeferredActions actions = new DeferredActions();
    private final TopicPartition name;
    private final TopicId topicId;
    private final PartitionLog log;
    private final ProducerStates producers;
    private final PartitionContext context;
    private final PartitionMaintenance maintenance;
    private final RefusalCounters rejections = new RefusalCounters();
    private final AtomicLong lostRecords = new AtomicLong();
    private final Traffic traffic = new Traffic();
    private final TieredLog tiered = new TieredLog(this);
    private final ReplicaRepair repair = new ReplicaRepair(this);
    private final RemoteRepair remoteRepair = new RemoteRepair(this);
    private final FetchWaiters consumers = new FetchWaiters(actions);
    private final PartitionWatchers watchers = new PartitionWatchers();
    private final LeaderTicks.Request tickRequest = new LeaderTicks.Request();
    private final HighWatermark highWatermark;
    private volatile Role role = LeaderlessReplica.FOR_METADATA;
    private volatile @Nullable Stopped stopped;
    private volatile Verdict disk = Verdict.SOUND;
    private volatile SlowDisks slowDisks = SlowDisks.NONE;
    private volatile PartitionSettings settings;
    private volatile LinkView link = LinkView.Writable.UNLINKED;
    private volatile @Nullable Undeletion undeletion;
    private volatile @Nullable Runnable changeListener;
    private volatile @Nullable KeyIndex keys;
    private volatile boolean isInSyncOrEligible;
    private volatile long readableEnd;
    private volatile long stableEnd;
    private volatile long firstTransactional;
    private volatile long publishedHighWatermark = HighWatermark.UNKNOWN;

    private volatile long advancedMs = Long.MIN_VALUE;

    /** Null until this replica first has to save its log start offset. */
    private @Nullable LogStartFlush logStartFlush;

    /** Whether the metadata has all replicas in the ISR. */
    private boolean allInSync;

    /** Whether clients or followers could see a high watermark since this replica was opened. */
    private boolean highWatermarkWasPublished;

    /** The local log start offset for which consumers and followers were last woken. */
    private long announcedStart;

    /** Why the replica is not served any more. */
    record Stopped(ErrorCode error, String message) {}

    /**
     * Begins without a leader.
     *
     * @param storedHighWatermark the checkpointed high watermark; capped at the log end offset
     */
    ReplicaState(
            TopicPartition name,
            TopicId topicId,
            PartitionLog log,
            ProducerStates producers,
            PartitionSettings settings,
            long storedHighWatermark,
            PartitionContext context) {
        this.name = name;
        this.topicId = topicId;
        this.log = log;
        this.announcedStart = log.logStartOffset();
        this.producers = producers;
        this.settings = settings;
        this.context = context;
        this.maintenance = new PartitionMaintenance(this);
        log.redateBy(context.deletionClock()::laterMs);
        this.highWatermark =
                new HighWatermark(
                        Math.max(
                                log.logStartOffset(),
                                Math.min(storedHighWatermark, log.logEndOffset())));
        this.readableEnd = highWatermark.value();
        this.stableEnd = producers.advance(readableEnd);
        this.firstTransactional = firstTransactionalBelow(readableEnd);
    }

    Traffic traffic() {
        return traffic;
    }

    TopicPartition name() {
        return name;
    }

    TopicId topicId() {
        return topicId;
    }

    PartitionLog log() {
        return log;
    }

    TieredLog tiered() {
        return tiered;
    }

    PartitionMaintenance maintenance() {
        return maintenance;
    }

    ReplicaRepair repair() {
        return repair;
    }

    RemoteRepair remoteRepair() {
        return remoteRepair;
    }

    ProducerStates producers() {
        return producers;
    }

    PartitionContext context() {
        return context;
    }

    long nowMs() {
        return context.clock().millis();
    }

    /** See {@link io.mlog.partitions.flush.Prefetchable#prefetch}. Any thread. */
    long prefetch() {
        return log.prefetch()
                + highWatermark.value()
                + watchers.changes()
                + (lock.isLocked() ? 1 : 0)
                + (flushesBeforeCommit() ? 1 : 0)
                + (role instanceof LeaderReplica leader ? leader.prefetch() : 0);
    }

    // ---- the lock

    void lock() {
        lock.lock();
    }

    /** Releases the lock; deferred actions wait for {@link #runDeferred}. */
    void unlock() {
        try {
            // Retention, DeleteRecords and replication all advance the log start offset. This one
            // check covers them all.
            long start = log.logStartOffset();
            if (start != announcedStart) {
                announcedStart = start;
                wakeFetches(role);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Runs {@code change} with the lock held, and afterwards the deferred actions. */
    void locked(Runnable change) {
        lock.lock();
        try {
            change.run();
        } finally {
            unlock();
        }
        actions.drain();
    }

    Condition newCondition() {
        return lock.newCondition();
    }

    /** Defers {@code action} until the lock is released. */
    void defer(Runnable action) {
        actions.add(action);
    }

    /** Runs the deferred actions. Called without the lock. */
    void runDeferred() {
        actions.drain();
    }

    DeferredActions actions() {
        return actions;
    }

    // ---- role and service

    /** Any thread. */
    LeaderTicks.Request tickRequest() {
        return tickRequest;
    }

    /** See {@link TieredLog#whenChanged}. Any thread. */
    void whenChanged(Runnable listener) {
        changeListener = listener;
    }

    /** Any thread. */
    void changed() {
        Runnable listener = changeListener;
        if (listener != null) {
            changeListener = null;
            listener.run();
        }
    }

    /** The present role. Any thread. */
    Role role() {
        return role;
    }

    /** Takes another role, and wakes every waiting fetch, because its result may have changed. */
    void become(Role next) {
        Role before = role;
        role = next;
        changed();
        tickRequest.run();
        wakeFetches(before);
        LOG.debug("{}: {}", name, next);
    }

    /** Whether the metadata has this replica in the ISR, or as eligible to lead. Any thread. */
    boolean isInSyncOrEligible() {
        return isInSyncOrEligible;
    }

    void isInSyncOrEligible(boolean now) {
        if (isInSyncOrEligible != now) {
            isInSyncOrEligible = now;
            wakeConsumers();
        }
    }

    /** What a cluster link means for this replica. Any thread. */
    LinkView link() {
        return link;
    }

    void link(LinkView now) {
        link = now;
    }

    /** Null unless the topic was undeleted. Any thread. */
    @Nullable Undeletion undeletion() {
        return undeletion;
    }

    void undeletion(Undeletion latest) {
        undeletion = latest;
    }

    /**
     * Why a cluster link makes the log read-only for clients; null if it is writable. Any thread.
     */
    @Nullable String readOnly() {
        return switch (link) {
            case LinkView.Writable _ -> null;
            case LinkView.Following following -> copiedBy(following.link());
            case LinkView.Truncating truncating -> copiedBy(truncating.link());
            case LinkView.Promoting promoting ->
                    "%s is read-only until the failover of link '%s' is complete"
                            .formatted(name, promoting.link());
            case LinkView.Fenced fenced ->
                    "%s is read-only because its topic is moving or has moved to %s; use that cluster"
                            .formatted(name, fenced.destination());
        };
    }

    private String copiedBy(String linkName) {
        return "%s is read-only because link '%s' copies it from another cluster; use that cluster, or run 'mlog link cutover %s'"
                .formatted(name, linkName, linkName);
    }

    boolean allInSync() {
        return allInSync;
    }

    void allInSync(boolean now) {
        allInSync = now;
    }

    /** Whether the log is being truncated, and the producer state rebuilt, without the lock. */
    boolean isTruncating() {
        return role.isTruncating();
    }

    /** Why the replica is not served any more; null while it is. Any thread. */
    @Nullable Stopped stopped() {
        return stopped;
    }

    /** Stops serving, and fails all waiting requests with {@code message}. Idempotent. */
    void stop(ErrorCode error, String message) {
        if (stopped == null) {
            stopped = new Stopped(error, message);
            changed();
            tickRequest.run();
            if (role instanceof LeaderReplica leader) {
                leader.failWaitingRequests(error, message);
            }
            wakeFetches(role);
        }
    }

    /**
     * Called when the log cannot be used any more. This replica is not served until the broker
     * restarts, and a leader resigns.
     */
    void markOffline(MlogException failure) {
        boolean wasServing = stopped == null;
        stop(failure.code(), failure.reason());
        if (wasServing && role instanceof LeaderReplica leader) {
            LOG.warn("this broker can no longer lead {}: {}", name, failure.reason());
            leader.resign();
        }
    }

    /** Whether this broker serves as the leader. Any thread. */
    boolean leads() {
        return stopped == null && role instanceof LeaderReplica;
    }

    /** Throws unless this broker leads. Any thread. */
    void requireLeader() {
        if (!leads()) {
            AppendOutcome.Refused rejection = rejection();
            throw new MlogException(rejection.error(), rejection.message());
        }
    }

    /** Returns the leader role, or throws the error for a DeleteRecords request. */
    LeaderReplica leaderForDeletion() {
        requireLeader();
        String readOnly = readOnly();
        if (readOnly != null) {
            throw new MlogException(ErrorCode.POLICY_VIOLATION, readOnly);
        }
        if (settings.topic().deletionProtection()) {
            throw DeletionProtection.rejection(name.topic(), "its records cannot be deleted");
        }
        if (!settings.topic().delete()) {
            throw new MlogException(
                    ErrorCode.POLICY_VIOLATION,
                    "records of %s cannot be deleted because its cleanup.policy does not include 'delete'"
                            .formatted(name));
        }
        return (LeaderReplica) role;
    }

    /** The error for a producer while this replica does not serve as the leader. Any thread. */
    AppendOutcome.Refused rejection() {
        Stopped why = stopped;
        return why == null
                ? new AppendOutcome.Refused(ErrorCode.NOT_LEADER, notLeading())
                : new AppendOutcome.Refused(why.error, why.message);
    }

    /** Why this replica does not act as leader. Any thread. */
    String notLeading() {
        Role now = role;
        String who =
                switch (now) {
                    case LeaderReplica leader ->
                            "the leader is broker " + context.self().brokerId();
                    case FollowerReplica follower -> "the leader is broker " + follower.leaderId();
                    case LeaderlessReplica leaderless -> "there is no leader";
                    case RebuildingLeader rebuilding -> "its log is first " + rebuilding.work();
                };
        return "this broker is not the leader of %s: %s in leader epoch %d"
                .formatted(name, who, now.leaderEpoch());
    }

    /** The counters of rejected requests, for {@code mlog why}. Any thread. */
    RefusalCounters rejections() {
        return rejections;
    }

    /** Counts a rejected request. Any thread. */
    void countRejection(ErrorCode error, String message) {
        rejections.note(error, message, nowMs());
    }

    /**
     * Number of committed records that were truncated here, and are not yet in {@link
     * HostedPartitions#lostRecords}. Any thread.
     */
    AtomicLong lostRecords() {
        return lostRecords;
    }

    // ---- configuration and disk

    /** The state of this broker's disk. Any thread. */
    Verdict disk() {
        return disk;
    }

    void disk(Verdict next) {
        disk = next;
    }

    /** The slow disks of the cluster. Any thread. */
    SlowDisks slowDisks() {
        return slowDisks;
    }

    void slowDisks(SlowDisks next) {
        slowDisks = next;
    }

    /** The current configuration. Any thread. */
    PartitionSettings settings() {
        return settings;
    }

    void settings(PartitionSettings next) {
        settings = next;
        changed();
    }

    /**
     * Whether records must be flushed before they count toward the high watermark. Also true while
     * a topic that has changed to {@code flush=os} has records only in memory.
     */
    boolean flushesBeforeCommit() {
        return mayBuffer() || log.hasBufferedAppends();
    }

    /** Whether appends may stay in memory until the flush that their commit waits for. */
    boolean mayBuffer() {
        return settings.topic().flush() == Durability.GROUP;
    }

    /** Null unless the topic has a key index, or has had one. Any thread. */
    @Nullable KeyIndex keys() {
        return keys;
    }

    void keys(KeyIndex created) {
        keys = created;
    }

    /** Whether all records of the log are as durable as the topic requires. */
    boolean isDurable() {
        return !flushesBeforeCommit() || log.flushedOffset() >= log.logEndOffset();
    }

    /** Requests a flush of the log. Any thread. */
    void flushSoon() {
        WakeUps.handOff(context.flusher(), maintenance);
    }

    /** Schedules a flush of the log start offset, unless that offset is already durable. */
    void saveLogStartSoon() {
        if (log.lifecycle().durableLogStartOffset() < log.logStartOffset()) {
            if (logStartFlush == null) {
                logStartFlush = new LogStartFlush(this);
            }
            context.flusher().schedule(logStartFlush);
        }
    }

    /** Called when more of the log, or its start offset, is durable. Notifies the role. */
    void flushed() {
        switch (role) {
            case LeaderReplica leader -> leader.logMoved();
            case FollowerReplica follower -> follower.logFlushed();
            case LeaderlessReplica _, RebuildingLeader _ -> {}
        }
    }

    void flushUnlessDurable() {
        if (!isDurable()) {
            flushSoon();
        }
    }

    // ---- high watermark and consumers

    HighWatermark highWatermark() {
        return highWatermark;
    }

    /** When the high watermark last rose, by the timer's clock. Any thread. */
    long advancedMs() {
        return advancedMs;
    }

    /** First offset that no consumer may read. Any thread. */
    long readableEnd() {
        return readableEnd;
    }

    /**
     * The last stable offset: the first that no consumer of committed records may read. Any thread.
     */
    long stableEnd() {
        return Math.max(stableEnd, log.logStartOffset());
    }

    /**
     * No committed batch below this offset is transactional; read it after {@link #stableEnd}. Any
     * thread.
     */
    long firstTransactional() {
        return firstTransactional;
    }

    /**
     * The high watermark for responses. It is {@link HighWatermark#UNKNOWN} while clients or
     * followers may know a higher one, from an earlier leader or from this broker before a restart
     * (R8). Any thread.
     */
    long publishedHighWatermark() {
        return publishedHighWatermark;
    }

    /** Whether clients or followers could see a high watermark since this replica was opened. */
    boolean highWatermarkWasPublished() {
        return highWatermarkWasPublished;
    }

    /**
     * Publishes the high watermark to readers. Call {@link #wakeMarkedConsumers} if the result is
     * true.
     *
     * @param known whether the high watermark may be sent to clients and followers
     * @return whether readers see a change
     */
    boolean publish(boolean known) {
        long value = highWatermark.value();
        long published = known ? value : HighWatermark.UNKNOWN;
        long stable = producers.advance(value);
        if (value == readableEnd && stable == stableEnd && published == publishedHighWatermark) {
            return false;
        }
        if (value > readableEnd) {
            advancedMs = context.timer().nowMs();
        }
        highWatermarkWasPublished |= known;
        firstTransactional = firstTransactionalBelow(value);
        stableEnd = stable;
        readableEnd = value;
        publishedHighWatermark = published;
        KeyIndex index = keys;
        if (index != null) {
            index.committed(value);
        }
        changed();
        // A fetch that follows a producer's acknowledgement must find the partition marked as
        // changed.
        watchers.mark();
        return true;
    }

    /**
     * The first transactional offset if it is committed, otherwise {@code Long.MAX_VALUE}.
     * Transaction indexes begin permanently at that offset. An uncommitted one might be lower after
     * a truncation.
     */
    private long firstTransactionalBelow(long committedEnd) {
        long first = producers.firstTransactionalOffset();
        return first < committedEnd ? first : Long.MAX_VALUE;
    }

    /** Publishes the high watermark of a replica that does not lead. */
    void publishToConsumers(boolean known) {
        if (publish(known)) {
            wakeMarkedConsumers();
        }
    }

    /** The fetches and sessions of consumers. Any thread. */
    PartitionWatchers watchers() {
        return watchers;
    }

    /** The offset lookups of consumers that wait for the high watermark. */
    FetchWaiters consumers() {
        return consumers;
    }

    void wakeConsumers() {
        watchers.mark();
        wakeMarkedConsumers();
    }

    /** As {@link #wakeConsumers}, for use after {@link #publish} has marked the partition. */
    void wakeMarkedConsumers() {
        List<Runnable> wakeUps = watchers.takeWakeUps();
        if (wakeUps.size() > MAX_IMMEDIATE_WAKE_UPS && stopped == null) {
            defer(() ->
                    context.timer()
                            .after(MANY_READERS_DELAY_MS, () -> wakeUps.forEach(Runnable::run)));
        } else if (!wakeUps.isEmpty()) {
            wakeUps.forEach(actions::add);
        }
        consumers.wakeAll();
    }

    private void wakeFetches(Role of) {
        wakeConsumers();
        if (of instanceof LeaderReplica leader) {
            leader.followerFetches().wakeAll();
        }
    }
}
