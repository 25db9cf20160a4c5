package io.mlog.simulation;

import io.mlog.model.MlogException;
import io.mlog.partitions.Partition;
import io.mlog.records.BatchHeader;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.memory.MemoryFileStore;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Corrupts committed batches of running brokers. Each batch stays intact on another replica, so
 * every record must be served and every replica repaired (R17).
 */
final class Corruptions {
    private static final int MAX_GAP_MICROS = 300_000;
    private static final int STEP_BYTES = 1 << 20;
    private static final long REPAIR_MS = 60_000;

    private record Struck(int partition, long offset) {}

    /** The number of a committed batch on one broker. */
    private record Position(int broker, int partition, int batch) {}

    private final Cluster cluster;
    private final RandomGenerator random;
    private final Set<Struck> struck = new HashSet<>();
    private final Set<Position> positions = new HashSet<>();
    private boolean over;

    /** From now on, no power failure destroys a disk, which may have the only intact copy. */
    Corruptions(Cluster cluster, RandomGenerator random) {
        this.cluster = cluster;
        this.random = random;
        cluster.machines().all().forEach(each -> each.mayBeCorrupt(true));
    }

    /** The scrubber finds each fault at once, because recently checked bytes may be trusted. */
    void begin() {
        cluster.scheduler()
                .after(
                        random.nextInt(MAX_GAP_MICROS),
                        "corruption",
                        () -> {
                            if (!over) {
                                strikeAny();
                                begin();
                            }
                        });
    }

    private void strikeAny() {
        int partition = random.nextInt(cluster.machines().settings().partitions());
        SimulatedBroker victim = cluster.broker(1 + random.nextInt(Settings.REPLICAS));
        CommittedRecords records = cluster.invariants().records(partition);
        if (records.size() == 0 || victim.life() == null || !victim.running().serves()) {
            return;
        }
        Position at = new Position(victim.id(), partition, random.nextInt(records.size()));
        CommittedRecords.Batch batch = records.batch(at.batch());
        boolean elsewhere =
                cluster.decided(partition).lastSet().stream().anyMatch(id -> id != victim.id());
        Partition replica = victim.running().partition(partition);
        if (elsewhere
                && replica != null
                && replica.highWatermark() >= batch.endOffset()
                && !enclosesABatch(at)
                && struck.add(new Struck(partition, batch.baseOffset()))
                && strike(
                        victim,
                        partition,
                        batch.baseOffset(),
                        random.nextInt(
                                closeSegment(replica, records) ? 0 : BatchHeader.SIZE,
                                batch.sizeBytes()))) {
            positions.add(at);
            scrub(replica);
        }
    }

    /**
     * No checksum covers a base offset, so a single batch between two corrupt ones does not count
     * as intact. Another replica's fault in that batch would leave no copy.
     */
    private boolean enclosesABatch(Position at) {
        return positions.contains(new Position(at.broker(), at.partition(), at.batch() - 2))
                || positions.contains(new Position(at.broker(), at.partition(), at.batch() + 2));
    }

    /**
     * Flips a bit at this index of a batch, before the recovery point. Returns whether it could.
     */
    boolean strike(SimulatedBroker victim, int partition, long offset, int index) {
        Partition replica = victim.running().partition(partition);
        if (replica == null || !victim.running().flushAndCheckpoint(replica)) {
            return false;
        }
        MemoryFileStore files = victim.disk().files();
        try {
            for (SegmentFiles segment : SegmentFiles.list(files, replica.log().directory(), "")) {
                ByteBuffer bytes;
                try (StoreFile file = files.open(segment.log(), FileStore.Open.READ)) {
                    bytes = files.readFirst(segment.log(), (int) file.size());
                }
                long next = segment.baseOffset();
                // The walk ends at an earlier fault in a header.
                for (int at = 0;
                        at >= 0
                                && at <= bytes.limit() - BatchHeader.SIZE
                                && BatchHeader.baseOffset(bytes, at) == next;
                        at += Math.max(BatchHeader.SIZE, BatchHeader.sizeBytes(bytes, at))) {
                    // A repair may have replaced the batch with a shorter gap batch.
                    if (next == offset && index < BatchHeader.sizeBytes(bytes, at)) {
                        files.flipBit(segment.log(), (long) at + index, random.nextInt(8));
                        cluster.counts().one(Counts.Kind.CORRUPT_BATCHES);
                        cluster.scheduler()
                                .trace()
                                .note(() ->
                                        "FAULT offset %d of %s is corrupt on broker %d"
                                                .formatted(offset, replica.name(), victim.id()));
                        return true;
                    }
                    next = BatchHeader.lastOffset(bytes, at) + 1;
                }
            }
            return false;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** A corrupt header hides the next batches, which the invariants must have read before. */
    private boolean closeSegment(Partition replica, CommittedRecords records) {
        if (replica.log().logEndOffset() > records.end() || random.nextBoolean()) {
            return false;
        }
        try {
            replica.log().roll();
            return true;
        } catch (MlogException _) {
            return false;
        }
    }

    private static void scrub(Partition replica) {
        try {
            replica.log().scrubAll(STEP_BYTES, _ -> {});
        } catch (MlogException _) {
            // The log is offline, and the next start finds the fault.
        }
    }

    /** Ends the faults, and waits for the repairs. The invariants then tolerate no corruption. */
    void awaitRepairs() {
        over = true;
        cluster.until("all serve", REPAIR_MS, cluster::allServe);
        replicas().forEach(Corruptions::scrub);
        cluster.until(
                "every replica is repaired",
                REPAIR_MS,
                () -> replicas().stream().noneMatch(each -> each.log().isCorrupt()));
        cluster.machines().all().forEach(each -> each.mayBeCorrupt(false));
    }

    private List<Partition> replicas() {
        List<Partition> all = new ArrayList<>();
        for (SimulatedBroker broker : cluster.machines().all()) {
            for (int i = 0; i < cluster.machines().settings().partitions(); i++) {
                Partition replica = broker.life() == null ? null : broker.running().partition(i);
                if (replica != null) {
                    all.add(replica);
                }
            }
        }
        return all;
    }
}
