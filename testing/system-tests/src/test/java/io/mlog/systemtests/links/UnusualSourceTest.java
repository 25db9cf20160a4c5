package io.mlog.systemtests.links;

import static io.mlog.systemtests.links.CutoverSteps.assertReadOnly;
import static io.mlog.systemtests.links.CutoverSteps.awaitSizeFence;
import static io.mlog.systemtests.links.CutoverSteps.openTransaction;
import static io.mlog.systemtests.links.CutoverSteps.sizeLimit;
import static io.mlog.systemtests.links.CutoverSteps.write;
import static io.mlog.systemtests.links.Site.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.common.IsolationLevel.READ_COMMITTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.ApacheKafka;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.harness.TestCluster;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kafka behind a relay, as a source with a slow remote store, with fewer APIs, or of a vendor. */
final class UnusualSourceTest {
    private static TestBroker broker;
    private static Site mlog;
    private static Site kafka;

    /** Also the name of the link. */
    private final String topic = Site.unique("unusual");

    private final KafkaRelay relay = new KafkaRelay(ApacheKafka.shared());

    UnusualSourceTest() throws Exception {}

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        broker = TestBroker.in(directory);
        broker.start();
        mlog = Site.at(broker.address());
        kafka = Site.at(ApacheKafka.shared().address());
    }

    @AfterEach
    void end() throws Exception {
        mlog.mlog("link", "delete", topic, "--delete-topics", "--yes");
        relay.close();
    }

    @AfterAll
    static void stop() {
        broker.close();
        mlog.close();
        kafka.close();
    }

    @Test
    void emptyResponsesSkipNoRecordsOfACompactedTopicAndBecomeAFinding() throws Exception {
        kafka.createTopic(topic, 1, "cleanup.policy=compact");
        kafka.produce(topic, 0, 1);
        link(mlog);
        mlog.awaitCopy(kafka, topic);
        relay.withholdRecords(kafka.topicId(topic), topic, _ -> true);
        // With older timestamps than the copied record, only the size of the log reveals these.
        try (var producer = KafkaClients.producer(kafka.address(), Map.of())) {
            for (int i = 0; i < 1000; i++) {
                var _ =
                        producer.send(
                                new ProducerRecord<>(
                                        topic,
                                        0,
                                        1L,
                                        Integer.toString(i).getBytes(UTF_8),
                                        new byte[1]));
            }
        }

        mlog.awaitOutput("returns no records at offset 1", "why", "cluster");
        assertThat(mlog.mlog("link", "describe", topic).ok().out())
                .contains("not possible yet")
                .doesNotContain("100 %");
        assertThat(mlog.mlog("link", "cutover", topic, "--yes", "--timeout", "1s").exit()).isOne();
        assertThat(mlog.ends(topic).values()).containsExactly(1L);
        assertThat(sizeLimit(kafka, topic).isDefault()).isTrue();

        relay.restore();
        mlog.assertCopy(kafka, topic);
    }

    @Test
    void aLagWithoutProgressIsAFindingAlthoughNoRequestFails() throws Exception {
        kafka.createTopic(topic, 1);
        kafka.produce(topic, 0, 10);
        relay.throttle();
        link(mlog);

        mlog.awaitOutput("the lag is 10 offsets, but nothing was copied", "why", "cluster");

        relay.restore();
        mlog.assertCopy(kafka, topic);
    }

    /** Kafka returns nothing if its remote store cannot deliver the requested size in 500 ms. */
    @Test
    void aRemoteStoreThatDeliversOnlySmallFetchesIsCopiedAndVerified() throws Exception {
        kafka.createTopic(topic, 2);
        try (var producer = KafkaClients.producer(kafka.address(), Map.of())) {
            for (int i = 0; i < 600; i++) {
                var _ = producer.send(new ProducerRecord<>(topic, i % 2, null, new byte[5_000]));
            }
        }
        relay.withholdRecords(kafka.topicId(topic), topic, request -> request.maxBytes() > 200_000);

        link(mlog);

        mlog.assertCopy(kafka, topic);
        assertThat(mlog.mlog("link", "verify", topic).ok().out()).contains("600 records");
    }

    @Test
    void withoutWriteTxnMarkersOnlyARollbackThatNeedsNoMarkerBegins() throws Exception {
        String plain = topic + "-plain";
        kafka.createTopic(topic, 1);
        kafka.createTopic(plain, 1);
        relay.lack(ApiKeys.WRITE_TXN_MARKERS);
        assertThat(link(mlog).out()).contains("does not support the WriteTxnMarkers request");
        assertThat(mlog.mlog("link", "cutover", topic, "--yes").ok().out())
                .contains("warning: a rollback will not be possible after a transaction");
        mlog.produce(plain, 0, 10);
        mlog.produce(topic, 0, 110);
        try (var producer = openTransaction(mlog.address(), Map.of(), topic)) {
            producer.commitTransaction();
        }

        for (String option : List.of("--dry-run", "--yes")) {
            assertThat(mlog.mlog("link", "rollback", topic, option).err())
                    .contains(topic + "-0, but the source does not support", "nothing was changed");
        }
        write(mlog, topic);
        assertThat(kafka.ends(topic).values()).containsExactly(0L);
        awaitSizeFence(kafka, topic);

        mlog.mlog("link", "rollback", topic, "--topics", plain, "--yes").ok();
        kafka.assertCopy(mlog, plain);
    }

    @Test
    void aRollbackThatFailsBeforeItsFirstRecordRestoresBothClusters() throws Exception {
        kafka.createTopic(topic, 1);
        runCutover(mlog);
        mlog.admin().createPartitions(Map.of(topic, NewPartitions.increaseTo(2))).all().get();
        mlog.produce(topic, 0, 4);
        relay.reject(ApiKeys.CREATE_PARTITIONS, Errors.POLICY_VIOLATION);

        assertThat(rollBack(mlog).out()).contains("nothing was returned");

        write(mlog, topic);
        assertThat(sizeLimit(kafka, topic).value()).isEqualTo("78");
    }

    @Test
    void anUnfinishedRollbackIsReportedAndCanBeAbortedAndRepeatedLater() throws Exception {
        kafka.createTopic(topic, 1);
        runCutover(mlog);
        try (var producer = openTransaction(mlog.address(), Map.of(), topic)) {
            producer.commitTransaction();
        }
        mlog.produce(topic, 0, 3000);
        relay.reject(ApiKeys.WRITE_TXN_MARKERS, Errors.UNSUPPORTED_FOR_MESSAGE_FORMAT);

        Ran failed = rollBack(mlog);
        assertThat(failed.err()).contains("UNSUPPORTED_FOR_MESSAGE_FORMAT for offset 1");
        assertThat(failed.out()).contains("add --abort");
        mlog.awaitOutput(
                "this cluster rejects writes, and the source accepts them", "why", "cluster");
        Ran verified = mlog.mlog("link", "verify", topic);
        assertThat(verified.exit()).isOne();
        assertThat(verified.out()).contains("has not returned offsets 1 to 3001");

        relay.reject(ApiKeys.INCREMENTAL_ALTER_CONFIGS, Errors.POLICY_VIOLATION);
        assertThat(mlog.mlog("link", "rollback", topic, "--abort", "--yes").err())
                .contains("stay read-only here");
        assertReadOnly(mlog, topic);
        mlog.mlog("link", "rollback", topic, "--abort", "--no-fence", "--yes").ok();
        write(mlog, topic);

        relay.restore();
        relay.reject(ApiKeys.WRITE_TXN_MARKERS, Errors.UNSUPPORTED_FOR_MESSAGE_FORMAT);
        assertThat(rollBack(mlog).exit()).isOne();
        mlog.mlog("link", "rollback", topic, "--abort", "--yes").ok();
        mlog.produce(topic, 0, 4);
        assertThatThrownBy(() -> write(kafka, topic))
                .hasCauseInstanceOf(RecordTooLargeException.class);

        relay.restore();
        rollBack(mlog).ok();
        assertThat(kafka.read(topic, READ_COMMITTED)).isEqualTo(mlog.read(topic, READ_COMMITTED));
        assertThat(mlog.mlog("link", "verify", topic).ok().out()).contains("3006 records");
    }

    @Test
    void aSecondRollbackAcceptsReturnedRecordsThatKafkaHasCompacted() throws Exception {
        kafka.createTopic(
                topic,
                1,
                "cleanup.policy=compact",
                "segment.ms=1",
                "min.compaction.lag.ms=3600000",
                "min.cleanable.dirty.ratio=0");
        runCutover(mlog);
        // Each record gets its own batch on Kafka, and a later timestamp begins a new segment.
        for (int batch = 0; batch < 3; batch++) {
            try (var producer = KafkaClients.producer(mlog.address(), Map.of())) {
                byte[] key = "same".getBytes(UTF_8);
                long timestampMs = System.currentTimeMillis() - 60_000 + batch * 1_000L;
                producer.send(new ProducerRecord<>(topic, 0, timestampMs, key, new byte[200_000]))
                        .get();
            }
        }
        abortARollbackAtItsFirstMarker("--no-fence");
        var lag = new ConfigEntry("min.compaction.lag.ms", "0");
        kafka.admin()
                .incrementalAlterConfigs(
                        Map.of(
                                new ConfigResource(ConfigResource.Type.TOPIC, topic),
                                List.of(new AlterConfigOp(lag, AlterConfigOp.OpType.SET))))
                .all()
                .get();
        Await.until(
                LIMIT,
                "the compaction",
                () -> kafka.read(topic, READ_COMMITTED).getFirst().offset() > 0);

        rollBack(mlog).ok();

        assertThat(kafka.ends(topic)).isEqualTo(mlog.ends(topic));
        mlog.mlog("link", "verify", topic).ok();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSecondRollbackAcceptsDeletedRecordsOnlyIfTheFirstReturnedThem(boolean foreignWrite)
            throws Exception {
        kafka.createTopic(topic, 1);
        runCutover(mlog);
        mlog.produce(topic, 0, 9);
        abortARollbackAtItsFirstMarker();
        mlog.produce(topic, 0, 3);
        if (foreignWrite) {
            // So small a record passes the fence.
            write(kafka.address(), Map.of(), topic, 1);
        }
        var all = Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(-1));
        kafka.admin().deleteRecords(all).all().get();

        if (foreignWrite) {
            mlog.awaitOutput(topic + "-0 offsets 10 to 10.", "why", "cluster");
            assertThat(rollBack(mlog).err()).contains("offset 10 of", "nothing was changed");
        } else {
            rollBack(mlog).ok();
            assertThat(kafka.read(topic, READ_COMMITTED))
                    .isEqualTo(mlog.read(topic, READ_COMMITTED).subList(10, 13));
        }
    }

    /** Adds a transaction of one record, which is the last record that the rollback returns. */
    private void abortARollbackAtItsFirstMarker(String... options) throws Exception {
        try (var producer =
                KafkaClients.producer(mlog.address(), Map.of("transactional.id", topic))) {
            producer.initTransactions();
            producer.beginTransaction();
            Site.produce(producer, topic, 0, 1);
            producer.commitTransaction();
        }
        relay.reject(ApiKeys.WRITE_TXN_MARKERS, Errors.UNSUPPORTED_FOR_MESSAGE_FORMAT);
        assertThat(rollBack(mlog).err()).contains("UNSUPPORTED_FOR_MESSAGE_FORMAT");
        relay.restore();
        Stream<String> abort = Stream.of("link", "rollback", topic, "--abort", "--yes");
        mlog.mlog(Stream.concat(abort, Stream.of(options)).toArray(String[]::new)).ok();
    }

    @Test
    void aRollbackContinuesOnALeaderThatHasNotCompactedTheLog(@TempDir Path directory)
            throws Exception {
        try (TestCluster cluster = TestCluster.in(directory, 3, node -> node == 1);
                Site target = Site.at(cluster.addresses())) {
            for (int node : cluster.nodes()) {
                cluster.node(node)
                        .flag("--compaction-check-interval-ms", node == 1 ? "200" : "3600000");
            }
            cluster.start();
            kafka.createTopic(
                    topic,
                    1,
                    "cleanup.policy=compact",
                    "segment.ms=200",
                    "min.cleanable.dirty.ratio=0.001");
            runCutover(target);
            leadOnNodeOne(cluster, target);
            RawLog log = new RawLog(target, topic);
            log.writeBatch("none", 10);
            log.writeBatch("none", 10);
            AtomicInteger key = new AtomicInteger(100);
            Await.until(
                    LIMIT,
                    "the compaction",
                    () -> {
                        target.produce(topic, key.get(), key.incrementAndGet());
                        return target.read(topic, READ_COMMITTED).getFirst().offset() == 10;
                    });
            List<Site.Row> compacted = target.read(topic, READ_COMMITTED);
            relay.reject(ApiKeys.PRODUCE, Errors.INVALID_RECORD);
            assertThat(rollBack(target).err()).contains("INVALID_RECORD for offset 10");

            cluster.process(1).kill9();
            relay.restore();

            assertThat(target.read(topic, READ_COMMITTED).getFirst().offset()).isZero();
            target.awaitOutput("is complete", "link", "rollback", topic, "--yes");
            assertThat(kafka.read(topic, READ_COMMITTED)).isEqualTo(compacted);
            target.mlog("link", "verify", topic).ok();
        }
    }

    private void leadOnNodeOne(TestCluster cluster, Site target) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        // Brokers get their IDs in the order of their registration, so node 1 can have any ID.
        String first = cluster.node(1).address();
        List<Integer> replicas =
                target.admin().describeCluster().nodes().get().stream()
                        .sorted(Comparator.comparing(node -> !first.endsWith(":" + node.port())))
                        .map(Node::id)
                        .toList();
        target.admin()
                .alterPartitionReassignments(
                        Map.of(partition, Optional.of(new NewPartitionReassignment(replicas))))
                .all()
                .get();
        Await.until(
                LIMIT,
                "the election",
                () -> {
                    target.admin()
                            .electLeaders(ElectionType.PREFERRED, Set.of(partition))
                            .partitions()
                            .get();
                    return cluster.leader(1, topic) == 1;
                });
        cluster.awaitConverged();
    }

    @Test
    void aCutoverWaitsForTheOffsetsInAnInputThatLags() throws Exception {
        String input = topic + "-input";
        kafka.createTopic(topic, 1);
        kafka.createTopic(topic + "-other", 1);
        kafka.createTopic(input, 1);
        kafka.produce(input, 0, 100);
        link(mlog);
        mlog.awaitCopy(kafka, input);
        relay.withholdRecords(kafka.topicId(input), input, _ -> true);
        kafka.produce(input, 100, 300);
        kafka.commit(topic, input, 0, 240);
        String lag =
                "group '%s' has offset 240 in %s-0 on the source, but the link has copied only up to 100"
                        .formatted(topic, input);

        assertThat(
                        mlog.mlog(
                                        "link",
                                        "cutover",
                                        topic,
                                        "--topics",
                                        topic,
                                        "--yes",
                                        "--timeout",
                                        "1s")
                                .err())
                .contains(lag, "--accept-missing-offsets");
        assertThat(sizeLimit(kafka, topic).isDefault()).isTrue();
        assertThat(
                        mlog.mlog(
                                        "link",
                                        "cutover",
                                        topic,
                                        "--topics",
                                        topic + "-other",
                                        "--yes",
                                        "--accept-missing-offsets")
                                .ok()
                                .out())
                .contains("offsets are missing: " + lag);

        relay.restore();
        mlog.mlog("link", "cutover", topic, "--topics", topic, "--yes").ok();
        assertThat(mlog.committed(topic).values()).containsExactly(240L);
    }

    @Test
    void describeDoesNotRelyOnAnEarlierRoundOnceTheGroupsCannotBeListed() throws Exception {
        kafka.createTopic(topic, 1);
        kafka.commit(topic, topic, 0, 0);
        link(mlog);
        Await.until(LIMIT, "a round", () -> !mlog.committed(topic).isEmpty());

        relay.reject(ApiKeys.LIST_GROUPS, Errors.COORDINATOR_LOAD_IN_PROGRESS);
        mlog.awaitOutput("cannot list its groups", "why", "cluster");

        assertThat(mlog.mlog("link", "describe", topic).ok().out())
                .contains("not possible yet", "cannot list its groups");
    }

    @Test
    void theReportNamesWhatAVendorKeepsToItself() throws Exception {
        String canary = "__amazon_msk_canary-" + topic;
        String command = "_confluent-command-" + topic;
        for (String name : List.of(topic, canary, command)) {
            kafka.createTopic(name, 1);
        }
        relay.reportClusterId("lkc-7a1b2c");

        Ran created =
                mlog.mlog(
                                "link",
                                "create",
                                topic,
                                "--from",
                                relay.address(),
                                "--topics",
                                ".*" + topic)
                        .ok();

        assertThat(created.out())
                .contains(
                        "copied only if --topics names them: " + canary + ", " + command,
                        "role bindings are not ACLs and are not copied",
                        "numeric principals",
                        "Strimzi's Topic Operator");
        mlog.mlog("link", "cutover", topic, "--yes").ok();
        mlog.mlog("link", "verify", topic).ok();
        assertThat(mlog.admin().listTopics().names().get()).doesNotContain(canary, command);

        mlog.mlog("link", "alter", topic, "--topics", canary + "," + command).ok();
        mlog.awaitCopy(kafka, canary);
        mlog.mlog("link", "alter", topic, "--topics", ".*" + topic).ok();
        mlog.mlog("link", "cutover", topic, "--topics", command, "--yes").ok();
        mlog.mlog("link", "cutover", topic, "--yes").ok();
        assertThat(sizeLimit(kafka, command).value()).isEqualTo("78");
        assertThat(sizeLimit(kafka, canary).isDefault()).isTrue();
    }

    @Test
    void commandsContinueDespiteASilentAddressOfEitherCluster() throws Exception {
        kafka.createTopic(topic, 1);
        kafka.produce(topic, 0, 10);
        try (ServerSocket silent = new ServerSocket(0, 200, InetAddress.getLoopbackAddress())) {
            String first = "127.0.0.1:" + silent.getLocalPort() + ",";
            Site target = new Site(first + mlog.address(), mlog.admin());

            assertThat(
                            target.mlog(
                                            "link",
                                            "create",
                                            topic,
                                            "--from",
                                            first + kafka.address(),
                                            "--topics",
                                            topic)
                                    .ok()
                                    .out())
                    .doesNotContain("could not be checked");
            target.mlog("link", "verify", topic).ok();
            target.mlog("link", "cutover", topic, "--yes").ok();
            mlog.produce(topic, 10, 20);
            rollBack(target).ok();
        }
        kafka.assertCopy(mlog, topic);
    }

    private Ran link(Site target) throws Exception {
        return target.mlog(
                        "link",
                        "create",
                        topic,
                        "--from",
                        relay.address(),
                        "--topics",
                        topic + ".*")
                .ok();
    }

    private void runCutover(Site target) throws Exception {
        link(target);
        target.mlog("link", "cutover", topic, "--yes").ok();
    }

    private Ran rollBack(Site target) throws Exception {
        return target.mlog("link", "rollback", topic, "--yes");
    }
}
