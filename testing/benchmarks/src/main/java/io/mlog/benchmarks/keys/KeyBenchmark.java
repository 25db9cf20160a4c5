package io.mlog.benchmarks.keys;

import io.mlog.benchmarks.NamedOptions;
import io.mlog.benchmarks.Spread;
import io.mlog.benchmarks.brokers.Candidate;
import io.mlog.benchmarks.brokers.Cluster;
import io.mlog.benchmarks.brokers.Extras;
import io.mlog.benchmarks.brokers.WorkFolder;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * Compares the key features with their targets, and prints a Markdown table. One broker serves all
 * measurements, and the two sides of a comparison alternate in each round.
 */
public final class KeyBenchmark {
    private static final Map<String, String> DEFAULTS =
            Map.of(
                    "--rows",
                    "lookups,writes",
                    "--keys",
                    "10000000",
                    "--rounds",
                    "5",
                    "--requests",
                    "100000");
    private static final Extras SMALL_HEAP =
            new Extras(List.of(), List.of(), Map.of("MLOG_HEAP", "256m"));

    private final List<String> rows;
    private final int keys;
    private final int rounds;
    private final int requests;

    /** One round of one side of a comparison. */
    private interface Side {
        double measure() throws Exception;
    }

    private KeyBenchmark(NamedOptions options) {
        rows = options.choices("--rows", List.of("lookups", "writes"));
        keys = options.number("--keys", 10_000, 50_000_000);
        rounds = options.number("--rounds", 1, 100);
        requests = options.number("--requests", 10_000, 10_000_000);
    }

    /** Takes the checkout, and the options. */
    public static void main(String[] arguments) throws Exception {
        KeyBenchmark benchmark;
        try {
            benchmark =
                    new KeyBenchmark(
                            new NamedOptions(
                                    DEFAULTS, List.of(arguments).subList(1, arguments.length)));
            if (benchmark.rows.contains("writes")) {
                var _ = Postgres.programs();
            }
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage());
            System.exit(2);
            return;
        }
        benchmark.run(Path.of(arguments[0]), Path.of(System.getProperty("java.io.tmpdir")));
    }

    private void run(Path checkout, Path temporary) throws Exception {
        Candidate mlog = new Candidate.Mlog("mlog", checkout, "group");
        try (Cluster broker = new Cluster(mlog, 1, WorkFolder.in(temporary).fresh(), SMALL_HEAP)) {
            KeyedTopic small = KeyedTopic.create(broker, "small", keys / 10, true);
            KeyedTopic large = KeyedTopic.create(broker, "large", keys, true);
            KeyedTopic plain = KeyedTopic.create(broker, "plain", keys, false);
            var _ = small.fill(1); // These two warm the broker up.
            var _ = KeyedTopic.create(broker, "small-plain", keys / 10, false).fill(1);

            System.out.println(
                    "| Measurement | Result | Baseline | Ratio | Target |\n|---|---|---|---|---|");
            compare(
                    "Broker CPU µs for each produced record, with the index against without",
                    "at most 1.5",
                    () -> large.fill(rounds),
                    () -> plain.fill(rounds));
            if (rows.contains("lookups")) {
                try (Reads reads = new Reads(broker, requests)) {
                    var _ = reads.lookUp(large) + reads.fetch(large) + reads.lookUp(small);
                    compare(
                            "Broker CPU µs for a lookup, against a fetch of one record",
                            "at most 2",
                            () -> reads.lookUp(large),
                            () -> reads.fetch(large));
                    compare(
                            "The same lookup, against one with a tenth of the keys",
                            "at most 1.5",
                            () -> reads.lookUp(large),
                            () -> reads.lookUp(small));
                }
            }
            if (rows.contains("writes")) {
                compareWrites(broker, large, temporary);
            }
            if (broker.warnings() > 0) {
                throw new IllegalStateException("the broker logged warnings");
            }
        }
    }

    private void compareWrites(Cluster broker, KeyedTopic topic, Path temporary) throws Exception {
        WriteOrder order = new WriteOrder(keys, requests);
        try (Postgres postgres = Postgres.start(temporary, order)) {
            postgres.fill(keys);
            broker.flushDisk();
            ConditionalWrites writes = new ConditionalWrites(broker, topic, order);
            var _ = writes.perSecond() + postgres.updatesPerSecond();
            compare(
                    "Conditional writes a second from %d clients, against PostgreSQL"
                            .formatted(WriteOrder.CLIENTS),
                    "at least 2",
                    writes::perSecond,
                    postgres::updatesPerSecond);
        }
    }

    private void compare(String what, String target, Side result, Side baseline) throws Exception {
        double[] results = new double[rounds];
        double[] baselines = new double[rounds];
        for (int round = 0; round < rounds; round++) {
            if (round % 2 == 0) {
                results[round] = result.measure();
                baselines[round] = baseline.measure();
            } else {
                baselines[round] = baseline.measure();
                results[round] = result.measure();
            }
        }
        System.out.printf(
                "| %s | %s | %s | %s | %s |%n",
                what,
                Spread.of(DoubleStream.of(results)).rangeText(),
                Spread.of(DoubleStream.of(baselines)).rangeText(),
                Spread.of(IntStream.range(0, rounds).mapToDouble(i -> results[i] / baselines[i]))
                        .rangeText(),
                target);
    }
}
