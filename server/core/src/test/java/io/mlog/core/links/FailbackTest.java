package io.mlog.core.links;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.image.LinkedTopic.Truncation;
import io.mlog.core.producer.ProducerStates;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FailbackTest {
    private static final long GAP = ProducerStates.DISTANT_OFFSETS;

    @Test
    void findsEveryDivergenceAndReadsOnlyOffsetsThatBothLogsHave() {
        for (long divergence = 6; divergence <= 70; divergence++) {
            for (long sourceEnd : List.of(divergence, divergence + 1, 500L)) {
                long expected = divergence;
                Failback failback = new Failback(3, sourceEnd, 5, 70 + GAP, true);
                assertThat(
                                failback.divergence(offset -> {
                                    assertThat(offset).isBetween(5L, Math.min(70, sourceEnd) - 1);
                                    return offset < expected;
                                }))
                        .isEqualTo(expected);
            }
        }
    }

    @Test
    void needsOneReadAtTheEndAndFewReadsInALongLog() {
        long end = 1L << 40;
        Failback failback = new Failback(0, end + 9, 0, end + GAP, true);
        List<Long> reads = new ArrayList<>();
        assertThat(failback.divergence(reads::add)).isEqualTo(end);
        assertThat(reads).hasSize(1);
        assertThat(failback.divergence(offset -> reads.add(offset) && offset < 12_345))
                .isEqualTo(12_345);
        assertThat(reads).hasSizeLessThan(90);
    }

    @Test
    void savesTheWholeLogIfNoCommonRecordIsLeft() {
        Failback failback = new Failback(10, 100, 95 + GAP, 90 + GAP, true);
        assertThat(failback.truncation(failback.divergence(_ -> true), false))
                .contains(new Truncation(0, 10));
    }

    @Test
    void savesTheWritesAfterACutover() {
        Failback failback = new Failback(0, 103, 0, 100, false);
        assertThat(failback.truncation(failback.divergence(_ -> true), false))
                .contains(new Truncation(100, 100));
    }

    @Test
    void copiesAnUnchangedSourceAgainOnlyIfItCouldMissDeletions() {
        Failback unchanged = new Failback(0, 100, 100, 100, false);
        assertThat(unchanged.truncation(unchanged.divergence(_ -> false), false)).isEmpty();
        assertThat(unchanged.truncation(100, true)).contains(new Truncation(0, 100));
        assertThat(new Failback(0, 100, 101, 100, false).truncation(100, false))
                .contains(new Truncation(0, 100));
    }
}
