package io.mlog.simulation;

import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.model.HostPort;
import java.util.ArrayList;
import java.util.List;

/**
 * The machines of a cluster, with the parts that connect them.
 *
 * @param deletesTopic whether the run has {@link MistakenDeletions}
 * @param all brokers, the one with id 1 first
 */
record Machines(
        Scheduler scheduler,
        Network network,
        Calls calls,
        Quorum quorum,
        Settings settings,
        Proposals proposals,
        SimulatedStore store,
        boolean deletesTopic,
        List<SimulatedBroker> all) {
    SimulatedBroker broker(int id) {
        return all.get(id - 1);
    }

    /** Makes a broker the first replica of every partition, and the leader if it is in sync. */
    void prefer(int first) {
        prefer(first, 0, settings.partitions());
    }

    /** The same for the partitions from index {@code from} up to {@code to}. */
    void prefer(int first, int from, int to) {
        List<Integer> order = new ArrayList<>(List.of(first));
        all.stream()
                .map(SimulatedBroker::id)
                .filter(id -> id != first)
                .limit(Settings.REPLICAS - 1)
                .forEach(order::add);
        List<MetadataCommand.Reassignment> wishes = new ArrayList<>();
        for (int index = from; index < to; index++) {
            wishes.add(new MetadataCommand.Reassignment(settings.partition(index), order));
        }
        quorum.apply(new MetadataCommand.ReassignPartitions(wishes));
        quorum.apply(
                new MetadataCommand.ElectLeaders(
                        MetadataCommand.Election.PREFERRED, List.of(), settings.partitions()));
    }

    /** The brokers to which the metadata assigns a partition, by ID. */
    List<SimulatedBroker> replicasOf(int partition) {
        List<Integer> replicas =
                quorum.image().partition(settings.partition(partition)).orElseThrow().replicas();
        return all.stream().filter(each -> replicas.contains(each.id())).toList();
    }

    /** The decided remote log of a partition. Only the clients' topic has one. */
    RemoteLog remoteLog(int partition) {
        return partition < settings.clientPartitions()
                ? quorum.image().remote().of(Settings.TOPIC_ID, partition)
                : RemoteLog.NONE;
    }

    SimulatedBroker at(HostPort address) {
        return all.stream()
                .filter(each -> each.address().equals(address))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("nothing is at " + address));
    }
}
