package io.mlog.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.client.AdminClient;
import io.mlog.client.ChangePreview;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.AlterConfigs;
import io.mlog.protocol.AlterTopic;
import io.mlog.protocol.NewRecord;
import io.mlog.protocol.PreviewChanges.Request;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The guards before a deletion: its preview, the protection of a topic, and a file's cluster. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PreviewAndProtectionTest {
    private static final Map<String, String> PROTECTED = Map.of("deletion.protection", "true");

    private Path directory;
    private TestBroker broker;
    private AdminClient admin;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        broker = TestBroker.in(directory.resolve("data")).flag("--cluster-name", "production");
        broker.start();
        admin = AdminClient.connect(broker.address());
    }

    @AfterAll
    void stop() {
        admin.close();
        broker.close();
    }

    @Test
    void aScriptIsWarnedOnStderrAndContinues() throws Exception {
        create("warned", Map.of());

        Ran altered = mlog("topic alter warned -c retention.ms=0").ok();
        assertThat(altered.err())
                .contains("warning: topic warned:", "(0 milliseconds)", "about 3 records")
                .contains("can be undone for 24 hours");
        assertThat(altered.out()).startsWith("altered").doesNotContain("warning");
    }

    @Test
    void thePreviewSaysWhichChangesAreFinal() {
        create("final", Map.of());

        assertThat(lines(Request.ofDeletion("final", false)))
                .contains("about 3 records", "can be undone");
        assertThat(lines(Request.ofDeletion("final", true))).contains("cannot be undone");
        assertThat(lines(alter("final", "cleanup.policy", "compact")))
                .contains("up to 3 records", "cannot be undone");
        assertThat(
                        lines(
                                Request.ofSettings(
                                        Optional.empty(),
                                        Map.of("undelete-window-ms", Optional.of("0")))))
                .contains("discards the deleted data");
        assertThat(
                        lines(
                                new Request(
                                        List.of("final"),
                                        false,
                                        List.of(),
                                        List.of(),
                                        Map.of("undelete-window-ms", Optional.of("0")),
                                        Optional.empty())))
                .contains("cannot be undone, because undelete-window-ms is 0");
    }

    @Test
    void aLowerDefaultNamesOnlyTheTopicsThatInheritIt() {
        create("inherits", Map.of());
        create("own", Map.of("retention.ms", "-1"));

        ChangePreview preview =
                admin.previewChanges(
                        Request.ofSettings(
                                Optional.empty(),
                                Map.of("log.retention.ms", Optional.of("30000"))));
        assertThat(String.join("\n", preview.lines()))
                .contains("topic inherits: retention.ms falls from unlimited to 30000 (30 seconds)")
                .doesNotContain("topic own:");
    }

    @Test
    void growingACompactedTopicWarnsOnlyIfItHasRecordsAndNeedsNoYes() throws Exception {
        admin.createTopic("empty", 1, 1, Map.of("cleanup.policy", "compact"));
        create("keyed", Map.of("cleanup.policy", "compact"));

        assertThat(apply("topics: {keyed: {partitions: 7}, empty: {partitions: 7}}").ok().err())
                .contains("topic keyed: with 7 instead of 1 partition, keys move")
                .doesNotContain("topic empty");
    }

    @Test
    void aProtectedTopicLosesNoRecordsOverEitherProtocol() throws Exception {
        create("safe.a", Map.of("deletion.protection", "true", "retention.ms", "-1"));

        for (Runnable deletion :
                List.<Runnable>of(
                        () -> admin.deleteTopic("safe.a"),
                        () -> admin.deleteRecords(new TopicPartition("safe.a", 0), 1),
                        () -> admin.alterTopic("safe.a", Map.of("retention.ms", Optional.of("7"))),
                        () -> admin.previewChanges(Request.ofDeletion("safe.a", false)))) {
            assertThatThrownBy(deletion::run).hasMessageContaining("deletion.protection=false");
        }
        try (Admin kafka = Admin.create(Map.of("bootstrap.servers", broker.address()))) {
            var partition = new org.apache.kafka.common.TopicPartition("safe.a", 0);
            assertThatThrownBy(() -> kafka.deleteTopics(List.of("safe.a")).all().get())
                    .hasCauseInstanceOf(PolicyViolationException.class);
            assertThatThrownBy(() ->
                            kafka.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(1)))
                                    .all()
                                    .get())
                    .hasCauseInstanceOf(PolicyViolationException.class);
        }
        assertThat(apply("topics: {safe.b: {}}\nprefixes: [safe.]", "--prune", "--yes").err())
                .contains("deletion.protection=true", "nothing was changed");
        assertThatThrownBy(
                        () -> admin.createTopic("typo", 1, 1, Map.of("deletion.protection", "yes")))
                .hasMessageContaining("true or false");

        admin.alterTopic("safe.a", Map.of("deletion.protection", Optional.empty()));
        assertThat(admin.deleteRecords(new TopicPartition("safe.a", 0), 1)).isOne();
    }

    @Test
    void noLowerDefaultReachesAProtectedTopic() throws Exception {
        try (TestBroker own = TestBroker.in(directory.resolve("restarted"))) {
            own.start("--retention-ms=604800000");
            try (AdminClient client = AdminClient.connect(own.address())) {
                client.createTopic("t", 1, 1, PROTECTED);
                var lower =
                        new AlterConfigs.Request(
                                Optional.empty(),
                                Optional.empty(),
                                Map.of("retention-ms", Optional.of("7")));
                assertThatThrownBy(() -> client.alterConfigs(lower))
                        .isInstanceOf(MlogException.class)
                        .hasMessageContaining("deletion.protection");
            }
            own.stop();
            own.start("--retention-ms=7");
            try (AdminClient client = AdminClient.connect(own.address())) {
                assertThat(client.describeTopic("t").configs())
                        .filteredOn(config -> config.name().equals("retention.ms"))
                        .singleElement()
                        .matches(config -> config.value().equals(Optional.of("604800000")));
            }
        }
    }

    @Test
    void onlyTheClusterThatAFileNamesAppliesIt() throws Exception {
        Ran other = apply("cluster: Production\r\ntopics: {named: {}}\r\n");
        assertThat(other.exit()).isOne();
        assertThat(other.err())
                .contains(
                        ":1: the file is for cluster 'Production'",
                        "letter case",
                        "nothing was changed");

        assertThat(apply("cluster: \"production\"\r\ntopics: {named: {}}\r\n").ok().out())
                .endsWith("applied 1 change\n");
        String exported = mlog("export --prefix named --with-cluster").ok().out();
        assertThat(exported.lines().findFirst().orElseThrow())
                .startsWith("cluster: ")
                .contains(admin.describeCluster().clusterId());
        assertThat(apply(exported).ok().out()).isEqualTo("no changes\n");
    }

    private void create(String topic, Map<String, String> configs) {
        admin.createTopic(topic, 1, 1, configs);
        for (int i = 0; i < 3; i++) {
            admin.produce(new TopicPartition(topic, 0), NewRecord.of("key", "value"));
        }
    }

    private String lines(Request request) {
        return String.join("\n", admin.previewChanges(request).lines());
    }

    private static Request alter(String topic, String name, String value) {
        return Request.of(
                new AlterTopic.Request(
                        topic, OptionalInt.empty(), Map.of(name, Optional.of(value))));
    }

    private Ran apply(String text, String... options) throws Exception {
        Path file = Files.writeString(Files.createTempFile(directory, "", ".yaml"), text);
        return Commands.run(
                Duration.ofMinutes(2),
                Launch.bin("mlog", "apply", "-f", file.toString(), "-b", broker.address())
                        .with(options));
    }

    private Ran mlog(String words) throws Exception {
        return Commands.run(
                Duration.ofMinutes(2),
                Launch.bin("mlog", words.split(" ")).with("-b", broker.address()));
    }
}
