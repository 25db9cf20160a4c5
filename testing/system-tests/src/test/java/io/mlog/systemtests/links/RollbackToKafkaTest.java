package io.mlog.systemtests.links;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.common.IsolationLevel.READ_COMMITTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.fixtures.Await;
import io.mlog.protocol.NewRecord;
import io.mlog.scale.Scale;
import io.mlog.systemtests.clients.KafkaPrograms;
import io.mlog.systemtests.harness.ApacheKafka;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.KafkaRelease;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.tiering.TieredTopic;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.TransactionCoordinatorFencedException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A rollback gives Kafka the records since the cutover at the same offsets, or changes nothing. */
class RollbackToKafkaTest {
    private static final String SCHEMAS = Site.unique("schemas");

    private static TestBroker broker;
    private static Site mlog;
    private static Site kafka;

    /** Also the name of the link and of the group. */
    private final String topic = Site.unique("returned");

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        broker = TestBroker.in(directory).flag("--schemas-topic", SCHEMAS);
        broker.start();
        mlog = Site.at(broker.address());
        kafka = Site.at(ApacheKafka.shared().address());
    }

    @AfterAll
    static void stop() {
        broker.close();
        mlog.close();
        kafka.close();
    }

    @ParameterizedTest
    @EnumSource(KafkaRelease.class)
    void returnsRecordsPartitionsAndGroups(KafkaRelease release) throws Exception {
        try (Site old = Site.at(ApacheKafka.shared(release).address())) {
            old.createTopic(topic, 2, "max.message.bytes=20000");
            old.produce(topic, 0, 10);
            old.commit(topic, topic, 0, 2);
            cutOver(mlog, old, topic);
            mlog.admin().createPartitions(Map.of(topic, NewPartitions.increaseTo(3))).all().get();
            for (String codec : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
                try (var producer =
                        KafkaClients.producer(
                                mlog.address(),
                                Map.of("transactional.id", topic, "compression.type", codec))) {
                    producer.initTransactions();
                    producer.beginTransaction();
                    Site.produce(producer, topic, 0, codec.equals("none") ? 1800 : 3);
                    producer.abortTransaction();
                    producer.beginTransaction();
                    Site.produce(producer, topic, 0, 4500);
                    var tombstone = new ProducerRecord<byte[], byte[]>(topic, 0, null, null);
                    tombstone.headers().add("codec", codec.getBytes(UTF_8));
                    producer.send(tombstone).get();
                    producer.commitTransaction();
                }
            }
            mlog.commit(topic, topic, 0, 700);
            mlog.commit(topic + "-new", topic, 2, 800);

            Ran unconfirmed = mlog.mlog("link", "rollback", topic);
            assertThat(unconfirmed.exit()).isEqualTo(1);
            assertThat(unconfirmed.out())
                    .contains(
                            "remove the fence",
                            "raise the partition count",
                            "undo: ",
                            "are not returned");
            assertThat(old.ends(topic).values()).containsExactly(5L, 5L);

            rollBack(mlog).ok();
            assertReturned(mlog, old, topic);
            mlog.mlog("link", "verify", topic).ok();
            assertRejectsDelayedFillers(old);
            assertThat(old.committed(topic)).isEqualTo(Map.of(new TopicPartition(topic, 0), 700L));
            assertThat(old.committed(topic + "-new"))
                    .isEqualTo(Map.of(new TopicPartition(topic, 2), 800L));
            RollbackToMlogTest.assertReadOnly(mlog, topic);

            write(old, 10_000);
            old.commit(topic, topic, 0, 900);
            assertThat(rollBack(mlog).ok().out()).contains("nothing to roll back");
            assertThat(old.committed(topic)).containsValue(900L);
        }
    }

    @Test
    void aTopicBecomesKeyedBeforeItsCutoverAndReturnsWithoutTheChecks() throws Exception {
        kafka.createTopic(topic, 1);
        kafka.produce(topic, 0, 10);
        mlog.link(topic, kafka, topic);
        mlog.awaitCopy(kafka, topic);
        mlog.mlog("topic", "alter", topic, "--keyed", "--yes").ok();
        kafka.admin()
                .incrementalAlterConfigs(
                        Map.of(
                                new ConfigResource(ConfigResource.Type.TOPIC, topic),
                                List.of(
                                        new AlterConfigOp(
                                                new ConfigEntry("segment.ms", "77777777"),
                                                AlterConfigOp.OpType.SET))))
                .all()
                .get();

        mlog.mlog("link", "cutover", topic, "--yes").ok();
        assertThat(mlog.mlog("topic", "describe", topic).ok().out())
                .contains("77777777", "LogAppendTime");
        RollbackToMlogTest.writeTwice(
                mlog, topic, NewRecord.of("7", "new").ifOffset(7).withId("a"));
        assertThat(mlog.mlog("get", topic, "7", "--history").ok().out()).isEqualTo("7\nnew\n");

        assertThat(mlog.mlog("link", "rollback", topic).out()).contains("has no lookups by key");
        rollBack(mlog).ok();
        assertThat(kafka.read(topic, READ_COMMITTED)).hasSize(11);
        assertThat(kafka.ends(topic)).isEqualTo(mlog.ends(topic));
    }

    /** Sends the last filler again, as an earlier and as a later attempt would. */
    private void assertRejectsDelayedFillers(Site old) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        var producers = old.admin().describeProducers(List.of(partition));
        var last =
                producers.partitionResult(partition).get().activeProducers().stream()
                        .filter(producer -> producer.coordinatorEpoch().isPresent())
                        .findAny()
                        .orElseThrow();
        for (int attempts : List.of(-1, 1)) {
            var marker =
                    new AbortTransactionSpec(
                            partition,
                            last.producerId(),
                            (short) (last.producerEpoch() + attempts),
                            last.coordinatorEpoch().orElseThrow() - attempts);
            assertThatThrownBy(() -> old.admin().abortTransaction(marker).all().get())
                    .hasCauseInstanceOf(
                            attempts < 0
                                    ? InvalidProducerEpochException.class
                                    : TransactionCoordinatorFencedException.class);
        }
    }

    @Test
    void returnsTheSchemasThatWereRegisteredAfterTheCutover() throws Exception {
        kafka.createTopic(SCHEMAS, 1, "cleanup.policy=compact");
        cutOver(mlog, kafka, SCHEMAS);
        RollbackToMlogTest.register(broker, "added", "string");
        rollBack(mlog).ok();
        assertReturned(mlog, kafka, SCHEMAS);
        assertThat(kafka.read(SCHEMAS, READ_COMMITTED))
                .extracting(Site.Row::value)
                .anyMatch(value -> String.valueOf(value).contains("\"subject\":\"added\""));
    }

    @Test
    void isRejectedIfKafkasEndHasMoved() throws Exception {
        kafka.createTopic(topic, 1);
        cutOver(mlog, kafka, topic);
        // So small a record passes the fence.
        write(kafka, 1);
        assertRejected("another write has taken offset 0");
        assertRejected("another write has taken offset 0");
        assertThat(kafka.ends(topic).values()).containsExactly(1L);
    }

    @Test
    void isRejectedAfterAFailover() throws Exception {
        kafka.createTopic(topic, 1);
        mlog.link(topic, kafka, topic);
        mlog.mlog("link", "failover", topic, "--yes").ok();
        assertRejected("a failover has promoted");
    }

    /** At full size, both sides have three brokers, and Kafka's leader is killed too. */
    @Test
    @Tag("scaled")
    @Timeout(900)
    void continuesAfterCrashesDuringTheReplay(@TempDir Path directory) throws Exception {
        int brokers = Scale.of(1, 3) > 1 ? 3 : 1;
        try (ClusterProcesses cluster = ClusterProcesses.in(directory, brokers);
                ApacheKafka own =
                        brokers > 1
                                ? ApacheKafka.in(
                                                directory.resolve("kafka"),
                                                KafkaRelease.CURRENT,
                                                brokers)
                                        .start()
                                : null;
                Site old = Site.at(own == null ? kafka.address() : own.address());
                Site target = Site.at(cluster.addresses())) {
            cluster.start();
            old.createTopic(topic, 3);
            cutOver(target, old, topic);
            try (var producer =
                    KafkaClients.producer(target.address(), Map.of("transactional.id", topic))) {
                producer.initTransactions();
                for (int round = 0; round < Scale.of(4, 40); round++) {
                    producer.beginTransaction();
                    Site.produce(producer, topic, 0, 3000);
                    producer.abortTransaction();
                    producer.beginTransaction();
                    Site.produce(producer, topic, 0, 30);
                    producer.commitTransaction();
                }
            }
            try (Child _ =
                    Child.start(
                            Launch.bin(
                                    "mlog",
                                    "link",
                                    "rollback",
                                    topic,
                                    "--yes",
                                    "--addrs",
                                    target.address()))) {
                Await.untilTransient(
                        Site.LIMIT,
                        "the first returned offset",
                        () -> Collections.max(old.ends(topic).values()) > 0);
                if (own != null) {
                    own.kill9(new TieredTopic(old.admin(), topic, "").describe().leader().id());
                    Await.until(
                            Site.LIMIT,
                            "the second partition",
                            () ->
                                    old.ends(topic).getOrDefault(new TopicPartition(topic, 1), 0L)
                                            > 0);
                }
                cluster.kill9();
            }
            cluster.inJvm().startAgain();
            RollbackToMlogTest.assertReadOnly(target, topic);
            Await.until(
                    Site.LIMIT, "the repeated rollback", () -> rollBack(target).ok().exit() == 0);
            assertReturned(target, old, topic);
        }
    }

    @Test
    void exactlyOnceStreamsCountsExactlyAfterCutoverAndRollback(@TempDir Path state)
            throws Exception {
        kafka.createTopic(topic, 1);
        kafka.createTopic(topic + "-counts", 1);
        count(kafka, 1, state);
        cutOver(mlog, kafka, topic + ".*");
        count(mlog, 2, state);
        // The application finds these lines only on Kafka.
        mlog.produce(topic, 0, 50);
        // Streams does not leave its group when it closes, so its session must expire first.
        Await.until(
                Site.LIMIT,
                "the group on Kafka has no members",
                () -> {
                    var groups = kafka.admin().describeConsumerGroups(List.of(topic)).all().get();
                    return groups.get(topic).members().isEmpty();
                });
        rollBack(mlog).ok();
        count(kafka, 4, state);
    }

    /** Writes 50 words once more, and runs the application until it has counted each that often. */
    private void count(Site site, int times, Path state) throws Exception {
        site.produce(topic, 0, 50);
        String output = topic + "-counts";
        try (Child application =
                Child.start(
                        KafkaPrograms.java(
                                "io.mlog.systemtests.programs.WordCount",
                                site.address(),
                                topic,
                                topic,
                                output,
                                state.toString(),
                                "1",
                                "classic",
                                "exactly_once_v2"))) {
            application.out().awaitLine(Site.LIMIT, "RUNNING", line -> line.endsWith("-> RUNNING"));
            Await.until(
                    Site.LIMIT,
                    "the counts",
                    () ->
                            site.read(output, READ_COMMITTED).size() >= 50 * times
                                    && site.committed(topic)
                                            .entrySet()
                                            .containsAll(site.ends(topic).entrySet()));
            application.stdin().close();
            assertThat(application.awaitExit(Site.LIMIT)).as(application.output()).isZero();
        }
        assertThat(site.read(output, READ_COMMITTED))
                .extracting(row -> row.key() + "=" + row.value())
                .isEqualTo(
                        IntStream.range(0, 50 * times)
                                .mapToObj(i -> i % 50 + "=" + (i / 50 + 1))
                                .toList());
    }

    private void cutOver(Site target, Site source, String topics) throws Exception {
        target.link(topic, source, topics);
        target.mlog("link", "cutover", topic, "--yes").ok();
    }

    private Ran rollBack(Site target) throws Exception {
        return target.mlog("link", "rollback", topic, "--yes");
    }

    /** Also writes one record, to show that the topic is still writable. */
    private void assertRejected(String reason) throws Exception {
        Ran rejected = rollBack(mlog);
        assertThat(rejected.exit()).isEqualTo(1);
        assertThat(rejected.err()).contains(reason, "nothing was changed");
        write(mlog, 1);
    }

    private void write(Site site, int bytes) throws Exception {
        try (var producer = KafkaClients.producer(site.address(), Map.of())) {
            producer.send(new ProducerRecord<>(topic, 0, null, new byte[bytes])).get();
        }
    }

    private static void assertReturned(Site from, Site to, String topic) throws Exception {
        assertThat(to.ends(topic)).isEqualTo(from.ends(topic));
        assertThat(to.read(topic, READ_COMMITTED))
                .isNotEmpty()
                .isEqualTo(from.read(topic, READ_COMMITTED));
    }
}
