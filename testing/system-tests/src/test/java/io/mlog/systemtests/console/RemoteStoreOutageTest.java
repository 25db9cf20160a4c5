package io.mlog.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.admin.Inspector;
import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.Finding;
import io.mlog.protocol.NewRecord;
import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the commands, the metrics and the console show of tiered topics and of a failing store. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RemoteStoreOutageTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    private Path store;
    private Path hiddenStore;
    private TestBroker broker;
    private AdminClient admin;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        store = Files.createDirectory(folder.resolve("store"));
        hiddenStore = folder.resolve("hidden");
        broker =
                TestBroker.in(folder.resolve("data"))
                        .flag("--remote-store", "file://" + store)
                        .flag("--remote-upload-ms", "300")
                        .flag("--retention-check-interval-ms", "100")
                        .flag("--remote-storage-default", "true")
                        .flag("--local-retention-ms", "1");
        broker.start();
        admin = AdminClient.connect(broker.address());
    }

    @AfterEach
    void endOutage() throws Exception {
        if (Files.exists(hiddenStore)) {
            Files.move(hiddenStore, store);
        }
        Await.until(LIMIT, "no findings", () -> causes().isEmpty());
    }

    @AfterAll
    void stop() {
        try (var _ = broker;
                var _ = admin) {
            // Closes those that were started.
        }
    }

    @Test
    void anOutageShowsHowFarUploadsAreBehindUntilTheStoreReturns() throws Exception {
        TopicPartition orders = uploaded("orders");
        admin.createTopic("plain", 1, 1, Map.of("remote.storage.enable", "false"));
        assertThat(causes()).isEmpty();

        Files.move(store, hiddenStore);
        admin.produce(orders, NewRecord.of("x".repeat(2000)));
        admin.createTopic("needs-backup", 1, 1, Map.of());
        Await.until(LIMIT, "an overdue upload", () -> remote("orders").overdue());

        assertThat(mlog("why", "cluster"))
                .containsPattern(
                        "Uploads from node-1 to the remote store are \\d+ s behind: 2.1 KB of orders-0 .* Last error: .*store")
                .contains("The backup of the metadata");
        assertThat(new Inspector(admin).whyTopic("orders"))
                .anyMatch(line -> line.contains("s behind: 2.1 KB"));
        assertThat(new Inspector(admin).whyTopic("plain"))
                .noneMatch(line -> line.contains("remote"));
        assertThat(mlog("topic", "describe", "orders")).contains("UPLOAD LAG", "FAILING: ");
        assertThat(metric("upload_overdue", "orders")).isEqualTo(1);
        assertThat(metric("upload_lag_seconds", "orders")).isGreaterThan(5);
        assertThat(metric("waiting_bytes", "orders")).isBetween(2000.0, 2200.0);
        assertThat(metric("size_bytes", "orders")).isPositive();
        assertThat(page("/metrics")).doesNotContainPattern("mlog_remote_.*plain");
        assertThat(page("/api/topic?topic=orders"))
                .contains("UPLOADS_BEHIND")
                .containsPattern("\"remoteBytes\":[1-9]\\d*,\"uploadLagMs\":\\d{4}");
        assertThat(page("/api/partitions?topic=orders")).contains("\"overdue\":true");
        assertThat(page("/api/DescribeBackup")).containsPattern("\"ageMs\":\\d{4}");
        Await.until(LIMIT, "the overview", () -> page("/api/overview").contains("UPLOADS_BEHIND"));

        endOutage();
        assertThat(remote("orders").endOffset()).isEqualTo(2);
        assertThat(metric("upload_overdue", "orders")).isZero();
        assertThat(metric("upload_lag_seconds", "orders")).isZero();
        assertThat(metric("waiting_bytes", "orders")).isZero();
        assertThat(page("/api/topic?topic=orders")).contains("\"findings\":[]");
    }

    @Test
    void aConsumerThatCannotBeServedIsAFindingUntilItsReadSucceeds() throws Exception {
        uploaded("archive");
        Files.move(store, hiddenStore);
        try (var consumer = KafkaClients.consumer(broker.address(), Map.of())) {
            var partition = new org.apache.kafka.common.TopicPartition("archive", 0);
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            Await.until(
                    LIMIT,
                    "the finding",
                    () ->
                            consumer.poll(Duration.ofMillis(100)).isEmpty()
                                    && causes().contains("REMOTE_READ_FAILED"));
            assertThat(new Inspector(admin).volume("archive", 10).missing()).isEqualTo(1);

            Files.move(hiddenStore, store);
            Await.until(
                    LIMIT, "the record", () -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
        }
        assertThat(causes()).doesNotContain("REMOTE_READ_FAILED");
    }

    /** Prometheus compares two series only if their labels are equal. */
    @Test
    void theAlertOnAnOldBackupComparesSeriesWithoutLabelsInSeconds() throws Exception {
        assertThat(Files.readString(Checkout.root().resolve("infra/prometheus-alerts.yml")))
                .contains(
                        "mlog_remote_backup_age_seconds > 2 * mlog_remote_upload_interval_seconds");
        assertThat(page("/metrics"))
                .contains(
                        "\nmlog_remote_backup_age_seconds ",
                        "\nmlog_remote_upload_interval_seconds 0.3\n");
    }

    /** A rule or a panel that names a metric which does not exist stays silent. */
    @Test
    void everyMetricThatTheAlertsAndTheManualNameExists() throws Exception {
        uploaded("measured");
        String page = page("/metrics");
        for (String file :
                List.of(
                        "infra/prometheus-alerts.yml",
                        "infra/grafana-dashboard.json",
                        "docs/operations/monitoring.md",
                        "docs/reference/metrics.md")) {
            assertThat(
                            Pattern.compile("mlog_remote_[a-z_]+[a-z]")
                                    .matcher(Files.readString(Checkout.root().resolve(file)))
                                    .results()
                                    .map(MatchResult::group))
                    .as(file)
                    .isNotEmpty()
                    .allMatch(name ->
                            page.contains("\n" + name + " ") || page.contains("\n" + name + "{"));
        }
    }

    @Test
    void theConsoleLinksAFailingUploadToTheSettingsOfTheStore() throws Exception {
        try (Browser browser = new Browser()) {
            TopicPartition clicks = uploaded("clicks");
            browser.visit("http://" + broker.address() + "/topics/clicks/settings")
                    .see("in the remote store")
                    .see("Tiered storage")
                    .see("same as the total retention");
            Files.move(store, hiddenStore);
            admin.produce(clicks, NewRecord.of("waiting"));
            browser.follow("Partitions and consumers")
                    .see("Upload lag")
                    .see("Uploads from node-1 to the remote store")
                    .accessible()
                    .follow("View store settings")
                    .see("remote-upload-ms");
            browser.visit("http://" + broker.address() + "/brokers").see("Backup age: ");
        }
    }

    /** An automatically created topic whose one record is only in the store. */
    private TopicPartition uploaded(String topic) {
        TopicPartition partition = new TopicPartition(topic, 0);
        admin.produce(partition, NewRecord.of("first"));
        Await.until(LIMIT, "local retention", () -> remote(topic).localStartOffset() == 1);
        return partition;
    }

    private DescribeTopic.Remote remote(String topic) {
        return admin.describeTopic(topic)
                .partitions()
                .getFirst()
                .log()
                .orElseThrow()
                .remote()
                .orElseThrow();
    }

    private List<String> causes() {
        return new Inspector(admin).survey().findings().stream().map(Finding::cause).toList();
    }

    private double metric(String name, String topic) throws Exception {
        String line =
                page("/metrics")
                        .lines()
                        .filter(each ->
                                each.startsWith("mlog_remote_" + name) && each.contains(topic))
                        .findFirst()
                        .orElseThrow();
        return Double.parseDouble(line.substring(line.lastIndexOf(' ')));
    }

    private String page(String path) throws Exception {
        return broker.http(path).body();
    }

    private String mlog(String... arguments) throws Exception {
        return Commands.run(LIMIT, Launch.bin("mlog", arguments).with("--addrs", broker.address()))
                .ok()
                .out();
    }
}
