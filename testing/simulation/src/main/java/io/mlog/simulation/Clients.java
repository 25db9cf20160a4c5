package io.mlog.simulation;

import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.model.ErrorCode;
import io.mlog.partitions.Partition;
import io.mlog.records.BatchHeader;
import io.mlog.services.records.PartitionFetched;
import io.mlog.transactions.StateTopic;
import java.nio.ByteBuffer;
import java.util.random.RandomGenerator;

/**
 * The shared state of a cluster's clients: how they find a broker, and whether they still write.
 */
final class Clients {
    private static final int STALE_PERCENT = 12;

    private final Machines machines;
    private final Invariants invariants;
    private final Counts counts;
    private final RandomGenerator random;
    private boolean writing = true;

    Clients(Machines machines, Invariants invariants, Counts counts, RandomGenerator random) {
        this.machines = machines;
        this.invariants = invariants;
        this.counts = counts;
        this.random = random;
    }

    Machines machines() {
        return machines;
    }

    Invariants invariants() {
        return invariants;
    }

    Counts counts() {
        return counts;
    }

    RandomGenerator random() {
        return random;
    }

    boolean writing() {
        return writing;
    }

    void stopWriting() {
        writing = false;
    }

    void after(long delayMicros, String what, Runnable action) {
        machines.scheduler().after(delayMicros, what, action);
    }

    /** Checks what applies to the response to any fetch. Runs at the broker. */
    void fetched(
            BrokerLife life,
            int partition,
            long offset,
            PartitionFetched found,
            ByteBuffer batches) {
        Partition replica = life.partition(partition);
        if (replica == null) {
            return;
        }
        if (batches.hasRemaining() && offset < replica.log().logStartOffset()) {
            counts.one(Counts.Kind.REMOTE_READS);
        }
        boolean resets =
                found.error() == ErrorCode.OFFSET_OUT_OF_RANGE
                        && offset <= replica.log().logEndOffset();
        boolean skips = batches.hasRemaining() && BatchHeader.baseOffset(batches, 0) > offset;
        invariants.later(() -> {
            BrokerTier.requireNoBug(life.name(), String.valueOf(found.message()));
            if (skips || (resets && offset >= invariants.records(partition).deletableBelow())) {
                throw new Violation(
                        "%s leads a consumer past the retained offset %d: %s"
                                .formatted(life.name(), offset, found));
            }
        });
    }

    SimulatedBroker any() {
        return machines.broker(1 + random.nextInt(machines.settings().brokers()));
    }

    /** The broker that a client takes for the coordinator of that id. */
    SimulatedBroker coordinatorOf(String id) {
        return leaderOf(
                machines.settings().clientPartitions()
                        + StateTopic.partitionOf(id, machines.quorum().image())
                                .orElseThrow()
                                .partition());
    }

    /** The broker that a client takes for the leader: mostly the right one, sometimes another. */
    SimulatedBroker leaderOf(int partition) {
        int known =
                machines.quorum()
                        .image()
                        .partition(machines.settings().partition(partition))
                        .map(PartitionImage::leader)
                        .orElse(PartitionImage.NO_LEADER);
        return known == PartitionImage.NO_LEADER || random.nextInt(100) < STALE_PERCENT
                ? any()
                : machines.broker(known);
    }
}
