package io.mlog.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.TopicPartition;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The bounds of the lists in the requests of share groups. */
class ShareListsTest {
    @Test
    void aRepeatedPartitionIsRejected() {
        assertThatThrownBy(() -> describe(IntStream.of(0, 1, 0)))
                .hasMessageContaining("jobs-0 twice");
        assertThatThrownBy(() -> acknowledge(IntStream.of(0, 1, 0), 1))
                .hasMessageContaining("jobs-0 twice");
    }

    @Test
    void aListHasAtMostTenThousandElements() {
        assertThat(describe(IntStream.range(0, 10_000)).partitions()).hasSize(10_000);
        assertThatThrownBy(() -> describe(IntStream.range(0, 10_001)))
                .hasMessageContaining("at most 10000");
        assertThatThrownBy(() -> acknowledge(IntStream.range(0, 10_001), 1))
                .hasMessageContaining("'partitions' has 10001");
        assertThatThrownBy(() -> acknowledge(IntStream.of(0), 10_001))
                .hasMessageContaining("'offsets' has 10001");
    }

    private static DescribeDeliveries.Request describe(IntStream partitions) {
        return new DescribeDeliveries.Request(
                "workers", partitions.mapToObj(each -> new TopicPartition("jobs", each)).toList());
    }

    private static ShareAcknowledge.Request acknowledge(IntStream partitions, int ranges) {
        List<ShareAcknowledge.Offsets> offsets =
                IntStream.range(0, ranges)
                        .mapToObj(each ->
                                new ShareAcknowledge.Offsets(
                                        each,
                                        each,
                                        ShareAcknowledge.Action.ACCEPT,
                                        false,
                                        OptionalInt.empty()))
                        .toList();
        return new ShareAcknowledge.Request(
                "workers",
                "m",
                partitions
                        .mapToObj(each ->
                                new ShareAcknowledge.Partition(
                                        "jobs", each, Optional.empty(), offsets))
                        .toList());
    }
}
