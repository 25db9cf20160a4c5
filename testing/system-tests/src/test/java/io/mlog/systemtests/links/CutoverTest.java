package io.mlog.systemtests.links;

import static io.mlog.systemtests.links.CutoverSteps.assertReadOnly;
import static io.mlog.systemtests.links.CutoverSteps.awaitSizeFence;
import static io.mlog.systemtests.links.CutoverSteps.openTransaction;
import static io.mlog.systemtests.links.CutoverSteps.ownConfigs;
import static io.mlog.systemtests.links.CutoverSteps.sizeLimit;
import static io.mlog.systemtests.links.CutoverSteps.startCutover;
import static io.mlog.systemtests.links.CutoverSteps.write;
import static io.mlog.systemtests.links.Site.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.systemtests.harness.ApacheKafka;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.KafkaRelease;
import io.mlog.systemtests.harness.KafkaSink;
import io.mlog.systemtests.harness.NumberWriter;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Cutover and failover from Apache Kafka, with both of its fences. */
class CutoverTest {
    private static TestBroker broker;
    private static Site target;
    private static Site source;

    /** The name of the test's link, and the prefix of its topics. */
    private final String name = Site.unique("cut");

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        source = Site.at(ApacheKafka.shared().address());
        broker = TestBroker.in(directory);
        broker.start();
        target = Site.at(broker.address());
    }

    @AfterAll
    static void stop() {
        broker.close();
        target.close();
        source.close();
    }

    @ParameterizedTest
    @EnumSource(KafkaRelease.class)
    void theSizeFenceLetsATransactionCommitAndALateWriteIsAFinding(KafkaRelease release)
            throws Exception {
        try (Site kafka = Site.at(ApacheKafka.shared(release).address())) {
            linkTopic(kafka);
            try (var open = openTransaction(kafka.address(), Map.of(), name)) {
                FutureTask<Ran> cutover = startCutover(target, name);
                awaitSizeFence(kafka, name);
                assertThat(ownConfigs(kafka, name)).containsExactly("max.message.bytes=78");
                assertReadOnly(target, name);
                kafka.commit(name, name, 0, 7);
                open.commitTransaction();
                assertThat(cutover.get().ok().out())
                        .contains("set max.message.bytes=78", "--delete-config max.message.bytes");
            }
            assertThatThrownBy(() -> write(kafka, name))
                    .hasCauseInstanceOf(RecordTooLargeException.class);
            target.assertCopy(kafka, name);
            assertThat(target.read(name, IsolationLevel.READ_COMMITTED)).hasSize(11);
            assertThat(target.committed(name).values()).containsExactly(7L);
            assertThat(write(target, name)).isEqualTo(12);
            assertThat(cutover("--yes").ok().out()).contains("already promoted");
            assertFails(cutover("--abort", "--yes"), "mlog link rollback");

            assertThatThrownBy(() -> write(kafka.address(), Map.of(), name, 11))
                    .hasCauseInstanceOf(RecordTooLargeException.class);
            write(kafka.address(), Map.of(), name, 10);
            try (var rejected =
                    KafkaClients.producer(kafka.address(), Map.of("transactional.id", name))) {
                rejected.initTransactions();
                rejected.beginTransaction();
                var sent = rejected.send(new ProducerRecord<>(name, new byte[100]));
                assertThatThrownBy(sent::get).hasCauseInstanceOf(RecordTooLargeException.class);
                rejected.abortTransaction();
            }
            // Offset 12 is the small record, and offset 13 is the abort marker.
            target.awaitOutput(name + "-0 offsets 12 to 13", "why", "cluster");
        }
    }

    @Test
    void aTimeoutRestoresTheTopicsOwnLimit() throws Exception {
        linkTopic(source, "max.message.bytes=5000");
        try (var _ = openTransaction(source.address(), Map.of(), name)) {
            // On a busy machine, an earlier step may time out first.
            String output =
                    target.awaitOutput(
                            "open transaction at offset 10",
                            "link",
                            "cutover",
                            name,
                            "--yes",
                            "--timeout",
                            "2s");
            assertThat(output)
                    .contains(
                            "--add-config max.message.bytes=5000",
                            "timed out",
                            "removed the fence");
        }
        assertThat(sizeLimit(source, name).value()).isEqualTo("5000");
        assertThat(sizeLimit(target, name).value()).isEqualTo("5000");
        write(source, name);
        target.awaitCopy(source, name);
        assertReadOnly(target, name);
    }

    @Test
    void anAbortEndsTheRunningCommandAndRestoresTheDefault() throws Exception {
        linkTopic(source);
        try (var _ = openTransaction(source.address(), Map.of(), name)) {
            FutureTask<Ran> running = startCutover(target, name);
            awaitSizeFence(source, name);
            assertFails(target.mlog("link", "failover", name, "--yes"), "is busy with the cutover");
            cutover("--abort", "--yes").ok();
            assertFails(running.get(), "is aborted");
        }
        assertThat(sizeLimit(source, name).isDefault()).isTrue();
        assertReadOnly(target, name);
    }

    @Test
    void withoutAFenceTheCutoverWaitsUntilTheProducersStop() throws Exception {
        linkTopic(source);
        try (NumberWriter writer =
                new NumberWriter(name, new KafkaSink(source.address(), name), 100)) {
            writer.awaitAcknowledged(LIMIT, 1);
            target.awaitOutput(
                    "still receives writes",
                    "link",
                    "cutover",
                    name,
                    "--no-fence",
                    "--yes",
                    "--timeout",
                    "1s");
            assertReadOnly(target, name);
            writer.finish();
        }
        source.admin().createPartitions(Map.of(name, NewPartitions.increaseTo(2))).all().get();
        cutover("--no-fence", "--yes").ok();
        target.assertCopy(source, name);
        assertThat(sizeLimit(source, name).isDefault()).isTrue();
    }

    @Test
    void topicsThatShareTransactionsMoveOnlyTogether() throws Exception {
        source.createTopic(name + "-tied", 1);
        source.createTopic(name + "-free", 1);
        linkTopic(source);
        try (var producer = openTransaction(source.address(), Map.of(), name)) {
            Site.produce(producer, name + "-tied", 0, 1);
            producer.commitTransaction();
        }
        assertFails(
                cutover("--topics", name, "--yes"), "share transactions with " + name + "-tied,");

        assertThat(cutover("--topics", name + ",.*-tied", "--yes").ok().out())
                .contains("still following the source: " + name + "-free");
        assertThat(cutover("--abort", "--yes").ok().out()).contains("nothing was changed");
        assertThat(sizeLimit(source, name).value()).isEqualTo("78");
        write(target, name + "-tied");
        write(source, name + "-free");
        assertReadOnly(target, name + "-free");
    }

    @Test
    void aPlanOrAMistakeChangesNothing() throws Exception {
        linkTopic(source, "message.timestamp.type=LogAppendTime");
        assertThat(cutover("--dry-run").ok().out())
                .contains("undo: kafka-configs.sh", "LogAppendTime");
        assertThat(cutover("--dry-run", "--output", "json").ok().out()).contains("\"undo\":");
        assertFails(cutover(), "add --yes");
        assertFails(target.mlog("link", "failover", name), "add --yes");
        assertFails(cutover("--yes", "--topics", name + ",typo"), "'typo' matches no topic");
        assertFails(cutover("--yes", "--topics", "*"), "not a valid regular expression");
        assertFails(target.mlog("link", "cutover", "unknown", "--yes"), "does not exist");
        target.createTopic(name + "-taken", 1);
        source.createTopic(name + "-taken", 1);
        target.awaitOutput(
                "cannot synchronize " + name + "-taken", "link", "cutover", name, "--dry-run");
        target.mlog("link", "pause", name).ok();
        assertFails(cutover("--yes"), "mlog link resume");

        assertThat(sizeLimit(source, name).isDefault()).isTrue();
        assertReadOnly(target, name);
    }

    @Test
    void describeNamesAnIdleTransactionAndAFailoverAbortsIt() throws Exception {
        linkTopic(source);
        try (var open = openTransaction(source.address(), Map.of(), name)) {
            open.send(
                            new ProducerRecord<>(
                                    name,
                                    0,
                                    System.currentTimeMillis() - 600_000,
                                    null,
                                    new byte[1]))
                    .get();
            target.awaitCopy(source, name);
            target.awaitOutput("an open transaction in " + name + "-0", "link", "describe", name);

            assertThat(target.mlog("link", "failover", name, "--yes").ok().out())
                    .contains(
                            "will be lost",
                            name + "-0 at 12",
                            "will be aborted in " + name + "-0",
                            "rollback to Kafka will not be possible");
        }
        Ran verified = target.mlog("link", "verify", name);
        assertThat(verified.out()).contains("cannot be compared");
        assertThat(verified.exit()).isOne();
        assertThat(write(target, name)).isEqualTo(13 + (1L << 30));
        assertThat(target.read(name, IsolationLevel.READ_COMMITTED)).hasSize(11);
        assertThat(target.mlog("link", "failover", name, "--yes").ok().out())
                .contains("already promoted");
        assertThat(sizeLimit(source, name).isDefault()).isTrue();
    }

    @Test
    void aTopicThatTheSourceHasDeletedCanOnlyFailOver() throws Exception {
        linkTopic(source);
        source.admin().deleteTopics(List.of(name)).all().get();
        target.awaitOutput("mlog link failover", "link", "cutover", name, "--dry-run");
        target.mlog("link", "failover", name, "--yes").ok();
        assertThat(target.read(name, IsolationLevel.READ_COMMITTED)).hasSize(10);
    }

    private void linkTopic(Site kafka, String... configs) throws Exception {
        kafka.createTopic(name, 1, configs);
        kafka.produce(name, 0, 10);
        target.link(name, kafka, name + ".*");
        target.awaitCopy(kafka, name);
    }

    private Ran cutover(String... options) throws Exception {
        return target.mlog(
                Stream.concat(Stream.of("link", "cutover", name), Stream.of(options))
                        .toArray(String[]::new));
    }

    private static void assertFails(Ran ran, String text) {
        assertThat(ran.err()).as(ran.out()).contains(text);
        assertThat(ran.exit()).isEqualTo(1);
    }
}
