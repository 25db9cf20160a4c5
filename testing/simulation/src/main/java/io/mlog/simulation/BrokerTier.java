package io.mlog.simulation;

import io.mlog.core.clock.DeletionClock;
import io.mlog.model.MlogException;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.Partition;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.records.PartitionStatus;
import io.mlog.tiering.Tiering;
import io.mlog.tiering.TieringContext;
import io.mlog.tiering.TieringSettings;
import io.mlog.tiering.backup.BackupCipher;
import io.mlog.tiering.objects.TransferBuffers;
import io.mlog.tiering.read.ChunkCache;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;

/**
 * The real {@link Tiering} of one broker process, and its retention. Each task of a thread pool is
 * an event of its own, so anything can happen between a plan, its PUTs and its commit.
 */
final class BrokerTier {
    private static final long RETENTION_CHECK_MS = 150;

    private final Lifetime lifetime;
    private final Machines machines;
    private final HostedPartitions hosted;
    private final Tiering tiering;

    BrokerTier(
            SimulatedBroker machine,
            SimulatedQuorumMember seat,
            HostedPartitions hosted,
            Machines machines,
            InstantSource clock,
            DeletionClock deletions,
            long seed) {
        this.lifetime = seat.lifetime();
        this.machines = machines;
        this.hosted = hosted;
        TierSettings settings = machines.settings().tiers().orElseThrow();
        Optional<String> self = Optional.of(machine.nodeId());
        TieringContext context =
                new TieringContext(
                        () -> machines.store().clientOf(machine.id()),
                        hosted,
                        () -> seat.leadership().leaderNodeId().equals(self),
                        new TieringContext.Threads(
                                new OrderedTimer(lifetime),
                                pool("uploads"),
                                pool("rebuilds"),
                                pool("downloads"),
                                pool("looks up"),
                                pool("collects"),
                                () -> {}),
                        new ChunkCache.Disk(
                                machine.disk().files(),
                                SimulatedDisk.DATA.resolve("remote-cache"),
                                settings.cacheBytes(),
                                () -> Long.MAX_VALUE),
                        new TransferBuffers(() -> ByteBuffer.allocate(settings.bufferBytes())),
                        new MemoryBudget(MemoryBudget.forHeap(256L << 20)),
                        clock,
                        deletions,
                        new SplittableRandom(seed),
                        BackupCipher.NONE);
        this.tiering = new Tiering(settings.ofBroker(), seat, lifetime, () -> context);
    }

    private Executor pool(String activity) {
        String event = lifetime.name() + " " + activity;
        return task -> lifetime.afterMicros(machines.store().delayMicros(), event, task);
    }

    Tiering remote() {
        return tiering;
    }

    /** A broker without a remote store uses its tier only to record the gap of a failover. */
    static Tiering withoutStore(SimulatedQuorumMember seat) {
        return new Tiering(
                new TieringSettings(false, 0, 0, 0, 0, "_schemas"),
                seat,
                seat.lifetime(),
                () -> {
                    throw new Violation("tiered storage starts on a broker without a remote store");
                });
    }

    void beginRetention() {
        lifetime.every(RETENTION_CHECK_MS, () -> hosted.all().forEach(this::clean));
    }

    private void clean(Partition partition) {
        partition
                .tiered()
                .status()
                .map(PartitionStatus.Remote::problem)
                .ifPresent(problem -> requireNoBug(lifetime.name(), problem));
        try {
            partition.maintenance().clean();
        } catch (MlogException failure) {
            machines.scheduler().trace().note(() -> "no retention: " + failure.getMessage());
        }
    }

    /** Uploads and downloads survive an unexpected exception, and report it by its class name. */
    static void requireNoBug(String who, String problem) {
        if (problem.contains("java.")) {
            throw new Violation(who + " reports an unexpected exception: " + problem);
        }
    }

    void close() {
        tiering.close();
    }
}
