package io.mlog.simulation;

import io.mlog.core.metadata.balance.DiskReport;
import io.mlog.model.HostPort;
import io.mlog.partitions.Partition;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A machine with a disk, a clock and an address, on which one broker runs at a time: the state that
 * survives the process.
 */
final class SimulatedBroker {
    private static final int RPC_PORT = 9094;

    private final int id;
    private final Machines machines;
    private final RandomGenerator random;
    private final SimulatedDisk disk;
    private final NodeClock clock;
    private final long[] safeOffsets;
    private final boolean[] lossy;
    private final boolean[] knewLastEpoch;

    /** By partition, the metadata index and the partition epoch of this replica's last removal. */
    private final long[] removedAtIndex;

    private final int[] removedInEpoch;

    private BiFunction<Integer, Integer, CompletableFuture<DiskReport>> reports =
            (_, _) -> new CompletableFuture<>();
    private @Nullable BrokerLife life;
    private String directoryId = "";
    private boolean power = true;
    private int lives;
    private boolean mayBeCorrupt;

    SimulatedBroker(int id, Machines machines, RandomGenerator random) {
        this.id = id;
        this.machines = machines;
        this.random = random;
        this.clock = new NodeClock(machines.scheduler());
        this.disk = new SimulatedDisk(clock::millis, random);
        this.safeOffsets = new long[machines.settings().partitions()];
        this.lossy = new boolean[machines.settings().partitions()];
        this.removedAtIndex = new long[lossy.length];
        this.removedInEpoch = new int[lossy.length];
        this.knewLastEpoch = new boolean[machines.settings().partitions()];
    }

    int id() {
        return id;
    }

    String nodeId() {
        return "node-" + id;
    }

    HostPort address() {
        return new HostPort("host-" + id, RPC_PORT);
    }

    SimulatedDisk disk() {
        return disk;
    }

    NodeClock clock() {
        return clock;
    }

    /** The process, null while there is none. */
    @Nullable BrokerLife life() {
        return life;
    }

    /** The process, which must be running. */
    BrokerLife running() {
        if (life == null) {
            throw new IllegalStateException("broker " + id + " does not run");
        }
        return life;
    }

    /** Sets the source of disk reports, which takes the IDs of the asking and the asked broker. */
    void reportsFrom(BiFunction<Integer, Integer, CompletableFuture<DiskReport>> source) {
        reports = source;
    }

    CompletableFuture<DiskReport> askForReport(int other) {
        return reports.apply(id, other);
    }

    /** A reassignment has removed this broker's replica, so the broker may delete its records. */
    void replicaRemoved(int partition, long metadataIndex, int partitionEpoch) {
        safeOffsets[partition] = 0;
        removedAtIndex[partition] = metadataIndex;
        removedInEpoch[partition] = partitionEpoch;
    }

    /** A corrupt (R17) or empty log is copied again: earlier processes' records are gone. */
    void logRebuilt(int partition) {
        safeOffsets[partition] = 0;
    }

    boolean wasRemovedAfter(int partition, int partitionEpoch) {
        return removedInEpoch[partition] > partitionEpoch;
    }

    /** Whether {@link Corruptions} strikes this disk, so that a read may fail. */
    boolean mayBeCorrupt() {
        return mayBeCorrupt;
    }

    void mayBeCorrupt(boolean yes) {
        mayBeCorrupt = yes;
    }

    boolean hasPower() {
        return power;
    }

    /**
     * First offset of a partition that may be lost in the kinds of failure that the topic must
     * survive.
     */
    long safeOffset(int partition) {
        BrokerLife present = life;
        long known = present == null ? -1 : present.safeOffset(partition);
        return known >= 0 ? known : safeOffsets[partition];
    }

    /**
     * End of the durable records of a partition at the end of the last process. An undeletion
     * truncates the former leader, whose records can meanwhile be committed by other replicas.
     */
    long safeOffsetOfLastLife(int partition) {
        return machines.deletesTopic() ? 0 : safeOffsets[partition];
    }

    /** A deletion closes a log while the process lives. */
    void mayClose(int partition) {
        if (machines.deletesTopic()) {
            safeOffsets[partition] = safeOffset(partition);
        }
    }

    /** Whether the log has the leader epoch of its last offset, or had it when it was last open. */
    boolean knowsLastEpoch(int partition) {
        Partition open = life == null ? null : life.partition(partition);
        if (open == null) {
            return knewLastEpoch[partition];
        }
        long safe = safeOffset(partition);
        return safe == 0 || open.log().epochForOffset(safe - 1) >= 0;
    }

    /** Whether this is the disk with which the cluster knows this broker. */
    boolean hasKnownDisk() {
        return machines.quorum()
                .image()
                .broker(nodeId())
                .filter(known -> known.directoryId().equals(directoryId))
                .isPresent();
    }

    /** Starts a process; false when the disk does not allow it. */
    boolean start() {
        power = true;
        if (life != null) {
            return true;
        }
        if (disk.isNew()) {
            setClock();
        }
        Lifetime lifetime =
                new Lifetime(machines.scheduler(), random, "broker " + id + "." + ++lives);
        try {
            BrokerLife begun = new BrokerLife(this, lifetime, machines, random);
            life = begun;
            directoryId = begun.seat().self().directoryId();
            machines.quorum().joined(id, begun.seat());
            begun.begin();
            return true;
        } catch (IOException failure) {
            lifetime.end();
            disk.crash(Crash.PROCESS);
            machines.scheduler().trace().note(() -> "broker " + id + " does not start: " + failure);
            return false;
        }
    }

    /**
     * Boots of a node are ordered by their start times, and a new disk has none of the earlier
     * ones.
     */
    private void setClock() {
        machines.quorum()
                .image()
                .broker(nodeId())
                .map(known -> known.bootEpoch() + 1 - clock.millis())
                .filter(behind -> behind > 0)
                .ifPresent(clock::jump);
    }

    /**
     * Pauses the process for a while, as by a debugger or a migration of its machine; unless it is
     * paused already.
     */
    void sleep(long micros) {
        BrokerLife present = life;
        if (present != null && !machines.network().isAsleep(id)) {
            long until = machines.scheduler().nowMicros() + micros;
            present.lifetime().sleep(until);
            machines.network().sleep(id, until);
        }
    }

    /** The process dies or the machine loses power. */
    void crash(Crash kind) {
        BrokerLife gone = life;
        if (gone == null) {
            return;
        }
        ends(gone);
        disk.crash(kind);
        power = kind == Crash.PROCESS;
        if (power) {
            machineTellsOthers();
        }
    }

    /** The invariants rely on this disk again only when it has all committed records. */
    void mayLackCommittedRecords() {
        Arrays.fill(safeOffsets, 0);
        Arrays.fill(lossy, true);
    }

    /** The machine comes back with an empty disk. */
    void loseDisk() {
        disk.replace();
        directoryId = "";
        mayLackCommittedRecords();
    }

    /**
     * Flips bits in the last written batches and deletes the recovery points that would show that
     * they were durable; false when this disk was not changed.
     */
    boolean damageTails(RandomGenerator dice) {
        boolean damaged = disk.damageTails(dice);
        if (damaged) {
            mayLackCommittedRecords();
        }
        return damaged;
    }

    /** Flips a bit in the last batch of each log, though that was durable. */
    void damageSafeEnds() {
        disk.damageSafeEnds();
        mayLackCommittedRecords();
    }

    /**
     * Whether the disk has lost committed records that the broker has not copied from others since.
     *
     * @param end end of the committed records
     */
    boolean isLossy(int partition, long end) {
        if (lossy[partition] && life != null) {
            Partition open = life.partition(partition);
            lossy[partition] =
                    open == null || open.log().isCorrupt() || safeOffset(partition) < end;
        }
        return lossy[partition];
    }

    /** Whether that incarnation has ended, and the disk may lack committed records. */
    boolean hasLostRecordsSince(long bootEpoch, int partition) {
        return lossy[partition] && (life == null || life.bootEpoch() != bootEpoch);
    }

    /** The process stops cleanly. */
    void stop() {
        BrokerLife gone = life;
        if (gone == null) {
            return;
        }
        gone.stopServing();
        ends(gone);
        gone.closeCleanly();
        for (int partition = 0; partition < safeOffsets.length; partition++) {
            if (gone.hasActedOn(removedAtIndex[partition])) {
                safeOffsets[partition] =
                        Math.max(safeOffsets[partition], gone.safeOffset(partition));
            }
        }
        disk.crash(Crash.PROCESS);
        machineTellsOthers();
    }

    private void ends(BrokerLife gone) {
        for (int partition = 0; partition < safeOffsets.length; partition++) {
            knewLastEpoch[partition] = knowsLastEpoch(partition);
            if (gone.hasActedOn(removedAtIndex[partition])) {
                safeOffsets[partition] = safeOffset(partition);
            }
        }
        gone.end();
        life = null;
        if (machines.settings().hasClockSteps() && clock.millis() < clock.trueMillis()) {
            clock.setError(0); // A process must not start with a slow clock; see ClockSteps.
        }
        machines.network().sleep(id, 0);
        machines.quorum().left(id);
    }

    private void machineTellsOthers() {
        for (Connection each : machines.network().connections()) {
            if (each.serverId() == id) {
                each.serverDied();
            } else if (each.client() == id) {
                each.clientDied();
            }
        }
        machines.quorum().connectionsLost(id);
    }
}
