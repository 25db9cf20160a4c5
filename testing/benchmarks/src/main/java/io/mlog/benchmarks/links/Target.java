package io.mlog.benchmarks.links;

import io.mlog.benchmarks.brokers.Candidate;
import io.mlog.benchmarks.brokers.Cluster;
import io.mlog.benchmarks.brokers.Extras;
import io.mlog.benchmarks.brokers.WorkFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;

/** An mlog broker that receives a copy. Closing it deletes its data. */
record Target(Path checkout, Cluster cluster) implements AutoCloseable {
    static Target start(Path checkout, WorkFolder folder, Extras extras) throws Exception {
        return new Target(
                checkout,
                new Cluster(
                        new Candidate.Mlog("mlog", checkout, "group"), 1, folder.fresh(), extras));
    }

    /** Starts {@code mlog link}. The future fails if the command does. */
    Future<?> link(String... words) throws IOException {
        List<String> command =
                new ArrayList<>(List.of(checkout.resolve("bin/mlog").toString(), "link"));
        command.addAll(List.of(words));
        command.addAll(List.of("--addrs", cluster.addresses()));
        return new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start()
                .onExit()
                .thenAccept(process -> {
                    if (process.exitValue() != 0) {
                        throw new IllegalStateException(String.join(" ", command) + " has failed");
                    }
                });
    }

    @Override
    public void close() throws IOException {
        cluster.warnings();
        cluster.close();
        WorkFolder.delete(cluster.directory());
    }
}
