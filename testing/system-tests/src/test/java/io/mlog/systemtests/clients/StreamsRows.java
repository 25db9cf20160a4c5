package io.mlog.systemtests.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.KafkaClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/** What an application of Kafka Streams does. */
final class StreamsRows {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final String EXACTLY_ONCE = "exactly_once_v2";
    private static final String LAST_WORD = "crash";

    private StreamsRows() {}

    static List<Row> rows() {
        return List.of(
                row(
                        "at-least-once word count, restored from its changelog after a restart",
                        stage -> counts(stage, "classic")),
                row(
                        "at-least-once word count with group.protocol=streams (KIP-1071)",
                        stage -> counts(stage, "streams")),
                row(
                        "exactly_once_v2, killed with SIGKILL during a transaction",
                        stage -> countsOnce(stage, "classic")),
                row(
                        "exactly_once_v2 with group.protocol=streams, killed with SIGKILL during a transaction",
                        stage -> countsOnce(stage, "streams")));
    }

    private static Row row(String what, Check check) {
        return Row.works(Client.STREAMS, what, check);
    }

    private static void counts(Stage stage, String protocol) throws Exception {
        WordCounts words = WordCounts.onNewTopics(stage, protocol);
        try (KafkaConsumer<byte[], byte[]> consumer =
                KafkaClients.consumer(stage.addresses(), Map.of())) {
            TopicPartition partition = new TopicPartition(words.output(), 0);
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            Map<String, Long> counted = new HashMap<>();
            for (int life = 1; life <= 2; life++) {
                words.write();
                try (Child application = words.start()) {
                    awaitCounts(consumer, application, counted, words.expected());
                    WordCounts.stop(application);
                }
            }
        }
        assertThat(stage.committed(stage.group()))
                .containsEntry(stage.partition(1), 2L * WordCounts.LINES);
        Set<String> topics = stage.admin().listTopics().names().get();
        assertThat(topics)
                .anyMatch(topic -> topic.startsWith(stage.group()) && topic.endsWith("-changelog"))
                .anyMatch(
                        topic -> topic.startsWith(stage.group()) && topic.endsWith("-repartition"));
    }

    /** The second life must neither restore nor pass on what the first one had not committed. */
    private static void countsOnce(Stage stage, String protocol) throws Exception {
        WordCounts words = WordCounts.onNewTopics(stage, protocol);
        TopicPartition output = new TopicPartition(words.output(), 0);
        try (var committed = new CommittedReader(stage, output);
                var uncommitted = KafkaClients.consumer(stage.addresses(), Map.of())) {
            uncommitted.assign(List.of(output));
            uncommitted.seek(output, 0);
            words.write();
            try (Child application = words.start(EXACTLY_ONCE, LAST_WORD)) {
                awaitEveryStep(committed, application, words.expected());
                words.write();
                words.write(LAST_WORD);
                Await.until(
                        WordCounts.LIMIT,
                        "the count of the last word",
                        () ->
                                uncommitted.poll(POLL).records(output).stream()
                                        .anyMatch(record ->
                                                Stage.text(record.key()).equals(LAST_WORD)));
                application.kill();
            }
            words.write();
            assertThat(steps(committed)).doesNotContainKey(LAST_WORD);
            try (Child application = words.start(EXACTLY_ONCE)) {
                awaitEveryStep(committed, application, words.expected());
                WordCounts.stop(application);
            }
            assertThat(committed.decided()).hasSizeLessThan(stage.read(words.output(), 0).size());
            assertEveryStepOnce(committed, words.expected());
        }
        assertThat(stage.stableOffset(1)).isEqualTo(3L * WordCounts.LINES + 1);
    }

    private static void awaitEveryStep(
            CommittedReader reader, Child application, Map<String, Long> expected) {
        long steps = expected.values().stream().mapToLong(count -> count).sum();
        try {
            Await.until(WordCounts.LIMIT, steps + " counts", () -> reader.poll().size() >= steps);
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "\n" + application.output(), e);
        }
    }

    private static void assertEveryStepOnce(CommittedReader reader, Map<String, Long> expected) {
        Map<String, List<Long>> fromOne = new HashMap<>();
        expected.forEach((word, count) ->
                fromOne.put(word, LongStream.rangeClosed(1, count).boxed().toList()));
        assertThat(steps(reader)).isEqualTo(fromOne);
    }

    /** The counts of each word so far, in their order. */
    private static Map<String, List<Long>> steps(CommittedReader reader) {
        Map<String, List<Long>> steps = new HashMap<>();
        for (var record : reader.poll()) {
            steps.computeIfAbsent(Stage.text(record.key()), _ -> new ArrayList<>())
                    .add(Long.parseLong(Stage.text(record.value())));
        }
        return steps;
    }

    private static void awaitCounts(
            KafkaConsumer<byte[], byte[]> consumer,
            Child application,
            Map<String, Long> counted,
            Map<String, Long> expected) {
        try {
            Await.until(
                    WordCounts.LIMIT,
                    "the words are counted",
                    () -> {
                        consumer.poll(POLL)
                                .forEach(record -> {
                                    String word = Stage.text(record.key());
                                    long count = Long.parseLong(Stage.text(record.value()));
                                    counted.put(word, count);
                                });
                        return counted.equals(expected);
                    });
        } catch (AssertionError e) {
            throw new AssertionError(
                    "expected " + expected + ", counted " + counted + "\n" + application.output(),
                    e);
        }
    }
}
