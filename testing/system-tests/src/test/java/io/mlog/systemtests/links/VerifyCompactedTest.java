package io.mlog.systemtests.links;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.common.IsolationLevel.READ_UNCOMMITTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.ApacheKafka;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code mlog link verify} while Kafka and mlog compact the same topic at different times. */
class VerifyCompactedTest {
    private static final long END = 32;

    private final String name = Site.unique("compacted");

    @Test
    void compactionInEitherClusterIsNoDifferenceButAMissedTombstoneIs(@TempDir Path directory)
            throws Exception {
        String there = name + "-there";
        String here = name + "-here";
        try (Site source = Site.at(ApacheKafka.shared().address());
                TestBroker broker = TestBroker.in(directory)) {
            broker.flag("--compaction-check-interval-ms", "100").start();
            try (Site target = Site.at(broker.address())) {
                fill(source, there);
                fill(source, here);
                target.link(name, source, name + ".*");
                target.awaitCopy(source, there);
                target.mlog("link", "cutover", name, "--topics", here, "--yes").ok();
                // A paused link does not copy the config that starts the compaction.
                target.mlog("link", "pause", name).ok();

                compact(source, there);
                assertThat(target.mlog("link", "verify", name).ok().out())
                        .contains("which compaction explains", "no differences.");

                target.produce(here, 5, 10);
                compact(target, here);
                assertThat(target.mlog("link", "verify", name, "--topics", here).ok().out())
                        .contains("which compaction explains", "no differences.");

                target.mlog("link", "resume", name).ok();
                target.mlog("link", "cutover", name, "--no-fence", "--yes").ok();
                delete(source, there, "7");
                expireTombstones(source, there);
                Ran missed = target.mlog("link", "verify", name, "--topics", there);
                assertThat(missed.exit()).isEqualTo(1);
                assertThat(missed.out())
                        .contains("only this cluster has the record at offset 17, and compaction");
            }
        }
    }

    /** Ten keys twice, a deleted key, and an aborted transaction that repeats some keys. */
    private static void fill(Site site, String topic) throws Exception {
        site.createTopic(
                topic,
                1,
                "cleanup.policy=compact",
                "min.compaction.lag.ms=3600000",
                "segment.ms=1",
                "min.cleanable.dirty.ratio=0");
        site.produce(topic, 0, 10);
        delete(site, topic, "0");
        try (var producer =
                KafkaClients.producer(site.address(), Map.of("transactional.id", topic))) {
            producer.initTransactions();
            producer.beginTransaction();
            Site.produce(producer, topic, 1, 10);
            producer.commitTransaction();
            producer.beginTransaction();
            Site.produce(producer, topic, 5, 15);
            producer.abortTransaction();
        }
        Await.until(Site.LIMIT, "the abort marker", () -> site.ends(topic).containsValue(END));
    }

    private static void delete(Site site, String topic, String key) throws Exception {
        try (var producer = KafkaClients.producer(site.address(), Map.of())) {
            producer.send(new ProducerRecord<>(topic, key.getBytes(UTF_8), null)).get();
        }
    }

    /** Starts the compaction, and waits until it has removed the first record. */
    private static void compact(Site site, String topic) throws Exception {
        site.admin()
                .incrementalAlterConfigs(
                        Map.of(
                                new ConfigResource(ConfigResource.Type.TOPIC, topic),
                                List.of(
                                        set("min.compaction.lag.ms", "0"),
                                        set("max.compaction.lag.ms", "1"),
                                        set("delete.retention.ms", "0"))))
                .all()
                .get();
        Await.until(
                Site.LIMIT,
                "the compaction of " + topic,
                () -> site.read(topic, READ_UNCOMMITTED).getFirst().offset() > 0);
    }

    /** Kafka compacts again only after new writes. Aborted writes leave no record behind. */
    private static void expireTombstones(Site site, String topic) {
        try (var producer =
                KafkaClients.producer(site.address(), Map.of("transactional.id", topic))) {
            producer.initTransactions();
            Await.until(
                    Site.LIMIT,
                    "the expiry of the tombstones",
                    () -> {
                        List<Site.Row> rows = site.read(topic, READ_UNCOMMITTED);
                        if (rows.getLast().offset() < END) {
                            return true;
                        }
                        if (rows.stream().anyMatch(row -> row.value() == null)) {
                            producer.beginTransaction();
                            Site.produce(producer, topic, 0, 1);
                            // The marker begins a new segment only if it is later by segment.ms.
                            long writtenMs = System.currentTimeMillis();
                            Await.eventually(() -> System.currentTimeMillis() > writtenMs + 1);
                            producer.abortTransaction();
                        }
                        return false;
                    });
        }
    }

    private static AlterConfigOp set(String config, String value) {
        return new AlterConfigOp(new ConfigEntry(config, value), AlterConfigOp.OpType.SET);
    }
}
