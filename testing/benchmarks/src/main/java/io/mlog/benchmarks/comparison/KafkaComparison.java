package io.mlog.benchmarks.comparison;

import io.mlog.benchmarks.Figure;
import io.mlog.benchmarks.Trial;
import io.mlog.benchmarks.brokers.Candidate;
import io.mlog.benchmarks.brokers.Candidate.Kind;
import io.mlog.benchmarks.brokers.Cluster;
import io.mlog.benchmarks.brokers.Extras;
import io.mlog.benchmarks.brokers.OverTls;
import io.mlog.benchmarks.brokers.UnderAcls;
import io.mlog.benchmarks.brokers.WorkFolder;
import io.mlog.benchmarks.comparison.Options.Refused;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Compares mlog with Apache Kafka. For each setup in each round, the candidates run one after the
 * other, so that a drift of the machine affects all of them. Their order changes with each round.
 * With {@code --turn}, the brokers of a setup stay up together, and alternate after each row.
 *
 * <p>Arguments: a built checkout, the directory of Kafka's jars, and those of {@link Options}.
 */
public final class KafkaComparison {
    private final Path checkout;
    private final Options options;
    private final List<Setup> setups;
    private final List<Candidate> candidates;
    private final Conditions conditions;
    private final Results results;
    private final WorkFolder folder;
    private final Map<Candidate, Trial> running = new HashMap<>();
    private final List<String> failures = new ArrayList<>();

    private KafkaComparison(Path checkout, Path kafkaJars, Options options)
            throws IOException, Refused {
        this.checkout = checkout;
        this.options = options;
        this.setups = options.chosenOf(Rows.setups(checkout.resolve("bin/mlog")));
        this.candidates = options.chosenFrom(candidates(checkout, kafkaJars, options));
        if (options.write()) {
            new Pages(checkout).check();
            if (!Conditions.variables().isEmpty()) {
                throw new Refused(
                        "--write measures the defaults: unset " + Conditions.variables().keySet());
            }
        }
        this.conditions = new Conditions(checkout, kafkaJars, options);
        this.results = new Results(options.results(), conditions.read());
        this.folder = WorkFolder.in(options.data());
    }

    /** Exits with 1 if a trial has failed, and with 2 for invalid input. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        List<String> words = List.of(arguments).subList(2, arguments.length);
        if (words.contains("--help")) {
            System.out.print(Options.USAGE);
            return;
        }
        try {
            Path checkout = Path.of(arguments[0]).toAbsolutePath();
            var comparison =
                    new KafkaComparison(checkout, Path.of(arguments[1]), Options.parse(words));
            comparison.run();
            System.exit(comparison.failures.isEmpty() ? 0 : 1);
        } catch (Refused e) {
            System.err.println("compare.sh: " + e.getMessage());
            System.exit(2);
        }
    }

    private static List<Candidate> candidates(Path checkout, Path kafkaJars, Options options) {
        Candidate kafka = new Candidate.Kafka("kafka", kafkaJars, Kind.KAFKA);
        Candidate.Mlog mlog = new Candidate.Mlog("mlog", checkout, "group");
        List<Candidate> all = new ArrayList<>();
        all.add(kafka);
        all.add(new Candidate.Kafka("kafka fsync", kafkaJars, Kind.KAFKA_FSYNC));
        options.before().ifPresent(other -> all.add(new Candidate.Mlog("before", other, "group")));
        all.add(new Candidate.Mlog(Options.WITHOUT_FSYNC, checkout, "os"));
        all.add(mlog);
        if (!options.brokers().isEmpty()) {
            options.before()
                    .ifPresent(other -> all.add(new Candidate.Mlog("before os", other, "os")));
            all.add(
                    new Candidate.Mlog(
                            "mlog files", checkout, "group", List.of("--flush-method=files")));
            all.add(new UnderAcls("mlog acls", mlog));
            all.add(new OverTls("kafka tls", kafka));
            all.add(new OverTls("mlog tls", mlog));
        }
        return all;
    }

    private void run() throws IOException, InterruptedException, Refused {
        makeStartupCaches(checkout);
        if (options.before().isPresent()) {
            makeStartupCaches(options.before().get());
        }
        progress("to resume this run, repeat the command with --results " + options.results());
        if (options.turn().isPresent()) {
            for (Setup setup : setups) {
                rounds(setup.rows().stream().map(row -> setup.only(row::equals)).toList());
                for (Candidate candidate : candidates) {
                    stop(candidate);
                }
            }
        } else {
            rounds(setups);
        }
        report();
    }

    private void rounds(List<Setup> parts) throws IOException, InterruptedException, Refused {
        for (int round = 1; round <= options.rounds(); round++) {
            for (Setup part : parts) {
                for (Candidate candidate : round % 2 == 1 ? candidates : candidates.reversed()) {
                    trial(round, part.only(row -> options.runs(candidate, row)), candidate);
                }
            }
        }
    }

    /** A copied checkout lacks caches that fit, and would start slowly. */
    private static void makeStartupCaches(Path checkout) throws IOException, InterruptedException {
        Path script = checkout.resolve("bin/aot-cache");
        if (Files.isExecutable(script) && !"off".equals(System.getenv("MLOG_AOT"))) {
            new ProcessBuilder(script.toString(), "make").inheritIO().start().waitFor();
        }
    }

    /** A failed trial does not end the run. A resumed run repeats it. */
    private void trial(int round, Setup setup, Candidate candidate)
            throws IOException, InterruptedException, Refused {
        List<String> names = setup.rows().stream().map(Row::name).toList();
        if (results.has(round, candidate.name(), names)) {
            return;
        }
        String title = "round %d of %d, %s".formatted(round, options.rounds(), candidate.name());
        progress(title);
        Trial kept = running.get(candidate);
        Path directory = kept == null ? folder.fresh() : kept.cluster().directory();
        SequencedMap<String, Map<Figure, Double>> figures = new LinkedHashMap<>();
        try {
            measure(setup, kept == null ? start(setup, candidate, directory) : kept, figures);
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            folder.awaitExitIfEnding();
            failures.add(title + ", " + names.get(figures.size()) + ": " + e);
            e.printStackTrace(System.err);
            Cluster.printLogs(directory);
            stop(candidate);
            WorkFolder.delete(directory);
            return;
        }
        if (options.turn().isEmpty()) {
            stop(candidate);
        }
        folder.awaitExitIfEnding();
        results.require(conditions.read());
        results.add(round, candidate.name(), figures);
    }

    private Trial start(Setup setup, Candidate candidate, Path directory)
            throws IOException, InterruptedException {
        Extras extras =
                setup.settings()
                        .of(Files.createDirectory(directory.resolve("store")), options.scale());
        Cluster cluster = new Cluster(candidate, setup.brokers(), directory, extras);
        Trial trial = new Trial(cluster, options.scale(), options.turn());
        running.put(candidate, trial);
        candidate.started(cluster);
        return trial;
    }

    private void stop(Candidate candidate) throws IOException {
        Trial trial = running.remove(candidate);
        if (trial != null) {
            trial.cluster().close();
            WorkFolder.delete(trial.cluster().directory());
        }
    }

    private void measure(Setup setup, Trial trial, Map<String, Map<Figure, Double>> figures)
            throws Exception {
        for (Row row : setup.rows()) {
            trial.cluster().flushDisk();
            Map<Figure, Double> measured = new EnumMap<>(row.workload().measure(trial));
            // At a small scale, a measurement may end before the first record or clock tick.
            if (options.scale() >= 1 && !measured.values().stream().allMatch(Double::isFinite)) {
                throw new IOException("the load had no records or no CPU time: " + measured);
            }
            figures.put(row.name(), measured);
            StringBuilder line = new StringBuilder("  " + row.name());
            measured.forEach((figure, value) -> line.append(" %s=%.2f".formatted(figure, value)));
            progress(line.toString());
        }
    }

    private void report() throws IOException {
        List<Row> rows = setups.stream().flatMap(setup -> setup.rows().stream()).toList();
        List<String> brokers = candidates.stream().map(Candidate::name).toList();
        String tables =
                "Rounds: %d; scale: %s\n\n%s\n%s"
                        .formatted(
                                options.rounds(),
                                options.scale(),
                                conditions.describe(),
                                new Report(results, options.rounds(), rows, brokers).tables());
        System.out.writeBytes(tables.getBytes(StandardCharsets.UTF_8));
        if (!failures.isEmpty()) {
            failures.forEach(failure -> progress("failed: " + failure));
            progress(
                    "no page was written; to repeat the failed trials, use --results "
                            + options.results());
        } else if (options.write()) {
            List<String> published = List.of("kafka", "kafka fsync", Options.WITHOUT_FSYNC, "mlog");
            new Pages(checkout)
                    .write(
                            new Report(results, options.rounds(), rows, published),
                            conditions.describe());
            progress("wrote " + Pages.PERFORMANCE + " and " + Pages.README);
        }
    }

    private static void progress(String what) {
        System.err.printf("%tT %s%n", System.currentTimeMillis(), what);
    }
}
