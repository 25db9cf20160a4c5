package io.mlog.systemtests.clients;

import io.mlog.systemtests.harness.KafkaClients;
import java.lang.reflect.Field;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.common.utils.internals.ProducerIdAndEpoch;

/**
 * Commits the transaction of a producer that is gone. Kafka's client has no method for that, since
 * {@code initTransactions} would abort it; Flink's sink sets private fields, and so does this.
 */
final class ResumedTransaction {
    private ResumedTransaction() {}

    /** The transactional id is the row's name. */
    static void commit(Stage stage, ProducerState gone) throws ReflectiveOperationException {
        try (var producer =
                KafkaClients.producer(
                        stage.addresses(), Map.of("transactional.id", stage.name()))) {
            Object manager = field(producer, "transactionManager").get(producer);
            field(manager, "producerIdAndEpoch")
                    .set(
                            manager,
                            new ProducerIdAndEpoch(
                                    gone.producerId(), (short) gone.producerEpoch()));
            field(manager, "transactionStarted").set(manager, true);
            // Once the broker's features have reached it, which may or may not be in time, the
            // producer would change to version 2 and raise the epoch after its commit.
            field(manager, "latestFinalizedFeaturesEpoch").set(manager, Long.MAX_VALUE);
            producer.partitionsFor(stage.topic());
            Field state = field(manager, "currentState");
            state.set(
                    manager,
                    Stream.of(state.getType().getEnumConstants())
                            .filter(constant -> constant.toString().equals("IN_TRANSACTION"))
                            .findFirst()
                            .orElseThrow());
            producer.commitTransaction();
        }
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
