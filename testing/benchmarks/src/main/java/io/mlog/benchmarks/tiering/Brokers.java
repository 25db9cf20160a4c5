package io.mlog.benchmarks.tiering;

import io.mlog.benchmarks.brokers.Candidate;
import io.mlog.benchmarks.brokers.Cluster;
import io.mlog.benchmarks.brokers.WorkFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Starts the single brokers of one row. Closing stops them and deletes their data. */
final class Brokers implements AutoCloseable {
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

    private final Path checkout;
    private final Path kafkaJars;
    private final Path directory;
    private final List<Cluster> started = new ArrayList<>();

    Brokers(Path checkout, Path kafkaJars, Path directory) {
        this.checkout = checkout;
        this.kafkaJars = kafkaJars;
        this.directory = directory;
    }

    /** A new directory on the disk of the brokers' logs. */
    Path newDirectory() throws IOException {
        return Files.createTempDirectory(directory, "part");
    }

    Cluster kafka(Path store) throws IOException, InterruptedException {
        List<String> settings = new ArrayList<>(KAFKA_SETTINGS);
        settings.add("rsm.config.dir=" + store);
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        return start(new Candidate.Kafka("kafka", java, kafkaJars, settings));
    }

    /** The flags for a store in a directory. */
    static List<String> storeFlags(Path store) {
        return List.of("--remote-store=" + store.toUri());
    }

    Cluster mlog(List<String> storeFlags, String... moreFlags)
            throws IOException, InterruptedException {
        List<String> flags = new ArrayList<>(storeFlags);
        flags.addAll(List.of(moreFlags));
        return start(new Candidate.Mlog("mlog", checkout, "group", flags));
    }

    private Cluster start(Candidate candidate) throws IOException, InterruptedException {
        Cluster broker = new Cluster(candidate, 1, newDirectory());
        started.add(broker);
        return broker;
    }

    @Override
    public void close() throws IOException {
        started.forEach(Cluster::close);
        WorkFolder.delete(directory);
    }
}
