package io.mlog.core.transaction;

import static io.mlog.core.transaction.TransactionVersion.V2;

import io.mlog.core.clock.DeletionClock;
import io.mlog.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A machine with a clock and producer ids from 100 on, in the verbs of the tests. */
final class Coordinator {
    static final String ID = "copy";
    static final int TIMEOUT_MS = 1_000;
    static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    static final TopicPartition BILLS = new TopicPartition("bills", 0);

    final TransactionMachine machine;
    long nowMs;
    private long nextProducerId = 100;

    Coordinator(TransactionLimits limits) {
        machine = new TransactionMachine(limits);
    }

    /**
     * One that has loaded {@link #ID} as producer 7, since time 0, with {@link #ORDERS} if it is
     * open.
     */
    static Coordinator in(TransactionState state, int epoch) {
        var coordinator = new Coordinator(TransactionLimits.DEFAULTS);
        coordinator.machine.load(
                ID,
                new Transaction(
                        ID,
                        7,
                        (short) epoch,
                        TIMEOUT_MS,
                        state,
                        state.isOpen() ? List.of(ORDERS) : List.of(),
                        0,
                        0,
                        V2,
                        7,
                        (short) (epoch - 1),
                        -1));
        return coordinator;
    }

    /** The next leader, which knows what the bytes of the committed records tell. */
    Coordinator successor() {
        var next = new Coordinator(TransactionLimits.DEFAULTS);
        for (Transaction each : machine.all()) {
            next.machine.load(
                    each.id(),
                    TransactionRecords.transaction(each.id(), TransactionRecords.value(each)));
        }
        next.nextProducerId = nextProducerId;
        return next;
    }

    Step init(String id) {
        return ask(() -> machine.init(id, TIMEOUT_MS, -1, (short) -1, nowMs));
    }

    Step init(long producerId, int epoch) {
        return ask(() -> machine.init(ID, TIMEOUT_MS, producerId, (short) epoch, nowMs));
    }

    Step add(long producerId, int epoch, TopicPartition partition) {
        return machine.add(producer(producerId, epoch), List.of(partition), Map.of(), V2, nowMs);
    }

    Step verify(long producerId, int epoch, TopicPartition partition) {
        return machine.verify(producer(producerId, epoch), partition, Map.of(), nowMs);
    }

    Step end(long producerId, int epoch, boolean commit, TransactionVersion version) {
        return ask(() -> machine.end(producer(producerId, epoch), commit, version, nowMs));
    }

    Step abort() {
        return ask(() -> machine.abort(ID, nowMs));
    }

    Step complete() {
        return machine.complete(ID, nowMs);
    }

    List<String> expire(int most) {
        return machine.expire(nowMs, DeletionClock.UNCHECKED, most).stream()
                .map(Step.Write::id)
                .toList();
    }

    /** Commits the step's record, if it has one, and tells the step in short. */
    String commit(Step step) {
        if (step instanceof Step.Write write) {
            machine.committed(write.id());
        }
        return told(step);
    }

    /** An answer such as {@code 7/6} or an error, after its record: {@code EMPTY 7/6 > 7/6}. */
    static String told(Step step) {
        return switch (step) {
            case Step.Done done -> done.producerId() + "/" + done.epoch();
            case Step.Refused refused -> refused.error().name();
            case Step.Write write -> told(write.next()) + " > " + told(write.then());
            case Step.NeedsProducerId _ -> "needs a producer id";
        };
    }

    private static String told(@Nullable Transaction next) {
        return next == null
                ? "tombstone"
                : next.state() + " " + next.producerId() + "/" + next.epoch();
    }

    private Step ask(Supplier<Step> question) {
        Step step = question.get();
        if (step instanceof Step.NeedsProducerId) {
            machine.supply(nextProducerId++);
            return question.get();
        }
        return step;
    }

    private static TransactionalProducer producer(long producerId, int epoch) {
        return new TransactionalProducer(ID, producerId, (short) epoch);
    }
}
