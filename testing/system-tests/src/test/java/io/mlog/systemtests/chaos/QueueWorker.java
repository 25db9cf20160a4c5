package io.mlog.systemtests.chaos;

import io.mlog.systemtests.harness.ClientTap;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.ShareAcknowledgements;
import io.mlog.systemtests.history.QueueHistory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.jspecify.annotations.Nullable;

/**
 * One worker of a {@link QueueJob}, and the replacements that follow it. It accepts, releases and
 * rejects records at random, sometimes stalls until its locks have expired, and is finally killed.
 * Runs on one thread until it is stopped.
 */
final class QueueWorker implements Callable<@Nullable Void> {
    /**
     * A worker sleeps between empty polls, because a blocking poll can spin while the consumer has
     * no coordinator. Twenty of those would starve the network proxies in this JVM.
     */
    private static final long IDLE_MS = 50;

    private static final long REPLACE_AFTER_ERROR_MS = 500;
    private static final int RELEASE_PERCENT = 5;
    private static final int REJECT_PERCENT = 1;

    /** Every worker releases these records, so they reach the delivery limit. */
    private static final int POISON_EVERY = 1_000;

    private static final int MOST_SECONDS_TO_STALL = 60;
    private static final int MOST_SECONDS_TO_KILL = 120;

    /** Shorter than long faults, so that some acknowledgements stay without a response. */
    private static final int REQUEST_TIMEOUT_MS = 5_000;

    private final int number;
    private final Random random;
    private final Team team;
    private volatile boolean stopping;

    /**
     * What all workers of a job share.
     *
     * @param clock nanoseconds since the start of the job
     * @param incidents how often workers stalled, were killed, or got each kind of exception
     */
    record Team(
            String addresses,
            QueueHistory history,
            LongSupplier clock,
            Map<String, Integer> incidents) {
        Team(String addresses, QueueHistory history, LongSupplier clock) {
            this(addresses, history, clock, new ConcurrentSkipListMap<>());
        }

        void count(String incident) {
            incidents.merge(incident, 1, Integer::sum);
        }
    }

    QueueWorker(int number, long seed, Team team) {
        this.number = number;
        this.random = new Random(seed);
        this.team = team;
    }

    @Override
    public @Nullable Void call() throws ReflectiveOperationException, InterruptedException {
        for (int incarnation = 1; !stopping; incarnation++) {
            run("worker-" + number + "." + incarnation);
        }
        return null;
    }

    private void run(String name) throws ReflectiveOperationException, InterruptedException {
        KafkaShareConsumer<byte[], byte[]> consumer = consumer(name);
        try {
            ClientTap tap =
                    ClientTap.install(
                            consumer, new ShareTraffic(name, team.history(), team.clock()));
            consumer.subscribe(List.of(QueueJob.TOPIC));
            workUntilKilled(consumer);
            tap.silence();
            // The connections of a killed process close at once. Those of a failed host stay open.
            if (!stopping && random.nextBoolean()) {
                outlastLocks();
            }
        } catch (InterruptException e) {
            throw e;
        } catch (KafkaException e) {
            team.count(e.getClass().getSimpleName());
            System.out.println("             " + name + " is replaced after " + e);
            TimeUnit.MILLISECONDS.sleep(REPLACE_AFTER_ERROR_MS);
        } finally {
            close(consumer);
        }
    }

    private void workUntilKilled(KafkaShareConsumer<byte[], byte[]> consumer)
            throws InterruptedException {
        long killNanos = within(MOST_SECONDS_TO_KILL);
        long stallNanos = within(MOST_SECONDS_TO_STALL);
        while (!stopping) {
            ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ZERO);
            if (records.isEmpty()) {
                TimeUnit.MILLISECONDS.sleep(IDLE_MS);
                continue;
            }
            if (team.clock().getAsLong() > stallNanos) {
                team.count("stalls");
                outlastLocks();
                stallNanos = within(MOST_SECONDS_TO_STALL);
            }
            ShareAcknowledgements.acknowledgeEach(consumer, records, this::process);
            if (team.clock().getAsLong() > killNanos) {
                team.count("kills");
                beginLastCommit(consumer);
                return;
            }
            commit(consumer);
        }
    }

    private AcknowledgeType process(ConsumerRecord<byte[], byte[]> record) {
        String content = QueueProducer.content(record.key(), record.value());
        team.history().polled(record.partition(), record.offset(), content);
        int percent = random.nextInt(100);
        if (percent < RELEASE_PERCENT || (record.offset() + 1) % POISON_EVERY == 0) {
            return AcknowledgeType.RELEASE;
        } else if (percent < RELEASE_PERCENT + REJECT_PERCENT) {
            return AcknowledgeType.REJECT;
        } else {
            return AcknowledgeType.ACCEPT;
        }
    }

    /** Uses all three ways to send acknowledgements. {@link ShareTraffic} records the results. */
    private void commit(KafkaShareConsumer<byte[], byte[]> consumer) {
        switch (random.nextInt(3)) {
            case 0 -> consumer.commitSync();
            case 1 -> consumer.commitAsync();
            default -> {} // The next fetch carries them.
        }
    }

    /** Half of the kills happen while the acknowledgements may be on their way. */
    private void beginLastCommit(KafkaShareConsumer<byte[], byte[]> consumer)
            throws InterruptedException {
        if (random.nextBoolean()) {
            consumer.commitAsync();
            TimeUnit.MILLISECONDS.sleep(random.nextInt(1, 10));
        }
    }

    private void outlastLocks() throws InterruptedException {
        long lockMs = QueueJob.LOCK.toMillis();
        TimeUnit.MILLISECONDS.sleep(lockMs + random.nextLong(lockMs));
    }

    private long within(int seconds) {
        return team.clock().getAsLong() + random.nextLong(TimeUnit.SECONDS.toNanos(seconds));
    }

    private KafkaShareConsumer<byte[], byte[]> consumer(String name) {
        return KafkaClients.shareConsumer(
                team.addresses(),
                Map.of(
                        "group.id",
                        QueueJob.GROUP,
                        "client.id",
                        name,
                        "share.acknowledgement.mode",
                        "explicit",
                        "share.acquire.mode",
                        random.nextBoolean() ? "batch_optimized" : "record_limit",
                        "max.poll.records",
                        random.nextInt(20, 500),
                        "request.timeout.ms",
                        REQUEST_TIMEOUT_MS,
                        "enable.metrics.push",
                        false));
    }

    static void close(KafkaShareConsumer<byte[], byte[]> consumer) {
        try {
            consumer.close(Duration.ZERO);
        } catch (KafkaException _) {
            // A silenced consumer cannot leave its group, but its thread and sockets are closed.
        }
    }

    /** The worker ends after its current poll, commit or stall. */
    void stop() {
        stopping = true;
    }
}
