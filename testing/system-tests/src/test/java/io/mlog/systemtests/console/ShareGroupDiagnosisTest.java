package io.mlog.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.admin.ClientPool;
import io.mlog.admin.Inspector;
import io.mlog.client.AdminClient;
import io.mlog.client.ConnectionConfig;
import io.mlog.client.ShareConsumer;
import io.mlog.console.Console;
import io.mlog.fixtures.Await;
import io.mlog.fixtures.ManualTimer;
import io.mlog.fixtures.Unused;
import io.mlog.model.HostPort;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.AlterConfigs;
import io.mlog.protocol.ListGroups;
import io.mlog.protocol.NewRecord;
import io.mlog.services.http.Frontends;
import io.mlog.services.http.Pages;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands and the console explain the trouble of a group of Kafka's share consumers. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ShareGroupDiagnosisTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private TestBroker broker;
    private AdminClient admin;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        broker = TestBroker.in(directory);
        broker.start();
        admin = AdminClient.connect(broker.address());
    }

    @AfterAll
    void stop() {
        admin.close();
        broker.close();
    }

    @Test
    void whyNamesTheFailingRecordAndItsHolderAndItsCommandsWork() throws Exception {
        prepare("mailers", "mails", "fine", "poison");
        try (Worker first = new Worker("mailers", "first", "mails")) {
            first.acknowledge(first.receive(), AcknowledgeType.ACCEPT);
            first.failRepeatedly(3);
        }
        try (Worker second = new Worker("mailers", "second", "mails")) {
            ConsumerRecord<String, String> poison = second.receive();
            String holder = admin.describeGroup("mailers").group().members().getFirst().memberId();
            int delivery = poison.deliveryCount().orElseThrow();

            String why = mlog("why", "group", "mailers").ok().out();
            assertThat(why)
                    .contains(
                            "The record at offset 1 of mails-0 keeps failing: delivery %d of 10 is held by second at 127.0.0.1 (member %s)"
                                    .formatted(delivery, holder),
                            "the record is discarded");
            assertThat(mlog("group", "describe", "mailers").ok().out())
                    .containsPattern("mails +0 +1 +1 +1 +%d +0 +0".formatted(delivery - 1))
                    .contains(delivery + " of 10");
            assertThat(runSuggestion(why, "To print")).isEqualTo("poison\n");
            runSuggestion(why, "To keep");
            awaitWhy("mailers", "the record is written to the dead-letter topic dlq.mailers");

            second.acknowledge(poison, AcknowledgeType.REJECT);
            awaitWhy(
                    "mailers",
                    "1 dead letter in dlq.mailers",
                    "1 dead letter is pending in dlq.mailers");
            assertThat(mlog("group", "list").ok().out())
                    .containsPattern(
                            "mailers +share +Stable +share +0 +0 +\\d+ +dlq.mailers +1 +0");
        }
    }

    @Test
    void aNewGroupIsToldWhatItSkippedAndCanBeResetAndDeleted() throws Exception {
        admin.produce(new TopicPartition("history", 0), NewRecord.of("old"));
        try (Worker late = new Worker("late", "late", "history")) {
            Await.until(
                    LIMIT,
                    "the first fetch",
                    () ->
                            late.consumer.poll(Duration.ofMillis(100)).isEmpty()
                                    && exists("late")
                                    && why("late").contains("started at the latest offset"));
        }
        admin.produce(new TopicPartition("history", 0), NewRecord.of("new"));
        configure("late", "errors.deadletterqueue.topic.name", "dlq.late");
        awaitWhy("late", "the group has no members", "dead-letter topic dlq.late does not exist");
        var network =
                new Pages.Network(
                        HostPort.parse(broker.address()),
                        same -> same,
                        Map.of(),
                        Optional.empty(),
                        List.of());
        var context =
                new Frontends.Context(
                        network, MemoryBudget.ofWholeHeap(), Unused.workers(), new ManualTimer());
        try (ClientPool pool = new ClientPool(context);
                Console console = new Console(pool, context.workers())) {
            assertThat(console.countGroupFindings().get().findings())
                    .containsEntry(new Pages.FindingKind("DEAD_LETTER_TOPIC", "warning"), 1);
        }
        admin.createTopic("dlq.late");
        awaitWhy("late", "does not have the config errors.deadletterqueue.group.enable=true");

        assertThat(mlog("group", "seek", "late", "--start").ok().out())
                .containsPattern("history +0 +1 +0");
        try (Worker again = new Worker("late", "again", "history")) {
            assertThat(again.receive().value()).isEqualTo("old");
            assertThat(mlog("group", "seek", "late", "--end").err()).contains("has 1 member");
        }
        awaitWhy("late", "the group has no members");
        admin.deleteGroup("late");
        assertThat(exists("late")).isFalse();
    }

    @Test
    void theConsoleShowsTheFailingRecordAndKeepsNamesAsText() throws Exception {
        String group = "<img src=x onerror=window.ran=1>";
        prepare(group, "prints", "jammed");
        try (Browser browser = new Browser();
                Worker worker = new Worker(group, "<b>printer</b>", "prints")) {
            worker.failRepeatedly(2);
            worker.receive();

            browser.visit("http://" + broker.address() + "/groups")
                    .see("Redeliveries")
                    .see("keeps failing")
                    .accessible()
                    .open("/topics/prints/partitions")
                    .see("In flight")
                    .follow(group)
                    .see("Share group · Backlog: 1 record")
                    .see("1 in flight · 2 redeliveries")
                    .see("delivery 3 of 10 is held by <b>printer</b> at 127.0.0.1")
                    .see("the group has no dead-letter topic")
                    .see("Reset offsets…")
                    .miss("Committed offset")
                    .play("noMarkupRan")
                    .accessible()
                    .follow("View the record at offset 0 of prints-0")
                    .see("jammed");
        }
    }

    @Test
    void whySuggestsABackoffThatAppliesToKafkasConsumer() throws Exception {
        prepare("hasty", "calls", "first", "second", "third");
        configure("hasty", "share.delivery.count.limit", "2");
        try (Worker worker = new Worker("hasty", "caller", "calls")) {
            worker.failRepeatedly(2);
            runSuggestion(why("hasty"), "To let records");
            assertThat(why("hasty")).doesNotContain("no retry backoff");
            configure("hasty", "share.retry.backoff.ms", "3600000");
            worker.failRepeatedly(1);

            assertThat(worker.receive().value()).isEqualTo("third");
            awaitWhy("hasty", "1 record is waiting: 1 for a retry");
        }
    }

    @Test
    void theConsoleShowsWaitingRecords() throws Exception {
        String group = "<img src=y onerror=window.ran=1>";
        prepare(group, "reminders", "failing");
        try (ShareConsumer worker =
                        ShareConsumer.connect(
                                ConnectionConfig.builder().addresses(broker.address()).build(),
                                group,
                                "reminders");
                Browser browser = new Browser()) {
            worker.release(worker.poll(LIMIT, 1), Duration.ofHours(1));
            configure(group, "share.delivery.delay.ms", "3600000");
            admin.produce(new TopicPartition("reminders", 0), NewRecord.of("later"));

            browser.visit("http://" + broker.address() + "/topics/reminders/partitions")
                    .follow(group)
                    .see("1 waiting for a retry · 1 delayed")
                    .see("none, retry in")
                    .play("noMarkupRan")
                    .accessible();
        }
    }

    /** The long lock lets a member hold a record for a whole test. */
    private void prepare(String group, String topic, String... values) {
        configure(group, "share.auto.offset.reset", "earliest");
        configure(group, "share.delivery.count.limit", "10");
        configure(group, "share.record.lock.duration.ms", "300000");
        for (String value : values) {
            admin.produce(new TopicPartition(topic, 0), NewRecord.of(value));
        }
    }

    private void configure(String group, String name, String value) {
        admin.alterConfigs(
                new AlterConfigs.Request(
                        Optional.empty(), Optional.of(group), Map.of(name, Optional.of(value))));
    }

    private boolean exists(String group) {
        return admin.listGroups().stream().map(ListGroups.Group::group).anyMatch(group::equals);
    }

    private String why(String group) {
        return String.join("\n", new Inspector(admin).whyGroup(group));
    }

    private void awaitWhy(String group, String... parts) {
        AtomicReference<String> last = new AtomicReference<>("");
        Await.eventually(
                () -> List.of(parts) + " in " + last.get(),
                () -> {
                    last.set(why(group));
                    return Stream.of(parts).allMatch(last.get()::contains);
                });
    }

    private Ran mlog(String... words) throws Exception {
        return Commands.run(LIMIT, Launch.bin("mlog", words).with("--addrs", broker.address()));
    }

    /** Runs the command of the line that begins with {@code start}, as if it had been pasted. */
    private String runSuggestion(String why, String start) throws Exception {
        String line = why.lines().filter(each -> each.startsWith(start)).findFirst().orElseThrow();
        String path = Checkout.root().resolve("bin") + ":" + System.getenv("PATH");
        return Commands.run(
                        LIMIT,
                        Launch.of("sh", "-c", line.substring(line.indexOf("mlog ")))
                                .env("PATH", path)
                                .env("MLOG_ADDRS", broker.address()))
                .ok()
                .out();
    }

    /** A member that acquires one record at a time. */
    private final class Worker implements AutoCloseable {
        private final KafkaShareConsumer<String, String> consumer;

        Worker(String group, String clientId, String topic) {
            consumer =
                    new KafkaShareConsumer<>(
                            Map.<String, Object>of(
                                    "bootstrap.servers",
                                    broker.address(),
                                    "group.id",
                                    group,
                                    "client.id",
                                    clientId,
                                    "share.acknowledgement.mode",
                                    "explicit",
                                    "share.acquire.mode",
                                    "record_limit",
                                    "max.poll.records",
                                    1),
                            new StringDeserializer(),
                            new StringDeserializer());
            consumer.subscribe(List.of(topic));
        }

        ConsumerRecord<String, String> receive() {
            List<ConsumerRecord<String, String>> records = new ArrayList<>();
            Await.until(
                    LIMIT,
                    "a record",
                    () -> {
                        consumer.poll(Duration.ofMillis(200)).forEach(records::add);
                        return !records.isEmpty();
                    });
            return records.getFirst();
        }

        void failRepeatedly(int times) {
            for (int i = 0; i < times; i++) {
                acknowledge(receive(), AcknowledgeType.RELEASE);
            }
        }

        void acknowledge(ConsumerRecord<String, String> record, AcknowledgeType type) {
            consumer.acknowledge(record, type);
            assertThat(consumer.commitSync().values()).containsOnly(Optional.empty());
        }

        @Override
        public void close() {
            consumer.close();
        }
    }
}
