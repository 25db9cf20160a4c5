package io.mlog.systemtests.conditions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.model.AppendHeaders;
import io.mlog.model.KeyPartitioner;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.NewRecord;
import io.mlog.scale.Scale;
import io.mlog.systemtests.conditions.CheckedWriter.Write;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.CuttingProxy;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ports;
import io.mlog.systemtests.harness.Tools;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kafka's Java producer, librdkafka and HTTP write to the same keys of three brokers. */
@Tag("scaled")
@Timeout(900)
final class ConditionalWritesTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    /** The writers reach each node through its proxy, which can drop responses. */
    private static final List<CuttingProxy> PROXIES = new ArrayList<>();

    private static ClusterProcesses cluster;
    private static String addresses;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicLong acknowledged = new AtomicLong();

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = ClusterProcesses.in(directory, 3).inJvm();
        List<String> advertised = new ArrayList<>();
        for (int node : cluster.nodes()) {
            List<Integer> ports = Ports.free(2);
            PROXIES.add(CuttingProxy.before(ports.getFirst(), ports.getLast()));
            advertised.add("127.0.0.1:" + ports.getLast());
            cluster.node(node)
                    .flag("--listeners", "PROXIED://127.0.0.1:" + ports.getFirst())
                    .flag("--advertised-listeners", "PROXIED://" + advertised.getLast());
        }
        addresses = String.join(",", advertised);
        cluster.start();
    }

    @AfterEach
    void endClients() {
        threads.shutdownNow();
        threads.close();
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
        for (CuttingProxy each : PROXIES) {
            each.close();
        }
    }

    @Test
    void ofFiftyConcurrentWritesToAnAbsentKeyExactlyOneSucceeds() throws Exception {
        create("claims");
        CountDownLatch connected = new CountDownLatch(35);
        CountDownLatch start = new CountDownLatch(1);
        List<Future<Long>> writers = new ArrayList<>();
        try (LibrdkafkaWriter librdkafka =
                LibrdkafkaWriter.connect("absent", addresses, "claims", "seat", "15")) {
            for (int i = 0; i < 35; i++) {
                int number = i;
                writers.add(
                        threads.submit(() -> {
                            try (CheckedWriter writer =
                                    number < 20
                                            ? new CheckedWriter.Kafka(addresses, true)
                                            : new HttpWriter(addresses)) {
                                writer.write(new Write("claims", "greeting", "", null, null));
                                connected.countDown();
                                start.await();
                                return writer.write(
                                                new Write(
                                                        "claims",
                                                        "seat",
                                                        "writer " + number,
                                                        AppendHeaders.ABSENT,
                                                        null))
                                        ? 1L
                                        : 0L;
                            }
                        }));
            }
            connected.await();

            librdkafka.start();
            start.countDown();

            assertThat(librdkafka.finish() + sum(writers)).isOne();
        }
        assertThat(values("claims")).filteredOn(value -> !value.isEmpty()).hasSize(1);
    }

    @Test
    void aConditionIsRejectedUntilTheMisplacedRecordOnAnotherBrokerIsDeleted() throws Exception {
        run(mlog("topic", "create", "older", "--partitions", "2"));
        int wrong = 1 - KeyPartitioner.MURMUR2.partition("ann".getBytes(UTF_8), 2);
        Write open = new Write("older", "ann", "new", AppendHeaders.ABSENT, null);
        try (AdminClient admin = AdminClient.connect(cluster.node(1).address());
                CheckedWriter kafka = new CheckedWriter.Kafka(addresses, true);
                CheckedWriter http = new HttpWriter(addresses)) {
            admin.produce(new TopicPartition("older", wrong), NewRecord.of("ann", "old"));
            run(mlog("topic", "alter", "older", "--keyed"));
            cluster.awaitConverged();

            assertThatThrownBy(() -> kafka.write(open))
                    .cause()
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("outside the partitions of their keys");
            assertThatThrownBy(() -> http.write(open)).hasMessageContaining("MISPLACED_KEYS");

            admin.deleteRecords(new TopicPartition("older", wrong), 1);
            assertThat(kafka.write(open)).isTrue();
        }
    }

    @Test
    void aCounterEqualsItsAcknowledgedIncrementsAfterLeaderKillsAndDroppedResponses()
            throws Exception {
        create("counter");
        long seed = Scale.seed(107);
        System.out.println("seed " + seed);
        SplittableRandom random = new SplittableRandom(seed);
        cluster.asProcess(() -> cluster.leader(1, "counter"));
        AtomicBoolean over = new AtomicBoolean();
        List<Future<Long>> clients = new ArrayList<>();
        long total;
        try (LibrdkafkaWriter first =
                        LibrdkafkaWriter.connect("increment", addresses, "counter", "n", "first");
                LibrdkafkaWriter second =
                        LibrdkafkaWriter.connect(
                                "increment", addresses, "counter", "n", "second")) {
            first.start();
            second.start();
            for (int i = 0; i < 6; i++) {
                int client = i;
                clients.add(threads.submit(() -> increment(client, over)));
            }
            for (int kill = 0; kill < Scale.of(1, 10); kill++) {
                int leader = cluster.asProcess(() -> cluster.leader(1, "counter"));
                CuttingProxy proxy = PROXIES.get(leader - 1);
                for (int drop = 0; drop < 4; drop++) {
                    awaitIncrements(clients);
                    long before = proxy.cuts();
                    proxy.cutAfterAnswerBytes(random.nextInt(1, 2000));
                    Await.until(LIMIT, "a dropped response", () -> proxy.cuts() > before);
                }
                awaitIncrements(clients);
                cluster.node(leader).kill9();
                awaitIncrements(clients);
                restart(leader);
            }
            over.set(true);
            total = sum(clients) + first.finish() + second.finish();
        }

        assertThat(values("counter")).isEqualTo(numbers(1, total + 1));
    }

    /** Two clients each use idempotent producers, producers without idempotence, and HTTP. */
    private long increment(int client, AtomicBoolean over) throws Exception {
        long increments = 0;
        try (HttpWriter http = new HttpWriter(addresses);
                CheckedWriter writer =
                        client < 4
                                ? new CheckedWriter.Kafka(addresses, client < 2)
                                : new HttpWriter(addresses)) {
            for (int attempt = 0; !over.get() || increments == 0; attempt++) {
                HttpWriter.Counter current = http.lookUp("counter", "n");
                if (writer.write(
                        new Write(
                                "counter",
                                "n",
                                Long.toString(current.value() + 1),
                                current.condition(),
                                client + "-" + attempt))) {
                    increments++;
                    acknowledged.incrementAndGet();
                }
            }
        }
        return increments;
    }

    private void awaitIncrements(List<Future<Long>> clients) throws Exception {
        long wanted = acknowledged.get() + 10;
        Await.until(
                LIMIT,
                "further increments",
                () -> acknowledged.get() >= wanted || clients.stream().anyMatch(Future::isDone));
        sum(clients.stream().filter(Future::isDone).toList());
    }

    @Test
    void anIdThatIsSentThreeTimesThroughAFailoverIsReadOnce() throws Exception {
        Tools.requireOrSkip("kcat");
        int count = Scale.of(400, 20_000);
        create("payments");
        int leader = cluster.asProcess(() -> cluster.leader(1, "payments"));
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        try (LibrdkafkaWriter librdkafka =
                        LibrdkafkaWriter.connect(
                                "ids", addresses, "payments", Integer.toString(count));
                HttpWriter http = new HttpWriter(addresses);
                var kafka =
                        KafkaClients.producer(
                                addresses, Map.of("compression.type", "zstd", "batch.size", 400))) {
            for (int number = 0; number < count; number++) {
                if (number == count / 2) {
                    librdkafka.start();
                } else if (number == count / 2 + 5) {
                    cluster.node(leader).kill9();
                }
                // The Java producer is ahead of HTTP for half of the IDs.
                sent.add(kafka.send(payment("payments", number * 7 % count).forKafka()));
                assertThat(http.write(payment("payments", number))).isTrue();
            }
            assertThat(librdkafka.finish()).isEqualTo(count);
            for (Future<RecordMetadata> each : sent) {
                each.get();
            }
        }
        restart(leader);

        List<String> stored = values("payments");
        assertThat(stored).containsExactlyInAnyOrderElementsOf(numbers(0, count));
        assertThat(
                        run(Launch.of("kcat", "-C", "-b", addresses, "-t", "payments", "-e", "-q"))
                                .lines())
                .isEqualTo(stored);
        assertThat(run(mlog("consume", "payments", "--until-end")).lines()).isEqualTo(stored);
    }

    private static Write payment(String topic, int number) {
        return new Write(topic, "key-" + number, Integer.toString(number), null, "id-" + number);
    }

    private static void create(String topic) throws Exception {
        run(mlog("topic", "create", topic, "--partitions", "1", "--keyed"));
        cluster.awaitConverged();
    }

    private static void restart(int node) throws Exception {
        cluster.node(node).inJvm().start();
        cluster.awaitConverged();
    }

    private static Launch mlog(String... arguments) {
        return Launch.bin("mlog", arguments).env("MLOG_ADDRS", addresses);
    }

    private static String run(Launch launch) throws Exception {
        return Commands.run(LIMIT, launch).ok().out();
    }

    private static List<String> values(String topic) {
        return KafkaClients.readAll(addresses, topic).stream()
                .map(value -> new String(value, UTF_8))
                .toList();
    }

    private static List<String> numbers(long from, long to) {
        return LongStream.range(from, to).mapToObj(Long::toString).toList();
    }

    private static long sum(List<Future<Long>> results) throws Exception {
        long sum = 0;
        for (Future<Long> each : results) {
            sum += each.get();
        }
        return sum;
    }
}
