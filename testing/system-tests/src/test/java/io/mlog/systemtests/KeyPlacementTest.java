package io.mlog.systemtests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.client.AdminClient;
import io.mlog.model.KeyPartitioner;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.NewRecord;
import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.harness.Tools;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.InvalidRecordException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A key stays in one partition, with real clients. The tests share a broker. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KeyPlacementTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final List<String> KEYS =
            IntStream.range(0, 40).mapToObj(number -> "k".repeat(number % 7) + number).toList();

    private Path directory;
    private Path lines;
    private TestBroker broker;
    private AdminClient admin;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        lines =
                Files.write(
                        directory.resolve("lines"), KEYS.stream().map(key -> key + ":v").toList());
        broker = TestBroker.in(directory.resolve("data"));
        broker.start("--retention-ms=1000", "--cleanup-policy=compact,delete");
        admin = AdminClient.connect(broker.address());
    }

    @AfterAll
    void stop() {
        admin.close();
        broker.close();
    }

    @Test
    void aKeyedTopicKeepsItsRecordsAndItsPartitionsWhateverTheDefaultsAre() throws Exception {
        run("topic create accounts --partitions 3 --keyed").ok();

        assertThat(configs("accounts"))
                .contains(
                        "key.partitioner=murmur2",
                        "key.index=true",
                        "key.conditions=true",
                        "deduplication.window.ms=3600000",
                        "cleanup.policy=delete",
                        "retention.ms=-1");
        try (Admin kafka = KafkaClients.admin(broker.address())) {
            assertThatThrownBy(
                            kafka.createPartitions(Map.of("accounts", NewPartitions.increaseTo(4)))
                                            .all()
                                    ::get)
                    .hasMessageContaining("key.partitioner=murmur2");
        }
    }

    @Test
    void anExistingTopicKeepsItsPartitionerAndItsCleanupWhenItBecomesKeyed() throws Exception {
        run("topic create older -c key.partitioner=crc32").ok();

        assertThat(run("topic alter older --keyed").ok().err()).contains("becomes absent");
        assertThat(configs("older"))
                .contains(
                        "key.partitioner=crc32",
                        "key.index=true",
                        "cleanup.policy=compact,delete",
                        "retention.ms=3600000",
                        "min.compaction.lag.ms=3600000");
    }

    @Test
    void javasDefaultIsMurmur2AndItsErrorNamesTheSettings() throws Exception {
        create("java", "key.partitioner=murmur2");
        create("not-java", "key.partitioner=crc32");

        try (var producer =
                KafkaClients.producer(broker.address(), Map.of("compression.type", "lz4"))) {
            for (String key : KEYS) {
                producer.send(new ProducerRecord<>("java", bytes(key), bytes("v"))).get();
            }
            producer.send(new ProducerRecord<>("java", bytes(""), bytes("v"))).get();
            producer.send(new ProducerRecord<>("not-java", null, bytes("v"))).get();
            assertThatThrownBy(
                            producer.send(
                                            new ProducerRecord<>(
                                                    "not-java", bytes("ann"), bytes("v")))
                                    ::get)
                    .hasCauseInstanceOf(InvalidRecordException.class)
                    .hasMessageContaining("belongs in partition 3")
                    .hasMessageContaining("partitioner.class");
        }
    }

    @Test
    void librdkafkaIsAcceptedWithTheSettingThatWhyNames() throws Exception {
        Tools.requireOrSkip("kcat");
        create("c-murmur", "key.partitioner=murmur2");
        create("c-crc", "key.partitioner=crc32");

        assertThat(kcat("c-murmur", "consistent_random").err())
                .contains("Broker failed to validate record");
        assertThat(run("why topic c-murmur").ok().out()).contains("partitioner=murmur2_random");
        kcat("c-murmur", "murmur2_random").ok();
        kcat("c-crc", "consistent_random").ok();
        kcat("c-crc", "consistent").ok();
    }

    @Test
    void ourOwnProducersFollowTheConfig() throws Exception {
        create("ours", "key.partitioner=crc32");

        Commands.run(LIMIT, mlog("produce ours --key-separator :").from(lines)).ok();
        run("bench ours --rate 100 --warmup 0 --duration 500ms --consumers 0").ok();
        try (HttpClient client = HttpClient.newHttpClient()) {
            URI uri = URI.create("http://" + broker.address() + "/v1/topics/ours/records?key=ann");
            var request =
                    HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.ofString("v"));
            assertThat(client.send(request.build(), HttpResponse.BodyHandlers.ofString()).body())
                    .contains("\"partition\":3");
        }
    }

    @Test
    void whyReportsAKeyInTwoPartitionsUntilATombstoneRemovesOneValue() throws Exception {
        create("table", "cleanup.policy=compact");
        create("stream", "cleanup.policy=delete");
        int ofJava = KeyPartitioner.MURMUR2.partition(bytes("ann"), 12);
        for (String topic : List.of("table", "stream")) {
            admin.produce(new TopicPartition(topic, 3), NewRecord.of("ann", "old"));
            admin.produce(new TopicPartition(topic, ofJava), NewRecord.of("ann", "new"));
        }

        assertThat(run("why topic table").ok().out())
                .contains("librdkafka's default chooses partition 3", "#key_in_several_partitions");
        assertThat(run("why cluster").ok().out()).contains("topic table has the same key");
        assertThat(run("why topic stream").ok().out()).doesNotContain("same key");

        admin.produce(
                new TopicPartition("table", 3),
                new NewRecord(NewRecord.of("ann", "").key(), null, List.of()));
        assertThat(run("why topic table").ok().out()).doesNotContain("same key", "not checked");
    }

    /** After the rejection, the producer raises its epoch and renumbers its other batches. */
    @Test
    @Tag("scaled")
    void theOtherBatchesOfAProducerWhoseFirstIsRejectedArriveInOrder() throws Exception {
        create("pipelined", "key.partitioner=crc32");
        byte[] value = new byte[200];
        for (int round = 0; round < Scale.of(25, 300); round++) {
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            try (KafkaProducer<byte[], byte[]> producer =
                    KafkaClients.producer(
                            broker.address(), Map.of("batch.size", 0, "linger.ms", 0))) {
                for (int i = 0; i < 8; i++) {
                    byte[] key = i == 0 ? bytes("ann") : null;
                    sent.add(producer.send(new ProducerRecord<>("pipelined", 0, key, value)));
                }
            }

            assertThatThrownBy(sent.getFirst()::get)
                    .hasCauseInstanceOf(InvalidRecordException.class);
            for (int i = 1; i < 8; i++) {
                assertThat(sent.get(i).get().offset()).isEqualTo(7L * round + i - 1);
            }
        }
    }

    private List<String> configs(String topic) {
        return admin.describeTopic(topic).configs().stream()
                .map(config -> config.name() + "=" + config.value().orElse(""))
                .toList();
    }

    private void create(String topic, String config) throws Exception {
        String policy = config.startsWith("cleanup") ? "" : " -c cleanup.policy=delete";
        run("topic create " + topic + " -p 12 -c retention.ms=-1 -c " + config + policy).ok();
    }

    private Ran kcat(String topic, String partitioner) throws Exception {
        Launch kcat =
                Launch.of("kcat", "-P", "-b", broker.address(), "-t", topic, "-K:", "-z", "gzip");
        return Commands.run(LIMIT, kcat.with("-X", "partitioner=" + partitioner).from(lines));
    }

    private Ran run(String command) throws Exception {
        return Commands.run(LIMIT, mlog(command));
    }

    private Launch mlog(String command) {
        return Launch.bin("mlog", command.split(" ", -1)).with("--addrs", broker.address());
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
