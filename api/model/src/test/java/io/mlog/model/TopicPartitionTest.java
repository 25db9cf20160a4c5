package io.mlog.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TopicPartitionTest {
    @Test
    void partitionsOfNumberedTopicsHaveHashesOfTheirOwn() {
        IntStream hashes =
                IntStream.range(0, 10_000)
                        .map(i -> new TopicPartition("orders-" + i / 1000, i % 1000).hashCode());

        assertThat(hashes.distinct().count()).isEqualTo(10_000);
    }

    @Test
    void namesAndIdsAreEqualWhenAllTheirPartsAre() {
        assertThat(new TopicPartition("a", 1))
                .isEqualTo(new TopicPartition("a", 1))
                .isNotIn(new TopicPartition("b", 1), new TopicPartition("a", 2));
        assertThat(id(1, 2, 3))
                .isEqualTo(id(1, 2, 3))
                .hasSameHashCodeAs(id(1, 2, 3))
                .isNotIn(id(0, 2, 3), id(1, 0, 3), id(1, 2, 0));
    }

    private static TopicIdPartition id(long high, long low, int partition) {
        return new TopicIdPartition(new TopicId(high, low), partition);
    }
}
