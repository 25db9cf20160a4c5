package io.mlog.systemtests.links;

import static io.mlog.systemtests.links.Site.LIMIT;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.KafkaClients;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RecordTooLargeException;

/**
 * An exactly-once application that copies one topic to another. It starts again after a failure, as
 * under a supervisor, but ends when a fence rejects its output.
 */
final class CopyJob implements AutoCloseable {
    private final String address;
    private final String input;
    private final String output;
    private final AtomicInteger committed = new AtomicInteger();
    private final Thread thread;
    private volatile boolean closed;

    /** The output also names the group and the transactions. */
    CopyJob(Site site, String input, String output) {
        this.address = site.address();
        this.input = input;
        this.output = output;
        this.thread = Thread.ofPlatform().daemon().start(this::run);
    }

    /** Waits until the job has committed further records. */
    void awaitProgress() {
        int before = committed.get();
        Await.until(
                LIMIT,
                "records in " + output + " at " + address,
                () -> committed.get() >= before + 20);
    }

    private void run() {
        while (!closed) {
            try (var consumer =
                            KafkaClients.consumer(
                                    address,
                                    Map.of(
                                            "group.id",
                                            output,
                                            "isolation.level",
                                            "read_committed",
                                            "auto.offset.reset",
                                            "earliest",
                                            "enable.auto.commit",
                                            false,
                                            "session.timeout.ms",
                                            10_000));
                    var producer =
                            KafkaClients.producer(
                                    address,
                                    Map.of(
                                            "transactional.id",
                                            output,
                                            "transaction.timeout.ms",
                                            30_000))) {
                producer.initTransactions();
                consumer.subscribe(List.of(input));
                while (!closed) {
                    copy(consumer, producer);
                }
            } catch (KafkaException | IllegalStateException failure) {
                for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
                    closed |=
                            cause instanceof RecordTooLargeException
                                    || cause instanceof AuthorizationException;
                }
            }
        }
    }

    private void copy(
            KafkaConsumer<byte[], byte[]> consumer, KafkaProducer<byte[], byte[]> producer) {
        var records = consumer.poll(Duration.ofMillis(100));
        if (records.isEmpty()) {
            return;
        }
        producer.beginTransaction();
        try {
            records.forEach(record -> {
                var _ =
                        producer.send(
                                new ProducerRecord<>(
                                        output, record.partition(), null, record.value()));
            });
            producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
            producer.commitTransaction();
        } catch (KafkaException failure) {
            try {
                producer.abortTransaction();
            } catch (KafkaException | IllegalStateException fenced) {
                failure.addSuppressed(fenced);
            }
            throw failure;
        }
        committed.addAndGet(records.count());
    }

    @Override
    public void close() {
        closed = true;
        Await.until(LIMIT, "the end of the job for " + output, () -> !thread.isAlive());
    }
}
