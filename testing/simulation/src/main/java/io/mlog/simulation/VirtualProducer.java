package io.mlog.simulation;

import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.records.BatchHeader;
import io.mlog.services.records.PartitionProduced;
import io.mlog.services.records.ProduceCommand;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An idempotent producer with acks=all that sends a few batches ahead and, when anything goes
 * wrong, sends all unacknowledged batches again, in order, over a new connection. Without a
 * producer ID it is not idempotent.
 */
final class VirtualProducer {
    private static final int AHEAD = 4;
    private static final long TIMEOUT_MICROS = 1_300_000;
    private static final int SERVER_TIMEOUT_MS = 1000;

    /** An answer after this time violates the timeout. */
    private static final long PATIENCE_MICROS = 1_200_000;

    private final Clients clients;
    private final int partition;
    private final long producerId;
    private final String name;
    private final ArrayDeque<Sent> unanswered = new ArrayDeque<>();
    private @Nullable Connection connection;
    private boolean pausing;

    /**
     * Whether the cluster has acknowledged any batch: until then the broker may accept the second
     * batch as the first, since an unknown producer may begin with any sequence (R11).
     */
    private boolean known;

    private int nextSequence;
    private int made;
    private @Nullable Sent last;

    /** A batch, as it was first built; {@code number} counts them. */
    private record Sent(int number, int sequence, ByteBuffer batch) {}

    VirtualProducer(Clients clients, int partition, long producerId) {
        this.clients = clients;
        this.partition = partition;
        this.producerId = producerId;
        this.name = "producer " + producerId;
    }

    void begin() {
        clients.after(1 + clients.random().nextInt(200_000), name, this::produce);
    }

    /** Whether all sent batches were acknowledged. */
    boolean isDone() {
        return unanswered.isEmpty();
    }

    /** No batch that this producer may send again is committed below this offset. */
    long firstUnacknowledgedOffset() {
        CommittedRecords records = clients.invariants().records(partition);
        return unanswered.isEmpty()
                ? records.end()
                : records.offsetOf(producerId, unanswered.getFirst().sequence);
    }

    /** Sends the last batch again, as after a lost response, unless it may have been deleted. */
    void repeatLastBatch() {
        CommittedRecords records = clients.invariants().records(partition);
        if (last != null
                && isDone()
                && isIdempotent()
                && records.offsetOf(producerId, last.sequence) >= records.deletableBelow()) {
            unanswered.add(last);
            send(connected(), last);
        }
    }

    private boolean isIdempotent() {
        return producerId != BatchHeader.NO_PRODUCER_ID;
    }

    private void produce() {
        if (!clients.writing()) {
            return;
        }
        if (mayGoOn()) {
            int count = 1 + clients.random().nextInt(3);
            Sent next =
                    new Sent(
                            made++,
                            nextSequence,
                            Batches.of(
                                    producerId,
                                    nextSequence,
                                    count,
                                    clients.machines().settings().isCompacted()));
            nextSequence += count;
            unanswered.add(next);
            last = next;
            if (!pausing) {
                send(connected(), next);
            }
        }
        begin();
    }

    /**
     * Kafka's clients get their answers in order, so no more than {@link #AHEAD} batches are ever
     * behind an unanswered one; brokers remember as many.
     */
    private boolean mayGoOn() {
        return unanswered.isEmpty() || made - unanswered.getFirst().number < (known ? AHEAD : 1);
    }

    private Connection connected() {
        Connection present = connection;
        if (present == null) {
            SimulatedBroker leader = clients.leaderOf(partition);
            Connection[] made = new Connection[1];
            made[0] =
                    clients.machines()
                            .network()
                            .connect(Network.CLIENTS, leader, () -> failed(made[0]));
            present = made[0];
            connection = present;
        }
        return present;
    }

    private void send(Connection line, Sent sent) {
        line.request(name + " sends", life -> append(life, line, sent));
        clients.after(
                TIMEOUT_MICROS,
                name + " loses patience",
                () -> {
                    if (unanswered.contains(sent)) {
                        failed(line);
                    }
                });
    }

    /** Runs at the broker. */
    private void append(BrokerLife life, Connection line, Sent sent) {
        ByteBuffer batch = Batches.copy(sent.batch);
        boolean[] isAnswered = {false};
        life.lifetime()
                .afterMicros(
                        PATIENCE_MICROS,
                        "answer due",
                        () -> {
                            if (!isAnswered[0]) {
                                throw new Violation(
                                        "%s has not answered %s in time: asked to within %d ms"
                                                .formatted(life.name(), name, SERVER_TIMEOUT_MS));
                            }
                        });
        life.records()
                .produce(
                        new ProduceCommand(
                                Acks.ALL,
                                SERVER_TIMEOUT_MS,
                                List.of(
                                        new ProduceCommand.PartitionBatches(
                                                clients.machines().settings().partition(partition),
                                                batch,
                                                1))),
                        results -> {
                            isAnswered[0] = true;
                            answer(line, sent, results.getFirst());
                        });
    }

    private void answer(Connection line, Sent sent, PartitionProduced result) {
        if (result.error() == ErrorCode.NONE) {
            clients.invariants()
                    .records(partition)
                    .acknowledged(
                            result.baseOffset(),
                            result.lastOffset(),
                            producerId,
                            isIdempotent() ? sent.sequence : -1);
        }
        line.reply(name + " hears", () -> answered(line, sent, result));
    }

    private void answered(Connection line, Sent sent, PartitionProduced result) {
        if (result.error() == ErrorCode.NONE) {
            clients.counts().one(Counts.Kind.BATCHES_ACKNOWLEDGED);
            known = true;
            unanswered.remove(sent);
        } else if (line == connection) {
            clients.counts().one(Counts.Kind.BATCHES_REFUSED);
            clients.machines().scheduler().trace().note(() -> name + ": " + result);
            failed(line);
        }
    }

    private void failed(Connection line) {
        if (line != connection) {
            return;
        }
        line.close();
        connection = null;
        pausing = true;
        clients.after(
                5_000 + clients.random().nextInt(150_000),
                name + " tries again",
                () -> {
                    pausing = false;
                    Connection again = connected();
                    List.copyOf(unanswered).forEach(each -> send(again, each));
                });
    }
}
