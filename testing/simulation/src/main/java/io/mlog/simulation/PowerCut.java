package io.mlog.simulation;

import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * All machines lose power at once, and some disks lose flushed records, or everything. For every
 * partition one member of the last in-sync set keeps its disk, since records that no disk has
 * cannot be restored. Where acknowledgements do not wait for the disk, only the processes die.
 */
final class PowerCut {
    private final Machines machines;
    private final Invariants invariants;
    private final RandomGenerator random;

    PowerCut(Machines machines, Invariants invariants, RandomGenerator random) {
        this.machines = machines;
        this.invariants = invariants;
        this.random = random;
    }

    /** Cuts the power; returns how many disks have lost flushed data. */
    int strike() {
        boolean safe = machines.settings().flushes();
        List<Integer> whole = safe && !machines.deletesTopic() ? whole() : List.of();
        int kept = whole.isEmpty() ? 0 : whole.get(random.nextInt(whole.size()));
        int losses = 0;
        machines.quorum().forgetCommands();
        for (SimulatedBroker each : machines.all()) {
            each.crash(!safe ? Crash.PROCESS : random.nextBoolean() ? Crash.POWER : Crash.TORN);
        }
        for (SimulatedBroker each : machines.all()) {
            int dice = random.nextInt(4);
            if (kept != 0 && each.id() != kept && each.life() == null && dice < 3) {
                boolean all = dice == 0;
                if (!all && !each.damageTails(random)) {
                    continue;
                }
                machines.scheduler()
                        .trace()
                        .note(() ->
                                "broker %d loses %s of its disk"
                                        .formatted(each.id(), all ? "all" : "the end"));
                if (all) {
                    each.loseDisk();
                } else {
                    for (int index = 0; index < machines.settings().partitions(); index++) {
                        invariants.records(index).forgetDeletions();
                    }
                }
                losses++;
            }
        }
        return losses;
    }

    /**
     * Brokers that are in the last in-sync sets of all partitions and have everything committed. A
     * log that began after deleted records and has none yet does not count: without a leader epoch
     * it loses the election to a damaged log.
     */
    private List<Integer> whole() {
        Set<Integer> whole = new HashSet<>();
        machines.all().stream()
                .filter(each -> each.hasKnownDisk() && !each.mayBeCorrupt())
                .forEach(each -> whole.add(each.id()));
        for (int index = 0; index < machines.settings().partitions(); index++) {
            int partition = index;
            PartitionImage image =
                    machines.quorum()
                            .image()
                            .partition(machines.settings().partition(partition))
                            .orElseThrow();
            if (image.isReassigning()) {
                return List
                        .of(); // Redirecting the move could drop the only intact replica at once.
            }
            long end = invariants.records(partition).end();
            whole.retainAll(image.lastSet());
            whole.removeIf(id -> machines.broker(id).safeOffset(partition) < end);
            whole.removeIf(id -> !machines.broker(id).knowsLastEpoch(partition));
        }
        return whole.stream().sorted().toList();
    }
}
