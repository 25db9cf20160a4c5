package io.mlog.benchmarks.features;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.benchmarks.Events;
import io.mlog.client.ConnectionConfig;
import io.mlog.client.ShareConsumer;
import io.mlog.client.SharedRecord;
import io.mlog.protocol.ShareAcknowledge;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;

/** Creates the inputs of the {@link Scenarios}. */
final class Inputs {
    static final Events EVENTS = new Events(220);
    static final Duration STALL_LIMIT = Duration.ofSeconds(30);
    static final int PARTITIONS = 4;

    /** The most topics in one request. */
    private static final int TOPICS_AT_ONCE = 200;

    private static final int RECORDS_PER_TRANSACTION = 500;

    private Inputs() {}

    /** Creates a topic, and writes events with distinct keys to its partitions in turn. */
    static void topic(Run run, String name, int partitions, int records) throws Exception {
        run.cluster().createTopic(name, partitions);
        write(run, records, i -> new TopicPartition(name, i % partitions));
    }

    static void write(Run run, int records, IntFunction<TopicPartition> to) throws Exception {
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        try (var producer = run.cluster().producer("acks=all")) {
            for (int i = 0; i < records; i++) {
                TopicPartition where = to.apply(i);
                byte[] key = ("key-" + i).getBytes(UTF_8);
                sent.add(
                        producer.send(
                                new ProducerRecord<>(
                                        where.topic(), where.partition(), key, EVENTS.get(i))));
            }
        }
        for (Future<RecordMetadata> each : sent) {
            each.get();
        }
    }

    /** Creates topics whose names are the prefix and a number, and returns the names. */
    static List<String> topics(Run run, String prefix, int count, int partitions) throws Exception {
        List<String> names = IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
        for (List<String> some : chunks(names)) {
            run.kafka()
                    .createTopics(
                            some.stream()
                                    .map(name -> new NewTopic(name, partitions, (short) 1))
                                    .toList())
                    .all()
                    .get();
        }
        return names;
    }

    /** Deleted topics of ten partitions, each of which had a record. */
    static void deletedTopics(Run run) throws Exception {
        List<String> names = topics(run, "gone-", run.size / 10, 10);
        write(run, names.size() * 10, i -> new TopicPartition(names.get(i / 10), i % 10));
        for (List<String> some : chunks(names)) {
            run.kafka().deleteTopics(some).all().get();
        }
    }

    private static List<List<String>> chunks(List<String> names) {
        return names.stream().gather(Gatherers.windowFixed(TOPICS_AT_ONCE)).toList();
    }

    /**
     * The group {@code all} lags in the whole topic {@code wide}, and a further one in each ten
     * partitions.
     */
    static void laggingGroups(Run run) throws Exception {
        topic(run, "wide", run.size, run.size);
        commit(run, "all", 0, run.size);
        for (int first = 0; first + 10 <= run.size; first += 10) {
            commit(run, "group-" + first, first, first + 10);
        }
    }

    private static void commit(Run run, String group, int first, int end) throws Exception {
        Map<TopicPartition, OffsetAndMetadata> offsets =
                IntStream.range(first, end)
                        .mapToObj(partition -> new TopicPartition("wide", partition))
                        .collect(Collectors.toMap(each -> each, _ -> new OffsetAndMetadata(0)));
        run.kafka().alterConsumerGroupOffsets(group, offsets).all().get();
    }

    /** Writes twice the run's size to a new topic, and aborts every second transaction. */
    static void transactions(Run run, String topic) throws Exception {
        run.cluster().createTopic(topic, PARTITIONS);
        try (var producer = run.cluster().producer("transactional.id=" + topic)) {
            producer.initTransactions();
            for (int first = 0; first < run.size; first += RECORDS_PER_TRANSACTION) {
                for (boolean commit : List.of(false, true)) {
                    producer.beginTransaction();
                    for (int i = first;
                            i < Math.min(run.size, first + RECORDS_PER_TRANSACTION);
                            i++) {
                        var _ =
                                producer.send(
                                        new ProducerRecord<>(
                                                topic, i % PARTITIONS, null, EVENTS.get(i)));
                    }
                    producer.flush();
                    if (commit) {
                        producer.commitTransaction();
                    } else {
                        producer.abortTransaction();
                    }
                }
            }
        }
    }

    /** Each transaction has one record in the topic {@code events}. */
    static void openTransactions(Run run) throws Exception {
        run.cluster().createTopic("events", PARTITIONS);
        List<Callable<RecordMetadata>> tasks = new ArrayList<>();
        for (int i = 0; i < run.size; i++) {
            String settings = "transaction.timeout.ms=900000 transactional.id=open-" + i;
            var record =
                    new ProducerRecord<byte[], byte[]>(
                            "events", i % PARTITIONS, null, EVENTS.get(i));
            tasks.add(() -> {
                var producer = run.cluster().producer(settings);
                try {
                    producer.initTransactions();
                    producer.beginTransaction();
                    return producer.send(record).get();
                } finally {
                    producer.close(Duration.ZERO); // A normal close would abort the transaction.
                }
            });
        }
        try (ExecutorService threads = Executors.newFixedThreadPool(16)) {
            for (Future<RecordMetadata> task : threads.invokeAll(tasks)) {
                task.get();
            }
        }
    }

    /**
     * Creates a queue on the topic {@code jobs}, starts the clock, and returns the queue's name.
     */
    static String queue(Run run) throws IOException, InterruptedException {
        String group = run.newName();
        run.mlog("queue create jobs --group " + group);
        run.startClock();
        return group;
    }

    /** mlog's Java client takes all jobs. */
    static void drain(Run run, String group, ShareAcknowledge.Action action) throws IOException {
        var connection = ConnectionConfig.builder().addresses(run.cluster().addresses()).build();
        try (ShareConsumer worker = ShareConsumer.connect(connection, group, "jobs")) {
            for (int left = run.size; left > 0; ) {
                List<SharedRecord> jobs = worker.poll(STALL_LIMIT, Math.min(500, left));
                if (jobs.isEmpty()) {
                    throw new IOException(left + " jobs were not delivered");
                }
                worker.acknowledge(jobs, action);
                left -= jobs.size();
            }
        }
    }

    /** The Avro schema of an event, with further optional fields. */
    static String schema(String name, int furtherFields) {
        String further =
                IntStream.range(0, furtherFields)
                        .mapToObj(",{'name':'f%d','type':'int','default':0}"::formatted)
                        .collect(Collectors.joining());
        return ("{'type':'record','name':'%s','fields':[{'name':'id','type':'long'},{'name':'user','type':'string'},"
                        + "{'name':'trace','type':'string'},{'name':'cents','type':'long'},{'name':'note','type':'string'}%s]}")
                .formatted(name.replace('-', '_'), further)
                .replace('\'', '"');
    }

    /** The body of a request to the registry. */
    static String registration(String name, int furtherFields) {
        return "{\"schema\":\"" + schema(name, furtherFields).replace("\"", "\\\"") + "\"}";
    }

    /** Writes a file for {@code mlog apply} with a group, a schema and an ACL for each topic. */
    static String resources(Run run, String prefix, int topics) throws IOException {
        StringBuilder yaml = new StringBuilder();
        Map<String, IntFunction<String>> sections =
                Map.of(
                        "topics",
                                i ->
                                        "%s%d: {partitions: 2, configs: {retention.ms: 3d}}"
                                                .formatted(prefix, i),
                        "groups",
                                i ->
                                        "%s%d: {configs: {share.delivery.count.limit: 7}}"
                                                .formatted(prefix, i),
                        "schemas",
                                i ->
                                        "%s%d-value: {versions: [{type: avro, schema: '%s'}]}"
                                                .formatted(prefix, i, schema(prefix + i, 0)),
                        "acls",
                                i ->
                                        "- {user: app-%d, topic: %s%d, allow: [READ]}"
                                                .formatted(i, prefix, i));
        sections.forEach((section, entry) -> {
            yaml.append(section).append(":\n");
            IntStream.range(0, topics)
                    .forEach(i -> yaml.append("  ").append(entry.apply(i)).append('\n'));
        });
        Files.writeString(run.file(prefix + ".yaml"), yaml + "prefixes: [" + prefix + "]\n");
        return prefix + ".yaml";
    }
}
