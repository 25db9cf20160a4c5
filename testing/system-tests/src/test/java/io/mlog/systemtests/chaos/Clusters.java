package io.mlog.systemtests.chaos;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.faults.FaultyCluster;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The brokers of a run.
 *
 * @param folder contains their data, logs and remote stores
 * @param all the {@link #main} cluster, and in a run with links the {@link #standby}
 */
record Clusters(Path folder, List<FaultyCluster> all) {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    /** Starts both clusters, with the short intervals that the load needs. */
    void start(boolean secure) throws Exception {
        FaultyCluster main = main();
        FaultyCluster standby = standby();
        main.logTo(folder);
        for (int node : main.nodes()) {
            main.node(node).flag("--election-wait-ms", "3000").flag("--balance-settle-ms", "1000");
            Tiering.configure(main.node(node), store());
        }
        ClockFaults.limitRetention(main);
        ClockFaults.prepare(this);
        standby.logTo(folder.resolve("standby"));
        standby.node(1).flag("--remote-storage-default=true");
        Tiering.configure(standby.node(1), folder.resolve("standby/store"));
        if (secure) {
            main.secure(folder.resolve("secure"));
            standby.secure(folder.resolve("standby/secure"));
        }
        main.start();
        standby.start();
    }

    /** The brokers that get the faults. */
    FaultyCluster main() {
        return all.getFirst();
    }

    /** A single broker at the other end of the links, which is never restarted. */
    FaultyCluster standby() {
        return all.get(1);
    }

    /** The remote store of the main cluster. */
    Path store() {
        return folder.resolve("store");
    }

    /** Counts the lines with this text that the main cluster has logged, also before restarts. */
    long logged(String text) {
        long count = 0;
        for (int node : main().nodes()) {
            try (Stream<String> lines = Files.lines(folder.resolve("node-" + node + ".log"))) {
                count += lines.filter(line -> line.contains(text)).count();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return count;
    }

    /** Repeats a command until it succeeds, as an operator does after a leader change. */
    static void retry(FaultyCluster cluster, Duration limit, String... words) {
        Await.until(
                limit,
                "the success of mlog " + String.join(" ", words),
                () -> {
                    Ran ran = cluster.mlog(limit, words);
                    if (ran.exit() != 0) {
                        throw new IllegalStateException(ran.out() + ran.err());
                    }
                    return true;
                });
    }

    /** Stops every broker, and requires that {@code mlog verify} accepts its data directory. */
    void stopAndVerify(Duration limit) throws Exception {
        for (FaultyCluster cluster : all()) {
            for (int node : cluster.nodes()) {
                cluster.stop(node);
                Path data = cluster.node(node).dataDir();
                Ran ran = Commands.run(limit, Launch.bin("mlog", "verify", data.toString())).ok();
                System.out.printf(
                        "chaos: mlog verify %s: %s%n",
                        folder.relativize(data), (ran.out() + ran.err()).strip());
            }
        }
    }

    /** Saves what is lost when the brokers end: their findings and thread dumps. */
    void saveEvidence(Throwable failure) {
        for (FaultyCluster cluster : all()) {
            Path into = cluster == main() ? folder : folder.resolve("standby");
            try {
                for (int node : cluster.nodes()) {
                    if (cluster.node(node).process().isAlive()) {
                        ResourceWatch.jcmd(
                                cluster.node(node),
                                "Thread.print",
                                into.resolve("node-" + node + ".threads"));
                    }
                }
                Ran why = cluster.mlog(LIMIT, "why", "cluster");
                Files.writeString(into.resolve("why.txt"), why.out() + why.err());
            } catch (Exception | AssertionError e) {
                failure.addSuppressed(e);
            }
        }
    }
}
