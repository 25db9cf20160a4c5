package io.mlog.groups.memory;

import io.mlog.groups.GroupUsage;
import io.mlog.groups.OffsetsTopic;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ledgers of the partitions of the offsets topic that this broker leads, and how much a load
 * may put into memory. Any thread.
 *
 * <p>Whatever was admitted fits into a partition's own room. Data of an earlier release, or of a
 * larger heap, may also use a pool that the partitions share. Groups beyond that stay on disk.
 */
public final class GroupMemory {
    private static final Logger LOG = LoggerFactory.getLogger(GroupMemory.class);

    /** Above the limit, since assignments grow with their topics without being admitted. */
    private static final int OWN_ROOM_PERCENT = 125;

    /** All loads together may fill this much of the whole budget. */
    private static final int ALL_ROOM_PERCENT = 66;

    private static final long RELOAD_INTERVAL_MS = 30_000;
    private static final int MAX_WANTED = 100;

    private final MemoryBudget budget;
    private final LongSupplier nowMs;
    private final Slot[] slots = new Slot[OffsetsTopic.PARTITIONS];

    private volatile boolean closed;

    /** One partition; written under the monitor of all. */
    private static final class Slot {
        private volatile boolean led;
        private volatile @Nullable PartitionLedger ledger;
        private boolean oversized;
        private long nextReloadMs = Long.MIN_VALUE;

        /** The latest unloaded groups that clients asked for. */
        private final Set<String> wanted = new LinkedHashSet<>();

        void replace(@Nullable PartitionLedger next) {
            PartitionLedger before = ledger;
            ledger = next;
            if (before != null) {
                before.close();
            }
        }
    }

    /**
     * Leads nothing yet.
     *
     * @param nowMs a monotonic clock
     */
    public GroupMemory(MemoryBudget budget, LongSupplier nowMs) {
        this.budget = budget;
        this.nowMs = nowMs;
        Arrays.setAll(slots, _ -> new Slot());
    }

    /** The partition's ledger; null unless the partition is loaded. */
    public @Nullable PartitionLedger find(int partition) {
        return slots[partition].ledger;
    }

    /**
     * The ledger of the group's partition.
     *
     * @throws ApiException the coordinator's own error while the partition is not loaded here
     */
    public PartitionLedger ledgerOf(String group) {
        Slot slot = slots[OffsetsTopic.partitionFor(group)];
        PartitionLedger ledger = slot.ledger;
        if (closed) {
            throw Errors.COORDINATOR_NOT_AVAILABLE.exception();
        }
        if (ledger == null) {
            throw (slot.led ? Errors.COORDINATOR_LOAD_IN_PROGRESS : Errors.NOT_COORDINATOR)
                    .exception();
        }
        return ledger;
    }

    /** Whether a partition that this broker leads is not loaded yet. */
    public boolean isLoading() {
        return Arrays.stream(slots).anyMatch(slot -> slot.led && slot.ledger == null);
    }

    /** The ledgers of the loaded partitions. */
    public List<PartitionLedger> ledgers() {
        return Arrays.stream(slots).flatMap(slot -> Stream.ofNullable(slot.ledger)).toList();
    }

    public GroupUsage usage() {
        List<PartitionLedger> ledgers = ledgers();
        return new GroupUsage(
                ledgers.stream().mapToInt(PartitionLedger::groups).sum(),
                ledgers.stream().mapToInt(PartitionLedger::unloadedGroups).sum(),
                ledgers.stream().mapToLong(PartitionLedger::totalBytes).max().orElse(0),
                Growth.NEW_GROUP.of(
                        budget.admissionBytes(MemoryKind.GROUPS) / OffsetsTopic.PARTITIONS));
    }

    // ---- leaderships and loads

    /** Drops the partition's ledger, before a load or at the end of a leadership. */
    public synchronized void leads(int partition, boolean led) {
        slots[partition].led = led;
        slots[partition].replace(null);
    }

    /** The coordinator has ended. */
    public void close() {
        closed = true;
    }

    /** An empty ledger for a load. */
    public PartitionLedger newLedger() {
        return new PartitionLedger(budget, nowMs);
    }

    /** How much a load of the partition may put into memory. Loads run one after the other. */
    public long roomBytes(int partition) {
        long own = ownRoomBytes();
        long pool = budget.totalBytes() / 100 * ALL_ROOM_PERCENT - own * slots.length;
        for (int other = 0; other < slots.length; other++) {
            PartitionLedger ledger = slots[other].ledger;
            if (other != partition && ledger != null) {
                pool -= Math.max(0, ledger.residentBytes() - own);
            }
        }
        return own + Math.max(0, pool);
    }

    private long ownRoomBytes() {
        return budget.shareBytes(MemoryKind.GROUPS) / slots.length / 100 * OWN_ROOM_PERCENT;
    }

    /** The partition's records do not fit: from now on a load must choose among its groups. */
    public synchronized void oversized(int partition) {
        slots[partition].oversized = true;
    }

    public synchronized boolean isOversized(int partition) {
        return slots[partition].oversized;
    }

    /** Chooses the groups to load, after the ledger has counted all records. */
    public void select(int partition, PartitionLedger ledger) {
        Set<String> wanted;
        synchronized (this) {
            wanted = Set.copyOf(slots[partition].wanted);
        }
        ledger.select(roomBytes(partition), ownRoomBytes() / 2, wanted);
    }

    /** The load has ended. */
    public synchronized void loaded(int partition, PartitionLedger ledger) {
        if (!slots[partition].led) {
            return;
        }
        ledger.open();
        slots[partition].replace(ledger);
        if (ledger.totalBytes() > ledger.limitBytes()) {
            LOG.warn(
                    "the groups ({}) of {}-{} need {} bytes of memory, and the limit is {} bytes. New groups are rejected, and some groups ({}) stay on disk until a client uses them: {} on every broker",
                    ledger.groups(),
                    OffsetsTopic.NAME,
                    partition,
                    ledger.totalBytes(),
                    ledger.limitBytes(),
                    ledger.unloadedGroups(),
                    MemoryKind.GROUPS.remedy());
        }
    }

    /**
     * A client needs an unloaded group, which the next load prefers.
     *
     * @return whether to load the partition again now; that pauses its other groups, so it is rare
     */
    public synchronized boolean wants(String group) {
        Slot slot = slots[OffsetsTopic.partitionFor(group)];
        slot.wanted.remove(group);
        slot.wanted.add(group);
        if (slot.wanted.size() > MAX_WANTED) {
            slot.wanted.remove(slot.wanted.iterator().next());
        }
        long now = nowMs.getAsLong();
        if (now < slot.nextReloadMs) {
            return false;
        }
        slot.nextReloadMs = now + RELOAD_INTERVAL_MS;
        return true;
    }
}
