package io.mlog.inspection;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.kept.KeptHoldings;
import io.mlog.core.metadata.image.KeptImage;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.RetentionPolicy;
import io.mlog.fixtures.FakeCaller;
import io.mlog.model.TopicId;
import io.mlog.protocol.Diagnosis;
import io.mlog.protocol.Finding;
import io.mlog.protocol.ListFindings;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.security.Caller;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class KeptFindingsTest {
    private static final long SINCE_MS = 1000;

    private final Map<TopicId, KeptTopic> entries = new HashMap<>();
    private final Set<TopicId> withFiles = new HashSet<>();
    private Caller caller = Caller.UNRESTRICTED;
    private Optional<KeptHoldings> files =
            Optional.of(new KeptHoldings(1, 0, List.of(), List.of(), 1, 0, 0));

    @Test
    void aDeletedTopicIsANoteWithItsCommandAndItsExpiry() {
        TopicId id = delete("orders");

        assertThat(findings())
                .containsExactly(
                        new Finding(
                                Finding.NOTE,
                                "DATA_KEPT",
                                "topic",
                                "orders",
                                0,
                                "A topic named orders was deleted, and is kept until 1970-01-02T00:00:01Z. To bring it back, run mlog topic undelete orders --id=%s."
                                        .formatted(id)));
    }

    @Test
    void aDeletedTopicCountsAsKeptOnlyIfTheBrokersHaveItsFiles() {
        delete("orders");

        files = Optional.of(new KeptHoldings(0, 0, List.of("node-1"), List.of(), 1, 1, 0));
        assertThat(about("orders").orElseThrow())
                .contains("node-1", "No record can be brought back")
                .doesNotContain("kept until", "undelete");

        files = Optional.of(new KeptHoldings(0, 0, List.of(), List.of("node-2"), 1, 0, 1));
        assertThat(about("orders").orElseThrow())
                .contains("unknown, because node-2", "mlog topic undelete")
                .doesNotContain("kept until");

        files = Optional.empty();
        assertThat(about("orders").orElseThrow()).contains("unknown").doesNotContain("kept until");
    }

    @Test
    void manyEntriesGiveThreeFindingsAboutTheNewest() {
        for (int i = 0; i < 100; i++) {
            delete("deleted-" + i);
            withFiles.add(shorten("shortened-" + i));
        }

        assertThat(findings())
                .map(Finding::sentence)
                .satisfiesExactly(
                        first -> assertThat(first).contains("deleted-99", "98 more deleted topics"),
                        second -> assertThat(second).contains("deleted-98"),
                        third -> assertThat(third).contains("shortened-99", "99 more shortened"));
    }

    @Test
    void aNameThatWasDeletedTwiceGetsTheCommandForItsLastDeletion() {
        delete("orders");
        TopicId last = delete("orders");

        assertThat(findings()).singleElement().asString().contains("--id=" + last, "1 more");
        assertThat(about("orders").orElseThrow()).contains("--id=" + last, "1 older deletion");
    }

    @Test
    void aShortenedRetentionConcernsTheClusterOnlyOnceItHasRemovedRecords() {
        TopicId id = shorten("orders");
        assertThat(findings()).isEmpty();
        assertThat(about("orders").orElseThrow()).contains("correct the retention", "--id=" + id);

        withFiles.add(id);
        assertThat(findings()).singleElement().asString().contains("orders --id=" + id);
    }

    @Test
    void recordsThatOnlyTheRemoteStoreKeepsCount() {
        RemoteLog none = RemoteLog.NONE;
        RemoteLog log = new RemoteLog(0, 10, 0, 500, 1, 1, none.version(), none.oldest());
        entries.compute(shorten("orders"), (_, entry) -> entry.withRemote(Map.of(0, log)));

        assertThat(findings()).hasSize(1);
    }

    @Test
    void topicsThatTheCallerMayNotDescribeAreNeitherNamedNorCounted() {
        delete("orders");
        delete("salaries");
        withFiles.add(shorten("salaries"));
        caller = new FakeCaller((_, _, name) -> name.equals("orders"));

        assertThat(findings()).singleElement().asString().doesNotContain("salaries", "more");
        assertThat(about("salaries")).isEmpty();
    }

    @Test
    void aNameThatLooksLikeAFlagIsAttachedToItsOption() {
        delete("-x");

        assertThat(about("-x").orElseThrow()).contains("mlog topic undelete --topic=-x --id=");
    }

    private TopicId delete(String name) {
        return add(name, new KeptTopic.Deletion());
    }

    private TopicId shorten(String name) {
        TopicId source = new TopicId(2, entries.size());
        return add(name, new KeptTopic.Retention(source, RetentionPolicy.UNLIMITED));
    }

    private TopicId add(String name, KeptTopic.Cause cause) {
        int index = entries.size();
        TopicId id = new TopicId(1, index);
        entries.put(
                id, new KeptTopic(id, name, cause, index, SINCE_MS, Map.of(), List.of(), Map.of()));
        return id;
    }

    private List<Finding> findings() {
        var request = new ListFindings.Request(Optional.empty(), OptionalInt.empty(), false);
        FeatureFindings report = new FeatureFindings(caller, request, "cluster", "node-1");
        new KeptFindings(image(), caller, Optional.empty(), 0, _ -> files)
                .report(report, _ -> withFiles);
        for (Diagnosis each : report.all()) {
            assertThat(each.remedies())
                    .singleElement()
                    .satisfies(remedy ->
                            assertThat(each.finding().sentence()).contains("run " + remedy + "."));
        }
        return Diagnosis.findings(report.all());
    }

    private Optional<String> about(String topic) {
        return new KeptFindings(image(), caller, Optional.of(topic), 0, _ -> files)
                .newest()
                .map(FindingReport.Entry::sentence);
    }

    private MetadataImage image() {
        MetadataImage empty = MetadataImage.EMPTY;
        return new MetadataImage(
                1,
                1,
                MetadataLevel.KEPT_TOPICS,
                "cluster",
                Map.of(),
                Map.of(),
                Map.of(),
                1,
                0,
                Map.of(),
                empty.access(),
                empty.balance(),
                empty.remote(),
                empty.schemaIds(),
                empty.loweredMinIsr(),
                Map.of(),
                empty.defaults(),
                empty.links(),
                KeptImage.of(entries, Map.of(), Map.of()));
    }
}
