package io.mlog.systemtests.links;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.ApacheKafka;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.KafkaRelease;
import io.mlog.systemtests.harness.LongTest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Copies from Kafka 4.4, Kafka 2.8 and mlog into one broker with a small heap. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@LongTest
final class LinkCopyTest {
    private static final String COMPACT = "cleanup.policy=compact";
    private static final String ALWAYS_DIRTY = "min.cleanable.dirty.ratio=0.001";
    private static final String SHORT_SEGMENTS = "segment.ms=1000";

    private enum From {
        KAFKA,
        KAFKA_2_8,
        MLOG
    }

    private BrokerProcess sourceBroker;
    private BrokerProcess broker;
    private Site target;
    private String link;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        sourceBroker =
                BrokerProcess.in(directory.resolve("source"))
                        .flag("--compaction-check-interval-ms", "500");
        broker =
                BrokerProcess.in(directory.resolve("target"))
                        .inSmallContainer()
                        .flag("--compaction-check-interval-ms", "3600000");
        sourceBroker.start();
        broker.start();
        target = Site.at(broker.address());
    }

    @BeforeEach
    void nameTheLink() {
        link = Site.unique("copy");
    }

    @AfterEach
    void theCopyThreadsEndWithTheLink() throws Exception {
        target.mlog("link", "delete", link, "--delete-topics", "--yes").ok();
        Await.until(
                Site.LIMIT,
                "the end of the threads",
                () ->
                        broker.threadNames().stream()
                                .noneMatch(name ->
                                        name.startsWith("mlog-link-fetch")
                                                || name.startsWith("mlog-link-copy")));
    }

    @AfterAll
    void stop() {
        broker.close();
        sourceBroker.close();
        target.close();
    }

    @ParameterizedTest
    @EnumSource
    void batchesAndBothIsolationLevelsMatchTheSource(From from) throws Exception {
        try (Site source = source(from);
                KafkaProducer<byte[], byte[]> producer =
                        KafkaClients.producer(
                                source.address(),
                                Map.of(
                                        "transactional.id",
                                        link,
                                        "transaction.timeout.ms",
                                        600_000))) {
            RawLog codecs = topic(source, "codecs", "max.message.bytes=20000000");
            RawLog compacted = topic(source, "compacted", COMPACT, ALWAYS_DIRTY, SHORT_SEGMENTS);
            RawLog trimmed = topic(source, "trimmed");
            RawLog emptied = topic(source, "emptied");
            RawLog transactions = topic(source, "transactions");
            for (String codec : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
                for (RawLog log : List.of(codecs, compacted, trimmed, emptied)) {
                    log.writeBatch(codec, log.equals(codecs) ? 5_000 : 10);
                }
            }
            codecs.writeBatch("none", 300_000); // exceeds a fetch buffer
            trimmed.deleteBefore(25);
            emptied.deleteBefore(50);
            producer.initTransactions();
            for (Runnable end :
                    List.<Runnable>of(
                            producer::commitTransaction,
                            producer::abortTransaction,
                            producer::flush)) {
                producer.beginTransaction();
                Site.produce(producer, transactions.topic(), 0, 10);
                end.run();
            }
            compacted.awaitCompactionOf(39);

            target.link(link, source, link + "-.*");

            assertIdentical(codecs, compacted, trimmed, emptied, transactions);
            assertThat(target.read(transactions.topic(), IsolationLevel.READ_COMMITTED))
                    .hasSize(10);
            assertThat(target.read(trimmed.topic(), IsolationLevel.READ_UNCOMMITTED)).hasSize(25);

            producer.commitTransaction();
            emptied.writeBatch("lz4", 10);
            trimmed.deleteBefore(42);

            Await.until(
                    Site.LIMIT,
                    "the commit",
                    () ->
                            target.read(transactions.topic(), IsolationLevel.READ_COMMITTED).size()
                                    == 20);
            assertIdentical(trimmed, emptied, transactions);
            assertThat(sourceBroker.threadNames())
                    .as("a broker without links")
                    .noneMatch(name -> name.contains("link") || name.startsWith("kafka-admin"));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aPartitionThatCannotContinueStopsAndKeepsItsRecords(From from) throws Exception {
        try (Site source = source(from)) {
            RawLog recreated = topic(source, "recreated");
            RawLog overtaken = topic(source, "overtaken");
            RawLog lagging =
                    topic(
                            source,
                            "lagging",
                            COMPACT,
                            ALWAYS_DIRTY,
                            SHORT_SEGMENTS,
                            "delete.retention.ms=100");
            RawLog healthy = topic(source, "healthy", COMPACT, ALWAYS_DIRTY, SHORT_SEGMENTS);
            for (RawLog log : List.of(recreated, overtaken, lagging, healthy)) {
                log.writeBatch("none", 10);
            }
            target.link(link, source, link + "-.*");
            assertIdentical(recreated, overtaken, lagging, healthy);

            // The new topic has a batch at the next offset, in the same leader epoch.
            source.admin().deleteTopics(List.of(recreated.topic())).all().get();
            Await.until(Site.LIMIT, "the new topic", () -> topic(source, "recreated").start() == 0);
            recreated.writeBatch("none", 20);
            recreated.writeBatch("none", 20);
            target.awaitOutput("was deleted and recreated on the source", "why", "cluster");

            target.mlog("link", "pause", link).ok();
            for (RawLog log : List.of(overtaken, lagging, healthy)) {
                log.writeBatch("none", 20);
                log.writeBatch("none", 30);
            }
            awaitMetric("mlog_link_lag_offsets{link=\"%s\"} 60.0");
            overtaken.deleteBefore(20);
            lagging.awaitCompactionOf(19);
            healthy.awaitCompactionOf(19);
            target.mlog("link", "resume", link).ok();

            target.awaitOutput(
                    "deleted offsets 10 to 19 of " + overtaken.partition(), "why", "cluster");
            target.awaitOutput(
                    lagging.partition() + " has lagged for longer than delete.retention.ms=100",
                    "why",
                    "cluster");
            awaitMetric("mlog_link_partitions{link=\"%s\",state=\"stopped\"} 3.0");
            target.awaitCopy(source, healthy.topic());
            for (RawLog log : List.of(recreated, overtaken, lagging)) {
                assertThat(target.read(log.topic(), IsolationLevel.READ_UNCOMMITTED))
                        .hasSize(10)
                        .allMatch(row -> row.offset() < 10);
            }

            target.mlog("link", "recopy", link, "--topics", overtaken.topic(), "--yes").ok();
            assertIdentical(overtaken);
        }
    }

    @Test
    void oldMessageFormatsAreConvertedAndTheCopyContinuesAfterTheirUpgrade() throws Exception {
        try (Site source = source(From.KAFKA_2_8)) {
            RawLog v0 = topic(source, "v0", "message.format.version=0.9.0");
            RawLog v1 = topic(source, "v1", "message.format.version=0.10.2");
            target.link(link, source, link + "-.*");
            for (RawLog log : List.of(v0, v1)) {
                for (String codec : List.of("none", "gzip", "snappy", "lz4")) {
                    log.writeBatch(codec, 5_000);
                }
                assertThat(log.batches())
                        .allMatch(batch -> batch.magic() == (log.equals(v0) ? 0 : 1));
                target.assertCopy(source, log.topic());
            }

            AlterConfigOp upgrade =
                    new AlterConfigOp(
                            new ConfigEntry("message.format.version", "2.8"),
                            AlterConfigOp.OpType.SET);
            source.admin()
                    .incrementalAlterConfigs(
                            Map.of(
                                    new ConfigResource(ConfigResource.Type.TOPIC, v1.topic()),
                                    List.of(upgrade)))
                    .all()
                    .get();
            Await.until(
                    Site.LIMIT,
                    "a batch in format v2",
                    () -> {
                        v1.writeBatch("lz4", 10);
                        return v1.batches().getLast().magic() == 2;
                    });
            target.assertCopy(source, v1.topic());
        }
    }

    @Test
    void aBandwidthLimitHoldsTheCopyBackUntilItIsRaised() throws Exception {
        try (Site source = source(From.MLOG)) {
            RawLog log = topic(source, "limited");
            log.writeBatch("none", 90_000);
            log.writeBatch("none", 90_000);
            target.mlog(
                            "link",
                            "create",
                            link,
                            "--from",
                            source.address(),
                            "--topics",
                            log.topic(),
                            "--limit",
                            "1024")
                    .ok();
            awaitMetric("mlog_link_lag_offsets{link=\"%s\"} 10.0");
            log.writeBatch("none", 10);
            awaitMetric("mlog_link_lag_offsets{link=\"%s\"} 20.0");

            target.mlog("link", "alter", link, "--limit", "100000000").ok();
            assertIdentical(log);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "lz4"})
    void aBatchThatExceedsTheShareForWorkIsVerifiedAndReturned(String codec) throws Exception {
        try (Site source = source(From.KAFKA)) {
            RawLog large = topic(source, "large", "max.message.bytes=20000000");
            large.writeBatch(codec, 1_500_000);
            target.link(link, source, large.topic());
            target.mlog("link", "verify", link).ok();
            target.mlog("link", "cutover", link, "--yes").ok();
            byte[] value = new byte[15_000_000];
            new Random(1).nextBytes(value);
            Map<String, Object> settings =
                    Map.of("max.request.size", 30 << 20, "compression.type", codec);
            try (var producer = KafkaClients.producer(target.address(), settings)) {
                producer.send(new ProducerRecord<>(large.topic(), value)).get();
            }

            target.mlog("link", "rollback", link, "--yes").ok();

            assertThat(target.mlog("link", "verify", link).ok().out()).contains("11 records");
        }
    }

    @Test
    void aThousandPartitionsAreCopiedAndCutOverWithASmallHeap() throws Exception {
        try (Site source = source(From.MLOG)) {
            source.createTopic(link, 1000);
            source.produce(link, 0, 1000);
            target.link(link, source, link);
            target.awaitCopy(source, link);
            source.produce(link, 1000, 2000);

            target.mlog("link", "cutover", link, "--yes").ok();

            target.assertCopy(source, link);
            target.produce(link, 2000, 3000);
            assertThat(target.ends(link).values()).containsOnly(3L);
        }
    }

    private void assertIdentical(RawLog... logs) throws Exception {
        for (RawLog log : logs) {
            RawLog copy = new RawLog(target, log.topic());
            Await.until(
                    Site.LIMIT,
                    "the log start of " + log.topic(),
                    () -> copy.start() == log.start());
            target.assertCopy(log.site(), log.topic());
            assertThat(copy.batches()).as(log.topic()).isEqualTo(log.batches());
        }
    }

    private void awaitMetric(String line) {
        String expected = line.replace("%s", link);
        Await.until(
                Site.LIMIT,
                expected,
                () -> {
                    List<String> lines =
                            broker.http("/metrics")
                                    .body()
                                    .lines()
                                    .filter(each -> each.startsWith("mlog_link"))
                                    .toList();
                    if (!lines.contains(expected)) {
                        throw new IllegalStateException("the metrics are " + lines);
                    }
                    return true;
                });
    }

    private RawLog topic(Site source, String suffix, String... configs) throws Exception {
        source.createTopic(link + "-" + suffix, 1, configs);
        return new RawLog(source, link + "-" + suffix);
    }

    private Site source(From from) throws Exception {
        return Site.at(
                switch (from) {
                    case KAFKA -> ApacheKafka.shared().address();
                    case KAFKA_2_8 -> ApacheKafka.shared(KafkaRelease.OLDEST).address();
                    case MLOG -> sourceBroker.address();
                });
    }
}
