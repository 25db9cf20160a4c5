package io.mlog.cli.topic;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.broker.BrokerServer;
import io.mlog.cli.InProcess;
import io.mlog.client.AdminClient;
import io.mlog.config.BrokerConfig;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.ListDeletedTopics;
import io.mlog.protocol.NewRecord;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands about deleted topics, against a running broker. */
@Timeout(120)
@Tag("long")
final class UndeleteCommandsTest {
    @TempDir static Path dir;
    private static BrokerServer broker;
    private static AdminClient admin;

    private record Printed(String out, String err) {}

    @BeforeAll
    @Timeout(120)
    static void start() throws IOException {
        // The directories of another cluster become data that the broker sets aside.
        connect("other");
        create("found", "first");
        create("stray", "first");
        stop();
        connect("data");
        stop();
        for (String partition : List.of("found-0", "stray-0")) {
            Files.move(dir.resolve("other/" + partition), dir.resolve("data/" + partition));
        }
        connect("data");
    }

    private static void connect(String directory) throws IOException {
        broker =
                BrokerServer.start(
                        BrokerConfig.ofFlags(
                                "--data-dir=" + dir.resolve(directory),
                                "--bind-addr=127.0.0.1:0",
                                "--raft-addr=127.0.0.1:0",
                                "--rpc-port=0"));
        admin = AdminClient.connect(broker.clientAddress().toString());
    }

    @AfterAll
    static void stop() {
        admin.close();
        broker.close();
    }

    @Test
    void aDeletedTopicIsListedAndComesBackWithItsRecords() {
        TopicId id = create("orders", "first");

        Printed deleted = run(0, "topic delete orders");
        assertThat(deleted.out()).isEqualTo("deleted orders\n");
        assertThat(deleted.err()).endsWith("run: mlog topic undelete orders\n");
        assertThat(run(0, "topic deleted orders").out())
                .containsPattern("orders +\\Q" + id + "\\E +deletion +1 +[1-9]\\S* K?B +0 B +20");
        assertThat(run(0, "topic deleted orders --output json").out())
                .startsWith("{\"topic\":\"orders\",\"topicId\":\"" + id + "\",\"state\":\"kept\"");

        assertThat(run(0, "topic undelete orders --dry-run").out())
                .isEqualTo("would undelete orders with 1 partition\n");
        assertThat(ids("orders")).containsExactly(id);
        assertThat(run(0, "topic undelete orders"))
                .isEqualTo(new Printed("undeleted orders\n", ""));
        assertThat(firstValue("orders")).isEqualTo("first");
        assertThat(run(0, "topic undelete orders").out()).isEqualTo("already undeleted orders\n");
        assertThat(run(0, "topic deleted orders").out()).isEqualTo("nothing can be undeleted\n");
    }

    @Test
    void oneOfSeveralEntriesMustBeSelectedAndGetsAFreeName() {
        TopicId old = create("twice", "old");
        admin.deleteTopic("twice");
        TopicId newer = create("twice", "newer");
        assertThat(run(0, "topic delete twice").err()).contains("undelete twice --id " + newer);

        assertThat(run(1, "topic undelete twice").err())
                .contains(old.toString(), newer.toString(), "--id");
        run(0, "topic undelete twice --id " + newer);
        assertThat(run(1, "topic undelete twice --as twice").err()).contains("already exists");
        assertThat(run(0, "topic undelete twice").out())
                .isEqualTo("undeleted twice as twice-undeleted\n");

        assertThat(firstValue("twice")).isEqualTo("newer");
        assertThat(firstValue("twice-undeleted")).isEqualTo("old");
    }

    @Test
    void aWarningComesFirstAndNeedsAConfirmation() {
        create("short", "first");
        admin.alterTopic("short", Map.of("retention.ms", Optional.of("3600000")));

        Printed declined = run(1, "topic undelete short");

        assertThat(declined.out()).isEmpty();
        assertThat(declined.err())
                .containsSubsequence(
                        "Warning: ", "is 1 hour,", "correct the retention first", "add --yes");
        assertThat(ids("short")).hasSize(1);
        assertThat(run(0, "topic undelete short --yes --output json").out())
                .contains("\"newName\":\"short-undeleted\"", "correct the retention first");
    }

    @Test
    void aDecommissioningWarnsThatKeptDataIsNotMoved() {
        create("stays", "first");
        admin.deleteTopic("stays");
        String node = admin.describeCluster().nodes().getFirst().id();

        // The only broker cannot leave, so the command fails after its warning.
        assertThat(run(1, "cluster leave " + node).err())
                .contains("the part on " + node + " is not moved");
    }

    @Test
    void aDiscardNeedsAConfirmationAndIsFinal() {
        TopicId id = create("secret", "first");
        admin.deleteTopic("secret");

        assertThat(run(1, "topic discard secret").err()).contains(id.toString(), "add --yes");
        assertThat(run(0, "topic discard secret --yes --timeout 60").out())
                .isEqualTo("discarded secret (ID " + id + ")\n");

        assertThat(run(1, "topic undelete secret").err()).contains("no data of topic 'secret'");
        assertThat(run(1, "topic discard secret --yes").err()).contains("Nothing was discarded");
    }

    @Test
    void aPermanentDeletionDiscardsTheTopicAndItsRetentionEntryButNoEarlierTopic() {
        TopicId earlier = create("erased", "earlier");
        admin.deleteTopic("erased");
        create("erased", "later");
        admin.alterTopic("erased", Map.of("retention.ms", Optional.of("3600000")));
        assertThat(ids("erased")).hasSize(2);

        Printed printed = run(0, "topic delete erased --permanently");

        assertThat(printed.out()).startsWith("deleted erased\ndiscarded erased").hasLineCount(3);
        assertThat(printed.err()).contains("Other data with this name is still kept");
        assertThat(run(1, "topic delete erased --permanently").err()).contains("add --yes");
        assertThat(ids("erased")).containsExactly(earlier);
    }

    @Test
    void anInterruptedPermanentDeletionCanBeRepeated() {
        create("halfway", "first");
        admin.deleteTopic("halfway");

        assertThat(run(0, "topic delete halfway --permanently --yes").out())
                .startsWith("discarded halfway");

        assertThat(ids("halfway")).isEmpty();
        run(0, "topic delete halfway --permanently --yes --if-exists");
    }

    @Test
    void setAsideDataComesBackAfterAWarning() {
        assertThat(run(0, "topic deleted found").out())
                .contains("unknown-directory", "never expires");
        assertThat(run(1, "topic undelete found").err()).contains("never have been committed");

        assertThat(run(0, "topic undelete found --yes").out()).isEqualTo("undeleted found\n");

        assertThat(firstValue("found")).isEqualTo("first");
    }

    @Test
    void setAsideDataIsDiscardedOnlyOnRequest() {
        create("plain", "first");
        admin.deleteTopic("plain");

        assertThat(run(0, "topic discard --all --yes").err()).contains("add --set-aside");
        run(1, "topic discard stray --yes");
        assertThat(ids("plain")).isEmpty();
        assertThat(ids("stray")).hasSize(1);

        assertThat(run(0, "topic discard stray --set-aside --yes").err()).contains("only copy");
        assertThat(ids("stray")).isEmpty();
    }

    @Test
    void theSchemasComeBackWithTheirTopic() throws IOException {
        Path schema = Files.writeString(dir.resolve("value.avsc"), "\"string\"");
        run(0, "schema register notes-value " + schema);
        admin.deleteTopic("_schemas");

        run(0, "topic undelete _schemas");

        assertThat(run(0, "schema list").out()).contains("notes-value");
    }

    @Test
    void anIdMayLookLikeAnOption() {
        assertThat(run(1, "topic undelete other --id -yLZ6yTnQ9qTqM8c1pTq7g").err())
                .contains("with ID -yLZ6yTnQ9qTqM8c1pTq7g");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "topic undelete | the topic name is missing",
                "topic undelete a --id 7 | is not a valid ID",
                "topic discard | give either a topic name",
                "topic discard a --all | give either a topic name"
            })
    void wrongUsageIsExplained(String words, String message) {
        assertThat(run(2, words).err()).contains(message);
    }

    private static TopicId create(String topic, String value) {
        TopicId id = admin.createTopic(topic, 1, 1, Map.of()).topicId();
        admin.produce(new TopicPartition(topic, 0), NewRecord.of(value));
        return id;
    }

    private static String firstValue(String topic) {
        FetchedRecord first = admin.fetch(new TopicPartition(topic, 0), 0).orElseThrow();
        return new String(Objects.requireNonNull(first.value()).toByteArray(), UTF_8);
    }

    private static List<TopicId> ids(String topic) {
        return admin.deletedTopics().list(Optional.of(topic)).entries().stream()
                .map(ListDeletedTopics.Entry::topicId)
                .toList();
    }

    private static Printed run(int exit, String words) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        String line = words + " --addrs " + broker.clientAddress();
        int found = InProcess.run(out, err, line.split(" "));
        assertThat(found).as("%s: %s%s", words, out, err).isEqualTo(exit);
        return new Printed(out.toString(), err.toString());
    }
}
