package io.mlog.benchmarks.tiering;

import io.mlog.benchmarks.Figure;
import io.mlog.benchmarks.Measurement;
import io.mlog.benchmarks.Table;
import io.mlog.benchmarks.Trial;
import io.mlog.benchmarks.brokers.Candidate.Kind;
import io.mlog.benchmarks.brokers.Cluster;
import io.mlog.benchmarks.brokers.Extras;
import io.mlog.benchmarks.tiering.Rounds.Turn;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * One consumer reads records that exist only in the remote store. mlog's cache has half their size
 * and evicts the least recently used chunk, so every pass downloads everything again.
 */
public final class RemoteReads {
    /** The metadata topic must fit on one broker. The short intervals only shorten the setup. */
    private static final List<String> KAFKA_SETTINGS =
            List.of(
                    "remote.log.storage.system.enable=true",
                    "remote.log.storage.manager.class.name=org.apache.kafka.server.log.remote.storage.LocalTieredStorage",
                    "remote.log.metadata.manager.listener.name=PLAINTEXT",
                    "rlmm.config.remote.log.metadata.topic.replication.factor=1",
                    "rlmm.config.remote.log.metadata.topic.min.isr=1",
                    "rlmm.config.remote.log.metadata.topic.num.partitions=1",
                    "remote.log.manager.task.interval.ms=2000",
                    "log.initial.task.delay.ms=0",
                    "log.retention.check.interval.ms=2000",
                    "log.segment.delete.delay.ms=0");

    private static final int MIB = 1024;
    private static final int LEAST_MIB = 128;
    private static final double LEAST_SLOW_STORE_MB_PER_SECOND = 50;
    private static final String DOWNLOADED = "mlog_remote_downloaded_bytes";

    private final long bytes;
    private final int records;

    RemoteReads(int mib) {
        this.bytes = (long) mib << 20;
        this.records = (int) (bytes / TieredTopic.RECORD_BYTES);
    }

    /** The settings of the brokers for {@link #measure}. */
    public static Extras settings(Path store, double scale) {
        List<String> kafka = new ArrayList<>(KAFKA_SETTINGS);
        kafka.add("rsm.config.dir=" + store);
        RemoteReads reads = new RemoteReads(Math.max(LEAST_MIB, (int) (MIB * scale)));
        return new Extras(reads.mlogFlags(Brokers.storeFlags(store)), kafka, Map.of());
    }

    /** Reads from a store in a directory. */
    public static Map<Figure, Double> measure(Trial trial) throws Exception {
        RemoteReads reads = new RemoteReads(Math.max(LEAST_MIB, trial.scaled(MIB)));
        TieredTopic topic = reads.filled(trial.cluster());
        Trial.Pass pass =
                () -> {
                    if (trial.cluster().candidate().kind() == Kind.MLOG) {
                        reads.readCold(topic);
                    } else {
                        reads.read(topic);
                    }
                    return reads.records;
                };
        trial.warmUp(pass);
        return trial.measure(pass);
    }

    void fromSlowStore(Brokers brokers, Rounds rounds, int delayMs) throws Exception {
        try (LoopbackS3 store = new LoopbackS3(brokers.newDirectory())) {
            TieredTopic mlog = filled(brokers.mlog(mlogFlags(store.brokerFlags())));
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

    private List<String> mlogFlags(List<String> storeFlags) {
        List<String> flags = new ArrayList<>(storeFlags);
        flags.add("--remote-cache-bytes=" + bytes / 2);
        flags.add("--retention-check-interval-ms=2000");
        return flags;
    }

    private TieredTopic filled(Cluster broker) throws IOException, InterruptedException {
        TieredTopic topic = new TieredTopic(broker);
        topic.createRemote(records);
        broker.flushDisk();
        return topic;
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
