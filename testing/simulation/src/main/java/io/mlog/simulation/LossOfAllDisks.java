package io.mlog.simulation;

import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.Partition;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Every replica loses its disk, and an operator elects new leaders uncleanly. The metadata and the
 * remote store survive, so only the records after the remote end are lost. One replica may keep a
 * log that is behind the store, or that diverges from it.
 */
record LossOfAllDisks(Cluster cluster, RandomGenerator random) {
    private static final long ELECT_MICROS = 300_000;

    /** Does nothing if DeleteRecords has left a remote end within a batch. */
    void strike() {
        int chosen = 1 + random.nextInt(cluster.machines().all().size());
        if (partitions().allMatch(this::endsWithWholeBatch)) {
            strike(random.nextBoolean() && hasNothingElse(cluster.broker(chosen)) ? chosen : 0);
        }
    }

    /** The broker {@code survivor} keeps its disk; 0 for none. */
    void strike(int survivor) {
        cluster.scheduler().trace().note(() -> "FAULT all disks are lost but of " + survivor);
        cluster.counts().one(Counts.Kind.LOSSES_OF_ALL_DISKS);
        cluster.quorum().forgetCommands();
        for (SimulatedBroker each : cluster.machines().all()) {
            each.crash(Crash.PROCESS);
            if (each.id() == survivor) {
                each.mayLackCommittedRecords();
            } else {
                each.loseDisk();
            }
            cluster.scheduler().after(random.nextInt(300_000), "restart", () -> restart(each));
        }
        partitions().forEach(i -> cluster.invariants().records(i).loseFrom(remoteEnd(i)));
        partitions().forEach(index -> electUntilCommitted(index, remoteEnd(index)));
    }

    private void restart(SimulatedBroker broker) {
        if (!broker.start()) {
            cluster.scheduler().after(400_000, "restart", () -> restart(broker));
        }
    }

    /** Once records are committed after {@code end}, an unclean election could lose them. */
    private void electUntilCommitted(int index, long end) {
        if (cluster.invariants().records(index).end() != end) {
            return;
        }
        TopicPartition name = cluster.machines().settings().partition(index);
        if (cluster.quorum().image().partition(name).filter(it -> !it.hasLeader()).isPresent()) {
            cluster.quorum()
                    .apply(
                            new MetadataCommand.ElectLeaders(
                                    MetadataCommand.Election.UNCLEAN, List.of(name), 1));
        }
        cluster.scheduler()
                .after(ELECT_MICROS, "unclean election", () -> electUntilCommitted(index, end));
    }

    /** Whether the broker knows of no committed record after the remote end. */
    private boolean hasNothingElse(SimulatedBroker broker) {
        BrokerLife life = broker.life();
        return life != null
                && partitions()
                        .allMatch(index -> {
                            Partition replica = life.partition(index);
                            return replica != null && replica.highWatermark() <= remoteEnd(index);
                        });
    }

    private boolean endsWithWholeBatch(int index) {
        return cluster.invariants().records(index).wholeBatchesBelow(remoteEnd(index))
                == remoteEnd(index);
    }

    private long remoteEnd(int index) {
        return cluster.machines().remoteLog(index).end();
    }

    private IntStream partitions() {
        return IntStream.range(0, cluster.machines().settings().partitions());
    }
}
