package io.mlog.systemtests.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.NewRecord;
import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.LongTest;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.harness.Tools;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An object changes while a dialog, or the question of a command, is open. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
@LongTest
final class ConfirmationsTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String ENDED = "This transaction has ended";
    private static final String REPLACED = "has been deleted and created again";

    private TestBroker broker;
    private AdminClient admin;
    private Browser browser;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        browser = new Browser();
        broker = TestBroker.in(directory);
        broker.start();
        admin = AdminClient.connect(broker.address());
    }

    @AfterAll
    void stop() throws Exception {
        try (var _ = browser;
                var _ = broker;
                var _ = admin) {
            // Closes those that were started.
        }
    }

    @Test
    void theProducersNextTransactionIsNotAborted() throws Exception {
        admin.createTopic("payments");
        try (var producer =
                KafkaClients.producer(
                        broker.address(),
                        Map.of("transactional.id", "till", "transaction.timeout.ms", 600_000))) {
            producer.initTransactions();
            begin(producer);
            visit("/console/transactions").press("Abort till");

            producer.commitTransaction();
            browser.see("No open transactions");
            begin(producer);
            browser.miss("No open transactions").press("Abort transaction").see(ENDED).accessible();

            assertThat(confirm("transaction abort till", () -> next(producer))).contains(ENDED);
            next(producer);

            browser.press("Close")
                    .play("reload")
                    .press("Abort till")
                    .press("Abort transaction")
                    .play("closed");
            assertThatThrownBy(producer::commitTransaction).isNotNull();
        }
    }

    @Test
    void theRollbackOfAResetHasTheOffsetThatWasReplaced() throws Exception {
        TopicPartition partition = new TopicPartition("mails", 0);
        recreate("mails");
        admin.commitOffset("mailer", partition, 9);
        visit("/groups?name=mailer").press("Reset offsets…").play("choose", "Reset to", "start");
        browser.press("Preview").see("9 records will be consumed again");

        admin.commitOffset("mailer", partition, 4);
        browser.press("Reset offsets")
                .see("4 records will be consumed again")
                .see("--offset 4")
                .accessible();
        browser.press("Restore previous offsets").play("closed");
        assertThat(admin.committedOffset("mailer", partition)).hasValue(4);

        assertThat(
                        confirm(
                                "group seek mailer --start",
                                () -> admin.commitOffset("mailer", partition, 7)))
                .containsPattern("mails +0 +7 +0");
    }

    @Test
    void aTopicThatHasReplacedTheShownOneIsNotChanged() throws Exception {
        recreate("orders");
        visit("/topics/orders/settings").press("Delete topic…").see("all its records are deleted");
        recreateBehindThePage("orders");
        browser.fill("Type the topic name to confirm", "orders")
                .press("Delete")
                .see(REPLACED)
                .accessible();

        visit("/topics/orders/settings")
                .press("Change retention.ms")
                .fill("Value (leave empty for the default)", "1s")
                .see("retention.ms falls");
        recreateBehindThePage("orders");
        browser.press("Change").see(REPLACED);

        visit("/topics/orders/partitions")
                .press("Delete records of partition 0")
                .fill("First offset to keep", "5")
                .see("below offset 5");
        recreateBehindThePage("orders");
        browser.fill("Type the topic name to confirm", "orders")
                .press("Delete records")
                .see(REPLACED);

        for (String command :
                new String[] {
                    "topic delete orders",
                    "topic delete-records orders --partition 0 --before-offset 5",
                    "topic alter orders -c retention.ms=1s"
                }) {
            assertThat(confirm(command, () -> recreate("orders")))
                    .contains("topic orders is no longer as shown");
        }
        assertThat(admin.fetch(new TopicPartition("orders", 0), 0)).isPresent();

        assertThat(confirm("topic delete orders", () -> {})).contains("deleted orders");
    }

    @Test
    void aReplayGroupIsExplainedAndAGroupThatHasReplacedItIsNotDeleted() throws Exception {
        String group = "workers.dlq-replay";
        String explanation = "dead letters of the queue workers";
        TopicPartition partition = new TopicPartition("letters", 0);
        recreate("letters");
        admin.commitOffset(group, partition, 5);
        Step replacement =
                () -> {
                    admin.deleteGroup(group);
                    admin.commitOffset(group, partition, 6);
                };

        visit("/groups?name=" + group)
                .press("Reset offsets…")
                .press("Preview")
                .see(explanation)
                .press("Close");
        browser.press("Delete group…").see(explanation).accessible();
        admin.commitOffset(group, partition, 2);
        browser.press("Delete").see("has changed since this dialog was opened");
        assertThat(confirm("group delete " + group, replacement))
                .containsSubsequence(explanation, "[y/N]", "is no longer as shown");
        assertThat(admin.committedOffset(group, partition)).hasValue(6);

        assertThat(mlog("group seek %s --start".formatted(group)).err()).contains(explanation);
        assertThat(mlog("group delete " + group).err()).contains(explanation);
    }

    @Test
    void theDeletionOfTheRegistrysTopicIsExplained(@TempDir Path directory) throws Exception {
        mlog(
                "schema register words-value "
                        + Files.writeString(directory.resolve("word.avsc"), "\"string\""));

        visit("/topics/_schemas/settings")
                .press("Delete topic…")
                .see("stores the schema registry")
                .accessible();
        assertThat(mlog("topic delete _schemas").err()).contains("stores the schema registry");
    }

    private interface Step {
        void run() throws Exception;
    }

    /**
     * Runs a command in a terminal, and confirms its question after the step. Returns its output.
     */
    private String confirm(String command, Step meanwhile) throws Exception {
        Tools.requireOrSkip("script");
        // Job control is what distinguishes a prompt from a script.
        String typed = "set -m; \"$MLOG\" %s -b %s; :".formatted(command, broker.address());
        try (Child terminal =
                Child.start(
                        Launch.of("script", "-qec", typed, "/dev/null")
                                .env("SHELL", "/bin/bash")
                                .env("MLOG", Checkout.bin("mlog")))) {
            Await.until(
                    LIMIT,
                    "the question of " + command,
                    () -> terminal.output().contains("Cluster: "));
            meanwhile.run();
            terminal.stdin().write("y\n".getBytes(UTF_8));
            terminal.stdin().flush();
            terminal.awaitExit(LIMIT);
            return terminal.output();
        }
    }

    /** The page would close its dialog if it happened to see no topic. */
    private void recreateBehindThePage(String topic) throws Exception {
        browser.play("holdReads");
        recreate(topic);
        browser.play("releaseReads");
    }

    private void recreate(String topic) {
        if (admin.listTopics().stream().anyMatch(each -> each.name().equals(topic))) {
            admin.deleteTopic(topic);
        }
        admin.createTopic(topic, 1, 1, Map.of());
        for (int i = 0; i < 10; i++) {
            admin.produce(new TopicPartition(topic, 0), NewRecord.of("record " + i));
        }
    }

    private static void begin(KafkaProducer<byte[], byte[]> producer) throws Exception {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("payments", new byte[1])).get();
    }

    /** Fails if the open transaction was aborted. */
    private static void next(KafkaProducer<byte[], byte[]> producer) throws Exception {
        producer.commitTransaction();
        begin(producer);
    }

    private Browser visit(String path) throws Exception {
        return browser.visit("http://" + broker.address() + path);
    }

    private Ran mlog(String words) throws Exception {
        return Commands.run(
                        LIMIT,
                        Launch.bin("mlog", words.split(" ", -1)).with("-b", broker.address()))
                .ok();
    }
}
