package io.mlog.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class OffsetGapTest {
    private static final List<OffsetGap> GAPS = List.of(new OffsetGap(2, 6), new OffsetGap(7, 10));
    private static final List<Long> USED = List.of(0L, 1L, 6L, 10L, 11L, 12L);

    @Test
    void everyRangeCountsOnlyTheOffsetsOutsideTheGaps() {
        for (long from = 0; from <= 12; from++) {
            long next = LongStream.range(from, 13).filter(USED::contains).min().orElseThrow();
            assertThat(OffsetGap.next(GAPS, from)).isEqualTo(next);
            for (long to = 0; to <= 12; to++) {
                long records = LongStream.range(from, to).filter(USED::contains).count();
                assertThat(OffsetGap.records(GAPS, from, to)).isEqualTo(records);
                assertThat(OffsetGap.before(GAPS, to, records)).isEqualTo(records > 0 ? next : to);
            }
        }
    }
}
