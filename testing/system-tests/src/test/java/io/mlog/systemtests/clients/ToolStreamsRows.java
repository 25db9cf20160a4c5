package io.mlog.systemtests.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.Child;
import java.util.List;

/** What Kafka's command line tools do with an application of Kafka Streams (KIP-1071). */
final class ToolStreamsRows {
    private ToolStreamsRows() {}

    static List<Row> rows() {
        return List.of(
                Row.works(
                        Client.TOOLS,
                        "kafka-streams-groups --list, --describe, --state, --members, --offsets, --reset-offsets, --delete-offsets, --delete",
                        ToolStreamsRows::all));
    }

    private static void all(Stage stage) throws Exception {
        WordCounts words = WordCounts.onNewTopics(stage, "streams");
        words.write();
        try (Child application = words.start()) {
            Await.until(
                    WordCounts.LIMIT,
                    "every line is read",
                    () -> committed(stage) == WordCounts.LINES);
            describes(stage);
            WordCounts.stop(application);
        }
        resets(stage);
    }

    /** What was committed for the partition with the lines; -1 when there is nothing. */
    private static long committed(Stage stage) {
        try {
            return stage.committed(stage.group()).getOrDefault(stage.partition(1), -1L);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private static String groups(Stage stage, String... arguments) throws Exception {
        return KafkaTool.STREAMS_GROUPS.ok(stage, arguments);
    }

    private static void describes(Stage stage) throws Exception {
        String group = stage.group();
        KafkaTool.STREAMS_GROUPS.awaitListed(stage, group);
        KafkaTool.GROUPS.awaitListed(stage, group + " +Streams.*");
        assertThat(groups(stage, "--describe", "--group", group, "--state"))
                .containsPattern("Stable +1");
        assertThat(groups(stage, "--describe", "--group", group, "--members"))
                .containsPattern(group + " .*StreamThread-1");
        assertThat(groups(stage, "--describe", "--group", group, "--offsets"))
                .containsPattern(stage.topic() + " +1 +0");
    }

    private static void resets(Stage stage) throws Exception {
        String group = stage.group();
        String[] toStart = {
            "--reset-offsets", "--group", group, "--all-input-topics", "--to-earliest"
        };
        groups(stage, ToolGroupRows.and(toStart, "--dry-run"));
        assertThat(committed(stage)).isEqualTo(WordCounts.LINES);
        groups(stage, ToolGroupRows.and(toStart, "--execute"));
        assertThat(committed(stage)).isZero();
        groups(stage, "--delete-offsets", "--group", group, "--input-topic", stage.topic());
        assertThat(committed(stage)).isNegative();
        groups(stage, "--delete", "--group", group);
        assertThat(groups(stage, "--list").lines()).doesNotContain(group);
    }
}
