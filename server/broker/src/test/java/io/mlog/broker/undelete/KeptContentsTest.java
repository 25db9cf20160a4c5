package io.mlog.broker.undelete;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.broker.topics.MetadataFootprint;
import io.mlog.core.kept.KeptExpiry.Contents;
import io.mlog.core.kept.KeptHoldings;
import io.mlog.core.metadata.image.KeptImage;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.model.TopicId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class KeptContentsTest {
    private static final KeptHoldings RECORDS =
            new KeptHoldings(9, 0, List.of(), List.of(), 1, 0, 0);
    private static final KeptHoldings EMPTY = new KeptHoldings(0, 0, List.of(), List.of(), 1, 0, 0);
    private static final KeptHoldings OFFLINE =
            new KeptHoldings(0, 0, List.of(), List.of("n2"), 1, 0, 1);

    private final Map<TopicId, KeptTopic> entries = new HashMap<>();
    private final Map<String, KeptHoldings> files = new HashMap<>();
    private final List<String> surveyed = new ArrayList<>();
    private final KeptContents contents = new KeptContents(this::survey);

    @Test
    void entriesAreSurveyedOnceAndOnlyUntilTheEmptyOnesSuffice() {
        KeptTopic first = add("a", RECORDS);
        KeptTopic second = add("b", EMPTY);
        add("c", EMPTY);

        assertThat(find(3, 0)).isTrue();
        assertThat(surveyed).isEmpty();
        assertThat(find(2, 0)).isTrue();
        assertThat(find(2, 0)).isTrue();

        assertThat(surveyed).containsExactly("a", "b");
        assertThat(contents.of(first)).isEqualTo(Contents.RECORDS);
        assertThat(contents.of(second)).isEqualTo(Contents.EMPTY);
    }

    @Test
    void anEntryOnAnOfflineBrokerIsUnknownUntilALaterSurvey() {
        KeptTopic entry = add("a", OFFLINE);
        assertThat(find(0, 0)).isTrue();
        assertThat(contents.of(entry)).isEqualTo(Contents.UNKNOWN);

        files.clear();
        assertThat(find(0, KeptContents.RETRY_MS)).as("a failed survey").isFalse();

        files.put("a", EMPTY);
        assertThat(find(0, KeptContents.RETRY_MS)).isTrue();
        assertThat(contents.of(entry)).isEqualTo(Contents.EMPTY);
    }

    private CompletableFuture<KeptHoldings> survey(KeptTopic entry) {
        surveyed.add(entry.name());
        return files.containsKey(entry.name())
                ? CompletableFuture.completedFuture(files.get(entry.name()))
                : CompletableFuture.failedFuture(new IllegalStateException("no controller"));
    }

    private boolean find(int roomEntries, long uptimeMs) {
        long bytes = MetadataFootprint.keptBytes(entries.values().iterator().next());
        return contents.findEmpty(
                        KeptImage.of(entries, Map.of(), Map.of()), roomEntries * bytes, uptimeMs)
                .join();
    }

    private KeptTopic add(String name, KeptHoldings holdings) {
        int index = entries.size();
        var partition = new PartitionImage(0, List.of(2), List.of(2), 2, 0, 0);
        var entry =
                new KeptTopic(
                        new TopicId(1, index),
                        name,
                        new KeptTopic.Deletion(),
                        index,
                        1,
                        Map.of(),
                        List.of(partition),
                        Map.of());
        entries.put(entry.id(), entry);
        files.put(name, holdings);
        return entry;
    }
}
