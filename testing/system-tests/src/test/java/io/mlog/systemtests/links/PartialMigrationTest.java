package io.mlog.systemtests.links;

import static io.mlog.systemtests.links.CutoverSteps.assertReadOnly;
import static io.mlog.systemtests.links.CutoverSteps.openTransaction;
import static io.mlog.systemtests.links.CutoverSteps.sizeLimit;
import static io.mlog.systemtests.links.CutoverSteps.write;
import static io.mlog.systemtests.links.Site.LIMIT;
import static org.apache.kafka.common.IsolationLevel.READ_COMMITTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.ApacheKafka;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.tiering.TieredTopic;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Applications that move one at a time, while others stay on Kafka. */
final class PartialMigrationTest {
    private static TestBroker broker;
    private static Site mlog;
    private static Site kafka;

    /** Also the name of the link and of the group. */
    private final String name = Site.unique("partial");

    private final String input = name + "-in";
    private final String output = name + "-out";

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        broker = TestBroker.in(directory);
        broker.start();
        mlog = Site.at(broker.address());
        kafka = Site.at(ApacheKafka.shared().address());
    }

    @BeforeEach
    void link() throws Exception {
        kafka.createTopic(input, 1);
        kafka.createTopic(output, 1);
        kafka.produce(input, 0, 100);
        mlog.link(name, kafka, name + ".*");
        mlog.awaitCopy(kafka, input);
    }

    @AfterEach
    void unlink() throws Exception {
        mlog.mlog("link", "delete", name, "--delete-topics", "--yes");
    }

    @AfterAll
    static void stop() {
        broker.close();
        mlog.close();
        kafka.close();
    }

    @Test
    void aRollbackReturnsTheOffsetsInInputsAsFarAsKafkaHasTheirRecords() throws Exception {
        String moved = name + "-moved";
        kafka.createTopic(moved, 1);
        kafka.produce(moved, 0, 50);
        kafka.commit(name, input, 0, 10);
        kafka.commit(name, moved, 0, 10);
        mlog.awaitCopy(kafka, moved);
        runCutover(output + "," + moved);
        mlog.produce(moved, 50, 80);
        mlog.commit(name, input, 0, 90);
        mlog.commit(name, moved, 0, 70);

        assertThat(mlog.mlog("link", "verify", name).ok().out())
                .contains("keeps its local offsets")
                .doesNotContain("group delete");
        rollBack().ok();

        assertThat(kafka.committed(name))
                .isEqualTo(
                        Map.of(
                                new TopicPartition(input, 0),
                                90L,
                                new TopicPartition(moved, 0),
                                50L));
        mlog.mlog("link", "verify", name).ok();
        assertThat(mlog.committed(name).values()).containsExactlyInAnyOrder(90L, 70L);
    }

    @Test
    void aConsumerThatStayedOnKafkaPreventsTheRollbackBeforeAnyChange() throws Exception {
        try (var stayed = KafkaClients.consumer(kafka.address(), Map.of("group.id", name))) {
            stayed.subscribe(List.of(output));
            Await.until(
                    LIMIT,
                    "the assignment",
                    () ->
                            stayed.poll(Duration.ofMillis(50)).isEmpty()
                                    && !stayed.assignment().isEmpty());
            runCutover(output);
            mlog.produce(output, 0, 20);
            mlog.commit(name, output, 0, 20);

            assertThat(rollBack().err())
                    .contains("has members on the source", "nothing was changed");
            assertThat(kafka.ends(output).values()).containsExactly(0L);
            write(mlog, output);
        }
        rollBack().ok();
        assertThat(kafka.committed(name)).containsEntry(new TopicPartition(output, 0), 20L);
    }

    @Test
    void aRecordThatKafkaWouldRejectPreventsTheRollbackBeforeAnyChange() throws Exception {
        String limit = "message.timestamp.before.max.ms";
        configure(kafka, Map.of(limit, "3600000", "max.message.bytes", "2000"));
        assertThat(runCutover(output).out()).contains("once a new record is older than");
        configure(mlog, Map.of(limit, Long.toString(Long.MAX_VALUE), "max.message.bytes", "9000"));
        try (var producer = KafkaClients.producer(mlog.address(), Map.of())) {
            var record =
                    new ProducerRecord<byte[], byte[]>(
                            output,
                            0,
                            System.currentTimeMillis() - 7_200_000,
                            null,
                            new byte[5000]);
            Await.until(LIMIT, "the new configs", () -> producer.send(record).get().hasOffset());
        }

        assertThat(rollBack().err())
                .contains("raise the topic's max.message.bytes", "nothing was changed");
        configure(kafka, Map.of("max.message.bytes", "9000"));
        mlog.awaitOutput("raise the topic's " + limit, "link", "rollback", name, "--yes");
        write(mlog, output);

        configure(kafka, Map.of(limit, "86400000"));
        mlog.awaitOutput("is complete", "link", "rollback", name, "--yes");
        kafka.assertCopy(mlog, output);
        assertThat(sizeLimit(kafka, output).value()).isEqualTo("9000");
    }

    @Test
    void aSecondClusterCannotRunACutoverOfTheSameTopic(@TempDir Path directory) throws Exception {
        try (TestBroker other = TestBroker.in(directory);
                Site second = Site.at(other.address())) {
            other.start();
            second.link(name, kafka, output);
            runCutover(output);

            second.awaitOutput("another cutover has fenced " + output, "link", "describe", name);
            assertThat(second.mlog("link", "cutover", name, "--yes").err())
                    .contains("another cutover has fenced", "nothing was changed");
            assertThat(second.mlog("link", "cutover", name, "--no-fence", "--dry-run").ok().out())
                    .contains("both clusters will accept writes at the same offsets");
            assertReadOnly(second, output);
        }
    }

    @Test
    void aFenceThatHasVanishedIsReportedButNotSetAgain() throws Exception {
        runCutover(output);
        configure(kafka, Map.of("max.message.bytes", "5000"));

        mlog.awaitOutput(
                "--topic " + output + " --add-config max.message.bytes=78", "why", "cluster");

        assertThat(sizeLimit(kafka, output).value()).isEqualTo("5000");
    }

    /** The purge also removes the marker of a transaction that is open in the copy. */
    @Test
    void theCopyContinuesAfterAPurgeOnlyOnceEveryGroupIsPastIt() throws Exception {
        try (var producer = openTransaction(kafka.address(), Map.of(), input)) {
            mlog.awaitCopy(kafka, input);
            mlog.mlog("link", "pause", name).ok();
            producer.commitTransaction();
        }
        Await.until(LIMIT, "the marker", () -> kafka.ends(input).containsValue(102L));
        kafka.produce(input, 102, 200);
        kafka.produce(input, 200, 210);
        kafka.commit(name, input, 0, 200);
        kafka.commit(name + "-slow", input, 0, 199);
        new RawLog(kafka, input).deleteBefore(200);

        mlog.mlog("link", "resume", name).ok();
        mlog.awaitOutput("deleted offsets 101 to 199 of " + input, "why", "cluster");
        assertThat(mlog.mlog("link", "cutover", name, "--topics", output, "--yes").err())
                .contains(input + "-0, which is stopped");

        kafka.commit(name + "-slow", input, 0, 200);
        mlog.mlog("link", "resume", name).ok();
        mlog.awaitOutput("skipped offsets 101 to 199 of " + input, "why", "cluster");
        mlog.assertCopy(kafka, input);
        assertThat(mlog.read(input, READ_COMMITTED)).hasSize(10);
        mlog.mlog("link", "cutover", name, "--yes").ok();
    }

    private void configure(Site site, Map<String, String> configs) throws Exception {
        new TieredTopic(site.admin(), output, "").set(configs);
    }

    private Ran runCutover(String topics) throws Exception {
        return mlog.mlog("link", "cutover", name, "--topics", topics, "--yes").ok();
    }

    private Ran rollBack() throws Exception {
        return mlog.mlog("link", "rollback", name, "--topics", output, "--yes");
    }
}
