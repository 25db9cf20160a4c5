package io.mlog.benchmarks;

import io.mlog.benchmarks.Options.Refused;
import io.mlog.benchmarks.Setup.Row;
import io.mlog.benchmarks.brokers.Candidate;
import io.mlog.benchmarks.brokers.Cluster;
import io.mlog.benchmarks.brokers.OverTls;
import io.mlog.benchmarks.brokers.UnderAcls;
import io.mlog.benchmarks.brokers.WorkFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Compares mlog with Apache Kafka's own broker. For each setup in each round the candidates start
 * one after the other on an empty directory, take a warm-up and then the loads, so that a drift of
 * the machine meets all of them.
 *
 * <p>Arguments: the checkout, the folder of the broker's jars, the folder of the tools' jars, then
 * those of {@link Options}.
 */
public final class KafkaComparison {
    /** A copied checkout lacks a cache that fits, and would start slowly. */
    private static final String AOT_CACHE =
            "[ ! -x \"$0/bin/aot-cache\" ] || \"$0/bin/aot-cache\" make";

    private final WorkFolder folder;
    private final Workload warmUp;
    private final Table table;

    private KafkaComparison(WorkFolder folder, Workload warmUp, Table table) {
        this.folder = folder;
        this.warmUp = warmUp;
        this.table = table;
    }

    /** Runs the comparison and prints the table, also when something fails on the way. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        List<String> asked = Arrays.asList(arguments).subList(3, arguments.length);
        if (asked.contains("--help")) {
            System.out.print(Options.USAGE);
            return;
        }
        try {
            Options options = Options.parse(asked);
            Path checkout = Path.of(arguments[0]);
            Rows rows =
                    new Rows(
                            ClientProgram.kafkaTool(Path.of(arguments[2])),
                            ClientProgram.inTurn(),
                            checkout.resolve("bin/mlog"),
                            options.scale());
            List<Setup> setups = options.chosenOf(rows.setups());
            List<Candidate> candidates =
                    options.chosenFrom(candidates(checkout, Path.of(arguments[1]), options));
            prepare(checkout, "make -s -C \"$0\" build");
            prepare(checkout, AOT_CACHE);
            if (options.before().isPresent()) {
                prepare(options.before().get(), AOT_CACHE);
            }
            compare(options, rows.warmUp(), setups, candidates);
        } catch (Refused e) {
            System.err.print(e.getMessage() + "\n" + Options.USAGE);
            System.exit(2);
        }
    }

    private static List<Candidate> candidates(Path checkout, Path kafkaJars, Options options) {
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        List<Candidate> all = new ArrayList<>();
        all.add(new Candidate.Kafka("kafka", java, kafkaJars));
        all.add(
                new Candidate.Kafka(
                        "kafka fsync", java, kafkaJars, List.of("log.flush.interval.messages=1")));
        options.before()
                .ifPresent(before -> {
                    all.add(new Candidate.Mlog("before os", before, "os"));
                    all.add(new Candidate.Mlog("before group", before, "group"));
                });
        all.add(new Candidate.Mlog("mlog os", checkout, "os"));
        Candidate.Mlog usual = new Candidate.Mlog("mlog group", checkout, "group");
        all.add(usual);
        if (!options.brokers().isEmpty()) {
            all.add(
                    new Candidate.Mlog(
                            "mlog files", checkout, "group", List.of("--flush-method=files")));
            all.add(new UnderAcls("mlog acls", usual));
            all.add(new OverTls("kafka tls", all.getFirst()));
            all.add(new OverTls("mlog tls", usual));
        }
        return all;
    }

    /** Runs a shell command on a checkout; the table alone goes to the output. */
    private static void prepare(Path checkout, String command)
            throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder("sh", "-c", "{ " + command + "; } >&2", checkout.toString())
                        .inheritIO()
                        .start();
        if (process.waitFor() != 0) {
            throw new IOException("mlog could not be built in " + checkout);
        }
    }

    private static void compare(
            Options options, Workload warmUp, List<Setup> setups, List<Candidate> candidates)
            throws IOException, InterruptedException {
        WorkFolder folder = WorkFolder.in(options.data());
        Table table = new Table(candidates.getFirst().name());
        KafkaComparison comparison = new KafkaComparison(folder, warmUp, table);
        System.out.printf(
                "Rounds: %d; scale: %s; data on: %s%n%n",
                options.rounds(), options.scale(), folder.fileSystem());
        try {
            for (int round = 1; round <= options.rounds(); round++) {
                for (Setup setup : setups) {
                    for (Candidate candidate : candidates) {
                        progress(
                                "round %d of %d: %s, brokers: %d"
                                        .formatted(
                                                round,
                                                options.rounds(),
                                                candidate.name(),
                                                setup.brokers()));
                        comparison.measure(setup, candidate);
                    }
                }
            }
        } finally {
            System.out.print(table);
        }
    }

    private void measure(Setup setup, Candidate candidate)
            throws IOException, InterruptedException {
        Path directory = folder.fresh();
        try (Cluster cluster = new Cluster(candidate, setup.brokers(), directory)) {
            candidate.started(cluster);
            measure(setup.idle(), candidate, cluster);
            if (!setup.loaded().isEmpty()) {
                warmUp.measure(cluster);
                measure(setup.loaded(), candidate, cluster);
            }
        } finally {
            WorkFolder.delete(directory);
        }
    }

    private void measure(List<Row> rows, Candidate candidate, Cluster cluster)
            throws IOException, InterruptedException {
        for (Row row : rows) {
            progress("  " + row.title());
            table.add(row.title(), candidate.name(), row.figures().of(cluster));
        }
    }

    private static void progress(String what) {
        System.err.printf("%tT %s%n", System.currentTimeMillis(), what);
    }
}
