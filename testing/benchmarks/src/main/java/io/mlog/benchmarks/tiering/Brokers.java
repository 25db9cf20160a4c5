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

    private final Path checkout;
    private final Path directory;
    private final List<Cluster> started = new ArrayList<>();

    Brokers(Path checkout, Path directory) {
        this.checkout = checkout;
        this.directory = directory;
    }

    /** A new directory on the disk of the brokers' logs. */
    Path newDirectory() throws IOException {
        return Files.createTempDirectory(directory, "part");
    }

    /** The flags for a store in a directory. */
    static List<String> storeFlags(Path store) {
        return List.of("--remote-store=" + store.toUri());
    }

    Cluster mlog(List<String> flags) throws IOException, InterruptedException {
        Cluster broker =
                new Cluster(
                        new Candidate.Mlog("mlog", checkout, "group", flags), 1, newDirectory());
        started.add(broker);
        return broker;
    }

    @Override
    public void close() throws IOException {
        started.forEach(Cluster::close);
        WorkFolder.delete(directory);
    }
}
