package io.mlog.systemtests.links;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.common.IsolationLevel.READ_COMMITTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.ProducerClient;
import io.mlog.fixtures.Await;
import io.mlog.protocol.NewRecord;
import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.CpuHeavy;
import io.mlog.systemtests.harness.Folders;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Logins;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.SecureFiles;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.harness.TestCluster;
import io.mlog.systemtests.tiering.StoreDirectory;
import io.mlog.systemtests.tiering.TieredTopic;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Topics move between mlog clusters and back, after a cutover and after a failover. */
@Tag("scaled")
@CpuHeavy
class RollbackToMlogTest {
    private static ClusterProcesses primaries;
    private static ClusterProcesses standbys;
    private static Site primary;
    private static Site standby;

    /** Also the name of the link and of the group. */
    private final String topic = Site.unique("failback");

    /** At full size, both clusters have three brokers. */
    @BeforeAll
    static void start(@TempDir Path first, @TempDir Path second) throws Exception {
        primaries = ClusterProcesses.in(first, Scale.of(1, 3) > 1 ? 3 : 1).inJvm();
        StoreDirectory store = StoreDirectory.in(first);
        brokers(primaries).forEach(broker -> broker.flag(store.flags()));
        standbys = ClusterProcesses.in(second, primaries.size()).inJvm();
        StoreDirectory standbyStore = StoreDirectory.in(second);
        brokers(standbys).forEach(broker -> broker.flag(standbyStore.flags()));
        if (standbys.size() > 1) {
            setClusterKey(standbys);
        }
        primaries.start();
        standbys.start();
        primary = Site.at(primaries.addresses());
        standby = Site.at(standbys.addresses());
    }

    @AfterAll
    static void stop() {
        primaries.close();
        standbys.close();
        primary.close();
        standby.close();
    }

    @Test
    void aRollbackReturnsEverythingAndMakesTheTargetTheStandbyAgain() throws Exception {
        primary.createTopic(topic, 2);
        primary.produce(topic, 0, 10);
        primary.commit(topic, topic, 0, 1);
        standby.link(topic, primary, topic);
        for (int round = 1; round <= 2; round++) {
            link("cutover").ok();
            assertReadOnly(primary, topic);
            standby.admin()
                    .createPartitions(Map.of(topic, NewPartitions.increaseTo(2 + round)))
                    .all()
                    .get();
            standby.produce(topic, 0, 40);
            standby.commit(topic, topic, 0, 10L * round);

            assertThat(link("rollback").ok().out()).doesNotContain("truncate");
            assertThat(primary.committed(topic)).containsValue(10L * round);
            assertStandbyAgain(topic);
            long later = 10L * round + 1;
            primary.commit(topic, topic, 0, later);
            Await.until(
                    Site.LIMIT,
                    "the copy of the offset",
                    () -> standby.committed(topic).containsValue(later));
        }
        assertThat(primary.read(topic, READ_COMMITTED)).hasSize(110);
        assertThat(primary.mlog("link", "list").ok().out()).doesNotContain("rollback-");
        assertThat(link("rollback").ok().out()).contains("nothing to roll back");
    }

    @Test
    void lookupsConditionsAndIdsMoveWithAKeyedTopicAndBack() throws Exception {
        primary.mlog("topic", "create", topic, "--partitions", "3", "--keyed").ok();
        long first = writeTwice(primary, topic, NewRecord.of("ann", "1").ifAbsent().withId("a"));
        standby.link(topic, primary, topic);
        assertThat(standby.awaitOutput("1", "get", topic, "ann")).isEqualTo("1\n");

        link("cutover").ok();
        assertThat(writeTwice(standby, topic, NewRecord.of("ann", "1").withId("a")))
                .isEqualTo(first);
        NewRecord update = NewRecord.of("ann", "2").ifOffset(first).withId("b");
        long second = writeTwice(standby, topic, update);

        link("rollback").ok();
        assertThat(primary.mlog("get", topic, "ann", "--history").ok().out()).isEqualTo("1\n2\n");
        assertThat(writeTwice(primary, topic, update)).isEqualTo(second);
    }

    /** Returns the offset of a record with an ID. The repetition leaves an empty offset. */
    static long writeTwice(Site site, String topic, NewRecord record) {
        try (ProducerClient producer = ProducerClient.connect(site.address().split(",", -1))) {
            long offset = producer.send(topic, record).join().offset();
            assertThat(producer.send(topic, record).join().offset()).isEqualTo(offset);
            return offset;
        }
    }

    /** The pause keeps the link from reading the offsets between the two commits. */
    @Test
    void theOffsetsInAnInputThatStillFollowsReturnToo() throws Exception {
        String input = topic + "-in";
        primary.createTopic(topic, 1);
        primary.createTopic(input, 1);
        primary.produce(input, 0, 10);
        primary.commit(topic, input, 0, 2);
        standby.link(topic, primary, topic + ".*");
        standby.mlog("link", "cutover", topic, "--topics", topic, "--yes").ok();
        standby.commit(topic, input, 0, 8);

        link("rollback").ok();

        assertThat(primary.committed(topic).values()).containsExactly(8L);
    }

    @Test
    void theStandbyCopiesACommitThatDirectlyFollowsTheRollback() throws Exception {
        primary.createTopic(topic, 1);
        primary.produce(topic, 0, 10);
        primary.commit(topic, topic, 0, 1);
        standby.link(topic, primary, topic);
        link("cutover").ok();
        standby.mlog("link", "pause", topic).ok();
        standby.commit(topic, topic, 0, 2);
        link("rollback").ok();
        primary.commit(topic, topic, 0, 3);
        standby.mlog("link", "resume", topic).ok();

        // This command copies the offsets before it compares them.
        standby.mlog("link", "verify", topic).ok();
        assertThat(standby.committed(topic)).containsValue(3L);
    }

    @Test
    void aFailbackEndsWithEqualLogsAndASavedTail() throws Exception {
        primaries.asProcesses();
        String tiered = topic + "-tiered";
        List<String> all = List.of(topic, tiered, topic + "-compacted");
        primary.createTopic(topic, 1);
        primary.createTopic(tiered, 1, "segment.bytes=1048576");
        primary.createTopic(topic + "-compacted", 1, "cleanup.policy=compact");
        String kept = register(primaries.node(1), "kept", "int");
        standby.link(topic, primary, topic + ".*|_schemas");
        try (var producer =
                KafkaClients.producer(primary.address(), Map.of("transactional.id", topic))) {
            producer.initTransactions();
            producer.beginTransaction();
            for (String name : all) {
                primary.produce(name, 0, 10);
                Site.produce(producer, name, 10, 12);
                standby.awaitCopy(primary, name);
            }
            standby.awaitCopy(primary, "_schemas");
            for (BrokerProcess broker : brokers(standbys).toList()) {
                broker.stop();
            }
            producer.commitTransaction();
        }
        for (String name : all) {
            primary.produce(name, 100, 103);
        }
        register(primaries.node(1), "lost", "long");
        moveToRemoteStore(primary, tiered);
        primary.admin().createPartitions(Map.of(topic, NewPartitions.increaseTo(2))).all().get();
        primary.produce(topic, 105, 106);
        primaries.kill9();
        standbys.startAgain();
        link("failover").ok();
        String added = register(standbys.node(1), "added", "string");
        for (String name : all) {
            standby.produce(name, 200, 205);
        }
        moveToRemoteStore(standby, tiered);
        long end = Collections.max(standby.ends(topic).values());
        standby.commit(topic, topic, 0, end);
        assertThat(link("rollback").err()).contains("nothing was changed");

        primaries.inJvm().startAgain();
        standby.awaitOutput(
                "this cluster lacks: %s-0 up to offset".formatted(topic), "why", "cluster");
        standby.awaitOutput(
                "truncate the records of topic", "link", "rollback", topic, "--dry-run");
        assertThat(link("rollback").ok().out())
                .contains("truncates offsets 12 to 15 of %s-0".formatted(topic));
        for (String name : all) {
            assertThat(primary.read(name, READ_COMMITTED))
                    .extracting(Site.Row::key)
                    .contains("0", "9", "204")
                    .doesNotContain("10", "100", "105");
            assertThat(savedKeys(name + "-0")).as(name).containsOnly("100", "101", "102");
            assertStandbyAgain(name);
        }
        assertThat(savedKeys(topic + "-1")).containsOnly("105");
        assertThat(primary.committed(topic)).containsValue(end);
        assertThat(register(primaries.node(1), "kept", "int")).isEqualTo(kept);
        assertThat(register(primaries.node(1), "added", "string")).isEqualTo(added);
        assertThat(primaries.node(1).http("/subjects").body()).isEqualTo("[\"added\",\"kept\"]");
    }

    @Test
    void aRollbackWaitsForOpenTransactionsAndSurvivesAnAbortAndACrash() throws Exception {
        standbys.asProcesses();
        primary.createTopic(topic, 1);
        standby.link(topic, primary, topic);
        link("cutover").ok();
        try (var producer =
                KafkaClients.producer(
                        standby.address(),
                        Map.of("transactional.id", topic, "transaction.timeout.ms", 600_000))) {
            producer.initTransactions();
            producer.beginTransaction();
            Site.produce(producer, topic, 0, 3);
            String[] impatient = {"link", "rollback", topic, "--yes", "--timeout", "1s"};
            standby.awaitOutput("waiting for an open transaction", impatient);
            assertThat(standby.mlog("link", "rollback", topic, "--abort", "--yes").ok().out())
                    .contains("remains a read-only copy");
            standby.produce(topic, 3, 6);
            assertReadOnly(primary, topic);

            standby.awaitOutput("waiting for an open transaction", impatient);
            standbys.kill9();
            standbys.inJvm().startAgain();
            assertReadOnly(standby, topic);
            producer.commitTransaction();
        }
        link("rollback").ok();
        assertThat(primary.read(topic, READ_COMMITTED)).hasSize(6);
        assertStandbyAgain(topic);
    }

    @Test
    void anOperatorCanRemoveTheFenceAndALaterRollbackSavesThoseWrites() throws Exception {
        primary.createTopic(topic, 1);
        primary.produce(topic, 0, 3);
        standby.link(topic, primary, topic);
        link("cutover").ok();
        assertThat(primary.mlog("link", "unfence", topic + "x", "--yes").exit()).isNotZero();
        assertThat(primary.mlog("link", "unfence", topic).err()).contains("add --yes");
        assertReadOnly(primary, topic);
        primary.mlog("link", "unfence", topic, "--yes").ok();
        primary.produce(topic, 3, 5);
        standby.produce(topic, 5, 9);

        assertThat(
                        standby.mlog(
                                        "link",
                                        "rollback",
                                        topic,
                                        "--yes",
                                        "--reverse-from",
                                        primary.address())
                                .err())
                .contains("belongs to cluster", "nothing was changed");
        assertThat(link("rollback").ok().out()).contains("at least 2 offsets");
        assertThat(savedKeys(topic + "-0")).containsOnly("3", "4");
        assertStandbyAgain(topic);
    }

    /** The cluster in the middle requires TLS and SCRAM, as a source and for the reverse link. */
    @Test
    @Timeout(900)
    void aChainOfThreeClustersHasNoProducerIdCollision(@TempDir Path directory) throws Exception {
        String other = topic + "-other";
        try (TestCluster cluster = TestCluster.in(directory, 1);
                Logins logins = Logins.securing(directory.resolve("security"), cluster)) {
            cluster.start();
            logins.admit();
            SecureFiles secure = logins.files();
            String credentials = secure.client(SecureFiles.ADMIN).resolve("client.conf").toString();
            try (Site middle = Site.at(cluster.addresses())) {
                primary.createTopic(topic, 1);
                primary.createTopic(other, 1);
                primary.produce(topic, 0, 5);
                secure.mlog(
                                "link",
                                "create",
                                topic,
                                "--from",
                                primary.address(),
                                "--topics",
                                topic + ".*")
                        .ok();
                standby.mlog(
                                "link",
                                "create",
                                topic,
                                "--from",
                                middle.address(),
                                "--topics",
                                topic,
                                "--source-config",
                                credentials,
                                "--yes")
                        .ok();
                standby.awaitCopy(primary, topic);
                secure.mlog("link", "cutover", topic, "--yes").ok();
                middle.produce(topic, 5, 10);
                link("cutover").ok();
                standby.produce(topic, 10, 15);

                assertThat(standby.read(topic, READ_COMMITTED)).hasSize(15);
                TopicPartition partition = new TopicPartition(topic, 0);
                assertThat(
                                standby.admin()
                                        .describeProducers(List.of(partition))
                                        .partitionResult(partition)
                                        .get()
                                        .activeProducers())
                        .as("the ranges of the producer IDs")
                        .extracting(state -> state.producerId() >> 20)
                        .hasSize(3)
                        .doesNotHaveDuplicates();

                assertThat(secure.mlog("link", "rollback", topic, "--yes").err())
                        .contains("first run the rollback in that cluster");
                assertThat(link("rollback").ok().out()).contains("leaves link " + topic);
                middle.assertCopy(standby, topic);

                middle.produce(other, 0, 5);
                assertThat(secure.mlog("link", "rollback", topic, "--yes").err())
                        .contains("--reverse-config", "nothing was changed");
                String[] rollback = {
                    "link", "rollback", topic, "--yes", "--reverse-config", credentials
                };
                if (primaries.size() > 1) {
                    assertThat(secure.mlog(rollback).err())
                            .contains("cluster-key", "nothing was changed");
                    primaries.kill9();
                    setClusterKey(primaries);
                    primaries.startAgain();
                    Await.until(Site.LIMIT, "the leaders", () -> !primary.ends(other).isEmpty());
                }
                secure.mlog(rollback).ok();
                primary.assertCopy(middle, other);
            }
        }
    }

    private Ran link(String command) throws Exception {
        return standby.mlog("link", command, topic, "--yes");
    }

    private static Stream<BrokerProcess> brokers(ClusterProcesses cluster) {
        return IntStream.rangeClosed(1, cluster.size()).mapToObj(cluster::node);
    }

    /** Several brokers need it to store the credentials of a link. */
    private static void setClusterKey(ClusterProcesses cluster) {
        String key = Site.unique("the-cluster-key-of-this-test");
        brokers(cluster).forEach(broker -> broker.environment("MLOG_CLUSTER_KEY", key));
    }

    /** Writes ten records. */
    private static void assertStandbyAgain(String name) throws Exception {
        primary.produce(name, 300, 310);
        standby.assertCopy(primary, name);
        assertReadOnly(standby, name);
    }

    /** Appends records without a key, until the earlier records have left the local disk. */
    private static void moveToRemoteStore(Site site, String name) throws Exception {
        TieredTopic tiered = new TieredTopic(site.admin(), name, "");
        tiered.set(Map.of("remote.storage.enable", "true", "local.retention.bytes", "1"));
        long end = Collections.max(site.ends(name).values());
        try (var producer = KafkaClients.producer(site.address(), Map.of())) {
            for (int i = 0; i < 3; i++) {
                producer.send(new ProducerRecord<>(name, new byte[600_000])).get();
            }
        }
        tiered.awaitOnlyRemote(end);
    }

    private static List<String> savedKeys(String partition) throws Exception {
        List<String> keys = new ArrayList<>();
        for (BrokerProcess broker : brokers(primaries).toList()) {
            for (Path file : Folders.files(broker.dataDir())) {
                if (file.toString().matches(".*/" + partition + "/\\d+-cut-\\d+\\.log")) {
                    for (var batch :
                            MemoryRecords.readableRecords(ByteBuffer.wrap(Files.readAllBytes(file)))
                                    .batches()) {
                        for (var record : batch) {
                            if (!batch.isControlBatch() && record.hasKey()) {
                                keys.add(UTF_8.decode(record.key()).toString());
                            }
                        }
                    }
                }
            }
        }
        return keys;
    }

    /**
     * Even the smallest record gets the retriable error. A change of the leader epoch can precede
     * it.
     */
    static void assertReadOnly(Site site, String name) {
        try (var producer =
                KafkaClients.producer(
                        site.address(),
                        Map.of("enable.idempotence", false, "retries", 0, "acks", "1"))) {
            Await.until(
                    Site.LIMIT,
                    "the rejection of a write",
                    () -> {
                        try {
                            throw new AssertionError(
                                    "wrote "
                                            + producer.send(
                                                            new ProducerRecord<>(
                                                                    name, 0, new byte[0], null))
                                                    .get());
                        } catch (ExecutionException e) {
                            return e.getCause() instanceof NotEnoughReplicasException;
                        }
                    });
        }
    }

    /** Registers a primitive Avro type, and returns the schema ID. */
    static String register(TestBroker broker, String subject, String type) {
        HttpRequest request =
                HttpRequest.newBuilder(
                                URI.create(
                                        "http://%s/subjects/%s/versions"
                                                .formatted(broker.address(), subject)))
                        .header("Content-Type", "application/json")
                        .POST(
                                HttpRequest.BodyPublishers.ofString(
                                        "{\"schema\":\"\\\"%s\\\"\"}".formatted(type)))
                        .build();
        Matcher id = Pattern.compile("\"id\":(\\d+)").matcher("");
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            Await.until(
                    Site.LIMIT,
                    "the registry",
                    () ->
                            id.reset(
                                            http.send(request, HttpResponse.BodyHandlers.ofString())
                                                    .body())
                                    .find());
        }
        return id.group(1);
    }
}
