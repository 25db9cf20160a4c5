package io.mlog.systemtests.keys;

import static io.mlog.systemtests.keys.KeyHistory.ABSENT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.NewRecord;
import io.mlog.protocol.RecordHeader;
import io.mlog.scale.Scale;
import io.mlog.systemtests.faults.FaultyCluster;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.SharedBroker;
import io.mlog.systemtests.keys.KeyHistory.Logged;
import io.mlog.systemtests.keys.KeyHistory.Outcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Several clients read, replace and delete one key, and {@link KeyHistory} checks what they saw.
 */
@Timeout(1800)
class LinearizabilityTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Duration PAUSE = Duration.ofMillis(Scale.of(30, 10));
    private static final String WRITE_HEADER = "write";

    private final long seed = Scale.seed(1);
    private final long originNanos = System.nanoTime();
    private final KeyHistory history = new KeyHistory();
    private final AtomicLong ids = new AtomicLong();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> clients = new ArrayList<>();
    private volatile boolean stopped;

    @AfterEach
    void endClients() {
        stopped = true;
        threads.shutdownNow();
        threads.close();
    }

    @Test
    @Tag("scaled")
    void oneKeyIsLinearizableWhileLeadersAreIsolatedAndKilled(@TempDir Path directory)
            throws Exception {
        String topic = "register";
        try (FaultyCluster cluster = FaultyCluster.in(directory, 3)) {
            cluster.start();
            cluster.mlog(LIMIT, "topic", "create", topic, "--keyed", "-p", "1", "-r", "3").ok();
            String[] addresses = cluster.addresses().split(",", -1);
            start("mlog", new KeyUser.OfMlog(topic, addresses), true);
            start("kafka", new KeyUser.OfKafka(topic, addresses), true);
            for (int node : cluster.nodes()) {
                HostPort broker = HostPort.parse(cluster.node(node).address());
                start("writer " + node, new KeyUser.OfBroker(topic, broker), true);
                start("reader " + node, new KeyUser.OfBroker(topic, broker), false);
            }

            for (int round = 0; round < Scale.of(2, 20); round++) {
                awaitWrites("kafka");
                awaitWrites("mlog");
                int leader = cluster.view().leader(1, topic, 0).orElseThrow();
                if (round % 2 == 0) {
                    cluster.network().isolate(leader);
                    awaitWrites("writer");
                    cluster.network().heal();
                } else {
                    cluster.kill9(leader);
                    awaitWrites("writer");
                    cluster.startAgain(List.of(leader));
                }
                cluster.awaitConverged();
            }
            stopClients();

            assertThat(history.violations(log(cluster.addresses(), topic)))
                    .as("seed %d", seed)
                    .isEmpty();
            for (var kind :
                    List.of(Outcome.Read.class, Outcome.Stored.class, Outcome.Conflict.class)) {
                long count = history.count(kind, _ -> true, 0);
                System.out.printf("%s: %d%n", kind.getSimpleName(), count);
                assertThat(count).as(kind.getSimpleName()).isPositive();
            }
        }
    }

    /** The broker ignores the headers of Kafka's producers in a topic without conditions. */
    @Test
    void theCheckFailsWithoutTheConditions() throws Exception {
        String topic = "register-without-conditions";
        String address = SharedBroker.get().address();
        Launch create = Launch.bin("mlog", "topic", "create", topic, "--addrs", address);
        Commands.run(LIMIT, create.with("--keyed", "-p", "1", "-c", "key.conditions=false")).ok();
        for (String name : List.of("kafka 1", "kafka 2")) {
            start(name, new KeyUser.OfKafka(topic, new String[] {address}), true);
        }

        Await.until(LIMIT, "writes", () -> history.count(Outcome.Stored.class, _ -> true, 0) >= 60);
        stopClients();

        assertThat(history.violations(log(address, topic)))
                .isNotEmpty()
                .allMatch(violation -> violation.startsWith("stored although"));
    }

    private void start(String name, KeyUser user, boolean writes) {
        Random random = new Random(seed * 31 + name.hashCode());
        clients.add(
                threads.submit(() -> {
                    try (user) {
                        run(name, user, writes, random);
                    }
                    return name;
                }));
    }

    /** A third of the writes rely on an earlier read, and a fifth are tombstones. */
    private void run(String name, KeyUser user, boolean writes, Random random)
            throws InterruptedException {
        long known = ABSENT;
        while (!stopped) {
            if (!writes || random.nextInt(3) > 0) {
                long start = now();
                try {
                    Outcome.Read read = user.read();
                    history.add(name, start, now(), read);
                    known = read.offset();
                } catch (MlogException _) {
                    // A failed read has no effect.
                }
            }
            if (writes) {
                long start = now();
                Outcome outcome = write(user, known, random.nextInt(5) == 0);
                history.add(name, start, now(), outcome);
            }
            LockSupport.parkNanos(random.nextLong(2 * PAUSE.toNanos()));
        }
    }

    private Outcome write(KeyUser user, long ifOffset, boolean tombstone)
            throws InterruptedException {
        long id = ids.incrementAndGet();
        Bytes text = Bytes.utf8(Long.toString(id));
        var record =
                new NewRecord(
                        KeyUser.KEY,
                        tombstone ? null : text,
                        List.of(new RecordHeader(WRITE_HEADER, text)));
        try {
            OptionalLong offset =
                    user.write(ifOffset == ABSENT ? record.ifAbsent() : record.ifOffset(ifOffset));
            return offset.isPresent()
                    ? new Outcome.Stored(id, ifOffset, offset.getAsLong())
                    : new Outcome.Conflict(id, ifOffset);
        } catch (ExecutionException | MlogException _) {
            return new Outcome.Unknown(id, ifOffset);
        }
    }

    /** Waits for writes that start from now on, which a failed leader cannot acknowledge. */
    private void awaitWrites(String clientPrefix) {
        long since = now();
        Await.until(
                LIMIT,
                "writes of " + clientPrefix,
                () ->
                        history.count(
                                        Outcome.Stored.class,
                                        name -> name.startsWith(clientPrefix),
                                        since)
                                >= 15);
    }

    private void stopClients() throws ExecutionException, InterruptedException {
        stopped = true;
        for (Future<?> client : clients) {
            client.get();
        }
    }

    private static List<Logged> log(String addresses, String topic) {
        List<Logged> log = new ArrayList<>();
        KafkaClients.readRecords(
                addresses,
                topic,
                record -> {
                    String id =
                            new String(record.headers().lastHeader(WRITE_HEADER).value(), UTF_8);
                    log.add(
                            new Logged(
                                    record.offset(), Long.parseLong(id), record.value() == null));
                });
        return log;
    }

    private long now() {
        return System.nanoTime() - originNanos;
    }
}
