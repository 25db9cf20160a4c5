package io.mlog.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The journal of a real broker, as an operator sees it. */
@Timeout(120)
class JournalTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String TOPIC = "orders";
    private static final String FIRST_FILE = "journal/0000000000.journal";

    @TempDir Path folder;

    private int produced;

    private void produce(KafkaProducer<byte[], byte[]> producer) throws Exception {
        byte[] value = ("record " + produced++).getBytes(StandardCharsets.UTF_8);
        producer.send(new ProducerRecord<>(TOPIC, 0, null, value)).get();
    }

    private static double metric(TestBroker broker, String name) throws Exception {
        return broker.http("/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElseThrow();
    }

    /** Produces until the journal has at least three rounds. */
    private void produceThroughTheJournal(TestBroker broker) throws Exception {
        try (var producer = KafkaClients.producer(broker.address(), Map.of("linger.ms", 0))) {
            Await.until(
                    LIMIT,
                    "the journal is in use",
                    () -> {
                        produce(producer);
                        return metric(broker, "mlog_journal_written_bytes_total") >= 3 * 4096;
                    });
        }
    }

    private static Ran mlog(String... words) throws Exception {
        return Commands.run(LIMIT, Launch.bin("mlog", words));
    }

    @Test
    void aKilledBrokerLeavesAJournalThatTheToolsReadAndACleanStopRemoves() throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(folder.resolve("data"))) {
            Path data = broker.dataDir();
            broker.flag("--flush-method", "filesystem").start();
            assertThat(data.resolve("journal")).as("before it is needed").doesNotExist();
            produceThroughTheJournal(broker);
            assertThat(metric(broker, "mlog_journal_size_bytes")).isPositive();
            broker.kill9();

            mlog("verify", data.toString()).ok();
            assertThat(mlog("dump", "--records", data.resolve(FIRST_FILE).toString()).ok().out())
                    .contains("journalEntry", TOPIC, "record " + (produced - 1));
            assertThat(
                            mlog("dump", "--output", "json", data.resolve("identity").toString())
                                    .ok()
                                    .out())
                    .contains("\"format\":3");

            broker.inJvm().start();
            assertThat(KafkaClients.readAll(broker.address(), TOPIC)).hasSize(produced);
            produceThroughTheJournal(broker);
            assertThat(broker.stop()).isZero();
            assertThat(data.resolve("journal")).doesNotExist();
            assertThat(
                            mlog("dump", "--output", "json", data.resolve("identity").toString())
                                    .ok()
                                    .out())
                    .contains("\"format\":1");
        }
    }

    @Test
    void withFlushMethodFilesAJournalIsReplayedAndRemovedButNotWritten() throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(folder.resolve("data"))) {
            Path journal = broker.dataDir().resolve("journal");
            broker.start();
            produceThroughTheJournal(broker);
            broker.kill9();

            broker.flag("--flush-method", "files").inJvm().start();
            Await.until(LIMIT, "the journal is removed", () -> !Files.exists(journal));
            try (var producer = KafkaClients.producer(broker.address(), Map.of("linger.ms", 0))) {
                for (int i = 0; i < 200; i++) {
                    produce(producer);
                }
            }

            assertThat(journal).doesNotExist();
            assertThat(KafkaClients.readAll(broker.address(), TOPIC)).hasSize(produced);
        }
    }

    @Test
    void aCorruptJournalIsReportedAndKeptAndTheBrokerServesWhatItsSegmentsHave() throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(folder.resolve("data"))) {
            Path data = broker.dataDir();
            broker.start();
            produceThroughTheJournal(broker);
            broker.awaitSegmentsWritten();
            broker.kill9();
            Files.writeString(data.resolve("journal/state"), "not a journal state");
            Files.delete(data.resolve("journal/state.copy"));

            Ran verify = mlog("verify", data.toString());
            broker.inJvm().start();

            assertThat(verify.exit()).isEqualTo(1);
            assertThat(verify.out()).contains("journal/state");
            assertThat(broker.output()).contains("the journal is corrupt");
            assertThat(KafkaClients.readAll(broker.address(), TOPIC)).hasSize(produced);
            Await.until(
                    LIMIT,
                    "the journal is set aside",
                    () -> Files.exists(data.resolve("journal.corrupt.0/0000000000.journal")));
            produceThroughTheJournal(broker);
        }
    }
}
