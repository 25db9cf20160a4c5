package io.mlog.systemtests.clients;

import io.mlog.client.ClientSettings;
import io.mlog.client.ConnectionConfig;
import io.mlog.client.ConsumerClient;
import io.mlog.client.ConsumerConfig;
import io.mlog.client.ProducerClient;
import io.mlog.client.ProducerConfig;
import io.mlog.client.Tls;
import io.mlog.protocol.NewRecord;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.SecureFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * {@value #VALUE} is written to a topic and read back in a group of the same name; each method
 * returns what its client has read.
 */
record SecureTrip(SecureFiles files, String address, SecureWay way, String topic) {
    static final String VALUE = "two apples";
    private static final Duration LIMIT = Duration.ofSeconds(90);

    String java() throws Exception {
        Map<String, Object> settings = files.kafka(way.client());
        settings.putAll(way.changes());
        if (way == SecureWay.PLAIN) {
            settings.computeIfPresent(
                    "sasl.jaas.config",
                    (_, line) -> line.toString().replace("scram.Scram", "plain.Plain"));
        }
        try (var producer = KafkaClients.producer(address, settings)) {
            producer.send(new ProducerRecord<>(topic, Stage.bytes(VALUE))).get();
        }
        settings.putAll(
                Map.of(
                        "group.id",
                        topic,
                        "auto.offset.reset",
                        "earliest",
                        "fetch.max.wait.ms",
                        50));
        try (var consumer = KafkaClients.consumer(address, settings)) {
            consumer.subscribe(List.of(topic));
            return Stage.text(consumer.poll(LIMIT).iterator().next().value());
        }
    }

    String kcat() throws Exception {
        Client.KCAT.requireOrSkip();
        Launch kcat =
                Launch.of(
                        "kcat",
                        "-m",
                        "60",
                        "-F",
                        files.client(way.client()).resolve("librdkafka.conf").toString());
        for (Map.Entry<String, String> change : way.changes().entrySet()) {
            kcat = kcat.with("-X", change.toString());
        }
        Path value = Files.writeString(files.dir().resolveSibling(topic), VALUE + "\n");
        Commands.run(LIMIT, kcat.with("-P", "-t", topic).from(value)).ok();
        return Commands.run(
                        LIMIT,
                        kcat.with(
                                "-X",
                                "fetch.wait.max.ms=50",
                                "-X",
                                "auto.offset.reset=earliest",
                                "-c",
                                "1",
                                "-G",
                                topic,
                                topic))
                .ok()
                .out()
                .strip();
    }

    String kafkajs() throws Exception {
        Client.KAFKAJS.requireOrSkip();
        return script(NodeModules.node("kafkajs-secure.cjs"));
    }

    String kafkaPython() throws Exception {
        Client.KAFKA_PYTHON.requireOrSkip();
        return script(
                Launch.of(
                        "/usr/bin/python3",
                        "testing/system-tests/src/test/python/kafka_python_secure.py"));
    }

    String mlog() {
        ConnectionConfig connection =
                (way == SecureWay.TLS
                                ? ConnectionConfig.builder()
                                        .addresses(address)
                                        .tls(Tls.trusting(files.ca()))
                                : ClientSettings.read(
                                                files.client(way.client()).resolve("client.conf"))
                                        .with(Map.of("mechanism", way.mechanism))
                                        .builder())
                        .build();
        try (ProducerClient producer =
                ProducerClient.connect(ProducerConfig.builder().connection(connection).build())) {
            producer.send(topic, NewRecord.of("key", VALUE)).join();
        }
        try (ConsumerClient consumer =
                ConsumerClient.connect(
                        ConsumerConfig.builder()
                                .connection(connection)
                                .topic(topic)
                                .group(topic)
                                .build())) {
            return Objects.requireNonNull(consumer.poll(LIMIT).getFirst().value()).utf8();
        }
    }

    private String script(Launch script) throws Exception {
        String certificate =
                way == SecureWay.MUTUAL
                        ? files.client(way.client()).resolve("client.pem").toString()
                        : "";
        return Commands.run(
                        LIMIT,
                        script.with(address, topic, VALUE)
                                .env("CA", files.ca().toString())
                                .env("CERTIFICATE", certificate)
                                .env("MECHANISM", way.mechanism)
                                .env("LOGIN", way.user)
                                .env("PASSWORD", files.password("alice")))
                .ok()
                .out()
                .strip();
    }
}
