package io.mlog.systemtests.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.LongTest;
import io.mlog.systemtests.memory.ShortLivedProducers.Result;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Producer state on a real broker with a small heap. */
@Timeout(360)
@LongTest
class ProducerMemoryTest {
    private static final int PARTITIONS = 100;

    @TempDir private Path folder;

    @Test
    void tenThousandShortLivedProducersFitTheHeapAfterAKillAndOpenWithASmallerHeap()
            throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(folder).environment("MLOG_HEAP", "256m")) {
            startWithTopics(broker);
            assertThat(write(broker, 0, 10_000)).isEqualTo(new Result(1_000_000, 0, 0, ""));

            broker.kill9();
            broker.start();

            assertRetriesAreNotWrittenAgain(broker, 0, 9_990);
            assertThat(write(broker, 10_000, 10)).isEqualTo(new Result(1_000, 0, 0, ""));

            broker.stop();
            assertOpensBeyondTheBudget(broker);
        }
    }

    @Test
    void newProducersBeyondTheShareAreRejectedAndKnownOnesSurviveAKill() throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(folder).environment("MLOG_HEAP", "64m")) {
            startWithTopics(broker);
            assertThat(write(broker, 0, 2_000)).isEqualTo(new Result(200_000, 0, 0, ""));
            assertFloodIsRejected(broker, 2_000);
            assertRetriesAreNotWrittenAgain(broker, 0, 1_990);

            broker.kill9();
            broker.start();

            assertRetriesAreNotWrittenAgain(broker, 0, 1_990);
            // Replayed producers have similar times and pack more tightly, so some more may fit.
            assertFloodIsRejected(broker, 10_000);
            assertThat(ShortLivedProducers.write(broker.address(), "quiet", 1, 20_000, 1))
                    .isEqualTo(new Result(1, 0, 0, ""));
        }
    }

    private static void assertOpensBeyondTheBudget(BrokerProcess broker) throws Exception {
        broker.environment("MLOG_HEAP", "64m").start();

        assertRetriesAreNotWrittenAgain(broker, 9_990);
        Await.until(
                Duration.ofSeconds(30),
                "advice in the log",
                () -> broker.process().output().contains("Topic 'busy' has the most"));
        try (Admin admin = KafkaClients.admin(broker.address())) {
            admin.deleteTopics(List.of("busy")).all().get();
        }
        assertThat(ShortLivedProducers.write(broker.address(), "quiet", 1, 20_000, 1_000))
                .isEqualTo(new Result(1_000, 0, 0, ""));
    }

    private static void assertFloodIsRejected(BrokerProcess broker, long firstId) throws Exception {
        Result flood = write(broker, firstId, 1_500);
        assertThat(flood.failed()).isZero();
        assertThat(flood.rejected()).isPositive();
        assertThat(flood.lastError()).startsWith("19 ").contains("memory limit", "MLOG_HEAP");
    }

    /** Repeats the batches of ten producers from each of these ids. */
    private static void assertRetriesAreNotWrittenAgain(BrokerProcess broker, long... firstIds)
            throws Exception {
        long before = appendPlainRecord(broker);
        for (long firstId : firstIds) {
            assertThat(write(broker, firstId, 10)).isEqualTo(new Result(1_000, 0, 0, ""));
        }
        assertThat(appendPlainRecord(broker)).isEqualTo(before + 1);
    }

    /** Returns the offset of a record without a producer id, which needs no producer state. */
    private static long appendPlainRecord(BrokerProcess broker) throws Exception {
        try (var producer =
                KafkaClients.producer(broker.address(), Map.of("enable.idempotence", "false"))) {
            return producer.send(new ProducerRecord<>("busy", 0, null, new byte[1])).get().offset();
        }
    }

    private static Result write(BrokerProcess broker, long firstId, int count) throws Exception {
        return ShortLivedProducers.write(broker.address(), "busy", PARTITIONS, firstId, count);
    }

    private static void startWithTopics(BrokerProcess broker) throws Exception {
        broker.start();
        try (Admin admin = KafkaClients.admin(broker.address())) {
            admin.createTopics(
                            List.of(
                                    new NewTopic("busy", PARTITIONS, (short) 1),
                                    new NewTopic("quiet", 1, (short) 1)))
                    .all()
                    .get();
        }
    }
}
