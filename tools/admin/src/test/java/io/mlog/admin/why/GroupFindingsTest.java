package io.mlog.admin.why;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.why.GroupOverview;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeGroup;
import io.mlog.protocol.DescribeLag;
import io.mlog.protocol.PartitionOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupFindingsTest {
    private static final long NOW_MS = 1_764_000_000_000L;

    /** Two partitions from offset 10 to 100. */
    @ParameterizedTest
    @CsvSource({
        "Stable, 100, 0, 999, ''",
        "Stable, 99, 1, 999, ''",
        "Stable, 50, 30, 30, note MEMBER_STALLED 2",
        "Stable, 50, 90, 30, warning MEMBER_STALLED 2",
        "Stable, 50, 90, 1, warning BEHIND 2",
        "PreparingRebalance, 50, 90, 30, warning REBALANCING 2",
        "Empty, 50, 90, 30, warning NO_READER 2",
        "Empty, 50, 90, 90000, note NO_READER 2",
        "Empty, 50, -1, 90, warning NO_READER 2",
        "Empty, 5, 90, 30, warning RECORDS_DELETED 2",
        "Stable, 101, 0, 1, warning OFFSET_BEYOND_END 2"
    })
    void oneCauseIsOneFinding(
            String state, long offset, long waitingSeconds, long silentSeconds, String expected) {
        assertThat(findings(state, offset, waitingSeconds, silentSeconds, false))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "Empty, 50, note LINKED_GROUP 2",
        "Empty, 5, warning RECORDS_DELETED 2",
        "Stable, 50, warning MEMBER_STALLED 2"
    })
    void aGroupOfALinkedTopicNeedsNoMembers(String state, long offset, String expected) {
        assertThat(findings(state, offset, 90, 30, true)).isEqualTo(expected);
    }

    private static String findings(
            String state, long offset, long waitingSeconds, long silentSeconds, boolean readOnly) {
        List<TopicPartition> partitions =
                List.of(new TopicPartition("t", 0), new TopicPartition("t", 1));
        DescribeGroup.Response group =
                new DescribeGroup.Response(
                        "g",
                        "n1",
                        "classic",
                        state,
                        "consumer",
                        1,
                        "range",
                        state.equals("Empty")
                                ? List.of()
                                : List.of(
                                        new DescribeGroup.Member(
                                                "m", Optional.empty(), "c", "h", 1, partitions)),
                        partitions.stream()
                                .map(each ->
                                        new DescribeGroup.Offset(
                                                each, offset, NOW_MS - 1000 * silentSeconds))
                                .toList(),
                        List.of());
        Map<TopicPartition, DescribeLag.Lag> lags = new HashMap<>();
        for (TopicPartition each : partitions) {
            lags.put(
                    each,
                    new DescribeLag.Lag(
                            new PartitionOffset("t", each.partition(), offset),
                            10,
                            100,
                            Math.max(0, 100 - offset),
                            waitingSeconds < 0
                                    ? OptionalLong.empty()
                                    : OptionalLong.of(NOW_MS - 1000 * waitingSeconds),
                            false,
                            List.of(),
                            readOnly));
        }

        return new GroupLag(group, lags, NOW_MS)
                .findings().stream()
                        .map(each -> each.level() + " " + each.cause() + " " + each.partitions())
                        .collect(Collectors.joining());
    }

    @Test
    void aLagThatLeavesOutAPartitionIsMarked() {
        TopicPartition partition = new TopicPartition("t", 0);
        var group =
                new DescribeGroup.Response(
                        "g",
                        "n1",
                        "classic",
                        "Empty",
                        "consumer",
                        1,
                        "range",
                        List.of(),
                        List.of(new DescribeGroup.Offset(partition, 5, NOW_MS)),
                        List.of());
        var lag =
                new DescribeLag.Lag(
                        new PartitionOffset("t", 0, 5),
                        0,
                        5,
                        0,
                        OptionalLong.empty(),
                        false,
                        List.of(),
                        false);

        assertThat(new GroupLag(group, Map.of(partition, lag), NOW_MS).isPartial()).isFalse();
        assertThat(new GroupLag(group, Map.of(), NOW_MS).isPartial()).isTrue();
        assertThat(Why.group(new GroupOverview(group, Map.of()), List.of(), NOW_MS))
                .anyMatch(each -> each.contains("leaves out 1 partition"))
                .noneMatch(each -> each.contains("no lag"));
    }
}
