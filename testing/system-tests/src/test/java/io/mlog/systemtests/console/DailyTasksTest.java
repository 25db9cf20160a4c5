package io.mlog.systemtests.console;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.console.registry.Registry;
import io.mlog.console.registry.Schema;
import io.mlog.model.ByteSize;
import io.mlog.model.Elapsed;
import io.mlog.model.KeyHash;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.NewRecord;
import io.mlog.services.text.Unit;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Finding out the state of a cluster, and working with schemas, in the console of one broker. */
@Timeout(300)
final class DailyTasksTest {
    private static final String MARKUP = "<img src=x onerror=ran=1>";
    private static final TopicPartition JOBS = new TopicPartition("jobs", 0);

    private static Browser browser;
    private static TestBroker broker;
    private static AdminClient admin;
    private static Registry registry;

    /** Eleven groups are eight hours behind, and the last by name is nine hours behind. */
    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        browser = new Browser();
        broker = TestBroker.in(directory);
        broker.start();
        admin = AdminClient.connect(broker.address());
        registry = new Registry(admin.schemas());
        admin.createTopic(JOBS.topic(), 1, 1, Map.of());
        long nowMs = System.currentTimeMillis();
        for (int hours : List.of(9, 8, 8, 8, 8)) {
            long timestampMs = nowMs - Duration.ofHours(hours).toMillis();
            admin.produce(
                    JOBS,
                    new NewRecord(
                            null, Bytes.utf8("job"), List.of(), OptionalLong.of(timestampMs)));
        }
        admin.commitOffset("z" + MARKUP, JOBS, 0);
        for (int i = 0; i < 11; i++) {
            admin.commitOffset("workers-" + i, JOBS, 1);
        }
    }

    @AfterAll
    static void stop() throws Exception {
        try (Browser _ = browser;
                TestBroker _ = broker;
                AdminClient _ = admin) {
            // Closes those that have started.
        }
    }

    @Test
    void pagesShowTheClusterIdUntilTheClusterHasAName() throws Exception {
        visit("/brokers?name=node-1&like=cluster-name")
                .see(admin.describeCluster().clusterId())
                .see("ID 1 · controller")
                .press("Change cluster-name")
                .fill("Value (leave empty for the default)", MARKUP)
                .press("Change")
                .see("1 to 64 letters")
                .play("noMarkupRan")
                .fill("Value (leave empty for the default)", "staging")
                .press("Change")
                .play("closed");

        browser.follow("Runbook")
                .play("seeMatch", "^staging$")
                .play("titled", "Runbook · staging · mlog");
        assertThat(admin.describeCluster().displayName()).isEqualTo("staging");
        assertThat(broker.http("/status").body()).contains("<b>staging</b>");
    }

    @Test
    void allFindingsAreGroupedByCauseWithCommandsToCopy() throws Exception {
        visit("/")
                .see("12 issues found")
                .see("NO_READER · 12 warnings")
                .press("Show all 12")
                .play(
                        "copies",
                        "Copy command",
                        "mlog why group 'z%s' --addrs %s".formatted(MARKUP, broker.address()))
                .play("noMarkupRan")
                .accessible();
        for (int i = 0; i < 11; i++) {
            browser.see("workers-" + i + " is 8 h behind");
        }
    }

    @Test
    void groupsAreRankedByTheirTimeLagAndShowTheirState() throws Exception {
        visit("/").play("firstRows", "Groups with the highest time lag", "z" + MARKUP, "workers-0");
        browser.follow("Consumer groups")
                .press("State")
                .play("seeRow", "^workers-0 [Ee]mpty 4 8 h")
                .play("noMarkupRan");
    }

    @Test
    void theOverviewAndTheBrokersShowTheSamePartitionCount() throws Exception {
        int all = admin.describeCluster().nodes().getFirst().leads();

        visit("/").see("(" + all + " including internal topics)");
        browser.follow("Brokers").see(all + " partitions, including internal topics");
    }

    @Test
    void theHistogramHasALinearScale() throws Exception {
        visit("/topics/jobs")
                .play("seeMatch", "^Peak: 4 records per .*(second|minute)")
                .play("barHeights", "0.25", "1");
    }

    @Test
    void topicsShowTheRetentionThatApplies() throws Exception {
        admin.createTopic(
                "kept-a", 1, 1, Map.of("cleanup.policy", "compact", "retention.ms", "1000"));
        admin.createTopic(
                "kept-b",
                1,
                1,
                Map.of("retention.ms", "172800000", "retention.bytes", "1073741824"));

        visit("/topics?like=kept")
                .play("seeRow", "^kept-a healthy .* unlimited compact$")
                .play("seeRow", "^kept-b healthy .* 2 days or 1 GiB per partition delete$")
                .press("Retention")
                .play("firstRows", "Topics", "kept-b", "kept-a")
                .accessible();
    }

    @Test
    void configsBeginWithRetentionOnATopicWithoutTiering() throws Exception {
        visit("/topics/jobs/settings")
                .play("firstHeadings", "Retention and compaction", "Replication and durability");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    AVRO | {"type":"record","name":"N","fields":[{"name":"city","type":"string"},{"name":"next","type":["null","N"]}]}
                    PROTOBUF | syntax = "proto3"; message N { string city = 1; N next = 2; }
                    JSON | {"properties":{"city":{"type":"string"},"<b>":{"const":"<img src=x onerror=ran=1>"}}}
                    """)
    void theSampleOfTheTopicsSchemaIsProducedEncoded(String type, String schema) throws Exception {
        registry.register(type + "-value", new Schema(type, List.of(), schema), false);
        admin.createTopic(type, 1, 1, Map.of("schema.validation", "full"));

        visit("/topics/" + type)
                .press("Produce record…")
                .see(type + "-value, version 1")
                .press("Insert sample value")
                .see("Replace with sample value")
                .play("noMarkupRan")
                .press("Produce")
                .play("closed")
                .see("\"city\": \"string\"")
                .see("Show raw bytes");
    }

    @Test
    void aKeyIsEncodedBeforeItSelectsThePartition() throws Exception {
        int id = registry.register("keyed-key", new Schema("AVRO", List.of(), "\"int\""), false);
        admin.createTopic("keyed", 16, 1, Map.of());
        byte[] key = {0, 0, 0, 0, (byte) id, 14};

        visit("/topics/keyed")
                .press("Produce record…")
                .see("--key-schema latest")
                .fill("Key", "seven")
                .press("Produce")
                .see("the key must be JSON")
                .fill("Key", "7")
                .press("Produce")
                .play("closed");

        assertThat(
                        admin.fetch(new TopicPartition("keyed", KeyHash.partition(key, 16)), 0)
                                .orElseThrow()
                                .key())
                .isEqualTo(Bytes.of(key));
    }

    @Test
    void aSchemaIsRegisteredOnlyAfterItHasPassedTheCheck(@TempDir Path directory) throws Exception {
        String subject = "a/b&" + MARKUP;
        registry.register("id", new Schema("JSON", List.of(), "{\"type\":\"integer\"}"), false);
        Path file =
                Files.writeString(
                        directory.resolve("order.JSON"), "{\"$ref\":\"id.json\"}\r\n", UTF_16);

        visit("/console/schemas")
                .press("Register schema…")
                .fill("Subject", subject)
                .play("upload", "Load from a file", file.toString())
                .see("schema.json")
                .fill("References", "id.json")
                .press("Check compatibility")
                .see("is not NAME=SUBJECT:VERSION")
                .fill("References", "id.json=id:1")
                .press("Check compatibility")
                .see("creates a new subject");
        assertThat(registry.latest(subject)).isEmpty();
        browser.press("Register")
                .press("Register new version…")
                .press("Check compatibility")
                .see("already registered as version 1");

        browser.fill("Schema", "{\"type\":\"number\"}")
                .press("Check compatibility")
                .see("is compatible (BACKWARD)");
        browser.fill("Schema", "{\"const\":\"" + MARKUP + "\"}")
                .press("Check compatibility")
                .see("is not compatible (BACKWARD)")
                .play("noMarkupRan")
                .accessible();
        browser.fill("Schema", "{\"type\":\"number\"}")
                .press("Check compatibility")
                .press("Register")
                .see("Changes from version 1 to version 2");
        assertThat(registry.versions(subject)).containsExactly(1, 2);
    }

    private static Browser visit(String path) throws Exception {
        return browser.visit("http://" + broker.address() + path);
    }

    @Test
    void theCompatibilityOfASubjectCanBeChangedAndAVersionDeleted() throws Exception {
        String subject = "edited" + MARKUP;
        for (String type : List.of("\"int\"", "\"long\"")) {
            registry.register(subject, new Schema("AVRO", List.of(), type), false);
        }

        visit("/console/schemas?like=edited")
                .follow(subject)
                .press("Change compatibility…")
                .play("choose", "Compatibility", "FULL")
                .see("mlog schema compatibility")
                .accessible()
                .press("Change")
                .see("compatibility FULL")
                .press("Delete version…")
                .see("Delete version 2 of")
                .press("Delete")
                .see("1 version ·")
                .play("noMarkupRan")
                .accessible();

        assertThat(registry.level(Optional.of(subject)).name()).isEqualTo("FULL");
        assertThat(registry.versions(subject)).containsExactly(1);
        browser.press("Change compatibility…")
                .play("choose", "Compatibility", "")
                .press("Change")
                .see("compatibility BACKWARD (global)");
        browser.press("Delete version…").press("Delete").play("closed").miss(subject);
        assertThat(registry.subjects()).doesNotContain(subject);
    }

    @Test
    void aBrowserInUtcGetsNoButtonToUseUtc() throws Exception {
        visit("/topics").see("Use UTC").play("liveInUtc").see("Times are in UTC").miss("Use UTC");
    }

    @Test
    void theConsoleFormatsValuesAsTheCommandsDo() throws Exception {
        visit("/topics");
        for (long value :
                List.of(
                        0L,
                        400L,
                        999L,
                        1000L,
                        9960L,
                        59_999L,
                        999_600L,
                        1_048_576L,
                        3_600_000L,
                        604_800_000L,
                        5_000_000_000L)) {
            browser.play("formats", "bytes", "[" + value + "]", ByteSize.of(value))
                    .play("formats", "duration", "[" + value + "]", Elapsed.of(value));
            for (String name :
                    List.of(
                            "retention.ms",
                            "segment.bytes",
                            "offsets-retention-minutes",
                            "flush.messages")) {
                browser.play(
                        "formats",
                        "exact",
                        "[\"%s\", \"%d\"]".formatted(name, value),
                        Unit.exact(name, Long.toString(value)));
            }
        }
    }
}
