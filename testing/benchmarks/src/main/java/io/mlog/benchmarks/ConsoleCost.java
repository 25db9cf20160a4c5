package io.mlog.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.benchmarks.brokers.Candidate;
import io.mlog.benchmarks.brokers.Cluster;
import io.mlog.benchmarks.brokers.Http;
import io.mlog.benchmarks.brokers.WorkFolder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * What the console costs one broker, asked as its pages ask: a producer's latency without and with
 * an endless search in turn. {@link ConsolePages} measures the other pages.
 *
 * <p>Arguments: the number of rounds, the folder for the data, a built checkout.
 */
public final class ConsoleCost {
    private static final int RECORDS = 1_000_000;
    private static final int SENDS = 4000;
    private static final long SEND_PAUSE_NANOS = 1_000_000;

    private static final String ALONE = "mlog";

    private final Cluster broker;
    private final KafkaProducer<byte[], byte[]> producer;
    private final Http api;
    private final Table table = new Table(ALONE);

    private ConsoleCost(Cluster broker, KafkaProducer<byte[], byte[]> producer) {
        this.broker = broker;
        this.producer = producer;
        this.api = new Http(broker);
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

            System.out.print(cost.table);
        }
        ConsolePages.run(rounds, folder, Path.of(arguments[2]));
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
                search(condition);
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
                        search("text");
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

    private void search(String condition) throws Exception {
        api.search("topic=orders&" + condition + "=absent");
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
