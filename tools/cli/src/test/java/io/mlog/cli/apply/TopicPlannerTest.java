package io.mlog.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.ResourceType;
import io.mlog.protocol.ListResources.Resource;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicPlannerTest {
    private final Problems problems = new Problems();
    private final SortedMap<String, Resource> topics = new TreeMap<>();
    private final Map<String, String> defaults =
            new HashMap<>(Map.of("retention.ms", "1000", "delete.retention.ms", "1000"));
    private final Map<String, String> settings = new HashMap<>();

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    retention.ms=-1 | retention.ms: 7d | falls from unlimited to 604800000
                    retention.ms=5000 | '' | falls from 5000 to 1000
                    flush=os | retention.ms: 999 | falls from 1000 to 999
                    flush=os | retention.bytes: 1GiB | retention.bytes falls
                    flush=os | cleanup.policy: compact | compaction starts
                    cleanup.policy=compact | '' | retention starts
                    cleanup.policy= | cleanup.policy: delete | retention starts
                    cleanup.policy=compact | cleanup.policy: compact, delete.retention.ms: 1 | records sooner
                    remote.storage.enable=true | remote.storage.enable: FALSE | disabling tiering
                    errors.deadletterqueue.group.enable=true | '' | dead letters
                    flush=os | unclean.leader.election.enable: true | unclean election
                    """)
    void aChangeThatDiscardsRecordsIsAnnounced(String before, String after, String warning) {
        topic("a", Map.of(before.split("=", 2)[0], before.split("=", 2)[1]));
        assertThat(prune("topics: {a: {configs: {" + after + "}}}").lines().getLast())
                .startsWith("warning: topic a: ")
                .contains(warning);
    }

    @Test
    void keepingMoreRecordsNeedsNoConfirmation() {
        topic("a", Map.of("retention.ms", "5", "cleanup.policy", "compact,delete"));
        Plan plan = prune("topics: {a: {configs: {retention.ms: -1, cleanup.policy: delete}}}");
        assertThat(plan.size()).isEqualTo(1);
        assertThat(plan.needsConfirmation()).isFalse();
    }

    @Test
    void aLowerDefaultFollowsTheTopicsAndNamesThoseThatInheritIt() {
        topic("a", Map.of());
        topic("b", Map.of());
        assertThat(
                        prune(
                                        "settings: {retention-ms: 10}\ntopics: {a: {configs: {retention.ms: 1s}}, b: {}}")
                                .lines())
                .containsSubsequence("~ topic a", "~ settings")
                .last()
                .asString()
                .endsWith("(1 topic: b)");
    }

    @Test
    void aHigherDefaultPrecedesTheTopicsThatReturnToIt() {
        topic("a", Map.of("retention.ms", "5000"));
        assertThat(prune("settings: {retention-ms: 5s}\ntopics: {a: {}}").lines())
                .containsExactly(
                        "~ settings",
                        "    + retention-ms: 5s",
                        "~ topic a",
                        "    - retention.ms: 5s");
    }

    @Test
    void removingASettingIsComparedWithTheStartupValue() {
        topic("a", Map.of());
        settings.putAll(Map.of("retention-ms", "1000", "max-metadata-version", "10"));
        Plan plan = prune("settings: {}");
        assertThat(plan.size()).isEqualTo(1);
        assertThat(plan.lines().getLast()).contains("falls from 1000 to 50");
    }

    @Test
    void configsThatTheBrokerAddsToNewTopicsAreNotPruned() {
        defaults.put("cleanup.policy", "compact");
        topic("a", Map.of("cleanup.policy", "compact", "remote.storage.enable", "true"));
        assertThat(prune("topics: {a: {}}").lines()).isEmpty();
    }

    @Test
    void internalAndLinkedTopicsAreNeverPruned() {
        topics.put(
                "registry",
                new Resource("registry", Map.of(), 1, 1, false, false, true, false, false));
        topics.put(
                "linked", new Resource("linked", Map.of(), 1, 1, false, false, false, true, false));
        Stream.of("__other", "_schemas", "a").forEach(name -> topic(name, Map.of()));
        assertThat(prune("topics: {}").lines())
                .containsExactly("- topic a", "warning: topic a: all its records are deleted");
    }

    @Test
    void aSettingThatCanRejectDeadLettersNeedsConfirmationUnlessTheClusterIsEmpty() {
        String text = "settings: {dead-letter-topic-prefix: dead.}";
        assertThat(prune(text).needsConfirmation()).isFalse();
        topic("a", Map.of());
        assertThat(prune(text).needsConfirmation()).isTrue();
    }

    private void topic(String name, Map<String, String> configs) {
        topics.put(name, new Resource(name, configs, 1, 1, false, false, false, false, false));
    }

    private Plan prune(String text) {
        ManifestReader reader = new ManifestReader(problems, Integer.MAX_VALUE);
        reader.read(Path.of("f"), "f", text + "\nprefixes: ['']");
        Manifest file = reader.manifest();
        Resource cluster =
                new Resource(
                        ResourceType.CLUSTER_NAME,
                        settings,
                        0,
                        0,
                        false,
                        false,
                        false,
                        false,
                        false);
        Plan plan = new Plan(problems, true);
        new TopicPlanner(
                        file,
                        plan,
                        new Resources(topics, defaults, false),
                        new Resources(
                                new TreeMap<>(Map.of(cluster.name(), cluster)),
                                Map.of("retention-ms", "50"),
                                false),
                        new Resources(new TreeMap<>(), Map.of(), false))
                .plan();
        assertThat(problems.lines()).isEmpty();
        return plan;
    }
}
