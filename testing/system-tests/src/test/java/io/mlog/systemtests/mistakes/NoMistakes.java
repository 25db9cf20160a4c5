package io.mlog.systemtests.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.admin.Inspector;
import io.mlog.admin.Survey;
import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The checks raise no false alarm. */
abstract class NoMistakes {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(100);

    @Test
    void aHealthyClusterUnderLoadHasNoFinding(@TempDir Path directory) throws Exception {
        Path store = Files.createDirectory(directory.resolve("store"));
        try (TestCluster cluster = TestCluster.in(directory, 3);
                AdminClient admin = AdminClient.connect(cluster.addresses())) {
            for (int node = 1; node <= 3; node++) {
                cluster.node(node)
                        .flag("--remote-store", "file://" + store, "--remote-upload-ms", "1000");
            }
            cluster.start();
            admin.createTopic("orders", 3, 3, Map.of("remote.storage.enable", "true"));
            assertThat(
                            admin.schemas()
                                    .call(
                                            "POST",
                                            "/subjects/orders-value/versions",
                                            "{\"schema\":\"\\\"bytes\\\"\"}")
                                    .status())
                    .isEqualTo(200);
            surveyUnderLoad(cluster.addresses(), admin);
        }
    }

    private static void surveyUnderLoad(String addresses, AdminClient admin) throws Exception {
        try (var producer = KafkaClients.producer(addresses, Map.of("transactional.id", "till"));
                var reader = KafkaClients.consumer(addresses, Map.of("group.id", "readers"));
                var worker = KafkaClients.shareConsumer(addresses, Map.of("group.id", "workers"))) {
            producer.initTransactions();
            reader.subscribe(List.of("orders"));
            worker.subscribe(List.of("orders"));
            Callable<Boolean> round =
                    () -> {
                        producer.beginTransaction();
                        for (int i = 0; i < 90; i++) {
                            var _ =
                                    producer.send(
                                            new ProducerRecord<>(
                                                    "orders", i % 3, null, new byte[1000]));
                        }
                        producer.commitTransaction();
                        boolean read = !reader.poll(POLL).isEmpty();
                        reader.commitAsync();
                        return !worker.poll(POLL).isEmpty() && read;
                    };
            Await.until(LIMIT, "records in both groups", round::call);
            Await.until(
                    LIMIT,
                    "an upload",
                    () ->
                            round.call()
                                    && new Inspector(admin)
                                            .topics().stream()
                                                    .anyMatch(topic ->
                                                            topic.name().equals("orders")
                                                                    && topic.remoteBytes() > 0));
            new Why(addresses).awaitNo("NOT_CHECKED");

            for (int i = 0; i < 20; i++) {
                round.call();
                Survey survey = new Inspector(admin).survey();
                assertThat(survey.groups()).hasSize(2);
                assertThat(survey.findings()).isEmpty();
                assertThat(survey.notes()).allMatch(note -> note.cause().equals("BALANCE_PLAN"));
            }
        }
    }
}
