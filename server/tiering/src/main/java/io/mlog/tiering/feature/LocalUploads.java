package io.mlog.tiering.feature;

import io.mlog.config.RemoteSettings;
import io.mlog.core.tiering.Coverage;
import io.mlog.core.tiering.TierPlan;
import io.mlog.core.tiering.TierPolicy;
import io.mlog.features.FeatureContext;
import io.mlog.model.TopicIdPartition;
import io.mlog.partitions.Partition;
import io.mlog.partitions.PartitionWriter;
import io.mlog.services.records.PartitionStatus;
import io.mlog.services.remote.BackupService;
import io.mlog.services.remote.BackupService.End;
import io.mlog.services.remote.BackupService.Uploads;
import io.mlog.tiering.Tiering;
import io.mlog.tiering.write.UploadSchedule;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What this broker has yet to upload, what is wanted early, and how much group state is released.
 * Any thread.
 */
final class LocalUploads implements UploadSchedule {
    /** A request for an early upload ends unless it is repeated within this time. */
    private static final long WANTED_MS = 3000;

    private static final int AGE_STEPS = 20;

    private final FeatureContext broker;
    private final Tiering tiering;
    private final Map<TopicIdPartition, Wanted> wanted = new ConcurrentHashMap<>();
    private final Map<TopicIdPartition, End> released = new ConcurrentHashMap<>();
    private Map<TopicIdPartition, WaitingRecords> waiting = Map.of(); // guarded by this

    private volatile boolean stopping;

    private record Wanted(long offset, long untilMs) {}

    /** A led partition whose oldest record that is not uploaded has this age. */
    record Waiting(Partition partition, long ageMs) {}

    LocalUploads(FeatureContext broker, Tiering tiering) {
        this.broker = broker;
        this.tiering = tiering;
    }

    @Override
    public long limit(Partition partition, int leaderEpoch) {
        if (!isOrdered(partition)) {
            return Long.MAX_VALUE;
        }
        long uploaded = partition.tiered().remote().end();
        End end = released.get(partition.tiered().id());
        if (end != null && end.leaderEpoch() == leaderEpoch) {
            return Math.max(uploaded, end.offset());
        }
        return partition.log().logEndOffset() > uploaded ? HELD : uploaded;
    }

    /** Group state has already waited for its release. */
    @Override
    public boolean isUrgent(Partition partition) {
        return isOrdered(partition) || isWanted(partition);
    }

    private static boolean isOrdered(Partition partition) {
        return Coverage.isGroupState(partition.name().topic());
    }

    private boolean isWanted(Partition partition) {
        Wanted request = wanted.get(partition.tiered().id());
        return request != null
                && request.offset > firstWaiting(partition)
                && broker.timer().nowMs() < request.untilMs;
    }

    /** The last stable offsets of the led partitions that have unreleased group state. */
    List<End> heldState() {
        List<End> held = new ArrayList<>();
        for (Partition partition : broker.hosted().all()) {
            int epoch = partition.writer().leaderEpoch();
            if (epoch != PartitionWriter.NOT_LEADING && isOrdered(partition)) {
                long stable = partition.lastStableOffset();
                if (stable > Math.max(firstWaiting(partition), limit(partition, epoch))) {
                    held.add(new End(partition.tiered().id(), epoch, stable));
                }
            }
        }
        return held;
    }

    /**
     * Whether a backup run waits for group state of this broker, or that state was cleaned beyond
     * its release. The next release must then come before the next cleaning.
     */
    boolean isStateWanted() {
        for (Partition partition : broker.hosted().all()) {
            if (isOrdered(partition)) {
                int epoch = partition.writer().leaderEpoch();
                long reached = Math.max(partition.tiered().remote().end(), limit(partition, epoch));
                if (epoch != PartitionWriter.NOT_LEADING
                        && (isWanted(partition) || partition.tiered().cleanedEnd() > reached)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** From now on, other brokers do not count on this one for uploads. */
    void stopping() {
        stopping = true;
    }

    void release(List<End> state) {
        state.forEach(end -> released.put(end.partition(), end));
        tiering.uploadNow();
    }

    /** See {@link BackupService#sync}. */
    Uploads sync(List<End> ends, long backupIndex) {
        Map<TopicIdPartition, Long> offsets = new HashMap<>();
        ends.forEach(end -> offsets.merge(end.partition(), end.offset(), Math::max));
        List<End> led = new ArrayList<>();
        boolean busy = false;
        Optional<String> damaged = Optional.empty();
        String problem = tiering.status().backupProblem();
        for (Partition partition : broker.hosted().all()) {
            int epoch = partition.writer().leaderEpoch();
            if (epoch == PartitionWriter.NOT_LEADING || !partition.tiered().policy().uploads()) {
                continue;
            }
            TopicIdPartition id = partition.tiered().id();
            long start = partition.log().logStartOffset();
            long end = partition.log().logEndOffset();
            if (partition.writer().leaderEpoch() == epoch) {
                led.add(new End(id, epoch, end > start ? end : 0));
            }
            if (tiering.mayLackObjects(partition)) {
                damaged = Optional.of(partition.name().toString());
            }
            Long offset = offsets.get(id);
            if (offset != null) {
                want(id, Math.min(offset, end));
            }
            if (isWanted(partition)) {
                String failure =
                        partition.tiered().status().map(PartitionStatus.Remote::problem).orElse("");
                problem = failure.isEmpty() ? problem : failure;
                busy |=
                        failure.isEmpty()
                                && Math.min(partition.lastStableOffset(), limit(partition, epoch))
                                        > firstWaiting(partition);
            }
        }
        if (busy) {
            tiering.uploadNow();
        }
        return new Uploads(
                led,
                ageMs(),
                tiering.backUpTo(backupIndex),
                busy,
                Optional.of(problem).filter(text -> !text.isEmpty()),
                stopping || !tiering.status().configured()
                        ? List.of()
                        : List.of(broker.self().brokerId()),
                damaged);
    }

    /** Makes the records below the offset urgent for a short time. */
    void want(TopicIdPartition id, long offset) {
        wanted.merge(
                id,
                new Wanted(offset, broker.timer().nowMs() + WANTED_MS),
                (old, next) -> new Wanted(Math.max(old.offset, next.offset), next.untilMs));
    }

    /** Notes the arrival of new records, and drops the requests that have ended. */
    void tick() {
        long nowMs = broker.timer().nowMs();
        wanted.values().removeIf(request -> request.untilMs <= nowMs);
        var _ = waiting();
    }

    /** How long the oldest data has waited. */
    long ageMs() {
        return waiting().stream()
                .mapToLong(Waiting::ageMs)
                .reduce(tiering.status().backupLagMs(), Math::max);
    }

    /** Followers keep count too, so that a new leader knows the age. */
    synchronized List<Waiting> waiting() {
        long nowMs = broker.timer().nowMs();
        List<Waiting> led = new ArrayList<>();
        Map<TopicIdPartition, WaitingRecords> next = new HashMap<>();
        for (Partition partition : broker.hosted().all()) {
            TierPolicy policy = partition.tiered().policy();
            long end = partition.log().logEndOffset();
            long first = firstWaiting(partition);
            if (policy.uploads() && !TierPlan.isDelayed(policy) && end > first) {
                TopicIdPartition id = partition.tiered().id();
                WaitingRecords records =
                        Objects.requireNonNullElseGet(waiting.get(id), WaitingRecords::new);
                next.put(id, records);
                long precisionMs =
                        broker.config().settings().of(RemoteSettings.UPLOAD_MS) / AGE_STEPS;
                long ageMs = records.ageMs(first, end, nowMs, precisionMs);
                if (partition.writer().leaderEpoch() != PartitionWriter.NOT_LEADING) {
                    led.add(new Waiting(partition, ageMs));
                }
            }
        }
        waiting = next;
        return led;
    }

    static long firstWaiting(Partition partition) {
        return TierPlan.firstWaiting(partition.tiered().remote(), partition.log().logStartOffset());
    }
}
