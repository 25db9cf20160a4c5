package io.mlog.services.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.scale.ManualPage;
import io.mlog.services.metrics.DeclaredMetrics.Metric;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Generates the tables of docs/reference/metrics.md. */
class MetricsPageTest {
    private static final Path ROOT = Path.of(System.getProperty("mlog.root"));

    /** A metric goes into the first section that matches the start of its name. */
    private static final List<Map.Entry<String, String>> SECTIONS =
            List.of(
                    Map.entry("health", "problem|findings|build"),
                    Map.entry("cluster", "brokers|metadata|elections|leaderless|reassigning"),
                    Map.entry("replication", "replica|under|isr|leader|led|lost|follower"),
                    Map.entry("storage", "log|high_watermark|disk|flush|journal|file_cache"),
                    Map.entry("compaction", "cleaner"),
                    Map.entry("balancing", "balance"),
                    Map.entry("consumers", "group|fetch_session"),
                    Map.entry("share groups", "share"),
                    Map.entry("transactions", "transaction|last_stable"),
                    Map.entry("tiered storage", "remote"),
                    Map.entry("requests and resources", ""));

    @Test
    void thePageListsEveryMetricInTheSources() throws IOException {
        List<Metric> rest = declared();
        assertThat(rest).extracting(Metric::name).doesNotHaveDuplicates();
        for (Map.Entry<String, String> section : SECTIONS) {
            String names = "mlog_(" + section.getValue() + ").*";
            List<Metric> metrics =
                    rest.stream().filter(each -> each.name().matches(names)).toList();
            rest.removeAll(metrics);
            String table =
                    ManualPage.table(
                            List.of("Metric", "Type", "Meaning"),
                            metrics.stream().map(MetricsPageTest::row).toList());
            ManualPage.at("reference/metrics.md").assertSection(section.getKey(), table);
        }
        assertThat(rest).as("metrics without the prefix mlog_").isEmpty();
    }

    @Test
    void aComputedNameFailsInsteadOfBeingLeftOut(@TempDir Path directory) throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("A.java"),
                        "class A { void collect(Samples s) { s.gauge(name(), \"Help.\", 1); } }");

        assertThatThrownBy(() -> DeclaredMetrics.in(file))
                .hasMessageContaining("use a string literal instead of name()");
    }

    private static List<String> row(Metric metric) {
        String labels =
                metric.labels().isEmpty()
                        ? ""
                        : metric.labels().stream().collect(Collectors.joining(",", "{", "}"));
        return List.of("`" + metric.name() + labels + "`", metric.type(), metric.help());
    }

    private static List<Metric> declared() throws IOException {
        List<Path> directories =
                Pattern.compile("<module>(.*)</module>")
                        .matcher(Files.readString(ROOT.resolve("pom.xml")))
                        .results()
                        .map(module -> ROOT.resolve(module.group(1)).resolve("src/main/java"))
                        .filter(Files::isDirectory)
                        .toList();
        List<Metric> metrics = new ArrayList<>();
        for (Path directory : directories) {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
                    metrics.addAll(DeclaredMetrics.in(file));
                }
            }
        }
        metrics.sort(Comparator.comparing(Metric::name));
        return metrics;
    }
}
