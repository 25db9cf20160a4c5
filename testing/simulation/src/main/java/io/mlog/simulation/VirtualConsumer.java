package io.mlog.simulation;

import io.mlog.model.ErrorCode;
import io.mlog.partitions.LeaderStatus;
import io.mlog.partitions.Partition;
import io.mlog.services.records.FetchCommand;
import io.mlog.services.records.Isolation;
import io.mlog.services.records.OffsetWanted;
import io.mlog.services.records.PartitionFetch;
import io.mlog.services.records.PartitionFetched;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * A consumer that reads continuously, from leaders and followers, and sometimes again from the
 * start. All records that it gets must stay committed for ever.
 */
final class VirtualConsumer {
    private static final int MAX_BYTES = 4096;
    private static final int MOST_WAIT_MS = 200;
    private static final long TIMEOUT_MICROS = 600_000;

    private final Clients clients;
    private final int partition;
    private final String name;
    private long position;
    private int asked;

    VirtualConsumer(Clients clients, int partition, int number) {
        this.clients = clients;
        this.partition = partition;
        this.name = "consumer " + number;
    }

    void begin() {
        clients.after(20_000 + clients.random().nextInt(300_000), name, this::ask);
    }

    private void ask() {
        if (clients.random().nextInt(clients.machines().settings().isTiered() ? 6 : 20) == 0) {
            position = 0;
        }
        int question = ++asked;
        boolean anyCopy = clients.random().nextInt(3) > 0;
        SimulatedBroker broker = anyCopy ? clients.any() : clients.leaderOf(partition);
        Connection line =
                clients.machines().network().connect(Network.CLIENTS, broker, () -> next(question));
        int waitMs = clients.random().nextInt(MOST_WAIT_MS);
        boolean latest = !anyCopy && clients.random().nextInt(4) == 0;
        line.request(
                name + " asks broker " + broker.id(),
                life -> {
                    if (latest) {
                        latest(life, line, question);
                    } else {
                        read(life, line, question, anyCopy, waitMs);
                    }
                });
        clients.after(TIMEOUT_MICROS, name + " loses patience", () -> next(question));
    }

    /** Continues, at most once for each request. */
    private void next(int question) {
        if (question == asked) {
            asked++;
            begin();
        }
    }

    /** Runs at the broker. */
    private void read(BrokerLife life, Connection line, int question, boolean anyCopy, int waitMs) {
        PartitionFetch wanted =
                PartitionFetch.ofConsumer(
                        clients.machines().settings().partition(partition),
                        position,
                        MAX_BYTES,
                        PartitionFetch.NO_EPOCH);
        life.records()
                .fetch(
                        new FetchCommand(
                                Isolation.READ_UNCOMMITTED,
                                anyCopy,
                                waitMs,
                                1,
                                MAX_BYTES,
                                List.of(wanted)),
                        found -> given(life, line, question, wanted.offset(), found.getFirst()));
    }

    /** Still at the broker: from now on the records count as read by the consumer. */
    private void given(
            BrokerLife life, Connection line, int question, long offset, PartitionFetched found) {
        ByteBuffer batches = ReplicaWatch.bytes(found.records());
        clients.fetched(life, partition, offset, found, batches);
        boolean leads = leading(life).isPresent();
        if (batches.hasRemaining()) {
            clients.invariants().later(() -> shown(life, batches, leads));
        }
        if (found.error() == ErrorCode.NONE && found.highWatermark() >= 0) {
            told(life, found.highWatermark());
        }
        long next =
                batches.hasRemaining()
                        ? CommittedRecords.Batch.lastOf(batches).endOffset()
                        : Math.max(position, found.logStartOffset());
        line.reply(
                name + " hears",
                () -> {
                    position = next;
                    line.close();
                    next(question);
                });
    }

    private void shown(BrokerLife life, ByteBuffer batches, boolean leads) {
        if (leads) {
            clients.counts().one(Counts.Kind.READS_FROM_LEADERS);
        } else {
            clients.counts().one(Counts.Kind.READS_FROM_FOLLOWERS);
        }
        clients.invariants().records(partition).read(life.name(), batches);
    }

    private void latest(BrokerLife life, Connection line, int question) {
        life.records()
                .findOffset(
                        clients.machines().settings().partition(partition),
                        new OffsetWanted.Latest())
                .whenComplete((found, refusal) -> {
                    if (found != null) {
                        told(life, found.offset());
                    }
                    line.reply(
                            name + " hears",
                            () -> {
                                line.close();
                                next(question);
                            });
                });
    }

    private void told(BrokerLife life, long highWatermark) {
        leading(life)
                .ifPresent(leader ->
                        clients.invariants()
                                .records(partition)
                                .told(life.name(), leader.leaderEpoch(), highWatermark));
    }

    private Optional<LeaderStatus> leading(BrokerLife life) {
        Partition hosted = life.partition(partition);
        return hosted == null ? Optional.empty() : hosted.leading();
    }
}
