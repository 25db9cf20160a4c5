package io.mlog.systemtests.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.client.ConnectionConfig;
import io.mlog.client.ShareConsumer;
import io.mlog.fixtures.Await;
import io.mlog.model.Acks;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.NewRecord;
import io.mlog.protocol.ShareAcknowledge;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The console shows tiered, transactional and restored records, and dead letters. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class StoredRecordsTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    private Path store;
    private Browser browser;
    private TestBroker broker;
    private AdminClient admin;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        browser = new Browser();
        store = Files.createDirectory(directory.resolve("store"));
        broker =
                TestBroker.in(directory.resolve("data"))
                        .flag("--remote-store", "file://" + store)
                        .flag("--remote-upload-ms", "300")
                        .flag("--retention-check-interval-ms", "100");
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
    void recordsInTheRemoteStoreAreListedAndFound() throws Exception {
        tiered("archive");

        visit("/topics/archive")
                .see("in the remote store")
                .play("firstRecords", "job 2", "job 1", "job 0")
                .accessible()
                .open("/topics/archive?oldest=1")
                .play("firstRecords", "job 0", "job 1", "job 2")
                .open("/topics/archive/record?partition=0&offset=1")
                .see("job 1");
    }

    @Test
    void recordsInAnUnreachableStoreAreNotShownAsNone() throws Exception {
        tiered("cold");
        Path hidden = Files.move(store, store.resolveSibling("hidden"));
        try {
            visit("/topics/cold").see("Not searched: partition").miss("No records").accessible();
        } finally {
            Files.move(hidden, store);
        }
    }

    @Test
    void onlyTheRecordsOfCommittedTransactionsAreListed() throws Exception {
        admin.createTopic("ledger");
        try (var producer =
                KafkaClients.producer(broker.address(), Map.of("transactional.id", "till"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("ledger", "entry kept".getBytes(UTF_8))).get();
            visit("/topics/ledger").see("No records before the open transaction");
            producer.commitTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("ledger", "entry undone".getBytes(UTF_8))).get();
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("ledger", "entry pending".getBytes(UTF_8))).get();

            visit("/topics/ledger")
                    .play("firstRecords", "entry kept")
                    .miss("entry undone")
                    .miss("entry pending")
                    .see("1 record before the open transaction")
                    .accessible();
            for (int offset : List.of(1, 2, 4)) {
                browser.open("/topics/ledger/record?partition=0&offset=" + offset)
                        .see("no committed record at")
                        .miss("entry ");
            }

            producer.commitTransaction();
            browser.open("/topics/ledger").play("firstRecords", "entry pending", "entry kept");
        }
    }

    @Test
    void everyDeadLetterCanBeChosenAndShowsWhyItFailed() throws Exception {
        mlog("queue create jobs").ok();
        produce("jobs", 120);
        try (ShareConsumer worker =
                ShareConsumer.connect(
                        ConnectionConfig.builder().addresses(broker.address()).build(),
                        "jobs",
                        "jobs")) {
            for (int rejected = 0; rejected < 120; ) {
                var jobs = worker.poll(Duration.ofMillis(200), 120);
                worker.acknowledge(jobs, ShareAcknowledge.Action.REJECT);
                rejected += jobs.size();
            }
        }
        Await.until(LIMIT, "the dead letters", () -> mlog("queue list").out().contains(" 120"));
        broker.stop();
        broker.start();

        assertThat(mlog("queue replay jobs --dry-run").ok().out())
                .containsPattern("DELIVERIES +REASON")
                .containsPattern(" 1 +[^\n]*rejected[^\n]* job 19\n *and 100 more");
        visit("/groups?name=jobs")
                .see("Pending dead letters: 120")
                .miss("0 written")
                .miss("recently written")
                .accessible()
                .press("Replay dead letters…")
                .play("seeRow", " 1 .*rejected.* job 99$")
                .see("and 20 more dead letters")
                .accessible()
                .press("Show more")
                .play("tick", "Select offset 119 of partition 0")
                .miss("Show more")
                .press("Replay 1 dead letter")
                .see("Replayed 1 dead letter.");
        assertThat(mlog("consume jobs --offset 120 --max 1").ok().out()).contains("job 119");
        browser.open("/groups").see("Recent dead letters").accessible();
    }

    @Test
    void aDeletedTopicTakesItsNameBack() throws Exception {
        admin.produce(new TopicPartition("mistake", 0), NewRecord.of("precious"));
        admin.deleteTopic("mistake");
        admin.produce(new TopicPartition("mistake", 0), NewRecord.of("successor"));

        visit("/topics?deleted=1")
                .press("Restore mistake")
                .play("tick", "Take the name back")
                .see("mistake-displaced")
                .see("--reclaim-name")
                .accessible()
                .press("Restore anyway")
                .play("firstRecords", "precious")
                .play("titled", "mistake · " + admin.describeCluster().clusterId() + " · mlog")
                .open("/topics/mistake-displaced")
                .play("firstRecords", "successor");
    }

    private void tiered(String topic) {
        admin.createTopic(
                topic, 1, 1, Map.of("remote.storage.enable", "true", "local.retention.ms", "1"));
        produce(topic, 3);
        Await.until(
                LIMIT,
                "no local records",
                () ->
                        admin.describeTopic(topic)
                                .partitions()
                                .getFirst()
                                .log()
                                .flatMap(log -> log.remote())
                                .filter(remote -> remote.localStartOffset() == 3)
                                .isPresent());
    }

    private void produce(String topic, int count) {
        List<NewRecord> records =
                IntStream.range(0, count)
                        .mapToObj(number -> NewRecord.of("job " + number))
                        .toList();
        admin.records().produce(new TopicPartition(topic, 0), records, Acks.ALL).join();
    }

    private Browser visit(String path) throws Exception {
        return browser.visit("http://" + broker.address() + path);
    }

    private Ran mlog(String line) throws Exception {
        return Commands.run(
                LIMIT, Launch.bin("mlog", line.split(" ", -1)).with("--addrs", broker.address()));
    }
}
