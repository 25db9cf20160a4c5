package io.mlog.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.admin.Inspector;
import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.model.Acks;
import io.mlog.model.QuotaEntity;
import io.mlog.model.QuotaKey;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.ListTopics;
import io.mlog.protocol.NewRecord;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands and the console show who is connected, and what a group has not committed. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class WhoIsConnectedTest {
    private static final String MARKUP = "<img src=x onerror=window.ran=1>";
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private Path directory;
    private TestBroker broker;
    private AdminClient admin;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        broker = TestBroker.in(directory.resolve("data"));
        broker.start();
        admin = AdminClient.connect(broker.address());
    }

    @AfterAll
    void stop() {
        admin.close();
        broker.close();
    }

    @Test
    void clientsAreListedWithTheirTopicsAndStayListedAfterTheyLeave() throws Exception {
        admin.createTopic("orders");
        admin.createTopic("other");
        try (var producer = producer("till");
                var consumer =
                        KafkaClients.consumer(broker.address(), Map.of("client.id", "billing"))) {
            producer.send(new ProducerRecord<>("orders", new byte[5000])).get();
            consumer.assign(List.of(new org.apache.kafka.common.TopicPartition("orders", 0)));
            consumer.seekToBeginning(consumer.assignment());
            Await.eventually(() -> !consumer.poll(Duration.ofMillis(100)).isEmpty());

            assertThat(mlog("clients --topic orders --user ANONYMOUS").ok().out())
                    .containsPattern(
                            "User:ANONYMOUS +127.0.0.1 +till +apache-kafka-java [\\d.]+ +connected +[1-9][\\d.]* K?B +0 B +>orders +-")
                    .containsPattern("billing .* connected +0 B +[1-9][\\d.]* K?B +<orders")
                    .hasLineCount(3);
            assertThat(mlog("clients --topic other").ok().out()).isEqualTo("no clients\n");
            assertThat(mlog("clients --user alice").ok().out()).isEqualTo("no clients\n");
            assertThat(mlog("topic delete orders other").ok().err())
                    .contains(
                            "topic orders: it is still used by ",
                            "producer 'till' (User:ANONYMOUS at 127.0.0.1)",
                            "consumer 'billing'")
                    .doesNotContain("topic other: it is still used");
            assertThat(admin.listTopics())
                    .extracting(ListTopics.Topic::name)
                    .doesNotContain("other");
        }
        Await.eventually(() ->
                mlog("clients --topic orders")
                        .ok()
                        .out()
                        .matches("(?s).* till [^\n]* left, seen .*"));
    }

    @Test
    void whyNamesAClientThatKeepsFailingAndOneThatIsThrottled() throws Exception {
        admin.createTopic("small", 1, 1, Map.of("max.message.bytes", "100"));
        admin.alterQuota(
                new QuotaEntity(Optional.empty(), Optional.of("greedy")),
                Map.of(QuotaKey.PRODUCER_BYTE_RATE, 1000.0),
                List.of());
        try (var failing = producer(MARKUP);
                var greedy = producer("greedy");
                Browser browser = new Browser()) {
            greedy.send(new ProducerRecord<>("bulk", new byte[4000])).get();
            Await.until(
                    LIMIT,
                    "the finding",
                    () -> {
                        assertThat(failing.send(new ProducerRecord<>("small", new byte[200])))
                                .failsWithin(LIMIT);
                        return new Inspector(admin)
                                .clusterNotes().stream()
                                        .anyMatch(note -> note.cause().equals("CLIENT_FAILING"));
                    });

            assertThat(mlog("why cluster").ok().out())
                    .contains(
                            "The client '%s' of User:ANONYMOUS at 127.0.0.1 keeps failing: its last Produce request for topic small got MESSAGE_TOO_LARGE"
                                    .formatted(MARKUP),
                            "The client 'greedy' of User:ANONYMOUS at 127.0.0.1 is throttled by a quota");
            browser.visit("http://" + broker.address())
                    .see("keeps failing")
                    .play("noMarkupRan")
                    .follow("View clients")
                    .play("seeRow", "onerror.* MESSAGE_TOO_LARGE in Produce for small")
                    .play("seeRow", "^greedy .* throttled")
                    .play("noMarkupRan")
                    .accessible()
                    .fill("Topic", "UL")
                    .miss(MARKUP)
                    .fill("User", "anon")
                    .play("reload")
                    .play("firstRows", "Clients", "greedy")
                    .fill("User", "alice")
                    .see("No client matches these filters.")
                    .open("/topics/small")
                    .follow("Producers")
                    .play("firstRows", "Producers", MARKUP)
                    .play("noMarkupRan")
                    .accessible();
        }
    }

    @Test
    void aLagThatLeavesOutPartitionsWithoutACommitIsMarked() throws Exception {
        admin.createTopic("wide", 7, 1, Map.of());
        for (int partition = 0; partition < 6; partition++) {
            admin.records()
                    .produce(
                            new TopicPartition("wide", partition),
                            Collections.nCopies(100, NewRecord.of("x")),
                            Acks.ALL)
                    .join();
        }
        admin.commitOffset("partly", new TopicPartition("wide", 0), 50);
        admin.commitOffset("partly", new TopicPartition("wide", 1), 93);

        assertThat(mlog("group list").ok().out())
                .containsPattern("partly .* 57\\+\n")
                .doesNotContain("BACKLOG");
        assertThat(mlog("group lag partly").ok().out()).contains(" 57+ ");
        assertThat(mlog("group describe partly").ok().out())
                .containsPattern("WITHOUT A COMMIT +RECORDS\n(wide +[2-5] +100\n){4}\n");
        assertThat(mlog("why group partly").ok().out())
                .contains(
                        "no offset has been committed in wide-2, wide-3, wide-4 and 1 more, so the lag leaves out up to 400 records");
        try (Browser browser = new Browser()) {
            browser.visit("http://" + broker.address() + "/groups?name=partly")
                    .see("Lag: at least 57 records")
                    .play("firstRows", "Partitions without a commit", "wide-2", "wide-3")
                    .accessible();
        }
    }

    private KafkaProducer<byte[], byte[]> producer(String clientId) {
        return KafkaClients.producer(broker.address(), Map.of("client.id", clientId));
    }

    private Ran mlog(String line) throws Exception {
        return Commands.run(
                LIMIT, Launch.bin("mlog", line.split(" ")).with("--addrs", broker.address()));
    }
}
