package io.mlog.systemtests.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;

/** What Kafka's command line tools do with share groups. */
final class ToolShareRows {
    private static final int COUNT = 50;

    private ToolShareRows() {}

    static List<Row> rows() {
        return List.of(
                row(
                        "kafka-share-groups --list, --describe, --members, --state, --offsets",
                        ToolShareRows::describes),
                row(
                        "kafka-share-groups --reset-offsets, --delete-offsets, --delete",
                        ToolShareRows::resets),
                row("kafka-console-share-consumer, --release, --reject", ToolShareRows::console));
    }

    private static Row row(String what, Check check) {
        return Row.works(Client.TOOLS, what, check).onWholeCluster();
    }

    private static String groups(Stage stage, String... arguments) throws Exception {
        return KafkaTool.SHARE_GROUPS.ok(
                stage, ToolGroupRows.and(ToolGroupRows.and(arguments, "--group"), stage.group()));
    }

    /** Creates the group at offset 0, so that its first member need not wait for an assignment. */
    private static List<String> prepare(Stage stage) throws Exception {
        stage.createTopic(1);
        List<String> texts = stage.fill(1, COUNT);
        stage.admin()
                .alterShareGroupOffsets(stage.group(), Map.of(stage.partition(0), 0L))
                .all()
                .get();
        return texts;
    }

    private static void describes(Stage stage) throws Exception {
        String group = stage.group();
        prepare(stage);
        try (var member =
                new ShareMember(
                        stage.addresses(), group, stage.topic(), Map.of("client.id", "shown"))) {
            member.process(COUNT, _ -> AcknowledgeType.ACCEPT);

            KafkaTool.SHARE_GROUPS.awaitListed(stage, group);
            KafkaTool.GROUPS.awaitListed(stage, group + " +Share +share *");
            assertThat(groups(stage, "--describe", "--members"))
                    .containsPattern("shown +1 +" + stage.topic() + ":0");
            assertThat(groups(stage, "--describe", "--state")).containsPattern("Stable +1");
        }
        stage.fill(1, 7);
        assertThat(groups(stage, "--describe", "--offsets"))
                .containsPattern(stage.topic() + " +0 +\\d+ +7\\s");
    }

    private static void resets(Stage stage) throws Exception {
        prepare(stage);
        ShareGroup group = ShareGroup.of(stage);

        groups(stage, "--reset-offsets", "--topic", stage.topic(), "--to-latest", "--dry-run");
        assertThat(group.lag()).isEqualTo(COUNT);
        groups(stage, "--reset-offsets", "--topic", stage.topic(), "--to-latest", "--execute");
        assertThat(groups(stage, "--describe"))
                .containsPattern(stage.topic() + " +0 +" + COUNT + " +0\\s");
        groups(stage, "--reset-offsets", "--all-topics", "--to-earliest", "--execute");
        assertThat(group.lag()).isEqualTo(COUNT);

        groups(stage, "--delete-offsets", "--topic", stage.topic());
        assertThat(group.offsets()).isEmpty();
        groups(stage, "--delete");
        assertThat(KafkaTool.SHARE_GROUPS.ok(stage, "--list").lines())
                .doesNotContain(stage.group());
    }

    private static void console(Stage stage) throws Exception {
        List<String> texts = prepare(stage);
        ShareGroup group = ShareGroup.of(stage);

        assertThat(consume(stage, 1, "--release")).containsExactly(texts.getFirst());
        assertThat(consume(stage, 1, "--reject")).containsExactly(texts.getFirst());
        group.awaitLag(COUNT - 1);
        assertThat(consume(stage, COUNT - 1))
                .containsExactlyInAnyOrderElementsOf(texts.subList(1, COUNT));
        group.awaitLag(0);
    }

    private static List<String> consume(Stage stage, int count, String... flags) throws Exception {
        String[] arguments = {
            "--topic",
            stage.topic(),
            "--group",
            stage.group(),
            "--max-messages",
            String.valueOf(count)
        };
        for (String flag : flags) {
            arguments = ToolGroupRows.and(arguments, flag);
        }
        return KafkaTool.CONSOLE_SHARE_CONSUMER.ok(stage, arguments).lines().toList();
    }
}
