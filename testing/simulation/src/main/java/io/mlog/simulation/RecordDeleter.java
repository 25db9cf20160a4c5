package io.mlog.simulation;

import io.mlog.model.MlogException;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Sends DeleteRecords now and then, also for offsets within a batch and for the whole log. It keeps
 * the batches that a producer may still send again: a replica that never had a batch cannot
 * recognize its duplicate.
 */
final class RecordDeleter {
    private static final int SERVER_TIMEOUT_MS = 1000;

    private final Clients clients;
    private final int partition;
    private final List<VirtualProducer> producers;

    RecordDeleter(Clients clients, int partition, List<VirtualProducer> producers) {
        this.clients = clients;
        this.partition = partition;
        this.producers = List.copyOf(producers);
    }

    void begin() {
        clients.after(20_000 + clients.random().nextInt(600_000), "deleter", this::send);
    }

    private void send() {
        if (!clients.writing()) {
            return;
        }
        CommittedRecords records = clients.invariants().records(partition);
        long most = records.end();
        for (VirtualProducer each : producers) {
            most = Math.min(most, each.firstUnacknowledgedOffset());
        }
        RandomGenerator random = clients.random();
        long offset = random.nextBoolean() ? most : Math.max(0, most - random.nextInt(8));
        records.deletionRequested(offset);
        clients.machines()
                .network()
                .connect(Network.CLIENTS, clients.leaderOf(partition), () -> {})
                .request("deleter sends " + offset, life -> delete(life, offset));
        begin();
    }

    /** Otherwise the next leader would serve the deleted records from the remote store. */
    private void checkRecorded(long offset, long start) {
        Machines machines = clients.machines();
        long recorded =
                machines.settings().isTiered() ? machines.remoteLog(partition).start() : start;
        if (Math.min(start, recorded) < offset) {
            throw new Violation(
                    "the deletion below %d was acknowledged with log start offset %d, and the metadata has %d"
                            .formatted(offset, start, recorded));
        }
    }

    /** Runs at the broker. */
    private void delete(BrokerLife life, long offset) {
        life.records()
                .deleteRecords(
                        clients.machines().settings().partition(partition),
                        offset,
                        SERVER_TIMEOUT_MS)
                .whenComplete((start, failure) -> {
                    if (failure == null) {
                        clients.counts().one(Counts.Kind.DELETIONS_ACKNOWLEDGED);
                        clients.invariants().records(partition).deletedBefore(start);
                        clients.invariants().later(() -> checkRecorded(offset, start));
                    } else if (!(MlogException.causeOf(failure) instanceof MlogException)) {
                        clients.invariants()
                                .later(() -> {
                                    throw new Violation("DeleteRecords fails: " + failure, failure);
                                });
                    }
                });
    }
}
