package io.mlog.core.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** How fast passwords can be tried. */
final class GuessingPaceTest {
    private final GuessingPace pace = new GuessingPace();

    @Test
    void aRightGuessWaitsBehindTheWrongOnesOfOtherConnections() {
        assertThat(pace.attempt("ann", "a", false, 0).waitMs()).isEqualTo(250);
        assertThat(pace.attempt("ann", "a", false, 0).waitMs()).isEqualTo(500);
        assertThat(pace.attempt("ann", "a", true, 0))
                .isEqualTo(new GuessingPace.Verdict(true, 500));
    }

    @Test
    void inAFloodRightAndWrongLookTheSameAndOthersAreNotHeldUp() {
        for (int i = 0; i < 1000; i++) {
            pace.attempt("ann", "a", false, 0);
        }
        assertThat(pace.attempt("ann", "a", true, 0)).isEqualTo(pace.attempt("ann", "a", false, 0));
        assertThat(
                        List.of(
                                pace.attempt("ann", "b", true, 0),
                                pace.attempt("ben", "a", true, 0),
                                pace.attempt("ann", "a", true, GuessingPace.MAX_WAIT_MS)))
                .containsOnly(new GuessingPace.Verdict(true, 0));
    }
}
