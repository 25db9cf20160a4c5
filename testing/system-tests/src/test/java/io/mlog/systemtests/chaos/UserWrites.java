package io.mlog.systemtests.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.chaos.Ledger.Outcome;
import io.mlog.systemtests.chaos.Ledger.Sent;
import io.mlog.systemtests.harness.KafkaClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/**
 * The user's two Kafka producers, with default configs. A transaction stays open across other
 * operations. The producers also create deleted topics again, when they refresh their metadata.
 */
final class UserWrites implements AutoCloseable {
    static final int KEYS = 40;
    private static final int MAX_RECORDS = 60;

    private final UserState state;
    private @Nullable KafkaProducer<byte[], byte[]> plain;
    private @Nullable KafkaProducer<byte[], byte[]> transactional;
    private @Nullable Outcome open;

    private record Pending(int partition, Sent sent, Future<RecordMetadata> response) {}

    UserWrites(UserState state) {
        this.state = state;
    }

    static long idOf(byte[] value) {
        return Long.parseLong(new String(value, UTF_8));
    }

    static String valueOf(Sent sent) {
        return "%0200d".formatted(sent.id);
    }

    boolean isOpen(Outcome outcome) {
        return outcome.equals(open);
    }

    boolean isInTransaction() {
        return open != null;
    }

    void write(UserTopic topic) throws InterruptedException {
        if (plain == null) {
            plain = KafkaClients.producer(state.cluster.addresses(), Map.of());
        }
        if (!send(plain, topic, Outcome::new)) {
            closePlain();
        }
    }

    void writeInTransaction(UserTopic topic) throws InterruptedException {
        KafkaProducer<byte[], byte[]> producer = transactional();
        if (open == null) {
            producer.beginTransaction();
            open = new Outcome();
        }
        Outcome outcome = open;
        if (!send(producer, topic, () -> outcome)) {
            outcome.aborted = true;
            restartTransactional();
        }
    }

    /** Commits or aborts the open transaction, if there is one. */
    void endTransaction(boolean commit) {
        Outcome outcome = open;
        if (outcome == null) {
            return;
        }
        outcome.aborted = !commit;
        try {
            if (commit) {
                transactional().commitTransaction();
                outcome.committed = true;
            } else {
                transactional().abortTransaction();
            }
            open = null;
            state.log("the transaction is %s".formatted(commit ? "committed" : "aborted"));
        } catch (KafkaException e) {
            state.log(
                    "the %s has failed: %s, %s"
                            .formatted(commit ? "commit" : "abort", e, e.getCause()));
            outcome.abandoned = true;
            restartTransactional();
        }
    }

    /** Returns whether every record was acknowledged. */
    private boolean send(
            KafkaProducer<byte[], byte[]> producer, UserTopic topic, Supplier<Outcome> outcomes)
            throws InterruptedException {
        boolean inTransaction = producer.equals(transactional);
        List<Pending> pending = new ArrayList<>();
        Exception failure = null;
        try {
            for (int left = 1 + state.random.nextInt(MAX_RECORDS); left > 0; left--) {
                pending.add(sendOne(producer, topic, outcomes.get()));
            }
        } catch (KafkaException e) {
            failure = e;
        }
        for (Pending each : pending) {
            try {
                long offset = each.response().get().offset();
                assertThat(topic.ledgers.get(each.partition()).acknowledge(each.sent(), offset))
                        .as("partition %d of %s", each.partition(), topic)
                        .isEmpty();
                each.sent().outcome.committed = !inTransaction;
            } catch (ExecutionException e) {
                failure = e;
            }
        }
        state.log(
                "records %s to %s%s%s"
                        .formatted(
                                pending.isEmpty()
                                        ? "none"
                                        : pending.getFirst().sent().id
                                                + "-"
                                                + pending.getLast().sent().id,
                                topic.name,
                                inTransaction ? " in a transaction" : "",
                                failure == null ? "" : ": " + failure));
        return failure == null;
    }

    private Pending sendOne(
            KafkaProducer<byte[], byte[]> producer, UserTopic topic, Outcome outcome) {
        int key = state.random.nextInt(KEYS);
        int partition = topic.partitionOf(key);
        Sent sent =
                topic.ledgers.get(partition).send(state.next(), "k" + key, state.nowMs(), outcome);
        byte[] value = valueOf(sent).getBytes(UTF_8);
        var record =
                new ProducerRecord<>(
                        topic.name, partition, sent.timestamp, sent.key.getBytes(UTF_8), value);
        return new Pending(partition, sent, producer.send(record));
    }

    private KafkaProducer<byte[], byte[]> transactional() {
        if (transactional == null) {
            transactional = state.retry("a transactional producer", this::initialized);
        }
        return transactional;
    }

    private KafkaProducer<byte[], byte[]> initialized() {
        var producer =
                KafkaClients.producer(
                        state.cluster.addresses(), Map.of("transactional.id", "user"));
        try {
            producer.initTransactions();
            return producer;
        } catch (KafkaException e) {
            producer.close(Duration.ZERO);
            throw e;
        }
    }

    /** The new producer ends the transaction of the former one. */
    private void restartTransactional() {
        closeTransactional();
        transactional();
    }

    private void closePlain() {
        if (plain != null) {
            plain.close(Duration.ZERO);
            plain = null;
        }
    }

    private void closeTransactional() {
        open = null;
        if (transactional != null) {
            transactional.close(Duration.ZERO);
            transactional = null;
        }
    }

    /** Commits the open transaction. The next write starts a new producer. */
    void restart() {
        endTransaction(true);
        close();
    }

    @Override
    public void close() {
        closePlain();
        closeTransactional();
    }
}
