package io.mlog.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.KeyPartitioner;
import io.mlog.model.StickyPartitioner;
import io.mlog.model.TopicId;
import io.mlog.protocol.NewRecord;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class DeliveryTest {
    private static final Pattern PARTITION = Pattern.compile("\"partition\":(\\d+)");

    private final StickyPartitioner.ByTopic keyless =
            new StickyPartitioner.ByTopic(Integer.MAX_VALUE);

    @Test
    void theRecordsOfALargeRequestSpreadEvenly() {
        List<Integer> partitions = post(1, 3, 4000);

        for (int partition = 0; partition < 3; partition++) {
            assertThat(Collections.frequency(partitions, partition)).isBetween(1250, 1420);
        }
    }

    @Test
    void smallRequestsStayTogetherAndRotateInEachTopic() {
        for (int request = 0; request < 4; request++) {
            assertThat(post(1, 2, 50)).containsOnly(request % 2);
            assertThat(post(2, 2, 50)).containsOnly(request % 2);
        }
    }

    @Test
    void moreTopicsThanAreRememberedStillSpread() {
        List<Integer> ofOneTopic =
                IntStream.range(0, 60)
                        .mapToObj(_ -> {
                            IntStream.range(2, 5000)
                                    .forEach(other -> keyless.of(new TopicId(1, other)));
                            return post(1, 2, 1).getFirst();
                        })
                        .toList();

        assertThat(ofOneTopic).containsOnly(0, 1);
    }

    private List<Integer> post(int topic, int partitions, int records) {
        TopicLayout layout =
                new TopicLayout(
                        "t" + topic, new TopicId(1, topic), partitions, 1000, KeyPartitioner.ANY);
        NewRecord record = NewRecord.of("x".repeat(200));
        List<PostedRecord> posted =
                IntStream.range(0, records)
                        .mapToObj(i -> new PostedRecord(i, i, OptionalInt.empty(), record))
                        .toList();
        return PARTITION
                .matcher(new Delivery(layout, posted, keyless).offsetsJson(""))
                .results()
                .map(match -> Integer.parseInt(match.group(1)))
                .toList();
    }
}
