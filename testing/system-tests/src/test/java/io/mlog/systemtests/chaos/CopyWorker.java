package io.mlog.systemtests.chaos;

import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.history.JobHistory;
import io.mlog.systemtests.history.JobHistory.Copied;
import io.mlog.systemtests.history.JobHistory.Outcome;
import io.mlog.systemtests.history.RecordId;
import io.mlog.systemtests.history.Update;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * The application of a {@link CopyJob}: reads as a member of a group, and writes records and
 * offsets in one transaction. Some it aborts, and some it leaves open as by a crash. After that,
 * and after any error, it begins a new life that knows only what the brokers tell it. Runs on one
 * thread; any may ask and stop it.
 */
final class CopyWorker implements Runnable {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final int ABORT_EVERY = 7;
    private static final int CRASH_EVERY = Scale.of(23, 101);

    /** In CI, a pause between transactions leaves the CPU to other tests. */
    private static final Duration PAUSE = Scale.of(Duration.ofMillis(400), Duration.ZERO);

    /** In a transaction; so many that it catches up with what was written while it could not. */
    private static final int MOST_RECORDS = 20_000;

    /** Shorter than long faults, so that requests are repeated while the first may still arrive. */
    private static final int REQUEST_TIMEOUT_MS = 5_000;

    /** Shorter than long outages, so that some commits stay without an answer. */
    private static final int MAX_BLOCK_MS = 10_000;

    private final String addresses;
    private final String input;
    private final JobHistory history;
    private final SchemaJob schemas;
    private final Map<String, Integer> deaths = new ConcurrentSkipListMap<>();
    private volatile boolean stopping;

    CopyWorker(String addresses, String input, JobHistory history, SchemaJob schemas) {
        this.addresses = addresses;
        this.input = input;
        this.history = history;
        this.schemas = schemas;
    }

    @Override
    public void run() {
        while (!stopping) {
            KafkaProducer<byte[], byte[]> producer = producer();
            KafkaConsumer<byte[], byte[]> consumer = consumer();
            try {
                live(producer, consumer);
            } catch (KafkaException e) {
                Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
                if (cause instanceof InvalidRecordException) {
                    throw new AssertionError("a valid record was rejected", e);
                }
                deaths.merge(cause.getClass().getSimpleName(), 1, Integer::sum);
                System.out.println("             the copy job begins anew after " + cause);
            } finally {
                producer.close(Duration.ZERO);
                consumer.close(CloseOptions.timeout(Duration.ZERO));
            }
        }
    }

    private void live(
            KafkaProducer<byte[], byte[]> producer, KafkaConsumer<byte[], byte[]> consumer) {
        producer.initTransactions();
        consumer.subscribe(List.of(input));
        while (!stopping) {
            LockSupport.parkNanos(PAUSE.toNanos());
            ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
            if (records.isEmpty()) {
                continue;
            }
            int number = begin(producer, records);
            producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
            producer.flush();
            if ((number + 1) % CRASH_EVERY == 0) {
                deaths.merge("on purpose", 1, Integer::sum);
                return;
            } else if ((number + 1) % ABORT_EVERY == 0) {
                producer.abortTransaction();
                rewind(consumer);
            } else {
                history.told(number, Outcome.UNKNOWN);
                producer.commitTransaction();
                history.told(number, Outcome.COMMITTED);
            }
        }
    }

    private int begin(
            KafkaProducer<byte[], byte[]> producer, ConsumerRecords<byte[], byte[]> records) {
        int number = history.begin(records.count());
        producer.beginTransaction();
        boolean aborts = (number + 1) % CRASH_EVERY == 0 || (number + 1) % ABORT_EVERY == 0;
        for (var record : records) {
            Copied copied = new Copied(number, RecordId.of(record.value()));
            byte[] value = schemas.encode(CopyJob.OUTPUT, copied.bytes());
            Update update = aborts ? Update.toAbort(copied) : Update.of(copied);
            // A send that fails makes the commit fail.
            var _ =
                    producer.send(
                            new ProducerRecord<>(CopyJob.OUTPUT, record.partition(), null, value));
            var _ = producer.send(CompactedOutput.record(record.partition(), update, schemas));
        }
        return number;
    }

    /** By the group's offsets and not by memory, so that a wrong one shows in the output. */
    private static void rewind(KafkaConsumer<byte[], byte[]> consumer) {
        var committed = consumer.committed(consumer.assignment());
        for (TopicPartition partition : consumer.assignment()) {
            OffsetAndMetadata offset = committed.get(partition);
            consumer.seek(partition, offset == null ? 0 : offset.offset());
        }
    }

    private KafkaProducer<byte[], byte[]> producer() {
        return KafkaClients.producer(
                addresses,
                Map.of(
                        "transactional.id",
                        CopyJob.TRANSACTIONAL_ID,
                        "request.timeout.ms",
                        REQUEST_TIMEOUT_MS,
                        "max.block.ms",
                        MAX_BLOCK_MS));
    }

    /** A static member, so that a life does not wait for the session of the one before. */
    private KafkaConsumer<byte[], byte[]> consumer() {
        return KafkaClients.consumer(
                addresses,
                Map.of(
                        "group.id",
                        CopyJob.GROUP,
                        "max.poll.records",
                        MOST_RECORDS,
                        "group.instance.id",
                        "worker",
                        "enable.auto.commit",
                        false,
                        "auto.offset.reset",
                        "earliest",
                        "isolation.level",
                        "read_committed",
                        "request.timeout.ms",
                        REQUEST_TIMEOUT_MS));
    }

    /** It ends behind the transaction that it is in. */
    void stop() {
        stopping = true;
    }

    /** How many lives ended, by their reasons. */
    Map<String, Integer> deaths() {
        return new TreeMap<>(deaths);
    }
}
