package io.mlog.systemtests.links;

import static io.mlog.systemtests.links.Site.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.apache.kafka.common.IsolationLevel.READ_COMMITTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.ApacheKafka;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.KafkaRelease;
import io.mlog.systemtests.harness.LongTest;
import io.mlog.systemtests.harness.Ran;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three exactly-once applications move one at a time under load, and the middle one returns. At
 * full size, both clusters have three brokers, the link uses TLS and SCRAM, and a broker of either
 * cluster is killed during each step.
 */
@LongTest
@Tag("scaled")
final class PipelineMigrationTest {
    private static final int PARTITIONS = 2;

    private final boolean full = Scale.of(0, 1) == 1;
    private final Random random = new Random(Scale.seed(81));
    private final String link = Site.unique("pipeline");

    /** Application N copies topic N to topic N + 1. */
    private final List<String> topics =
            IntStream.range(0, 4).mapToObj(i -> link + "-" + i).toList();

    private final Map<Integer, CopyJob> jobs = new HashMap<>();
    private ApacheKafka source;
    private ClusterProcesses cluster;
    private Site kafka;
    private Site mlog;
    private int kills;

    @Test
    @Timeout(1500)
    void everyRecordArrivesOnce(@TempDir Path directory) throws Exception {
        start(directory);
        AtomicBoolean feeding = new AtomicBoolean(true);
        FutureTask<Integer> fed = new FutureTask<>(() -> feed(feeding));
        Thread.ofPlatform().daemon().start(fed);
        try {
            IntStream.range(0, 3).forEach(application -> run(application, kafka));
            // The last application moves first, because Kafka gets no records from mlog.
            move(2);
            move(1);
            returnTheMiddleOne();
            move(1);
            move(0);
        } finally {
            feeding.set(false);
        }

        List<String> expected =
                IntStream.range(0, fed.get()).mapToObj(PipelineMigrationTest::value).toList();
        Await.until(LIMIT, "the last record", () -> values().containsAll(expected));
        assertThat(values()).containsExactlyInAnyOrderElementsOf(expected);
        jobs.values().forEach(CopyJob::close);
        mlog.awaitOutput("no differences", "link", "verify", link);
    }

    private void move(int application) throws Exception {
        requireNonNull(jobs.get(application)).awaitProgress();
        step("link", "cutover", link, "--topics", topics.get(application + 1), "--yes");
        run(application, mlog).awaitProgress();
    }

    private void returnTheMiddleOne() throws Exception {
        requireNonNull(jobs.get(1)).close();
        requireNonNull(jobs.get(2)).close();
        step("link", "rollback", link, "--topics", topics.get(2), "--yes");
        run(1, kafka).awaitProgress();

        mlog.admin().deleteTopics(List.of(topics.get(2))).all().get();
        mlog.awaitOutput("no differences", "link", "verify", link, "--topics", topics.get(2));
        run(2, mlog).awaitProgress();
    }

    private CopyJob run(int application, Site site) {
        Optional.ofNullable(jobs.remove(application)).ifPresent(CopyJob::close);
        CopyJob job = new CopyJob(site, topics.get(application), topics.get(application + 1));
        jobs.put(application, job);
        return job;
    }

    /** A command that a kill has interrupted is repeated, as its message says. */
    private void step(String... command) throws Exception {
        FutureTask<Void> kill = new FutureTask<>(this::killAndRestart);
        Thread.ofPlatform().daemon().start(kill);
        Await.until(
                Duration.ofMinutes(5),
                String.join(" ", command),
                () -> {
                    Ran ran = mlog.mlog(command);
                    if (full && ran.exit() != 0) {
                        throw new IllegalStateException(ran.out() + ran.err());
                    }
                    return ran.ok().exit() == 0;
                });
        kill.get();
    }

    private @Nullable Void killAndRestart() throws Exception {
        if (!full) {
            return null;
        }
        // The moment of the fault is random; nothing is awaited here.
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(3000)));
        int broker = 1 + random.nextInt(3);
        if (kills++ % 2 == 0) {
            source.kill9(broker);
            source.start();
        } else {
            cluster.node(broker).kill9();
            cluster.startAgain(List.of(broker));
        }
        return null;
    }

    /** Writes about 100 records a second, and returns their number. */
    private int feed(AtomicBoolean feeding) throws Exception {
        int count = 0;
        try (var producer = KafkaClients.producer(kafka.address(), Map.of("linger.ms", 100))) {
            while (feeding.get()) {
                List<Future<?>> sent = new ArrayList<>();
                for (int i = 0; i < 10; i++, count++) {
                    sent.add(
                            producer.send(
                                    new ProducerRecord<>(
                                            topics.getFirst(),
                                            count % PARTITIONS,
                                            null,
                                            value(count).getBytes(UTF_8))));
                }
                for (Future<?> each : sent) {
                    each.get();
                }
            }
        }
        return count;
    }

    /** Too long to pass a size fence. */
    private static String value(int number) {
        return "%020d".formatted(number);
    }

    private List<String> values() throws Exception {
        return mlog.read(topics.getLast(), READ_COMMITTED).stream()
                .map(row -> String.valueOf(row.value()))
                .toList();
    }

    private void start(Path directory) throws Exception {
        source =
                full
                        ? ApacheKafka.in(directory.resolve("kafka"), KafkaRelease.CURRENT, 3)
                                .authorizer()
                                .tls()
                                .start()
                        : ApacheKafka.shared();
        kafka = Site.at(source.address());
        cluster = ClusterProcesses.in(directory.resolve("mlog"), full ? 3 : 1);
        cluster.nodes()
                .forEach(node ->
                        cluster.node(node)
                                .environment(
                                        "MLOG_CLUSTER_KEY", "the-key-of-the-pipeline-0123456789"));
        cluster.start();
        mlog = Site.at(cluster.addresses());
        for (String topic : topics) {
            kafka.createTopic(topic, PARTITIONS);
        }
        if (!full) {
            mlog.link(link, kafka, link + ".*");
            return;
        }
        kafka.allow(
                "link",
                ResourceType.TOPIC,
                "*",
                AclOperation.READ,
                AclOperation.WRITE,
                AclOperation.ALTER_CONFIGS);
        kafka.allow("link", ResourceType.GROUP, "*", AclOperation.READ);
        kafka.allow(
                "link",
                ResourceType.CLUSTER,
                "kafka-cluster",
                AclOperation.ALTER,
                AclOperation.DESCRIBE_CONFIGS);
        String file =
                Site.clientFile(
                        directory.resolve("link.properties"),
                        source.login("link", ScramMechanism.SCRAM_SHA_512));
        mlog.awaitOutput("is created", "link", "create", link, "--source-config", file, "--yes");
    }

    @AfterEach
    void stop() {
        jobs.values().forEach(CopyJob::close);
        cluster.close();
        mlog.close();
        kafka.close();
        source.close();
    }
}
