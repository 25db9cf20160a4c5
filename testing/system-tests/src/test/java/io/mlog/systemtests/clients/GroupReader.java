package io.mlog.systemtests.clients;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.clients.ShareMember.Delivery;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.PythonSpeaker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/**
 * One way in which a client of the matrix consumes a row's topic as a member of the row's group. It
 * starts at the committed offset, or at the earliest offset if that is missing or out of range.
 *
 * @param protocol distinguishes the readers of one client
 */
record GroupReader(Client client, String protocol, Read read) {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final String CLASSIC = "classic";
    private static final String CONSUMER = "consumer";
    private static final String SHARE = "share";

    /** Consumes so many records, commits, and returns their values. Each value is one word. */
    interface Read {
        List<String> values(Stage stage, int count) throws Exception;
    }

    static List<GroupReader> all() {
        return List.of(
                java(CLASSIC),
                java(CONSUMER),
                new GroupReader(Client.JAVA, SHARE, GroupReader::sharesInJava),
                new GroupReader(Client.TOOLS, CLASSIC, GroupReader::consoleConsumer),
                new GroupReader(Client.STREAMS, CLASSIC, GroupReader::streams),
                new GroupReader(Client.CONNECT, CLASSIC, GroupReader::fileSink),
                new GroupReader(Client.KCAT, CLASSIC, GroupReader::kcat),
                new GroupReader(Client.LIBRDKAFKA, SHARE, GroupReader::sharesInC),
                python(Client.KAFKA_PYTHON, PythonSpeaker.Library.KAFKA_PYTHON),
                python(Client.CONFLUENT_PYTHON, PythonSpeaker.Library.CONFLUENT),
                node(Client.KAFKAJS, CLASSIC, "kafkajs.cjs", "group"),
                node(Client.PLATFORMATIC, CLASSIC, "platformatic.mjs", "resume-classic"),
                node(Client.PLATFORMATIC, CONSUMER, "platformatic.mjs", "resume-consumer"));
    }

    boolean usesShareGroup() {
        return protocol.equals(SHARE);
    }

    private static GroupReader java(String protocol) {
        return new GroupReader(
                Client.JAVA, protocol, (stage, count) -> inJava(stage, count, protocol));
    }

    private static List<String> inJava(Stage stage, int count, String protocol) {
        Map<String, Object> settings =
                Map.of(
                        "group.id",
                        stage.group(),
                        "group.protocol",
                        protocol,
                        "auto.offset.reset",
                        "earliest");
        List<String> values = new ArrayList<>();
        try (var consumer = KafkaClients.consumer(stage.addresses(), settings)) {
            consumer.subscribe(List.of(stage.topic()));
            Await.until(
                    LIMIT,
                    count + " records",
                    () -> {
                        consumer.poll(POLL).forEach(each -> values.add(Stage.text(each.value())));
                        return values.size() >= count;
                    });
            consumer.commitSync();
        }
        return values;
    }

    private static List<String> sharesInJava(Stage stage, int count) {
        try (var member =
                new ShareMember(stage.addresses(), stage.group(), stage.topic(), Map.of())) {
            return values(member.process(count, _ -> AcknowledgeType.ACCEPT));
        }
    }

    private static List<String> sharesInC(Stage stage, int count) throws Exception {
        return values(Librdkafka.shareConsume(stage, "implicit", count));
    }

    private static List<String> values(List<Delivery> deliveries) {
        return deliveries.stream().map(Delivery::value).toList();
    }

    private static List<String> consoleConsumer(Stage stage, int count) throws Exception {
        return KafkaTool.CONSOLE_CONSUMER
                .ok(
                        stage,
                        "--topic",
                        stage.topic(),
                        "--group",
                        stage.group(),
                        "--from-beginning",
                        "--max-messages",
                        Integer.toString(count))
                .lines()
                .toList();
    }

    /** The word count writes each word that it reads as a key. */
    private static List<String> streams(Stage stage, int count) throws Exception {
        WordCounts words = new WordCounts(stage, CLASSIC);
        stage.createTopic(words.output(), 1);
        TopicPartition output = new TopicPartition(words.output(), 0);
        List<String> keys = new ArrayList<>();
        try (Child application = words.start();
                KafkaConsumer<byte[], byte[]> consumer =
                        KafkaClients.consumer(stage.addresses(), Map.of())) {
            consumer.assign(List.of(output));
            consumer.seek(output, 0);
            Await.until(
                    WordCounts.LIMIT,
                    count + " counted words",
                    () -> {
                        consumer.poll(POLL).forEach(each -> keys.add(Stage.text(each.key())));
                        return keys.size() >= count;
                    });
            WordCounts.stop(application);
        }
        return keys;
    }

    private static List<String> fileSink(Stage stage, int count) throws Exception {
        Map<String, String> sink = ConnectRows.sink(stage);
        sink.put("consumer.override.group.id", stage.group());
        Path file = ConnectRows.to(stage);
        try (ConnectWorker worker = ConnectWorker.standalone(stage, List.of(sink))) {
            worker.await(
                    count + " lines",
                    () -> Files.exists(file) && Files.readAllLines(file).size() >= count);
            worker.stop();
        }
        return Files.readAllLines(file);
    }

    private static List<String> kcat(Stage stage, int count) throws Exception {
        return lines(
                Launch.of("kcat", "-b", stage.addresses(), "-G", stage.group())
                        .with("-X", "auto.offset.reset=earliest")
                        .with("-c", Integer.toString(count), stage.topic()));
    }

    private static GroupReader python(Client client, PythonSpeaker.Library library) {
        return new GroupReader(
                client,
                CLASSIC,
                (stage, count) ->
                        lines(
                                new PythonSpeaker(library)
                                        .script("group", stage.addresses(), stage.topic())
                                        .with(Integer.toString(count), stage.group())));
    }

    private static GroupReader node(Client client, String protocol, String script, String command) {
        return new GroupReader(
                client,
                protocol,
                (stage, count) ->
                        lines(
                                NodeModules.node(script, command, stage.addresses(), stage.topic())
                                        .with(stage.group(), Integer.toString(count))));
    }

    private static List<String> lines(Launch launch) throws Exception {
        return Commands.run(LIMIT, launch).ok().out().lines().toList();
    }
}
