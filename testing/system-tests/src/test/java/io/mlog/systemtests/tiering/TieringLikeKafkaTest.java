package io.mlog.systemtests.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Config errors and ListOffsets of tiered topics. The expected results are those of Apache Kafka
 * 4.4.0 with {@code LocalTieredStorage} and {@code log.retention.ms=-1}. To run the tests against
 * such a broker, set {@code -Dmlog.tiering.kafka=127.0.0.1:PORT}.
 */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class TieringLikeKafkaTest {
    private static final String KAFKA = System.getProperty("mlog.tiering.kafka", "");
    private static final boolean IS_KAFKA = !KAFKA.isEmpty();
    private static final String ON = "remote.storage.enable=true";

    /** The configs at the creation, a later change, and the result of the last of these steps. */
    private static final String CONFIGS =
            """
            ON | | NONE
            ON local.retention.ms=10 local.retention.bytes=10 | | NONE
            ON local.retention.ms=-1 local.retention.bytes=-1 | | NONE
            ON retention.ms=10 local.retention.ms=10 | | NONE
            ON retention.ms=10 local.retention.ms=11 | | INVALID_CONFIG
            ON retention.ms=10 local.retention.ms=-1 | | INVALID_CONFIG
            ON retention.bytes=10 local.retention.bytes=11 | | INVALID_CONFIG
            ON retention.bytes=0 local.retention.bytes=-1 | | INVALID_CONFIG
            ON retention.bytes=-5 local.retention.bytes=11 | | NONE
            ON local.retention.ms=-3 | | INVALID_CONFIG
            retention.ms=10 local.retention.ms=11 | | NONE
            retention.ms=10 local.retention.ms=11 | ON | INVALID_CONFIG
            ON local.retention.ms=11 | retention.ms=10 | INVALID_CONFIG
            ON local.retention.ms=11 | retention.ms=10 local.retention.ms= | NONE
            ON local.retention.ms=10 remote.copy.lag.ms=10 | | NONE
            ON local.retention.ms=10 remote.copy.lag.ms=11 | | INVALID_CONFIG
            ON retention.ms=10 remote.copy.lag.ms=11 | | INVALID_CONFIG
            ON local.retention.bytes=10 remote.copy.lag.bytes=11 | | INVALID_CONFIG
            ON remote.copy.lag.ms=11 remote.copy.lag.bytes=11 | | NONE
            ON local.retention.ms=10 remote.copy.lag.ms=-1 | | NONE
            ON | remote.log.copy.disable=true | NONE
            ON local.retention.ms=10 | remote.log.copy.disable=true | INVALID_CONFIG
            ON local.retention.bytes=10 | remote.log.copy.disable=true | INVALID_CONFIG
            ON local.retention.ms=10 | remote.log.copy.disable=true retention.ms=10 | NONE
            ON local.retention.ms=10 | remote.log.copy.disable=true local.retention.ms=-2 | NONE
            local.retention.ms=10 remote.log.copy.disable=true | | NONE
            ON | remote.storage.enable=false | INVALID_CONFIG
            ON | remote.storage.enable= | INVALID_CONFIG
            ON | remote.storage.enable=false remote.log.delete.on.disable=true | NONE
            ON remote.log.delete.on.disable=true | remote.storage.enable= | NONE
            remote.storage.enable=false | remote.storage.enable= | NONE
            ON cleanup.policy= | | NONE
            """;

    private TestBroker broker;
    private String address;
    private Admin admin;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        broker =
                TestBroker.in(folder.resolve("data"))
                        .flag(
                                "--remote-store",
                                "file://" + Files.createDirectory(folder.resolve("store")))
                        .flag("--remote-upload-ms", "300")
                        .flag("--retention-check-interval-ms", "100");
        if (!IS_KAFKA) {
            broker.start();
        }
        address = IS_KAFKA ? KAFKA : broker.address();
        admin = KafkaClients.admin(address);
    }

    @AfterAll
    void stop() {
        try (var _ = broker;
                var _ = admin) {
            // Closes those that were started.
        }
    }

    @Test
    void configsAreRejectedAsByKafka() throws Exception {
        List<String> results = new ArrayList<>();
        for (String row : CONFIGS.lines().toList()) {
            String[] steps = row.replaceAll("\\bON\\b", ON).split("\\|", -1);
            String topic = UUID.randomUUID().toString();
            Errors error = create(topic, steps[0]);
            if (!steps[1].isBlank()) {
                assertThat(error).as(row).isEqualTo(Errors.NONE);
                Errors validated = alter(topic, steps[1], true);
                error = alter(topic, steps[1], false);
                assertThat(validated).as("only validated: %s", row).isEqualTo(error);
            }
            results.add(row.substring(0, row.lastIndexOf(' ') + 1) + error);
        }
        assertThat(results).containsExactlyElementsOf(CONFIGS.lines().toList());
    }

    @Test
    void unlikeKafkaACompactedTopicCanBeTiered() throws Exception {
        assertThat(create(UUID.randomUUID().toString(), ON + " cleanup.policy=compact"))
                .isEqualTo(IS_KAFKA ? Errors.INVALID_CONFIG : Errors.NONE);
    }

    @Test
    void theBrokerReportsItsSettingsUnderKafkasNames() throws Exception {
        String id = admin.describeCluster().nodes().get().iterator().next().idString();
        ConfigResource self = new ConfigResource(ConfigResource.Type.BROKER, id);
        Config config =
                Objects.requireNonNull(admin.describeConfigs(List.of(self)).all().get().get(self));

        assertThat(config.get("remote.log.storage.system.enable").value()).isEqualTo("true");
        assertThat(config.get("log.local.retention.ms").value()).isEqualTo("-2");
        assertThat(config.get("log.local.retention.bytes").value()).isEqualTo("-2");
    }

    @Test
    void listOffsetsFollowsATopicThroughTiering() throws Exception {
        TopicPartition log = new TopicPartition(UUID.randomUUID().toString(), 0);
        assertThat(create(log.topic(), "")).isEqualTo(Errors.NONE);
        produce(log, 10);
        awaitOffsets(log, "0@0 0@0 -1 -1");

        change(log, ON + " remote.log.copy.disable=true");
        awaitOffsets(log, "0@0 0@0 -1 0@0");

        change(log, "remote.log.copy.disable=false local.retention.ms=1");
        awaitOffsets(log, "0@0 10@0 9@0 -1");

        change(log, "remote.log.copy.disable=true local.retention.ms=-2");
        produce(log, 5);
        awaitOffsets(log, "0@0 10@0 9@0 10@0");

        deleteBefore(log, 4);
        awaitOffsets(log, "4@0 10@0 9@0 10@0");

        change(log, "remote.storage.enable=false remote.log.delete.on.disable=true");
        awaitOffsets(log, "10@0 10@0 -1 -1");
    }

    @Test
    void listOffsetsOfAnEmptyOrEmptiedRemoteLog() throws Exception {
        TopicPartition log = new TopicPartition(UUID.randomUUID().toString(), 0);
        assertThat(create(log.topic(), ON + " local.retention.ms=1")).isEqualTo(Errors.NONE);
        awaitOffsets(log, "0@0 0@0 -1 -1");

        produce(log, 10);
        awaitOffsets(log, "0@0 10@0 9@0 -1");
        change(log, "remote.log.copy.disable=true local.retention.ms=-2");
        produce(log, 5);

        deleteBefore(log, 10);
        awaitOffsets(log, "10@0 10@0 9 10@0");

        deleteBefore(log, 12);
        // mlog forgets the last uploaded offset when later records are deleted before their upload.
        awaitOffsets(log, IS_KAFKA ? "12@0 12@0 9 12@0" : "12@0 12@0 -1 12@0");
    }

    /** Waits for the results of -2, -4, -5 and -6, each with its leader epoch if it has one. */
    private void awaitOffsets(TopicPartition log, String expected) throws Exception {
        try {
            Await.until(Duration.ofSeconds(30), expected, () -> offsets(log).equals(expected));
        } catch (AssertionError other) {
            assertThat(offsets(log)).isEqualTo(expected);
        }
    }

    private String offsets(TopicPartition log) throws Exception {
        List<String> results = new ArrayList<>();
        for (OffsetSpec spec :
                List.of(
                        OffsetSpec.earliest(),
                        OffsetSpec.earliestLocal(),
                        OffsetSpec.latestTiered(),
                        OffsetSpec.earliestPendingUpload())) {
            var found = admin.listOffsets(Map.of(log, spec)).partitionResult(log).get();
            results.add(found.offset() + found.leaderEpoch().map(epoch -> "@" + epoch).orElse(""));
        }
        return String.join(" ", results);
    }

    private void produce(TopicPartition log, int records) throws Exception {
        try (var producer = KafkaClients.producer(address, Map.of("linger.ms", 1000))) {
            for (int i = 0; i < records; i++) {
                var _ = producer.send(new ProducerRecord<>(log.topic(), new byte[10]));
            }
        }
    }

    private void deleteBefore(TopicPartition log, long offset) throws Exception {
        admin.deleteRecords(Map.of(log, RecordsToDelete.beforeOffset(offset))).all().get();
    }

    private void change(TopicPartition log, String configs) throws Exception {
        assertThat(alter(log.topic(), configs, false)).isEqualTo(Errors.NONE);
    }

    private Errors create(String topic, String configs) throws Exception {
        NewTopic wanted = new NewTopic(topic, 1, (short) 1).configs(parse(configs));
        Errors error = errorOf(admin.createTopics(List.of(wanted)).all());
        if (error == Errors.NONE) {
            Await.until(
                    Duration.ofSeconds(60),
                    "the topic",
                    () -> admin.listTopics().names().get().contains(topic));
        }
        return error;
    }

    /** An empty value removes a config. */
    private Errors alter(String topic, String configs, boolean validateOnly) throws Exception {
        List<AlterConfigOp> changes = new ArrayList<>();
        parse(configs)
                .forEach((name, value) ->
                        changes.add(
                                new AlterConfigOp(
                                        new ConfigEntry(name, value),
                                        value.isEmpty() ? OpType.DELETE : OpType.SET)));
        return errorOf(
                admin.incrementalAlterConfigs(
                                Map.of(
                                        new ConfigResource(ConfigResource.Type.TOPIC, topic),
                                        changes),
                                new AlterConfigsOptions().validateOnly(validateOnly))
                        .all());
    }

    private static Map<String, String> parse(String configs) {
        Map<String, String> parsed = new TreeMap<>();
        Stream.of(configs.strip().split(" ", -1))
                .filter(entry -> !entry.isEmpty())
                .map(entry -> entry.split("=", 2))
                .forEach(parts -> parsed.put(parts[0], parts[1]));
        return parsed;
    }

    private static Errors errorOf(KafkaFuture<Void> result) throws InterruptedException {
        try {
            result.get();
            return Errors.NONE;
        } catch (ExecutionException failed) {
            return Errors.forException(failed.getCause());
        }
    }
}
