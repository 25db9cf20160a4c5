package io.mlog.cli.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.TopicId;
import io.mlog.protocol.ListDeletedTopics;
import io.mlog.protocol.ListDeletedTopics.Discard;
import io.mlog.protocol.ListDeletedTopics.Entry;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class DeletedTextTest {
    private static final TopicId ID = TopicId.parse("x8LZ6yTnQ9qTqM8c1pTq7g");

    @Test
    void sizesWithoutEveryBrokerAreUnknownAndSetAsideDataNeverExpires() {
        ListDeletedTopics.Response listed =
                new ListDeletedTopics.Response(
                        1000,
                        List.of(
                                entry("deletion", 0, OptionalLong.of(86_400_000)),
                                entry("truncation", 2000, OptionalLong.empty())),
                        List.of(new Discard("old", ID, List.of("node-3"), true)),
                        List.of("node-3"),
                        Optional.empty());

        assertThat(DeletedText.listing(listed))
                .isEqualTo(
                        """
                        TOPIC  ID                      CAUSE       PARTITIONS  LOCAL            REMOTE  SINCE                 UNTIL
                        t      x8LZ6yTnQ9qTqM8c1pTq7g  deletion    3           unknown          0 B     1970-01-02T00:00:00Z  1970-01-02T00:00:00Z
                        t      x8LZ6yTnQ9qTqM8c1pTq7g  truncation  3           at least 2.0 KB  0 B     -                     never expires
                        discarding old (ID x8LZ6yTnQ9qTqM8c1pTq7g): waiting for node-3, the remote store
                        """);
        assertThat(DeletedText.json(listed).toList())
                .satisfiesExactly(
                        line -> assertThat(line).contains("\"unreachable\":[\"node-3\"]"),
                        line -> assertThat(line).contains("\"untilMs\":null"),
                        line -> assertThat(line).contains("\"pendingStore\":true"));
    }

    @Test
    void aTopicWithoutFilesHasNoExpiry() {
        OptionalLong time = OptionalLong.of(0);
        Entry lost =
                new Entry(
                        "t",
                        ID,
                        "deletion",
                        Optional.empty(),
                        3,
                        0,
                        0,
                        0,
                        time,
                        time,
                        3,
                        0,
                        true,
                        "Gone.");
        var listed =
                new ListDeletedTopics.Response(
                        1000, List.of(lost), List.of(), List.of(), Optional.empty());

        assertThat(DeletedText.listing(listed))
                .endsWith("files dropped\nt (ID " + ID + "): Gone.\n");
    }

    private static Entry entry(String cause, long bytes, OptionalLong timeMs) {
        return new Entry(
                "t", ID, cause, Optional.empty(), 3, bytes, 0, 0, timeMs, timeMs, 0, 0, false, "");
    }
}
