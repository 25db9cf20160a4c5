package io.mlog.systemtests.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.memory.ShortLivedProducers.Result;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Producer state on a real broker with a heap of 256 MB. */
class ProducerMemoryTest {
    @TempDir private Path folder;

    @Test
    @Timeout(240)
    void shortLivedProducersAreServedOrRejectedAndKnownOnesSurviveAKill() throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(folder).environment("MLOG_HEAP", "256m")) {
            broker.start();
            try (Admin admin = KafkaClients.admin(broker.address())) {
                admin.createTopics(
                                List.of(
                                        new NewTopic("busy", 100, (short) 1),
                                        new NewTopic("quiet", 1, (short) 1)))
                        .all()
                        .get();
            }
            assertThat(ShortLivedProducers.write(broker.address(), "busy", 100, 0, 8_500))
                    .isEqualTo(new Result(850_000, 0, 0, ""));

            Result flood = ShortLivedProducers.write(broker.address(), "busy", 100, 8_500, 3_500);
            System.out.println(flood);
            assertThat(flood.failed()).isZero();
            assertThat(flood.rejected()).isPositive();
            assertThat(flood.lastError()).startsWith("19 ").contains("memory limit", "MLOG_HEAP");

            broker.kill9();
            broker.start();

            assertThat(ShortLivedProducers.write(broker.address(), "busy", 100, 0, 10).accepted())
                    .isEqualTo(1_000);
            assertThat(
                            ShortLivedProducers.write(broker.address(), "busy", 100, 20_000, 1)
                                    .rejected())
                    .isEqualTo(100);
            assertThat(
                            ShortLivedProducers.write(broker.address(), "quiet", 1, 20_000, 1)
                                    .accepted())
                    .isOne();
        }
    }
}
