package io.mlog.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code mlog bench} against a real broker. */
@Timeout(180)
class BenchTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    @TempDir Path folder;

    private BrokerProcess broker;

    @BeforeEach
    void startBroker() throws Exception {
        broker = BrokerProcess.in(folder.resolve("data")).inJvm();
        broker.start();
    }

    @AfterEach
    void endBroker() {
        broker.close();
    }

    private Launch bench(String options) {
        return Launch.bin("mlog", "bench", "-b", broker.address()).with(options.split(" "));
    }

    private static void awaitProgress(Child bench) throws InterruptedException {
        long before = bench.out().count();
        bench.out()
                .awaitLine(
                        LIMIT,
                        "acknowledgements",
                        line ->
                                bench.out().count() > before
                                        && line.equals(bench.out().lastLine())
                                        && line.matches(".*\"recordsPerSecond\":[1-9].*"));
    }

    @Test
    void itPrintsProgressAndAResultAndLeavesNothingBehind() throws Exception {
        Ran ran = Commands.run(LIMIT, bench("--rate 200 --warmup 0 --duration 1500ms")).ok();

        assertThat(ran.err())
                .contains("16 partitions: 200 records/s of 1,000 bytes", "1 s  measure");
        assertThat(ran.out())
                .contains("Throughput: ", "end to end", "#", "Check passed")
                .containsPattern("Records: ([1-9]\\d*) sent, \\1 acknowledged, \\1 read");
        try (Admin admin = KafkaClients.admin(broker.address())) {
            assertThat(admin.listTopics().names().get()).isEmpty();
            assertThat(admin.listGroups().all().get()).isEmpty();
        }
    }

    @Test
    void theCheckPassesWhenTheBrokerIsKilledDuringTheRun() throws Exception {
        broker.asProcess();
        try (Child bench =
                Child.start(bench("--rate 500 -p 4 --consumers 2 --duration 10m --output json"))) {
            awaitProgress(bench);
            broker.kill9();
            broker.inJvm().start();
            awaitProgress(bench);

            bench.signal("TERM");

            assertThat(bench.awaitExit(LIMIT)).as(bench.output()).isZero();
            assertThat(bench.out().lastLine())
                    .startsWith("{\"type\":\"result\"")
                    .endsWith("\"check\":{\"missing\":0,\"duplicated\":0,\"reordered\":0}}");
        }
    }

    @Test
    void aDuplicatedRecordFailsTheCheckAndOtherRecordsAreIgnored() throws Exception {
        try (Child bench = Child.start(bench("kept --rate 50 -p 1 --duration 10m --output json"));
                var producer = KafkaClients.producer(broker.address(), Map.of())) {
            awaitProgress(bench);
            byte[] first = KafkaClients.readAll(broker.address(), "kept").getFirst();
            producer.send(new ProducerRecord<>("kept", new byte[100])).get();
            producer.send(new ProducerRecord<>("kept", first)).get();
            awaitProgress(bench);
            awaitProgress(bench);

            bench.signal("TERM");

            assertThat(bench.awaitExit(LIMIT)).as(bench.output()).isEqualTo(1);
            assertThat(bench.out().lastLine()).contains("\"missing\":0,\"duplicated\":1,");
            assertThat(KafkaClients.readAll(broker.address(), "kept")).isNotEmpty();
        }
    }

    @Test
    void anErrorThatARetryCannotFixEndsTheRunAndIsNamed() throws Exception {
        Ran ran = Commands.run(LIMIT, bench("--size 5000 -c max.message.bytes=1000 --rate 5"));

        assertThat(ran.exit()).isEqualTo(1);
        assertThat(ran.err().lines().toList().getLast())
                .startsWith("mlog bench: ")
                .contains("1000");
    }
}
