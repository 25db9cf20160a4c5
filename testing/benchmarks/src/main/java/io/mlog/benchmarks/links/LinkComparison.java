package io.mlog.benchmarks.links;

import io.mlog.benchmarks.NamedOptions;
import io.mlog.benchmarks.Spread;
import io.mlog.benchmarks.brokers.Candidate;
import io.mlog.benchmarks.brokers.Cluster;
import io.mlog.benchmarks.brokers.Extras;
import io.mlog.benchmarks.brokers.WorkFolder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The program of {@code links.sh}. It starts one Kafka broker, and a new mlog broker for each run.
 */
public final class LinkComparison {
    private static final Map<String, String> DEFAULTS =
            Map.of(
                    "--rows",
                    "copy,steady",
                    "--rounds",
                    "3",
                    "--records",
                    "4000000",
                    "--partitions",
                    "1000",
                    "--rate",
                    "5000",
                    "--seconds",
                    "30");
    private static final Extras SMALL_HEAP =
            new Extras(List.of(), List.of(), Map.of("MLOG_HEAP", "256m"));

    private final Path checkout;
    private final Path kafkaJars;
    private final List<String> rows;
    private final int rounds;
    private final Backlog backlog;
    private final SteadyLoad steady;
    private final Map<String, List<Double>> results = new LinkedHashMap<>();

    private LinkComparison(String[] arguments) {
        NamedOptions options =
                new NamedOptions(DEFAULTS, List.of(arguments).subList(2, arguments.length));
        checkout = Path.of(arguments[0]);
        kafkaJars = Path.of(arguments[1]);
        rows = options.choices("--rows", List.of("copy", "steady"));
        rounds = options.number("--rounds", 1, 100);
        backlog = new Backlog(options.number("--records", 200_000, 100_000_000));
        steady =
                new SteadyLoad(
                        options.number("--partitions", 1, 10_000),
                        options.number("--rate", 100, 100_000),
                        options.number("--seconds", 1, 600));
    }

    /** Takes the checkout, the directory with Kafka's jars, and the options. */
    public static void main(String[] arguments) throws Exception {
        LinkComparison comparison;
        try {
            comparison = new LinkComparison(arguments);
        } catch (IllegalArgumentException e) {
            System.err.println("links.sh: " + e.getMessage());
            System.exit(2);
            return;
        }
        comparison.run(WorkFolder.in(Path.of(System.getProperty("java.io.tmpdir"))));
    }

    private void run(WorkFolder folder) throws Exception {
        if (rows.contains("copy")) {
            try (Cluster source = kafka(folder)) {
                backlog.write(source);
                for (int round = 0; round < rounds; round++) {
                    compareCopies(source, folder);
                }
            }
        }
        for (int round = 0; round < rounds && rows.contains("steady"); round++) {
            try (Cluster source = kafka(folder);
                    Target target = Target.start(checkout, folder, SMALL_HEAP)) {
                steady.run(source, target, this::add);
            }
        }
        System.out.printf(
                "Data on %s; medians and ranges of %d rounds.%n%n| Metric | Result |%n|---|---|%n",
                folder.fileSystem(), rounds);
        results.forEach((name, values) ->
                System.out.printf(
                        "| %s | %s |%n",
                        name,
                        Spread.of(values.stream().mapToDouble(Double::doubleValue)).rangeText()));
    }

    private void compareCopies(Cluster source, WorkFolder folder) throws Exception {
        Backlog.Cost link;
        Backlog.Cost mirror;
        try (Target target = Target.start(checkout, folder, Extras.NONE)) {
            link = backlog.copyByLink(source, target);
        }
        try (Target target = Target.start(checkout, folder, Extras.NONE)) {
            mirror = backlog.copyByMirrorMaker(source, target.cluster(), kafkaJars);
        }
        add("Link: records/s", link.recordsPerSecond());
        add("MirrorMaker: records/s", mirror.recordsPerSecond());
        add("Link: CPU microseconds per record", link.cpuMicros());
        add("MirrorMaker and target: CPU microseconds per record", mirror.cpuMicros());
        add("Link / MirrorMaker: rate", link.recordsPerSecond() / mirror.recordsPerSecond());
        add("Link / MirrorMaker: CPU", link.cpuMicros() / mirror.cpuMicros());
    }

    private Cluster kafka(WorkFolder folder) throws Exception {
        return new Cluster(
                new Candidate.Kafka("Kafka", kafkaJars, Candidate.Kind.KAFKA), 1, folder.fresh());
    }

    private void add(String name, double value) {
        System.err.printf("%s: %.2f%n", name, value);
        results.computeIfAbsent(name, _ -> new ArrayList<>()).add(value);
    }
}
