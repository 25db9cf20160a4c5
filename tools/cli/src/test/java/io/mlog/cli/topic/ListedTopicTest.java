package io.mlog.cli.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.TopicId;
import io.mlog.protocol.DescribeLoad;
import io.mlog.protocol.ListTopics;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ListedTopicTest {
    @Test
    void anEmptyListSaysSo() {
        assertThat(ListedTopic.table(List.of())).isEqualTo("no topics\n");
    }

    @Test
    void theTableHasInternalTopicsLastAndMarksWhatIsNotKnown() {
        assertThat(
                        ListedTopic.table(
                                List.of(
                                        topic("_schemas", 3, "healthy", "compact", 1000, 1),
                                        topic(
                                                "both",
                                                3,
                                                "under-replicated",
                                                "compact,delete",
                                                604_800_000,
                                                1L << 30),
                                        topic("down", 0, "offline", "delete", -1, -1),
                                        topic("partial", 2, "healthy", "delete", 5_400_000, -1),
                                        new ListedTopic(
                                                listed("release2"),
                                                Optional.of(
                                                        new DescribeLoad.Topic(
                                                                "release2",
                                                                3,
                                                                1,
                                                                3,
                                                                0,
                                                                0,
                                                                0,
                                                                0,
                                                                0,
                                                                Optional.empty(),
                                                                Optional.empty()))),
                                        new ListedTopic(listed("silent"), Optional.empty()))))
                .isEqualTo(
                        """
                        TOPIC     PARTITIONS  REPLICATION FACTOR  LEADER OF PARTITION 0  SIZE     RETENTION        HEALTH
                        both      3           1                   -                      1.5KB    compact,7d,1GiB  under-replicated
                        down      3           1                   -                      -        unlimited        offline
                        partial   3           1                   -                      >=1.5KB  90m              unknown
                        release2  3           1                   -                      0B       -                unknown
                        silent    3           1                   -                      -        -                unknown
                        _schemas  3           1                   -                      1.5KB    compact          healthy
                        """);
    }

    @Test
    void aTieredTopicAddsTheRemoteSize() {
        DescribeLoad.Topic load =
                new DescribeLoad.Topic(
                        "t", 3, 1, 3, 0, 0, 0, 5L << 40, 0, Optional.empty(), Optional.empty());

        assertThat(ListedTopic.table(List.of(new ListedTopic(listed("t"), Optional.of(load)))))
                .contains("REMOTE SIZE\n")
                .endsWith("5.5TB\n");
    }

    @Test
    void jsonKeepsTheReleasedFieldsAndHasNoPartialSize() {
        assertThat(topic("t", 3, "healthy", "delete", 5, -1).json().replace('"', '\''))
                .startsWith(
                        "{'name':'t','topicId':'"
                                + TopicId.ZERO
                                + "','partitions':3,'replicas':1,'leaderNodeId':null,")
                .contains("'sizeBytes':1536", "'retentionMs':5", "'health':'healthy'");
        assertThat(topic("t", 2, "offline", "delete", 5, -1).json()).contains("\"sizeBytes\":null");
    }

    private static ListTopics.Topic listed(String name) {
        return new ListTopics.Topic(name, TopicId.ZERO, 3, 1, Optional.empty());
    }

    private static ListedTopic topic(
            String name, int led, String health, String policy, long ms, long bytes) {
        return new ListedTopic(
                listed(name),
                Optional.of(
                        new DescribeLoad.Topic(
                                name,
                                3,
                                1,
                                led,
                                0,
                                0,
                                1536,
                                0,
                                0,
                                Optional.of(health),
                                Optional.of(new DescribeLoad.Retention(policy, ms, bytes)))));
    }
}
