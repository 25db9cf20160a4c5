package io.mlog.benchmarks.tiering;

import io.mlog.benchmarks.Measurement;
import io.mlog.benchmarks.Table;
import io.mlog.benchmarks.brokers.Cluster;
import io.mlog.benchmarks.tiering.Rounds.Turn;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * One consumer reads records that exist only in the remote store. mlog's cache has half their size
 * and evicts the least recently used chunk, so every pass downloads everything again.
 */
final class RemoteReads {
    private static final double LEAST_THROUGHPUT_RATIO = 1.0;
    private static final double MOST_CPU_RATIO = 0.7;
    private static final double LEAST_SLOW_STORE_MB_PER_SECOND = 50;
    private static final String DOWNLOADED = "mlog_remote_downloaded_bytes";

    private final Brokers brokers;
    private final Rounds rounds;
    private final long bytes;
    private final int records;

    RemoteReads(Brokers brokers, Rounds rounds, int mib) {
        this.brokers = brokers;
        this.rounds = rounds;
        this.bytes = (long) mib << 20;
        this.records = (int) (bytes / TieredTopic.RECORD_BYTES);
    }

    void compareWithKafka() throws Exception {
        TieredTopic kafka = filled(brokers.kafka(brokers.newDirectory()));
        TieredTopic mlog = filled(mlog(Brokers.storeFlags(brokers.newDirectory())));
        flushDisks();
        String row = "read %d MiB from a directory: CPU s per GB, MB/s".formatted(bytes >> 20);
        Table table =
                rounds.run(
                        row,
                        List.of(
                                new Turn("kafka", () -> read(kafka)),
                                new Turn("mlog", () -> readCold(mlog))));
        Rounds.printAtLeast(
                "Throughput relative to Kafka's",
                table.ratio(row, "mlog", Measurement::value),
                LEAST_THROUGHPUT_RATIO);
        Rounds.printAtMost(
                "CPU relative to Kafka's",
                table.ratio(row, "mlog", Measurement::cpuSeconds),
                MOST_CPU_RATIO);
    }

    void fromSlowStore(int delayMs) throws Exception {
        try (LoopbackS3 store = new LoopbackS3(brokers.newDirectory())) {
            TieredTopic mlog = filled(mlog(store.brokerFlags()));
            flushDisks();
            store.delay(delayMs);
            String row =
                    "read %d MiB from S3 with %d ms per request: CPU s per GB, MB/s"
                            .formatted(bytes >> 20, delayMs);
            Table table = rounds.run(row, List.of(new Turn("mlog", () -> readCold(mlog))));
            Rounds.printAtLeast(
                    "MB/s",
                    table.median(row, "mlog", Measurement::value),
                    LEAST_SLOW_STORE_MB_PER_SECOND);
        }
    }

    private Cluster mlog(List<String> storeFlags) throws IOException, InterruptedException {
        return brokers.mlog(
                storeFlags,
                "--remote-cache-bytes=" + bytes / 2,
                "--retention-check-interval-ms=2000");
    }

    private TieredTopic filled(Cluster broker) throws InterruptedException {
        TieredTopic topic = new TieredTopic(broker);
        topic.createRemote(records);
        return topic;
    }

    /** The kernel would otherwise write Kafka's files during the measurements. */
    private static void flushDisks() throws IOException, InterruptedException {
        new ProcessBuilder("sync").inheritIO().start().waitFor();
    }

    private Measurement read(TieredTopic topic) throws IOException {
        double cpuBefore = topic.broker().cpuSeconds();
        double seconds = topic.read(records);
        double cpuSeconds = topic.broker().cpuSeconds() - cpuBefore;
        return new Measurement(
                cpuSeconds / (bytes / 1e9), bytes / 1e6 / seconds, Double.NaN, Double.NaN);
    }

    private Measurement readCold(TieredTopic topic) throws IOException {
        double before = downloadedBytes(topic.broker());
        Measurement result = read(topic);
        double downloaded = downloadedBytes(topic.broker()) - before;
        if (downloaded < bytes) {
            throw new IOException(
                    "the cache was not cold: the broker downloaded only %.0f of %d bytes"
                            .formatted(downloaded, bytes));
        }
        return result;
    }

    private static double downloadedBytes(Cluster broker) throws IOException {
        try (InputStream metrics =
                URI.create("http://" + broker.addresses() + "/metrics").toURL().openStream()) {
            return new String(metrics.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(DOWNLOADED))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                    .sum();
        }
    }
}
