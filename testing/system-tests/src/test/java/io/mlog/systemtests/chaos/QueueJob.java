package io.mlog.systemtests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.scale.Scale;
import io.mlog.systemtests.faults.FaultyCluster;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.history.DeadLetter;
import io.mlog.systemtests.history.QueueHistory;
import io.mlog.systemtests.history.Violation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Processes a topic as a queue during the faults: a {@link QueueProducer} and up to 20 {@link
 * QueueWorker}s in a share group with a dead-letter topic, each on its own thread. The methods of
 * this class are for one thread.
 */
final class QueueJob implements Job {
    static final String TOPIC = "queue";
    static final String DEAD_LETTERS = "dlq.queue";
    static final String GROUP = "workers";
    static final int PARTITIONS = 3;
    static final Duration LOCK = Duration.ofSeconds(3);

    private static final Duration BACKOFF = Duration.ofMillis(300);
    private static final int WORKERS = Scale.of(4, 20);
    private static final int DELIVERY_LIMIT = 5;
    private static final Duration LOOK_EVERY = Duration.ofSeconds(1);

    /** A run fails if it needs more than this for each record, beyond its duration. */
    private static final Duration MOST_PER_RECORD = Duration.ofMillis(5);

    /** In CI, other tests share the CPU. */
    private static final Duration LEAST_EXTENSION =
            Scale.of(Duration.ofMinutes(10), Duration.ofMinutes(3));

    private final FaultyCluster cluster;
    private final long beganNanos = System.nanoTime();
    private final Duration bound;
    private final QueueHistory history = new QueueHistory(TOPIC, PARTITIONS, GROUP, DELIVERY_LIMIT);
    private final ExecutorService threads =
            Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("queue-", 0).factory());
    private final QueueWorker.Team team;
    private final QueueProducer producer;
    private final List<QueueWorker> workers = new ArrayList<>();
    private final List<Future<?>> tasks = new ArrayList<>();

    private QueueJob(
            FaultyCluster cluster, SchemaJob schemas, long seed, int records, Duration duration) {
        this.cluster = cluster;
        this.bound = duration.plus(LEAST_EXTENSION).plus(MOST_PER_RECORD.multipliedBy(records));
        this.team = new QueueWorker.Team(cluster.addresses(), history, this::passedNanos);
        this.producer = new QueueProducer(cluster.addresses(), history, schemas, records, duration);
        Random seeds = new Random(seed);
        for (int number = 1; number <= WORKERS; number++) {
            workers.add(new QueueWorker(number, seeds.nextLong(), team));
        }
        tasks.add(threads.submit(producer));
        workers.forEach(worker -> tasks.add(threads.submit(worker)));
    }

    /** Configures the group, and produces the records over the duration. */
    static QueueJob start(
            FaultyCluster cluster, SchemaJob schemas, long seed, int records, Duration duration)
            throws Exception {
        try (Admin admin = KafkaClients.admin(cluster.addresses())) {
            configureGroup(
                    admin,
                    GROUP,
                    Map.of(
                            "share.auto.offset.reset",
                            "earliest",
                            "share.record.lock.duration.ms",
                            LOCK.toMillis(),
                            "share.delivery.count.limit",
                            DELIVERY_LIMIT,
                            "share.partition.max.record.locks",
                            4_000,
                            "share.retry.backoff.ms",
                            BACKOFF.toMillis(),
                            "share.retry.backoff.max.ms",
                            2 * BACKOFF.toMillis(),
                            "errors.deadletterqueue.topic.name",
                            DEAD_LETTERS,
                            "errors.deadletterqueue.copy.record.enable",
                            true));
        }
        return new QueueJob(cluster, schemas, seed, records, duration);
    }

    static void configureGroup(Admin admin, String name, Map<String, Object> configs)
            throws Exception {
        List<AlterConfigOp> changes = new ArrayList<>();
        configs.forEach((config, value) -> changes.add(set(config, value)));
        ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, name);
        admin.incrementalAlterConfigs(Map.of(group, changes)).all().get();
    }

    private static AlterConfigOp set(String name, Object value) {
        return new AlterConfigOp(new ConfigEntry(name, value.toString()), AlterConfigOp.OpType.SET);
    }

    private long passedNanos() {
        return System.nanoTime() - beganNanos;
    }

    /** The time that the history of a record uses. */
    Duration passed() {
        return Duration.ofNanos(passedNanos());
    }

    /** Waits for a new confirmation in every partition that still has work. */
    @Override
    public void awaitProgress(Duration limit) {
        List<Long> before = partitions().mapToObj(history::confirmations).toList();
        try {
            Await.until(
                    limit,
                    "a confirmed acknowledgement in each partition of " + TOPIC,
                    () ->
                            hasFailedTask()
                                    || partitions()
                                            .allMatch(each ->
                                                    isDelivered(each)
                                                            || history.confirmations(each)
                                                                    > before.get(each)));
        } catch (AssertionError e) {
            List<Long> after = partitions().mapToObj(history::confirmations).toList();
            throw new AssertionError(
                    "%s; confirmations went from %s to %s; %s%n%s"
                            .formatted(
                                    e.getMessage(),
                                    before,
                                    after,
                                    this,
                                    cluster.view().tell(TOPIC)),
                    e);
        }
        requireNoFailedTask();
    }

    @Override
    public void check(Duration limit) {
        requireNoFailedTask();
        // The broker's clock counts whole milliseconds.
        assertThat(history.earlyRetries(BACKOFF.minusMillis(1))).isEmpty();
    }

    @Override
    public boolean needsMoreFaults() {
        if (partitions().allMatch(this::isDelivered)) {
            return false;
        }
        requireWithinBound();
        return true;
    }

    private boolean isDelivered(int partition) {
        return producer.isDone() && history.isCaughtUp(partition);
    }

    private void requireWithinBound() {
        if (passed().compareTo(bound) > 0) {
            throw new AssertionError("the queue was not processed within " + bound + ": " + this);
        }
    }

    private boolean hasFailedTask() {
        return tasks.stream().anyMatch(task -> task.state() == Future.State.FAILED);
    }

    private void requireNoFailedTask() {
        for (Future<?> task : tasks) {
            if (task.state() == Future.State.FAILED) {
                throw new AssertionError("a client of the queue failed", task.exceptionNow());
            }
        }
    }

    @Override
    public List<Violation> judge(Duration limit) throws Exception {
        try (Admin admin = KafkaClients.admin(cluster.addresses());
                var reader = KafkaClients.consumer(cluster.addresses(), Map.of())) {
            reader.assign(
                    partitions().mapToObj(each -> new TopicPartition(DEAD_LETTERS, each)).toList());
            reader.seekToBeginning(reader.assignment());
            awaitDrained(limit, admin, reader);
            // A record whose accept was lost returns to the polling workers when its lock expires.
            TimeUnit.MILLISECONDS.sleep(3 * LOCK.toMillis());
            awaitDrained(limit, admin, reader);
            workers.forEach(QueueWorker::stop);
            Await.until(
                    limit, "the workers to stop", () -> tasks.stream().allMatch(Future::isDone));
            requireNoFailedTask();
            readDeadLetters(limit, reader);
            check(limit);
            assertThat(history.retries()).as("retries after a backoff").isPositive();
            return history.against(backlogs(admin));
        }
    }

    /** Also returns if nothing is finished within the limit. The history then shows the reason. */
    private void awaitDrained(Duration limit, Admin admin, KafkaConsumer<byte[], byte[]> reader)
            throws InterruptedException {
        long fewest = Long.MAX_VALUE;
        long progressNanos = passedNanos();
        while (passedNanos() - progressNanos < limit.toNanos()) {
            requireNoFailedTask();
            readDeadLetters(limit, reader);
            long unfinished = history.unfinished();
            if (unfinished == 0 && backlogs(admin).stream().allMatch(backlog -> backlog == 0)) {
                return;
            } else if (unfinished < fewest) {
                fewest = unfinished;
                progressNanos = passedNanos();
            }
            TimeUnit.MILLISECONDS.sleep(LOOK_EVERY.toMillis());
        }
    }

    private void readDeadLetters(Duration limit, KafkaConsumer<byte[], byte[]> reader) {
        Map<TopicPartition, Long> ends = reader.endOffsets(reader.assignment());
        Await.until(
                limit,
                "the dead letters up to " + ends,
                () -> {
                    reader.poll(Duration.ofMillis(100))
                            .forEach(each -> history.add(deadLetter(each)));
                    return ends.entrySet().stream()
                            .allMatch(end -> reader.position(end.getKey()) >= end.getValue());
                });
    }

    private static DeadLetter deadLetter(ConsumerRecord<byte[], byte[]> record) {
        Map<String, String> headers = new TreeMap<>();
        record.headers().forEach(each -> headers.put(each.key(), QueueProducer.text(each.value())));
        return new DeadLetter(headers, QueueProducer.content(record.key(), record.value()));
    }

    /** The backlog of each partition, or -1 if the brokers report none. */
    private static List<Long> backlogs(Admin admin) throws InterruptedException {
        try {
            var offsets =
                    admin.listShareGroupOffsets(Map.of(GROUP, new ListShareGroupOffsetsSpec()))
                            .partitionsToOffsetInfo(GROUP)
                            .get();
            return partitions()
                    .mapToObj(each -> offsets.get(new TopicPartition(TOPIC, each)))
                    .map(info -> info == null ? Long.valueOf(-1) : info.lag().orElse(-1L))
                    .toList();
        } catch (ExecutionException e) {
            System.out.println("             the group's backlog is unknown: " + e.getCause());
            return partitions().mapToObj(_ -> -1L).toList();
        }
    }

    private static IntStream partitions() {
        return IntStream.range(0, PARTITIONS);
    }

    @Override
    public String toString() {
        return "queue of %s; %,d retries after a backoff; workers %s"
                .formatted(history, history.retries(), team.incidents());
    }

    @Override
    public void close() {
        workers.forEach(QueueWorker::stop);
        threads.shutdownNow();
        threads.close();
    }
}
