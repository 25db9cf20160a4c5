package io.mlog.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.TopicPartition;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class PrintedOffsetsTest {
    private static final TopicPartition P0 = new TopicPartition("t", 0);
    private static final TopicPartition P1 = new TopicPartition("t", 1);

    private final PrintedOffsets offsets = new PrintedOffsets();

    @Test
    void onlyWhatLiesWhollyBelowThePositionIsTaken() {
        offsets.lastOfBatch(100, P0, 4);
        offsets.lastOfBatch(200, P1, 7);
        assertThat(offsets.takeBelow(99)).isEmpty();
        assertThat(offsets.takeBelow(199)).isEqualTo(Map.of(P0, 5L));
        assertThat(offsets.takeBelow(200)).isEqualTo(Map.of(P1, 8L));
        assertThat(offsets.takeBelow(1000)).isEmpty();
    }

    @Test
    void aLongBatchIsTakenInPartsThatAreNeverTooMuch() {
        for (int offset = 0; offset < 10_000; offset++) {
            offsets.printed(10L * (offset + 1), P0, offset);
        }
        assertThat(offsets.takeBelow(50_000).get(P0)).isBetween(4800L, 5000L);
    }
}
