package io.mlog.systemtests.links;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.TestBroker;
import java.io.Closeable;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No protocol can change a linked topic, and each error names the link. */
final class ReadOnlyTopicTest {
    private static final String REASON = "read-only because link 'old'";

    @Test
    void onlyTheSourceChangesATopicUntilItIsPromoted(@TempDir Path dir) throws Exception {
        try (BrokerProcess first = BrokerProcess.in(dir.resolve("source"));
                TestBroker second = TestBroker.in(dir.resolve("target"))) {
            first.start();
            second.start();
            try (Site source = Site.at(first.address());
                    Site target = Site.at(second.address());
                    KafkaProducer<byte[], byte[]> early =
                            KafkaClients.producer(
                                    second.address(),
                                    Map.of("delivery.timeout.ms", Integer.MAX_VALUE));
                    Closeable _ = () -> early.close(Duration.ZERO)) {
                source.createTopic("orders", 1);
                source.produce("orders", 0, 5);
                target.link("old", source, "orders");
                target.awaitCopy(source, "orders");

                var waiting = early.send(new ProducerRecord<>("orders", new byte[1]));
                assertRejectsWrites(target, Files.writeString(dir.resolve("input"), "a\n"));
                assertThatThrownBy(() -> deleteBefore(target, 2))
                        .hasCauseInstanceOf(PolicyViolationException.class);
                deleteBefore(source, 3);
                Await.until(
                        Site.LIMIT,
                        "the source's log start offset",
                        () -> target.read("orders", IsolationLevel.READ_UNCOMMITTED).size() == 2);

                first.kill9();
                target.mlog("link", "failover", "old", "--yes").ok();
                assertThat(waiting.get().offset()).isEqualTo(5 + (1L << 30));
            }
        }
    }

    /** The HTTP request retries until its timeout, and the command until it is stopped. */
    private static void assertRejectsWrites(Site target, Path input) throws Exception {
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpRequest post =
                    HttpRequest.newBuilder(
                                    URI.create(
                                            "http://"
                                                    + target.address()
                                                    + "/v1/topics/orders/records"))
                            .header("Content-Type", "application/json")
                            .POST(HttpRequest.BodyPublishers.ofString("{}"))
                            .build();
            var posted = http.sendAsync(post, HttpResponse.BodyHandlers.ofString());
            Launch produce = Launch.bin("mlog", "produce", "orders", "--addrs", target.address());
            try (Child retrying = Child.start(produce.from(input))) {
                Await.until(Site.LIMIT, "the reason", () -> retrying.output().contains(REASON));
            }

            assertThat(posted.get().statusCode()).isEqualTo(503);
            assertThat(posted.get().body()).contains(REASON);
        }
    }

    private static void deleteBefore(Site site, long offset) throws Exception {
        site.admin()
                .deleteRecords(
                        Map.of(
                                new TopicPartition("orders", 0),
                                RecordsToDelete.beforeOffset(offset)))
                .all()
                .get();
    }
}
