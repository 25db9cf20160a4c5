package io.mlog.inspection;

import static io.mlog.inspection.SearchPace.LONGEST_REST_NANOS;
import static io.mlog.inspection.SearchPace.LOOK_BYTES;
import static io.mlog.inspection.SearchPace.TURN_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SearchPaceTest {
    private final List<Long> rests = new ArrayList<>();
    private long nowNanos;
    private final SearchPace pace =
            new SearchPace(
                    () -> nowNanos,
                    nanos -> {
                        rests.add(nanos);
                        nowNanos += nanos;
                    });

    @Test
    void smallRecordsAreSearchedInShortTurnsWithRestsAsLong() {
        for (int record = 0; record < 300; record++) {
            work(TURN_NANOS / 100, LOOK_BYTES / 4);
        }
        assertThat(rests).containsExactly(TURN_NANOS, TURN_NANOS, TURN_NANOS);
    }

    @Test
    void aLargeRecordEarnsALongerRestUpToABound() {
        work(7 * TURN_NANOS, 1 << 20);
        work(100 * LONGEST_REST_NANOS, 1 << 20);
        assertThat(rests).containsExactly(7 * TURN_NANOS, LONGEST_REST_NANOS);
    }

    private void work(long nanos, int bytes) {
        nowNanos += nanos;
        pace.passed(bytes);
    }
}
