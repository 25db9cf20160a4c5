package io.mlog.benchmarks;

import io.mlog.benchmarks.brokers.Candidate;
import io.mlog.benchmarks.brokers.Cluster;
import io.mlog.benchmarks.brokers.WorkFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * One broker with 10,000 partitions: how soon it serves after {@code kill -9}, and what it costs
 * idle. It answers Kafka's requests only once all its partitions lead, so the first answer ends the
 * time; that every record is there is checked afterwards.
 *
 * <p>Arguments: the number of kills, the folder for the data, then built checkouts, which take
 * turns.
 */
public final class ManyPartitions {
    private static final int TOPICS = 10;
    private static final int PARTITIONS = 1000;

    /** Two batches of this size give a log every kind of file, the indexes too. */
    private static final int RECORD_BYTES = 5000;

    private static final int RECORDS = 2;

    private static final Duration SETTLING = Duration.ofSeconds(5);
    private static final Duration IDLE = Duration.ofSeconds(60);

    /** In the first of them the JVM still compiles. */
    private static final int IDLE_MINUTES = 3;

    private final String name;
    private final Cluster broker;
    private final Table table;
    private int records;

    private ManyPartitions(String name, Cluster broker, Table table) {
        this.name = name;
        this.broker = broker;
        this.table = table;
    }

    /** Measures and prints the table, also when something fails on the way. */
    public static void main(String[] arguments)
            throws IOException, InterruptedException, ExecutionException {
        int kills = Integer.parseInt(arguments[0]);
        WorkFolder folder = WorkFolder.in(Path.of(arguments[1]));
        Table table = new Table(arguments[2]);
        System.out.printf("Kills: %d; data on: %s%n%n", kills, folder.fileSystem());
        List<ManyPartitions> all = new ArrayList<>();
        try {
            for (String checkout : List.of(arguments).subList(2, arguments.length)) {
                Candidate build = new Candidate.Mlog(checkout, Path.of(checkout), "group");
                all.add(new ManyPartitions(checkout, new Cluster(build, 1, folder.fresh()), table));
                all.getLast().create();
            }
            restartInTurn(all, kills, "empty: serving after kill -9, s");
            all.forEach(ManyPartitions::fill);
            restartInTurn(all, kills, "with records: serving after kill -9, s");
            Thread.sleep(SETTLING.multipliedBy(2));
            for (int minute = 1; minute <= IDLE_MINUTES; minute++) {
                idleTogether(all, "with records: idle in minute " + minute + ", % of a processor");
            }
        } finally {
            System.out.print(table);
            all.forEach(each -> each.broker.close());
        }
    }

    private static void restartInTurn(List<ManyPartitions> all, int kills, String row)
            throws IOException, InterruptedException, ExecutionException {
        for (int kill = 0; kill < kills; kill++) {
            for (ManyPartitions each : all) {
                each.restart(row);
            }
        }
    }

    private void create() throws InterruptedException {
        for (int topic = 0; topic < TOPICS; topic++) {
            broker.createTopic(topic(topic), PARTITIONS);
        }
    }

    private void fill() {
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(
                        Map.<String, Object>of("bootstrap.servers", broker.addresses()),
                        new ByteArraySerializer(),
                        new ByteArraySerializer())) {
            byte[] value = new byte[RECORD_BYTES];
            for (int turn = 0; turn < RECORDS * TOPICS; turn++) {
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    var _ =
                            producer.send(
                                    new ProducerRecord<>(
                                            topic(turn % TOPICS), partition, null, value));
                }
                producer.flush();
            }
        }
        records = RECORDS;
    }

    private void restart(String row) throws IOException, InterruptedException, ExecutionException {
        Thread.sleep(SETTLING);
        broker.kill(1);
        double seconds = broker.secondsToAnswerAgain(1);
        double cpu = broker.cpuSeconds();
        System.err.printf("%s, %s: %.2f, CPU %.2f%n", name, row, seconds, cpu);
        table.add(row, name, new Measurement(cpu, seconds, Double.NaN, Double.NaN));
        for (int topic = 0; topic < TOPICS; topic++) {
            checkEnds(topic(topic));
        }
    }

    private void checkEnds(String topic) throws InterruptedException, ExecutionException {
        Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            ends.put(new TopicPartition(topic, partition), OffsetSpec.latest());
        }
        for (var end : broker.admin().listOffsets(ends).all().get().entrySet()) {
            if (end.getValue().offset() != records) {
                throw new IllegalStateException(
                        "%s ends at %d, not at %d"
                                .formatted(end.getKey(), end.getValue().offset(), records));
            }
        }
    }

    private static void idleTogether(List<ManyPartitions> all, String row)
            throws IOException, InterruptedException {
        double[] before = new double[all.size()];
        for (int i = 0; i < all.size(); i++) {
            before[i] = all.get(i).broker.cpuSeconds();
        }
        Thread.sleep(IDLE);
        for (int i = 0; i < all.size(); i++) {
            ManyPartitions each = all.get(i);
            double percent = 100 * (each.broker.cpuSeconds() - before[i]) / IDLE.toSeconds();
            each.table.add(row, each.name, Measurement.ofValue(percent));
        }
    }

    private static String topic(int number) {
        return "topic-" + number;
    }
}
