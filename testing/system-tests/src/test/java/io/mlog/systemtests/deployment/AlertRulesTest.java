package io.mlog.systemtests.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.mlog.services.metrics.Metrics;
import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Commands;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Evaluates the alert rules and the dashboard's queries with promtool. */
final class AlertRulesTest {
    private static final Path INFRA = Checkout.root().resolve("infra");

    private final Path folder;

    AlertRulesTest(@TempDir Path folder) {
        this.folder = folder;
    }

    /** The rows are static targets, the Prometheus Operator, and two styles of pod annotations. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    job                        | instance
                    job environment            | instance
                    namespace service          | instance pod
                    app_kubernetes_io_instance | instance pod node statefulset_kubernetes_io_pod_name apps_kubernetes_io_pod_index topology_kubernetes_io_zone
                    kubernetes_namespace       | instance kubernetes_pod_name kubernetes_node controller_revision_hash app_kubernetes_io_version
                    """)
    void everyAlertFiresOnceAndNamesItsCluster(String clusterLabels, String brokerLabels)
            throws Exception {
        run(
                script("two-clusters")
                        .replace("FAULTY", labels(clusterLabels, "faulty"))
                        .replace("HEALTHY", labels(clusterLabels, "healthy"))
                        .replace("FIRST", labels(brokerLabels, "first"))
                        .replace("SECOND", labels(brokerLabels, "second")));
    }

    @Test
    void everyRuleIsTested() throws Exception {
        List<String> alerts =
                Pattern.compile("- alert: (\\w+)")
                        .matcher(Files.readString(INFRA.resolve("prometheus-alerts.yml")))
                        .results()
                        .map(rule -> "alertname=\"" + rule.group(1) + "\"")
                        .toList();

        assertThat(script("two-clusters")).contains(alerts);
    }

    @Test
    void alertsFollowRestartsNewAddressesAndRenamedLabels() throws Exception {
        assertThat(new Metrics().scrape())
                .asString(StandardCharsets.UTF_8)
                .contains("\nprocess_start_time_seconds ");
        run(script("changing-series"));
    }

    @Test
    void theDashboardCountsEachRecordOnceAndShowsOnlyBrokers() throws Exception {
        String script = script("dashboard");
        StringBuilder queries = new StringBuilder("  - interval: 1m\n    promql_expr_test:\n");
        JsonNode dashboard =
                new ObjectMapper().readTree(INFRA.resolve("grafana-dashboard.json").toFile());
        for (JsonNode panel : dashboard.path("panels")) {
            for (JsonNode query : panel.findValues("expr")) {
                script = script.replace(panel.path("title").toString(), query.toString());
                queries.append("      - expr: ").append(query).append('\n');
            }
        }

        run(script + queries);
    }

    private static String labels(String names, String value) {
        return names.replaceAll("\\w+", "$0=\"" + value + "\"").replace(' ', ',');
    }

    private static String script(String name) throws Exception {
        return Files.readString(Path.of(Hosts.testFile("promtool/" + name + ".yml")));
    }

    private void run(String script) throws Exception {
        Files.copy(INFRA.resolve("prometheus-alerts.yml"), folder.resolve("prometheus-alerts.yml"));
        Path file = Files.writeString(folder.resolve("test.yml"), script);
        Commands.run(
                        Hosts.LIMIT,
                        DeploymentTools.launch(
                                folder, "promtool", "test", "rules", file.toString()))
                .ok();
    }
}
