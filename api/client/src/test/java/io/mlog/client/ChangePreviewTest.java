package io.mlog.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.protocol.PreviewChanges.Effect;
import io.mlog.protocol.PreviewChanges.Response;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ChangePreviewTest {
    @Test
    void theCountsOfAllLeadersAreAddedUp() {
        assertThat(lines(effect("a", "topic", 1, 10), effect("a", "topic", 2, 20)))
                .containsExactly(
                        "topic a: reason: about 30 records (3.0 KB on disk, 30 MB in the remote store). Undo.");
    }

    @Test
    void partitionsThatNoLeaderHasCountedAreUnknownAndNotZero() {
        assertThat(lines(effect("a", "topic", 1, 0)).getFirst())
                .contains("in 1 partition, and an unknown number in 2 partitions");
        assertThat(lines(effect("a", "topic", 0, 0)).getFirst())
                .contains("an unknown number of records")
                .doesNotContain("no records");
    }

    @Test
    void movingKeysAreReportedUnlessTheTopicIsKnownToBeEmpty() {
        assertThat(lines(effect("a", "keys", 3, 0))).isEmpty();
        assertThat(lines(effect("a", "keys", 2, 0))).hasSize(1);
        assertThat(lines(effect("a", "keys", 3, 1))).hasSize(1);
    }

    @Test
    void aLongListKeepsTheFinalEffectAndAddsUpTheRest() {
        Effect lasting =
                new Effect("z", "tiering", "r", 1, 1, 1, 1, 0, OptionalLong.empty(), "No.");
        List<String> lines =
                lines(
                        Stream.concat(
                                        IntStream.range(0, 30)
                                                .mapToObj(i -> effect("t" + i, "topic", 3, 5)),
                                        Stream.of(lasting))
                                .toArray(Effect[]::new));

        assertThat(lines).hasSize(21);
        assertThat(lines.getFirst()).startsWith("topic z:");
        assertThat(lines.getLast()).startsWith("11 more changes of topics: about 55 records");
    }

    @Test
    void withoutAnyResponseThePreviewIsNotAvailable() {
        assertThat(new ChangePreview(List.of()).isAvailable()).isFalse();
    }

    /** Each effect comes from another broker. */
    private static List<String> lines(Effect... effects) {
        return new ChangePreview(
                        Stream.of(effects)
                                .map(each -> new Response(List.of(each), List.of(), false))
                                .toList())
                .lines();
    }

    private static Effect effect(String topic, String kind, int counted, long records) {
        return new Effect(
                topic,
                kind,
                "reason",
                3,
                counted,
                records,
                records * 100,
                records * 1_000_000,
                OptionalLong.of(1),
                "Undo.");
    }
}
