package io.mlog.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.benchmarks.brokers.Candidate;
import io.mlog.benchmarks.brokers.Cluster;
import io.mlog.benchmarks.brokers.Http;
import io.mlog.benchmarks.brokers.WorkFolder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * The CPU time and data of each console page, and the CPU time of the history, with 10,000
 * partitions and 1,000 groups.
 */
final class ConsolePages {
    private static final int TOPICS = 900;
    private static final int PARTITIONS = 10;
    private static final int WIDE_PARTITIONS = 1000;
    private static final int BUSY_PARTITIONS = 32;
    private static final int BUSY_RECORDS = 100_000;
    private static final int GROUPS = 1000;
    private static final int TOPICS_AT_ONCE = 50;
    private static final int WARMING_LOADS = 40;
    private static final int LOADS = 5;
    private static final Duration SETTLING = Duration.ofSeconds(90);
    private static final Duration IDLE = Duration.ofMinutes(2);
    private static final String SIX_GROUPS =
            IntStream.range(0, 6)
                    .mapToObj(i -> "&group%d=group-%d".formatted(i, i))
                    .collect(Collectors.joining());

    private record Page(String name, List<String> requests) {
        Page(String name, String... requests) {
            this(name, List.of(requests));
        }
    }

    private static final List<Page> PAGES =
            List.of(
                    new Page("Overview", "overview", "history?brokers=1" + SIX_GROUPS),
                    new Page("Topics", "topics?sort=-bytes"),
                    new Page(
                            "Records, 32 partitions",
                            "topic?topic=busy",
                            "volume?topic=busy",
                            "search?topic=busy"),
                    new Page("Records, 1,000 partitions", "topic?topic=wide", "search?topic=wide"),
                    new Page("Topic charts", "topic?topic=wide", "history?topic=wide&day=1"),
                    new Page(
                            "Partitions",
                            "topic?topic=wide",
                            "partitions?topic=wide",
                            "reassignments?topic=wide"),
                    new Page("Topic configs", "topic?topic=wide", "configs?topic=wide"),
                    new Page("Consumer groups", "groups?sort=-records"),
                    new Page("Consumer groups by time lag", "groups?sort=-waitingMs"),
                    new Page("Consumer groups by members", "groups?sort=-members"),
                    new Page("One group", "group?group=group-1", "history?group0=group-1"),
                    new Page("Transactions", "transactions"),
                    new Page("Schemas", "schemas"),
                    new Page("Brokers", "brokers", "reassignments", "balance"),
                    new Page(
                            "One broker",
                            "brokers?plain=true",
                            "balance",
                            "history?node=node-1",
                            "settings?node=node-1"),
                    new Page(
                            "All security pages, empty",
                            "users",
                            "acls",
                            "quotas",
                            "denials",
                            "certificates"));

    private ConsolePages() {}

    static void run(int rounds, WorkFolder folder, Path checkout) throws Exception {
        try (Cluster broker =
                new Cluster(new Candidate.Mlog("mlog", checkout, "group"), 1, folder.fresh())) {
            fill(broker);
            try (Cluster without =
                    new Cluster(
                            new Candidate.Mlog(
                                    "console=off", checkout, "group", List.of("--console=off")),
                            1,
                            folder.fresh())) {
                fill(without);
                idle(broker, without);
            }
            pages(rounds, broker);
        }
    }

    private static void idle(Cluster with, Cluster without) throws Exception {
        Thread.sleep(SETTLING);
        double before = with.cpuSeconds();
        double beforeWithout = without.cpuSeconds();
        Thread.sleep(IDLE);
        System.out.printf(
                "%nIdle CPU: %.2f %% of a core with the history, %.2f %% with console=off%n%n",
                100 * (with.cpuSeconds() - before) / (double) IDLE.toSeconds(),
                100 * (without.cpuSeconds() - beforeWithout) / (double) IDLE.toSeconds());
    }

    private static void pages(int rounds, Cluster broker) throws Exception {
        Http api = new Http(broker);
        for (int i = 0; i < WARMING_LOADS; i++) {
            for (Page page : PAGES) {
                load(api, page);
            }
        }
        System.out.println(
                "| Page | Broker CPU (ms), median | Highest | Data (KB) |\n|---|---|---|---|");
        for (Page page : PAGES) {
            double[] ms = new double[rounds];
            int bytes = 0;
            for (int round = 0; round < rounds; round++) {
                double before = broker.cpuSeconds();
                for (int i = 0; i < LOADS; i++) {
                    bytes = load(api, page);
                }
                ms[round] = 1000 * (broker.cpuSeconds() - before) / LOADS;
            }
            Arrays.sort(ms);
            System.out.printf(
                    "| %s | %.0f | %.0f | %.1f |%n",
                    page.name, ms[rounds / 2], ms[rounds - 1], bytes / 1000.0);
        }
    }

    /** After a command, even an empty one, the console discards its survey of the cluster. */
    private static int load(Http api, Page page) throws Exception {
        api.console("set-offsets?group=none", "");
        int bytes = api.console("visitor", "").length();
        for (String request : page.requests) {
            bytes += api.console(request, "").getBytes(UTF_8).length;
        }
        return bytes;
    }

    /** Each partition has a record of an hour ago, which one group has not consumed. */
    private static void fill(Cluster broker) throws Exception {
        for (int first = 0; first < TOPICS; first += TOPICS_AT_ONCE) {
            broker.admin()
                    .createTopics(
                            IntStream.range(first, first + TOPICS_AT_ONCE)
                                    .mapToObj(topic ->
                                            new NewTopic("topic-" + topic, PARTITIONS, (short) 1))
                                    .toList())
                    .all()
                    .get();
        }
        broker.createTopic("wide", WIDE_PARTITIONS);
        broker.createTopic("busy", BUSY_PARTITIONS);
        List<TopicPartition> partitions =
                IntStream.range(0, GROUPS * PARTITIONS)
                        .mapToObj(i ->
                                i < TOPICS * PARTITIONS
                                        ? new TopicPartition(
                                                "topic-" + i / PARTITIONS, i % PARTITIONS)
                                        : new TopicPartition("wide", i - TOPICS * PARTITIONS))
                        .toList();
        try (var producer =
                new KafkaProducer<>(
                        Map.<String, Object>of(
                                "bootstrap.servers", broker.addresses(), "batch.size", 1000),
                        new ByteArraySerializer(),
                        new ByteArraySerializer())) {
            long dayAgoMs = System.currentTimeMillis() - 86_400_000;
            for (int i = 0; i < BUSY_RECORDS; i++) {
                var _ =
                        producer.send(
                                new ProducerRecord<>(
                                        "busy",
                                        i % BUSY_PARTITIONS,
                                        dayAgoMs + 86_400_000L * i / BUSY_RECORDS,
                                        null,
                                        new byte[100]));
            }
            for (TopicPartition each : partitions) {
                var _ =
                        producer.send(
                                new ProducerRecord<>(
                                        each.topic(),
                                        each.partition(),
                                        System.currentTimeMillis() - 3_600_000,
                                        null,
                                        "x".repeat(200).getBytes(UTF_8)));
            }
        }
        for (int group = 0; group < GROUPS; group++) {
            broker.admin()
                    .alterConsumerGroupOffsets(
                            "group-" + group,
                            partitions
                                    .subList(group * PARTITIONS, (group + 1) * PARTITIONS)
                                    .stream()
                                    .collect(
                                            Collectors.toMap(
                                                    each -> each, _ -> new OffsetAndMetadata(0))))
                    .all()
                    .get();
        }
    }
}
