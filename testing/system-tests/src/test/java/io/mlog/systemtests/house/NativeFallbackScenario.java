package io.mlog.systemtests.house;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.SecureFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnsupportedCompressionTypeException;

/**
 * Runs a broker with TLS and its native libraries, kills it, and runs it again with a temporary
 * directory into which no library can be unpacked.
 */
final class NativeFallbackScenario {
    /** Parts of the file names of the libraries that a broker loads. */
    static final List<String> LIBRARIES =
            List.of(
                    "libnetty_transport_native_epoll",
                    "libnetty_tcnative",
                    "libzstd-jni",
                    "libsnappyjava",
                    "liblz4-java");

    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String TOPIC = "codecs";

    private final BrokerProcess broker;
    private final SecureFiles security;
    private final List<String> acknowledged = new ArrayList<>();

    NativeFallbackScenario(BrokerProcess broker, SecureFiles security) {
        this.broker = broker;
        this.security = security;
    }

    void runWithLibraries(Path temporaryDirectory) throws Exception {
        start(temporaryDirectory);
        security.mlog("topic", "create", TOPIC, "--partitions", "1").ok();
        for (String codec : List.of("zstd", "snappy", "lz4")) {
            produce(codec);
        }
        assertThat(mappedFiles()).contains(LIBRARIES);
    }

    void runWithoutLibraries(Path readOnlyDirectory) throws Exception {
        broker.kill9();
        broker.flag("--compaction-check-interval-ms", "100");
        broker.flag("--retention-check-interval-ms", "100"); // This check rolls the segment.
        start(readOnlyDirectory);
        security.mlog(
                        "topic",
                        "alter",
                        TOPIC,
                        "--config",
                        "cleanup.policy=compact",
                        "--config",
                        "max.compaction.lag.ms=1")
                .ok();
        assertThatThrownBy(() -> produce("zstd"))
                .hasCauseInstanceOf(UnsupportedCompressionTypeException.class);
        for (String codec : List.of("snappy", "lz4", "gzip", "none")) {
            produce(codec);
        }
        Ran consume = security.mlog("consume", TOPIC, "--from-beginning", "--until-end");
        assertThat(consume.exit()).isOne();
        assertThat(consume.err())
                .contains("cannot load the native library for zstd", "java.io.tmpdir");
        Await.until(
                LIMIT,
                "compaction to stop",
                () ->
                        broker.process()
                                .output()
                                .contains("cannot be compacted and is left unchanged"));

        assertThat(consumeWithKafkaClient()).isEqualTo(acknowledged);
        assertThat(mappedFiles()).doesNotContain(LIBRARIES);
        assertThat(broker.process().output()).contains("cannot load the native library for zstd");
    }

    private void start(Path temporaryDirectory) throws Exception {
        Launch server =
                broker.launch()
                        .env("JDK_JAVA_OPTIONS", "'-Djava.io.tmpdir=" + temporaryDirectory + "'");
        List<String> command = new ArrayList<>(server.command());
        if (System.getProperty("user.name").equals("root")) {
            // Without its capabilities, root cannot write to a read-only directory either.
            command.addAll(0, List.of("setpriv", "--bounding-set=-all", "--inh-caps=-all"));
        }
        broker.start(new Launch(command, server.environment(), server.stdin(), server.stdout()));
    }

    String mappedFiles() throws Exception {
        return Files.readString(Path.of("/proc/" + broker.process().pid() + "/maps"));
    }

    private void produce(String codec) throws Exception {
        Map<String, Object> config = security.kafka(SecureFiles.ADMIN);
        config.put("compression.type", codec);
        String text = codec + acknowledged.size();
        try (var producer = KafkaClients.producer(broker.address(), config)) {
            producer.send(new ProducerRecord<>(TOPIC, text.getBytes(UTF_8), new byte[1_000])).get();
        }
        acknowledged.add(text);
    }

    private List<String> consumeWithKafkaClient() throws Exception {
        TopicPartition partition = new TopicPartition(TOPIC, 0);
        List<String> keys = new ArrayList<>();
        try (var consumer =
                KafkaClients.consumer(broker.address(), security.kafka(SecureFiles.ADMIN))) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofMillis(100))
                        .forEach(record -> keys.add(new String(record.key(), UTF_8)));
            }
        }
        return keys;
    }
}
