package io.mlog.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.NewRecord;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Listing and purging topics, and the commands that take several. The tests share a broker. */
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TopicCommandsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private TestBroker broker;
    private AdminClient admin;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        broker = TestBroker.in(folder.resolve("data"));
        broker.start();
        admin = AdminClient.connect(broker.address());
    }

    @AfterAll
    void stop() {
        admin.close();
        broker.close();
    }

    @Test
    void severalTopicsAreCreatedDescribedAndListedAlthoughOneFails() throws Exception {
        run("topic create one").ok();
        Ran created = run("topic create one two,three -c retention.ms=3600000");
        Ran described = run("topic describe two absent three");
        write("two", 0, "x".repeat(2000));

        assertThat(created.exit()).isEqualTo(1);
        assertThat(created.err()).contains("one", "already exists");
        assertThat(described.exit()).isEqualTo(1);
        assertThat(described.err()).contains("'absent'");
        assertThat(described.out()).startsWith("topic two ").contains("\n\ntopic three ");
        assertThat(run("topic create never -c retention.ms=1 segment.ms=1").exit()).isEqualTo(1);
        assertThat(run("topic list").ok().out())
                .containsPattern("two +1 +1 +node-1 +2\\.\\dKB +1h +healthy")
                .doesNotContain("never");
    }

    @Test
    void aPurgeNeedsConfirmationAndKeepsAnOpenTransactionWhole() throws Exception {
        run("topic create full -p 2").ok();
        write("full", 0, "old");
        write("full", 1, "old");

        assertThat(run("topic purge full").err()).contains("2 records", "--yes");
        assertThat(logStarts("full")).containsExactly(0L, 0L);

        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(
                        Map.of("bootstrap.servers", broker.address(), "transactional.id", "open"),
                        new StringSerializer(),
                        new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("full", 1, "key", "open")).get();
            Ran partly = run("topic purge full --yes");
            assertThat(partly.exit()).isEqualTo(1);
            assertThat(partly.err()).contains("full-1 keeps its records from offset 1");
            assertThat(logStarts("full")).containsExactly(1L, 1L);
            producer.commitTransaction();
        }
        Await.until(LIMIT, "a complete purge", () -> run("topic purge full --yes").exit() == 0);
        assertThat(logStarts("full")).containsExactly(1L, 3L);
    }

    @Test
    void compactedAndInternalTopicsAreNotPurged() throws Exception {
        run("topic create table -c cleanup.policy=compact").ok();
        String remedy = "topic alter table --config cleanup.policy=compact,delete";

        assertThat(run("topic purge _schemas --yes").err()).contains("internal topic");
        assertThat(run("topic purge table --yes").err()).contains(remedy);
        run(remedy).ok();
        assertThat(run("topic purge table --yes").ok().out()).isEqualTo("purged table\n");
    }

    @Test
    void severalTopicsAreMergedIntoANewTopicThroughAPipe() throws Exception {
        write("left", 0, "l");
        write("right", 0, "r");
        String printed = run("consume left right --id me -e --output json").ok().out();

        assertThat(printed).contains("{\"topic\":\"left\",", "{\"topic\":\"right\",");
        assertThat(admin.committedOffset("me", new TopicPartition("right", 0))).hasValue(1);
        assertThat(produce("merged --input json", printed))
                .startsWith("created topic merged: 1 partition, 1 replica each\n2 records sent");
    }

    @Test
    void keysAreEncodedWithTheirSchemaUpToTheFirstInvalidOne(@TempDir Path folder)
            throws Exception {
        String id = "{'type':'record','name':'Id','fields':[{'name':'id','type':'int'}]}";
        run("topic create keyed").ok();
        run("schema register keyed-key "
                        + Files.writeString(folder.resolve("key.avsc"), id.replace('\'', '"')))
                .ok();
        run("schema register keyed-value "
                        + Files.writeString(folder.resolve("value.avsc"), "\"string\""))
                .ok();

        assertThat(
                        produce(
                                "keyed -K : -Z --key-schema latest --schema latest",
                                "{\"id\": 1}:\"a\"\n{\"id\": 1}:\nbad:\"b\"\n{\"id\": 2}:\"c\"\n"))
                .contains("line 3: the key must be JSON", "2 records sent")
                .doesNotContain("created");
        assertThat(run("consume keyed -e --decode -f %k=%s;").ok().out().strip())
                .isEqualTo("{\"id\":1}=\"a\";{\"id\":1}=;");
    }

    @Test
    void aPatternFollowsTopicsAsTheyAreCreatedAndDeleted() throws Exception {
        String consume = "consume --pattern log-.|_.* --max 2 ";
        write("log-other", 0, "not a whole match");
        try (Child alone = Child.start(mlog(consume + "--id alone"));
                Child member = Child.start(mlog(consume + "--group members"));
                Child worker =
                        Child.start(mlog(consume + "--share-group workers --from-beginning"))) {
            List<Child> all = List.of(alone, member, worker);
            for (Child each : all) {
                each.err().awaitLine(LIMIT, "the notice", line -> line.contains("waiting"));
            }
            write("log-a", 0, "first");
            for (Child each : all) {
                each.out().awaitLine(LIMIT, "the first record", "first"::equals);
            }
            admin.deleteTopic("log-a");
            write("log-b", 0, "second");
            for (Child each : all) {
                assertThat(each.awaitExit(LIMIT)).as(each.err().text()).isZero();
                assertThat(each.out().text()).isEqualTo("first\nsecond\n");
            }
        }
        assertThat(admin.committedOffset("members", new TopicPartition("log-b", 0))).hasValue(1);
    }

    private void write(String topic, int partition, String value) {
        admin.produce(new TopicPartition(topic, partition), NewRecord.of(value));
    }

    private List<Long> logStarts(String topic) {
        return admin.describeTopic(topic).partitions().stream()
                .map(each -> each.log().orElseThrow().logStartOffset())
                .toList();
    }

    /** Returns the standard error. */
    private String produce(String options, String input) throws Exception {
        try (Child producer = Child.start(mlog("produce " + options))) {
            producer.stdin().write(input.getBytes(StandardCharsets.UTF_8));
            producer.stdin().close();
            producer.awaitExit(LIMIT);
            return producer.err().text();
        }
    }

    private Ran run(String command) throws Exception {
        return Commands.run(LIMIT, mlog(command));
    }

    private Launch mlog(String command) {
        return Launch.bin("mlog", command.split(" ")).with("--addrs", broker.address());
    }
}
