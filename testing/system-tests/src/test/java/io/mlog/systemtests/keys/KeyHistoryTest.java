package io.mlog.systemtests.keys;

import static io.mlog.systemtests.keys.KeyHistory.ABSENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.keys.KeyHistory.Logged;
import io.mlog.systemtests.keys.KeyHistory.Outcome;
import io.mlog.systemtests.keys.KeyHistory.Outcome.Conflict;
import io.mlog.systemtests.keys.KeyHistory.Outcome.Read;
import io.mlog.systemtests.keys.KeyHistory.Outcome.Stored;
import io.mlog.systemtests.keys.KeyHistory.Outcome.Unknown;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The key is created from time 10 to 20, replaced from 30 to 40, and deleted from 50 to 60. */
class KeyHistoryTest {
    private static final List<Logged> LOG =
            List.of(new Logged(0, 1, false), new Logged(4, 2, false), new Logged(5, 3, true));

    private final KeyHistory history = new KeyHistory();

    KeyHistoryTest() {
        history.add("a", 10, 20, new Stored(1, ABSENT, 0));
        history.add("a", 30, 40, new Stored(2, 0, 4));
    }

    static Stream<Arguments> operations() {
        return Stream.of(
                Arguments.of(35, 36, new Read(0, 1), ""),
                Arguments.of(35, 36, new Read(4, 2), ""),
                Arguments.of(41, 42, new Read(0, 1), "stale"),
                Arguments.of(21, 29, new Read(4, 2), "stale"),
                Arguments.of(41, 42, new Read(4, 9), "not in the log"),
                Arguments.of(41, 55, new Read(ABSENT, 0), ""),
                Arguments.of(41, 42, new Read(ABSENT, 0), "stale"),
                Arguments.of(25, 35, new Conflict(9, 0), ""),
                Arguments.of(21, 29, new Conflict(9, 0), "stale"),
                Arguments.of(61, 62, new Conflict(9, ABSENT), "fits no state"),
                Arguments.of(41, 42, new Unknown(9, 4), ""),
                Arguments.of(41, 42, new Stored(9, 4, 6), "acknowledged, but not"));
    }

    @ParameterizedTest
    @MethodSource("operations")
    void anOperationMustFitAStateDuringItsTime(int start, int end, Outcome outcome, String error) {
        history.add("a", 50, 60, new Stored(3, 4, 5));
        history.add("b", start, end, outcome);

        if (error.isEmpty()) {
            assertThat(history.violations(LOG)).isEmpty();
        } else {
            assertThat(history.violations(LOG)).isNotEmpty().allMatch(each -> each.contains(error));
        }
    }

    @Test
    void aWriteWithoutAResponseMayTakeEffectLaterButReadsMustNotGoBack() {
        history.add("a", 50, 60, new Unknown(3, 4));
        history.add("b", 70, 71, new Read(4, 2));
        history.add("b", 72, 73, new Read(ABSENT, 0));
        assertThat(history.violations(LOG)).isEmpty();

        history.add("c", 74, 75, new Read(4, 2));
        assertThat(history.violations(LOG)).singleElement().asString().contains("stale");
    }

    @Test
    void everyRecordNeedsAWriteThatWasNotRejected() {
        assertThat(history.violations(LOG)).singleElement().asString().contains("never sent");

        history.add("a", 50, 60, new Conflict(3, 4));
        assertThat(history.violations(LOG)).singleElement().asString().contains("but stored");
    }
}
