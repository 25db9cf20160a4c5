package io.mlog.systemtests.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.KafkaClients;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * An application of Kafka Streams that counts the words of a row's topic, under the name of its
 * group, and what it should have counted so far. It runs in processes of its own, one after the
 * other.
 */
final class WordCounts {
    static final Duration LIMIT = Duration.ofMinutes(5);

    /** Written at once, to partition 1. */
    static final int LINES = 300;

    private final Stage stage;
    private final String protocol;
    private final Map<String, Long> expected = new HashMap<>();

    /** With that {@code group.protocol}. The caller creates the topics. */
    WordCounts(Stage stage, String protocol) {
        this.stage = stage;
        this.protocol = protocol;
    }

    /** The same, and creates the topics. */
    static WordCounts onNewTopics(Stage stage, String protocol) throws Exception {
        WordCounts words = new WordCounts(stage, protocol);
        stage.createTopic(2);
        stage.createTopic(words.output(), 1);
        return words;
    }

    /** The topic with the counts. */
    String output() {
        return stage.topic() + "-counts";
    }

    Map<String, Long> expected() {
        return expected;
    }

    void write() throws Exception {
        List<String> words = List.of("append", "offset", "log", "epoch", "segment");
        try (var producer = KafkaClients.producer(stage.addresses(), Map.of("linger.ms", 0))) {
            for (int i = 0; i < LINES; i++) {
                String first = words.get(i % words.size());
                String second = words.get(i * i % words.size());
                producer.send(
                                new ProducerRecord<>(
                                        stage.topic(), 1, null, Stage.bytes(first + " " + second)))
                        .get();
                expected.merge(first, 1L, Long::sum);
                expected.merge(second, 1L, Long::sum);
            }
        }
    }

    /** A line of one word, behind the others. */
    void write(String word) throws Exception {
        try (var producer = KafkaClients.producer(stage.addresses(), Map.of())) {
            producer.send(new ProducerRecord<>(stage.topic(), 1, null, Stage.bytes(word))).get();
            expected.merge(word, 1L, Long::sum);
        }
    }

    /** A process of it that has its tasks, and counts at least once. */
    Child start() throws Exception {
        return start("at_least_once");
    }

    /**
     * The same with that {@code processing.guarantee}.
     *
     * @param lastWord after which it stands still, with its count written and not committed
     */
    Child start(String guarantee, String... lastWord) throws Exception {
        Child application =
                Child.start(
                        KafkaPrograms.java(
                                        "io.mlog.systemtests.programs.WordCount",
                                        stage.addresses(),
                                        stage.group(),
                                        stage.topic(),
                                        output(),
                                        stage.folder().resolve("state").toString(),
                                        String.valueOf(stage.replicas()),
                                        protocol,
                                        guarantee)
                                .with(lastWord));
        try {
            application.out().awaitLine(LIMIT, "RUNNING", line -> line.endsWith("-> RUNNING"));
            return application;
        } catch (AssertionError | InterruptedException e) {
            application.close();
            throw new AssertionError("it does not run:\n" + application.output(), e);
        }
    }

    static void stop(Child application) throws Exception {
        application.stdin().close();
        assertThat(application.awaitExit(LIMIT)).as(application.output()).isZero();
    }
}
