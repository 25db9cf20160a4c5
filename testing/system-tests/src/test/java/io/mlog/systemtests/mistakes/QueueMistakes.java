package io.mlog.systemtests.mistakes;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.mlog.admin.Inspector;
import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.AlterConfigs;
import io.mlog.protocol.NewRecord;
import io.mlog.systemtests.harness.BrokerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Share groups lose no record silently, and a tombstone erases its key everywhere. */
abstract class QueueMistakes {
    private static final TopicPartition JOBS = new TopicPartition("jobs", 0);
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http = HttpClient.newHttpClient();
    private Path store;
    private BrokerProcess broker;
    private AdminClient admin;
    private Why why;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        store = Files.createDirectory(directory.resolve("store"));
        broker =
                BrokerProcess.in(directory.resolve("data"))
                        .inJvm()
                        .flag("--remote-store", "file://" + store)
                        .flag("--remote-upload-ms", "200")
                        .flag("--remote-delete-delay-ms", "500")
                        .flag("--retention-check-interval-ms", "100")
                        .flag("--compaction-check-interval-ms", "200");
        broker.start();
        admin = AdminClient.connect(broker.address());
        admin.createTopic("jobs", 1, 1, Map.of());
        why = new Why(broker.address());
    }

    @AfterEach
    void stop() {
        try (BrokerProcess _ = broker) {
            http.shutdownNow();
            admin.close();
        }
    }

    @Test
    void recordsThatDoNotFitIntoAResponseKeepTheirDeliveries() throws Exception {
        broker.environment("MLOG_HEAP", "256m").asProcess();
        configure("share.delivery.count.limit", "2");
        try (var producer = producer("zstd")) {
            for (int i = 0; i < 1000; i++) {
                var _ =
                        producer.send(
                                new ProducerRecord<>(
                                        "jobs", "x".repeat(i % 10 == 0 ? 300_000 : 10)));
            }
        }

        for (int received = 0; received < 1000; ) {
            List<JsonNode> jobs = receive();
            assertThat(jobs).extracting(job -> job.path("deliveryCount").asInt()).containsOnly(1);
            acknowledge("accept", jobs);
            received += jobs.size();
        }
    }

    @Test
    void aRejectedRecordWaitsForAMisspelledDeadLetterTopic() throws Exception {
        configure("errors.deadletterqueue.topic.name", "dlq.jbos");
        configure("errors.deadletterqueue.copy.record.enable", "true");
        configure("errors.deadletterqueue.wait.enable", "true");
        admin.produce(JOBS, NewRecord.of("poison"));
        acknowledge("reject", receive());

        why.run(why.await("DEAD_LETTER_TOPIC"), "mlog topic create").ok();

        why.awaitNo("DEAD_LETTER_TOPIC");
        why.awaitNo("DEAD_LETTERS_BLOCKED");
        Await.eventually(() -> new Inspector(admin).lag("workers").records() == 0);
        assertThat(broker.http("/v1/topics/dlq.jbos/records").body()).contains("poison");
    }

    @Test
    void recordsDeletedBeforeTheirDeliveryAreReportedUntilThatIsAcknowledged() throws Exception {
        admin.produce(JOBS, NewRecord.of("done"));
        acknowledge("accept", receive());
        admin.produce(JOBS, NewRecord.of("deleted"));
        admin.produce(JOBS, NewRecord.of("kept"));
        admin.deleteRecords(JOBS, 2);
        assertThat(new Inspector(admin).survey().findings())
                .as("the first survey, before any fetch")
                .anyMatch(each -> each.cause().equals("DELETED_BEFORE_DELIVERY"));
        assertThat(receive()).extracting(job -> job.path("value").asText()).containsExactly("kept");

        broker.stop();
        broker.start();
        var finding = why.await("DELETED_BEFORE_DELIVERY");

        assertThat(finding.sentence()).contains("offsets 1 to 1 of jobs-0");
        assertThat(new Inspector(admin).whyGroup("workers"))
                .contains(finding.sentence())
                .doesNotContain("Nothing is wrong.");
        why.run(finding, "mlog group accept-loss").ok();
        why.awaitNo("DELETED_BEFORE_DELIVERY");
    }

    @Test
    void aTombstoneErasesItsValueFromAQuietPartitionAndFromTheStore() throws Exception {
        admin.createTopic(
                "people",
                1,
                1,
                Map.of(
                        "cleanup.policy",
                        "compact",
                        "max.compaction.lag.ms",
                        "500",
                        "remote.storage.enable",
                        "true"));
        try (var producer = producer("none")) {
            producer.send(new ProducerRecord<>("people", "ann", "personal-data")).get();
            producer.send(new ProducerRecord<>("people", "bob", "other-data")).get();
            Await.until(LIMIT, "the upload", () -> storeHas("personal-data"));
            producer.send(new ProducerRecord<>("people", "ann", null)).get();
        }

        Await.until(
                LIMIT, "the erasure", () -> !storeHas("personal-data") && storeHas("other-data"));

        assertThat(broker.http("/v1/topics/people/records").body())
                .contains("other-data")
                .doesNotContain("personal-data");
    }

    private boolean storeHas(String text) throws IOException {
        try (Stream<Path> files = Files.walk(store)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, ISO_8859_1).contains(text)) {
                    return true;
                }
            }
            return false;
        } catch (NoSuchFileException | UncheckedIOException deletedMeanwhile) {
            return storeHas(text);
        }
    }

    private KafkaProducer<String, String> producer(String codec) {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", broker.address(), "compression.type", codec),
                new StringSerializer(),
                new StringSerializer());
    }

    private void configure(String name, String value) {
        admin.alterConfigs(
                new AlterConfigs.Request(
                        Optional.empty(),
                        Optional.of("workers"),
                        Map.of(name, Optional.of(value))));
    }

    private List<JsonNode> receive() throws Exception {
        List<JsonNode> jobs = new ArrayList<>();
        for (String line : post("receive?from=start&limit=100", "").lines().toList()) {
            jobs.add(JSON.readTree(line));
        }
        return jobs;
    }

    private void acknowledge(String action, List<JsonNode> jobs) throws Exception {
        post(
                action,
                jobs.stream()
                        .map(job -> job.path("receipt").asText())
                        .collect(Collectors.joining("\n")));
    }

    private String post(String route, String body) throws Exception {
        URI uri =
                URI.create(
                        "http://" + broker.address() + "/v1/groups/workers/topics/jobs/" + route);
        HttpResponse<String> response =
                http.send(
                        HttpRequest.newBuilder(uri)
                                .POST(HttpRequest.BodyPublishers.ofString(body))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response::body).isEqualTo(200);
        return response.body();
    }
}
