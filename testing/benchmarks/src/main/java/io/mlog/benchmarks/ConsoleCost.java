package io.mlog.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.benchmarks.brokers.Candidate;
import io.mlog.benchmarks.brokers.Cluster;
import io.mlog.benchmarks.brokers.WorkFolder;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * What the console costs one broker, asked as its pages ask: a producer's latency without and with
 * an endless search in turn, and the overview of 10,000 partitions.
 *
 * <p>Arguments: the number of rounds, the folder for the data, a built checkout.
 */
public final class ConsoleCost {
    private static final int RECORDS = 1_000_000;
    private static final int TOPICS = 1000;
    private static final int PARTITIONS = 10;
    private static final int GROUPS = 100;
    private static final int SENDS = 4000;
    private static final long SEND_PAUSE_NANOS = 1_000_000;

    private static final int TOPICS_AT_ONCE = 50;
    private static final Duration SETTLING = Duration.ofSeconds(15);

    /** As many as an open page asks for in five minutes. */
    private static final int WARMING_LOOKS = 150;

    private static final Pattern CURSOR = Pattern.compile("\"cursor\":\"([^\"]*)\"");
    private static final String ALONE = "mlog";

    private final Cluster broker;
    private final KafkaProducer<byte[], byte[]> producer;
    private final HttpClient http = HttpClient.newHttpClient();
    private final Table table = new Table(ALONE);

    private ConsoleCost(Cluster broker, KafkaProducer<byte[], byte[]> producer) {
        this.broker = broker;
        this.producer = producer;
    }

    /** Measures and prints the table. */
    public static void main(String[] arguments) throws Exception {
        int rounds = Integer.parseInt(arguments[0]);
        WorkFolder folder = WorkFolder.in(Path.of(arguments[1]));
        try (Cluster broker =
                        new Cluster(
                                new Candidate.Mlog(ALONE, Path.of(arguments[2]), "group"),
                                1,
                                folder.fresh());
                var producer =
                        new KafkaProducer<>(
                                Map.<String, Object>of(
                                        "bootstrap.servers",
                                        broker.addresses(),
                                        "acks",
                                        "1",
                                        "linger.ms",
                                        0),
                                new ByteArraySerializer(),
                                new ByteArraySerializer())) {
            ConsoleCost cost = new ConsoleCost(broker, producer);
            cost.searches(rounds);
            cost.overviews(rounds);
            System.out.print(cost.table);
        }
    }

    private void searches(int rounds) throws Exception {
        broker.createTopic("orders", 6);
        broker.createTopic("live", 1);
        for (int i = 0; i < RECORDS; i++) {
            var _ =
                    producer.send(
                            new ProducerRecord<>(
                                    "orders", ("customer-" + i).getBytes(UTF_8), order(i)));
        }
        producer.flush();
        for (int round = 0; round < rounds; round++) {
            for (String condition : List.of("key", "text", "field")) {
                double before = broker.cpuSeconds();
                long began = System.nanoTime();
                search(condition, new AtomicBoolean());
                table.add(
                        "a million records by " + condition + ", s",
                        ALONE,
                        new Measurement(
                                broker.cpuSeconds() - before,
                                (System.nanoTime() - began) / 1e9,
                                Double.NaN,
                                Double.NaN));
            }
        }
        produce();
        for (int round = 0; round < rounds; round++) {
            table.add("produce, acks=1", ALONE, produce());
            table.add("produce, acks=1", "while it searches", produceBesideSearch());
        }
    }

    private Measurement produceBesideSearch() throws Exception {
        AtomicBoolean stop = new AtomicBoolean();
        FutureTask<Boolean> searching =
                new FutureTask<>(() -> {
                    while (!stop.get()) {
                        search("text", stop);
                    }
                    return true;
                });
        Thread.ofPlatform().daemon().start(searching);
        Measurement beside = produce();
        stop.set(true);
        searching.get();
        return beside;
    }

    /**
     * At a fixed rate, without waiting for answers: a pause of the broker counts for every record
     * that meets it.
     */
    private Measurement produce() throws Exception {
        double[] ms = new double[SENDS];
        List<Future<?>> sent = new ArrayList<>();
        double before = broker.cpuSeconds();
        for (int i = 0; i < SENDS; i++) {
            int index = i;
            long began = System.nanoTime();
            sent.add(
                    producer.send(
                            new ProducerRecord<>("live", order(i)),
                            (_, _) -> ms[index] = (System.nanoTime() - began) / 1e6));
            LockSupport.parkNanos(SEND_PAUSE_NANOS);
        }
        for (Future<?> each : sent) {
            each.get();
        }
        Arrays.sort(ms);
        return new Measurement(
                broker.cpuSeconds() - before, Double.NaN, ms[SENDS / 2], ms[SENDS * 99 / 100]);
    }

    private void search(String condition, AtomicBoolean stop) throws Exception {
        String cursor = "";
        while (!cursor.equals(";") && !stop.get()) {
            cursor =
                    CURSOR.matcher(ask("search?topic=orders&" + condition + "=absent", cursor))
                            .results()
                            .findFirst()
                            .orElseThrow()
                            .group(1);
        }
    }

    private void overviews(int rounds) throws Exception {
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
        for (int topic = 0; topic < GROUPS; topic++) {
            fill("topic-" + topic);
        }
        producer.flush();
        Thread.sleep(SETTLING);
        looks("no groups", rounds);
        for (int topic = 0; topic < GROUPS; topic++) {
            addGroup("topic-" + topic);
        }
        looks(GROUPS + " groups behind", rounds);
    }

    private void looks(String scene, int rounds) throws Exception {
        table.add(scene + ": the first overview, bytes", ALONE, look(1));
        table.add(scene + ": the next " + WARMING_LOOKS + ", bytes", ALONE, look(WARMING_LOOKS));
        for (int round = 0; round < rounds; round++) {
            table.add(scene + ": later ones, bytes", ALONE, look(10));
        }
    }

    /**
     * The mean of so many. After a command, even an empty one, the console surveys the cluster
     * anew.
     */
    private Measurement look(int times) throws Exception {
        double before = broker.cpuSeconds();
        int bytes = 0;
        for (int i = 0; i < times; i++) {
            ask("set-offsets?group=none", "");
            bytes = ask("overview", "").getBytes(UTF_8).length;
        }
        return new Measurement(
                (broker.cpuSeconds() - before) / times, bytes, Double.NaN, Double.NaN);
    }

    /** A record of an hour ago in each partition. */
    private void fill(String topic) {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            var _ =
                    producer.send(
                            new ProducerRecord<>(
                                    topic,
                                    partition,
                                    System.currentTimeMillis() - 3_600_000,
                                    null,
                                    order(partition)));
        }
    }

    private void addGroup(String topic) throws Exception {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            offsets.put(new TopicPartition(topic, partition), new OffsetAndMetadata(0));
        }
        broker.admin().alterConsumerGroupOffsets("reader-of-" + topic, offsets).all().get();
    }

    private String ask(String question, String body) throws IOException, InterruptedException {
        String origin = "http://" + broker.addresses();
        HttpResponse<String> answer =
                http.send(
                        HttpRequest.newBuilder(URI.create(origin + "/api/" + question))
                                .header("Origin", origin)
                                .timeout(Duration.ofMinutes(1))
                                .POST(HttpRequest.BodyPublishers.ofString(body))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        if (answer.statusCode() != 200) {
            throw new IOException(question + ": " + answer.body());
        }
        return answer.body();
    }

    private static byte[] order(int number) {
        return ("{\"order\":"
                        + number
                        + ",\"ship\":{\"city\":\"Lyon\"},\"note\":\""
                        + "leave at the door ".repeat(8)
                        + "\"}")
                .getBytes(UTF_8);
    }
}
