package io.mlog.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Lines;
import io.mlog.systemtests.harness.Ports;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Measures how long operations take, and prints a row for each. It uses the harness of the system
 * tests, but is not part of any test suite: {@code testing/benchmarks/operations.sh} runs it.
 */
@Timeout(600)
class OperationsBenchmark {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Duration IDLE = Duration.ofSeconds(20);
    private static final long GIB = 1L << 30;

    @TempDir private Path folder;

    private interface Operation {
        void run() throws Exception;
    }

    private static void time(String what, Operation operation) throws Exception {
        long began = System.nanoTime();
        operation.run();
        System.out.printf("| %s | %.2f s |%n", what, (System.nanoTime() - began) / 1e9);
    }

    @Test
    void aThousandReplicatedPartitions() throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.in(folder, 3)) {
            cluster.start();
            time(
                    "Create 1,000 partitions with 3 replicas, until all are in sync",
                    () -> {
                        ManyPartitionsTest.create(cluster);
                        cluster.awaitConverged();
                    });
            Thread.sleep(IDLE); // for the compiler and the first checkpoints
            double before = cluster.node(1).stat().cpuSeconds();
            Thread.sleep(IDLE); // the measured interval
            double used = cluster.node(1).stat().cpuSeconds() - before;
            System.out.printf(
                    "| Idle CPU of one of those brokers | %.1f %% of a core |%n",
                    100 * used / IDLE.toSeconds());
            time(
                    "Fail over a third of those partitions",
                    () -> ManyPartitionsTest.failOver(cluster));
        }
    }

    @Test
    void restartAndStopWithAFullSegment() throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(folder.resolve("data"))) {
            broker.start();
            byte[] value = new byte[100_000];
            new SplittableRandom(1).nextBytes(value);
            try (var producer =
                    KafkaClients.producer(broker.address(), Map.of("batch.size", 1_000_000))) {
                for (long sent = 0; sent < GIB; sent += value.length) {
                    producer.send(new ProducerRecord<>("big", 0, null, value));
                }
            }
            assertThat(Files.size(broker.dataDir().resolve("big-0/00000000000000000000.log")))
                    .isGreaterThan(GIB * 9 / 10);
            broker.kill9();
            time("Restart after `kill -9` with 1 GiB in the log", broker::start);
            time("Stop on SIGTERM", () -> assertThat(broker.stop()).isZero());
        }
    }

    @Test
    void aMillionLinesThroughTheProducerCommand() throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(folder.resolve("data"))) {
            broker.start();
            Launch producer =
                    Launch.bin("producer", "connect", "--addrs", broker.address())
                            .with("--topic", "lines", "--acks", "all")
                            .from(Lines.write(folder.resolve("text"), 1_000_000, 42));
            time(
                    "Produce a million lines with `--acks all`",
                    () -> Commands.run(LIMIT, producer).ok());
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "consumer connect --topic t --group us",
                "producer connect --topic t",
                "topic list"
            })
    void interruptingACommandThatHasNoBroker(String command) throws Exception {
        Launch launch =
                Launch.bin("mlog", command.split(" "))
                        .env("MLOG_ADDRS", "127.0.0.1:" + Ports.free(1).getFirst());
        try (Child child = Child.start(launch)) {
            child.stdin().write("a line\n".getBytes(StandardCharsets.UTF_8));
            child.stdin().flush();
            child.err().awaitLine(LIMIT, "the error", line -> line.contains("cannot connect"));
            time(
                    "End `mlog " + command + "` with Ctrl-C while no broker is reachable",
                    () -> {
                        child.signal("INT");
                        child.awaitExit(LIMIT);
                    });
        }
    }
}
