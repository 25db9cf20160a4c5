package io.mlog.systemtests.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.admin.Inspector;
import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.NewRecord;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A topic that had tiering configs before its broker had a remote store. */
@Timeout(300)
final class AddingAStoreTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @Test
    void theConfigsHaveNoEffectUntilTheBrokerStartsWithAStore(@TempDir Path folder)
            throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(folder.resolve("data"))) {
            broker.inJvm().start();
            createWithoutEffect(broker);
            broker.stop();

            broker.flag(
                            "--remote-store",
                            "file://" + Files.createDirectory(folder.resolve("store")))
                    .flag("--remote-upload-ms", "300")
                    .flag("--retention-check-interval-ms", "100")
                    .asProcess()
                    .start();
            awaitLine(broker, "begin to upload their records to the remote store: orders");
            readFromTheStore(broker);

            broker.kill9();
            assertThat(broker.dataDir().resolve("remote-cache")).isNotEmptyDirectory();
            Commands.run(LIMIT, Launch.bin("mlog", "verify", broker.dataDir().toString())).ok();
        }
    }

    private static void createWithoutEffect(TestBroker broker) {
        try (AdminClient admin = AdminClient.connect(broker.address())) {
            // A broker with a store would reject the local size limit above the total one.
            admin.createTopic(
                    "orders",
                    1,
                    1,
                    Map.of(
                            "remote.storage.enable", "true",
                            "retention.bytes", "1000000",
                            "local.retention.bytes", "2000000"));
            admin.produce(ORDERS, NewRecord.of("first"));

            awaitLine(broker, "remote.storage.enable=true has no effect on orders");
            assertThat(new Inspector(admin).whyTopic("orders"))
                    .anyMatch(line -> line.contains("node-1 has no remote store"));
            assertThat(
                            admin.describeTopic("orders")
                                    .partitions()
                                    .getFirst()
                                    .log()
                                    .orElseThrow()
                                    .remote())
                    .isEmpty();
        }
    }

    private static void readFromTheStore(TestBroker broker) {
        try (AdminClient admin = AdminClient.connect(broker.address())) {
            admin.alterTopic("orders", Map.of("local.retention.ms", Optional.of("1")));
            Await.until(
                    LIMIT,
                    "local retention",
                    () ->
                            new Inspector(admin)
                                    .whyPartition(ORDERS)
                                    .contains(
                                            "The remote store has the records below offset 1, and the leader's disk has those from offset 1."));
            assertThat(new Inspector(admin).findings("orders")).isEmpty();
            assertThat(admin.fetch(ORDERS, 0)).isPresent();
        }
    }

    private static void awaitLine(TestBroker broker, String text) {
        Await.until(LIMIT, text, () -> broker.output().contains(text));
    }
}
