package io.mlog.benchmarks.features;

import io.mlog.benchmarks.NamedOptions;
import io.mlog.benchmarks.brokers.WorkFolder;
import io.mlog.benchmarks.features.Scenario.Step;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Prints the time and the CPU time of each {@link Scenarios scenario} as a Markdown table. Each
 * size gets a new broker. Each step runs twice, and the second pass is measured.
 *
 * <p>Arguments: a built checkout, and the options of {@code features.sh}.
 */
public final class FeatureTable {
    private FeatureTable() {}

    /** Exits with 1 if a step has failed, and with 2 for invalid input. */
    public static void main(String[] arguments) throws Exception {
        List<String> names = Scenarios.ALL.stream().map(Scenario::name).toList();
        NamedOptions options;
        List<String> chosen;
        int percent;
        try {
            options =
                    new NamedOptions(
                            Map.of(
                                    "--scenarios",
                                    String.join(",", names),
                                    "--percent",
                                    "100",
                                    "--data",
                                    System.getProperty("java.io.tmpdir"),
                                    "--checkout",
                                    arguments[0]),
                            List.of(arguments).subList(1, arguments.length));
            chosen = options.choices("--scenarios", names);
            percent = options.number("--percent", 10, 1000);
        } catch (IllegalArgumentException e) {
            System.err.println("features.sh: " + e.getMessage());
            System.exit(2);
            return;
        }
        WorkFolder data = WorkFolder.in(Path.of(options.text("--data")).toAbsolutePath());
        Path checkout = Path.of(options.text("--checkout")).toAbsolutePath();
        System.out.println(
                "| Scenario | Operation | Interface | Small: time; client's CPU; broker's CPU, ms | Large | Growth of the time; of the CPU time |");
        System.out.println("|---|---|---|---|---|---|");
        boolean failed = false;
        for (Scenario scenario : Scenarios.ALL) {
            if (chosen.contains(scenario.name())) {
                int small = scenario.small() * percent / 100;
                int large = scenario.large() * percent / 100;
                var smallCosts = measure(scenario, small, checkout, data);
                var largeCosts = measure(scenario, large, checkout, data);
                String title = "`%s`: %,d and %,d %s";
                print(
                        String.format(
                                Locale.ROOT, title, scenario.name(), small, large, scenario.unit()),
                        scenario.steps(),
                        smallCosts,
                        largeCosts);
                failed |=
                        smallCosts.contains(Optional.empty())
                                || largeCosts.contains(Optional.empty());
            }
        }
        System.exit(failed ? 1 : 0);
    }

    /** Returns a cost for each step, which is empty if the step has failed. */
    private static List<Optional<Run.Cost>> measure(
            Scenario scenario, int size, Path checkout, WorkFolder data) throws Exception {
        List<Optional<Run.Cost>> costs = new ArrayList<>();
        try (Run run = new Run(checkout, data, size)) {
            scenario.fill().run(run);
            for (Step step : scenario.steps()) {
                String outcome;
                try {
                    run.measure(step.action());
                    Run.Cost cost = run.measure(step.action());
                    costs.add(Optional.of(cost));
                    outcome = cost.text();
                } catch (Exception e) {
                    data.awaitExitIfEnding();
                    costs.add(Optional.empty());
                    outcome = e.toString();
                }
                System.err.printf(
                        "%tT %s of %d, %s, %s: %s%n",
                        System.currentTimeMillis(),
                        scenario.name(),
                        size,
                        step.operation(),
                        step.client(),
                        outcome);
            }
        }
        return costs;
    }

    private static void print(
            String title,
            List<Step> steps,
            List<Optional<Run.Cost>> small,
            List<Optional<Run.Cost>> large) {
        for (int i = 0; i < steps.size(); i++) {
            Optional<Run.Cost> base = small.get(i);
            Optional<String> growth = large.get(i).flatMap(cost -> base.map(cost::growthText));
            System.out.printf(
                    "| %s | %s | %s | %s | %s | %s |%n",
                    i == 0 ? title : "",
                    steps.get(i).operation(),
                    steps.get(i).client(),
                    small.get(i).map(Run.Cost::text).orElse("failed"),
                    large.get(i).map(Run.Cost::text).orElse("failed"),
                    growth.orElse(""));
        }
    }
}
