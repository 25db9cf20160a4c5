package io.mlog.simulation;

import io.mlog.storage.memory.MemoryFileStore.Crash;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Causes the faults of the remote store, and the losses of disks that the store makes up for. */
final class TierFaults {
    private final Cluster cluster;
    private final SimulatedStore store;
    private final RandomGenerator random;
    private final int gapMicros;
    private final List<RestoredCluster> restored = new ArrayList<>();
    private boolean over;

    TierFaults(Cluster cluster, RandomGenerator random) {
        this.cluster = cluster;
        this.store = cluster.machines().store();
        this.random = random;
        this.gapMicros = 200_000 + random.nextInt(1_500_000);
    }

    void begin() {
        after(
                random.nextInt(gapMicros),
                () -> {
                    one();
                    begin();
                });
    }

    void end() {
        over = true;
        restored.forEach(RestoredCluster::cleanUp);
        store.recover();
    }

    private void one() {
        int dice = random.nextInt(100);
        if (dice < 8) {
            note("the store is down");
            cluster.counts().one(Counts.Kind.STORE_OUTAGES);
            cluster.machines().all().forEach(each -> store.reachable(each.id(), false));
            recoverLater();
        } else if (dice < 16) {
            int victim = any().id();
            note("broker " + victim + " cannot reach the store");
            store.reachable(victim, false);
            recoverLater();
        } else if (dice < 23) {
            restore();
        } else if (dice < 38) {
            note("calls of the store fail");
            store.fail(5 + random.nextInt(50));
            recoverLater();
        } else if (dice < 45) {
            unmount(any().id());
        } else if (dice < 60) {
            corrupt();
        } else if (dice < 72) {
            note("the store is slow");
            store.slow(random.nextInt(1_500_000));
            recoverLater();
        } else if (dice < 84) {
            int first = any().id();
            note("broker " + first + " shall lead");
            cluster.machines().prefer(first);
        } else if (dice < 95) {
            replaceDisk(any());
        } else if (!cluster.machines().settings().isIdempotent()) {
            new LossOfAllDisks(cluster, random).strike();
        }
    }

    /** The source may be running, or may be down and return later. */
    private void restore() {
        if (cluster.invariants().tier().hasBackup()) {
            note("the newest backup is restored elsewhere");
            restored.add(new RestoredCluster(cluster, "restored-" + restored.size()));
            restored.getLast().restore(false);
        }
    }

    /** Before the first upload, an empty store is as right as any other. */
    private void unmount(int victim) {
        if (cluster.machines().remoteLog(0).hasManifest()) {
            note("broker " + victim + " sees an empty store");
            store.unmount(victim);
            recoverLater();
        }
    }

    private void corrupt() {
        SimulatedStore.Corruption[] kinds = SimulatedStore.Corruption.values();
        SimulatedStore.Corruption kind = kinds[random.nextInt(kinds.length)];
        note("the store returns wrong responses: " + kind);
        store.corrupt(kind, 10 + random.nextInt(91));
        recoverLater();
    }

    private void recoverLater() {
        after(50_000 + random.nextInt(random.nextBoolean() ? 500_000 : 3_000_000), store::recover);
    }

    /** The disk is replaced only if no partition depends on it by then. */
    private void replaceDisk(SimulatedBroker victim) {
        if (victim.life() == null) {
            return;
        }
        note("broker " + victim.id() + " crashes");
        victim.crash(Crash.PROCESS);
        after(
                100_000 + random.nextInt(1_000_000),
                () -> {
                    if (victim.life() == null && isSpare(victim.id())) {
                        note("broker " + victim.id() + " gets a new disk");
                        cluster.counts().one(Counts.Kind.DISKS_REPLACED);
                        cluster.quorum().forgetCommands();
                        victim.loseDisk();
                    }
                    restart(victim);
                });
    }

    private boolean isSpare(int broker) {
        return IntStream.range(0, cluster.machines().settings().partitions())
                .noneMatch(index -> cluster.decided(index).lastSet().contains(broker));
    }

    private void restart(SimulatedBroker victim) {
        if (!victim.start()) {
            after(400_000, () -> restart(victim));
        }
    }

    private SimulatedBroker any() {
        return cluster.broker(1 + random.nextInt(cluster.machines().all().size()));
    }

    private void after(long delayMicros, Runnable action) {
        cluster.scheduler()
                .after(
                        delayMicros,
                        "fault of tiering",
                        () -> {
                            if (!over) {
                                action.run();
                            }
                        });
    }

    private void note(String what) {
        cluster.scheduler().trace().note(() -> "FAULT " + what);
    }
}
