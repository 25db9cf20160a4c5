package io.mlog.systemtests.links;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.ApacheKafka;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.EarlierBuild;
import io.mlog.systemtests.harness.KafkaClients;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.IsolationLevel;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** mlog 0.2.0 assigns producer IDs from 0, as Kafka does. */
class UpgradedTargetTest {
    private final String name = Site.unique("upgraded");

    @Test
    void aTransactionalIdFromBeforeTheLinkLeavesKafkasRangeOfProducerIds(@TempDir Path directory)
            throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(directory);
                Site source = Site.at(ApacheKafka.shared().address());
                Site target = Site.at(broker.address())) {
            broker.program(EarlierBuild.of("3c7437a1").bin("server")).start();
            source.createTopic(name, 1);
            target.createTopic("local", 1);
            assertThat(commitFive(source, name)).isLessThan(1L << 40);
            assertThat(commitFive(target, "local")).isZero();
            assertThat(broker.stop()).isZero();
            broker.ownProgram();
            broker.start();

            target.awaitOutput(
                    "running producers",
                    "link",
                    "create",
                    name,
                    "--from",
                    source.address(),
                    "--topics",
                    name,
                    "--dry-run");
            target.link(name, source, name);
            target.awaitCopy(source, name);
            target.mlog("link", "cutover", name, "--yes").ok();

            assertThat(commitFive(target, name)).isGreaterThan(1L << 40);
            assertThat(target.read(name, IsolationLevel.READ_UNCOMMITTED)).hasSize(10);
        }
    }

    @Test
    void aRunningProducerWithTheIdOfACopiedOneLosesNoRecord(@TempDir Path directory)
            throws Exception {
        try (ApacheKafka kafka = ApacheKafka.in(directory.resolve("kafka")).start();
                BrokerProcess broker = BrokerProcess.in(directory.resolve("mlog"));
                Site source = Site.at(kafka.address());
                Site target = Site.at(broker.address())) {
            broker.program(EarlierBuild.of("3c7437a1").bin("server")).start();
            target.createTopic("local", 1);
            source.createTopic(name, 1);
            source.produce(name, 0, 1);
            try (var running = KafkaClients.producer(target.address(), Map.of())) {
                Site.produce(running, "local", 0, 1);
                assertThat(new RawLog(target, "local").batches().getFirst().producerId())
                        .isEqualTo(new RawLog(source, name).batches().getFirst().producerId());
                assertThat(broker.stop()).isZero();
                broker.ownProgram();
                broker.start();
                target.awaitOutput(
                        "is created", "link", "create", name, "--from", source.address());
                target.mlog("link", "cutover", name, "--yes").ok();
                // The copied producer outlives the link.
                target.mlog("link", "delete", name, "--yes").ok();

                Site.produce(running, name, 1, 2);
            }
            assertThat(target.read(name, IsolationLevel.READ_UNCOMMITTED))
                    .extracting(Site.Row::key)
                    .containsExactly("0", "1");
        }
    }

    /** Returns the producer ID. */
    private long commitFive(Site site, String topic) throws Exception {
        try (var producer =
                KafkaClients.producer(site.address(), Map.of("transactional.id", name))) {
            producer.initTransactions();
            producer.beginTransaction();
            Site.produce(producer, topic, 0, 5);
            producer.commitTransaction();
        }
        return site.admin()
                .describeTransactions(List.of(name))
                .description(name)
                .get()
                .producerId();
    }
}
