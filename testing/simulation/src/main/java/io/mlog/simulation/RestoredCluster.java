package io.mlog.simulation;

import io.mlog.core.metadata.MetadataMachine;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.HostPort;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.remote.RestoreService;
import io.mlog.tiering.TieringSettings;
import io.mlog.tiering.backup.BackupCipher;
import io.mlog.tiering.backup.Collector;
import io.mlog.tiering.backup.MetadataBackups;
import io.mlog.tiering.objects.RemoteObjects;
import io.mlog.tiering.objects.TransferBuffers;
import io.mlog.tiering.restore.RestoreContext;
import io.mlog.tiering.restore.Restorer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * A second cluster, which the real {@link Restorer} builds from the simulated cluster's newest
 * backup within one event. It has metadata and a collector, but no brokers and no faults. Until it
 * is cleaned up, {@link TierInvariants} protects the restored objects.
 */
final class RestoredCluster implements MetadataLog {
    private final Cluster source;
    private final MetadataMachine machine = new MetadataMachine(MetadataImage.EMPTY);
    private final TieringSettings settings;
    private final RemoteObjects objects;
    private final NodeClock clock;

    RestoredCluster(Cluster source, String id) {
        this.source = source;
        this.settings = source.machines().settings().tiers().orElseThrow().ofBroker();
        this.objects =
                new RemoteObjects(
                        source.machines().store()::reliableClient,
                        id,
                        new TransferBuffers(() -> ByteBuffer.allocate(1024)));
        this.clock = new NodeClock(source.scheduler());
        HostPort address = new HostPort(id, 1);
        apply(new MetadataCommand.CreateCluster(id));
        apply(
                new MetadataCommand.RegisterBroker(
                        id, id, 1, null, address, address, null, MetadataLevel.told("0", "")));
        apply(new MetadataCommand.UnfenceBroker(1, 1, List.of()));
    }

    void restore(boolean takeOver) {
        Restorer restorer =
                new Restorer(
                        new RestoreContext(
                                "store",
                                settings,
                                objects,
                                this,
                                BackupCipher.NONE,
                                new RestoreContext.Leaders() {
                                    @Override
                                    public RestoreService.Served served() {
                                        return new RestoreService.Served(0, List.of());
                                    }

                                    @Override
                                    public boolean isUnused(TopicImage topic) {
                                        return false;
                                    }
                                },
                                () -> {
                                    throw new IllegalStateException("there is no schema registry");
                                },
                                new MemoryBudget(MemoryBudget.forHeap(256L << 20)),
                                Runnable::run,
                                clock,
                                // Equal nonces would give two clusters the same object names.
                                new SplittableRandom(objects.cluster().hashCode())));
        RestoreService.Order order =
                new RestoreService.Order(
                        "store/" + Cluster.ID, OptionalLong.empty(), takeOver, false, Set.of());
        try {
            restorer.advance(order);
            // The second request reports the job's failure, or takes over.
            long index = restorer.advance(order).backupIndex();
            source.invariants()
                    .tier()
                    .restored(objects.cluster(), source.quorum().image((int) index));
        } catch (IOException failure) {
            throw new Violation("the newest backup cannot be restored: " + failure.getMessage());
        }
    }

    /** Runs a round of its collector, as if the deletion delay had passed. */
    void collect() {
        new MetadataBackups(objects, Runnable::run, clock, BackupCipher.NONE).offer(image());
        clock.jump(settings.deleteDelayMs());
        new Collector(objects, this, Runnable::run, clock, settings.deleteDelayMs()).start();
    }

    /** Deletes its prefix, as an operator does after a drill. */
    void cleanUp() {
        source.invariants().tier().cleanedUp(objects.cluster());
        source.machines().store().keys().removeIf(key -> key.startsWith(objects.cluster() + "/"));
    }

    private CommandResult apply(MetadataCommand command) {
        return machine.apply(appliedIndex() + 1, command);
    }

    @Override
    public CompletableFuture<CommandResult> submit(MetadataCommand command) {
        return CompletableFuture.completedFuture(apply(command));
    }

    @Override
    public CompletableFuture<Long> barrier() {
        return CompletableFuture.completedFuture(appliedIndex());
    }

    @Override
    public MetadataImage image() {
        return machine.image();
    }

    @Override
    public Leadership leadership() {
        return new Leadership(Optional.of(objects.cluster()), 1, List.of(objects.cluster()));
    }

    @Override
    public void close() {}
}
