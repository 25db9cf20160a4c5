package io.mlog.simulation;

import io.mlog.model.Acks;
import io.mlog.records.BatchHeader;
import io.mlog.services.records.ProduceCommand;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Writes now and then with acks=1 and expects no more, so that logs get uncommitted tails. Some of
 * its batches are so large that they bypass the journal.
 */
final class AcksOneProducer {
    private static final int SERVER_TIMEOUT_MS = 1000;

    private final Clients clients;
    private final int partition;

    AcksOneProducer(Clients clients, int partition) {
        this.clients = clients;
        this.partition = partition;
    }

    void begin() {
        clients.after(20_000 + clients.random().nextInt(400_000), "careless", this::produce);
    }

    private void produce() {
        if (!clients.writing()) {
            return;
        }
        Connection line =
                clients.machines()
                        .network()
                        .connect(Network.CLIENTS, clients.leaderOf(partition), () -> {});
        line.request("careless sends", this::append);
        begin();
    }

    /** Runs at the broker. */
    void append(BrokerLife life) {
        boolean keyed = clients.machines().settings().isCompacted();
        ByteBuffer batch =
                clients.random().nextInt(4) == 0
                        ? Batches.large(keyed)
                        : Batches.of(BatchHeader.NO_PRODUCER_ID, -1, 1, keyed);
        life.records()
                .produce(
                        new ProduceCommand(
                                Acks.LEADER,
                                SERVER_TIMEOUT_MS,
                                List.of(
                                        new ProduceCommand.PartitionBatches(
                                                clients.machines().settings().partition(partition),
                                                batch,
                                                1))),
                        results -> {});
    }
}
