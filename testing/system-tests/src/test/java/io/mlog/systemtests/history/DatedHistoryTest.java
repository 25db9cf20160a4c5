package io.mlog.systemtests.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.history.Violation.Kind;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DatedHistoryTest {
    private static final RecordId FIRST = new RecordId(0, 0);
    private static final RecordId SECOND = new RecordId(0, 1);

    private final DatedHistory history = new DatedHistory("orders-0");

    @BeforeEach
    void acknowledgeAtTenAndAtTwenty() {
        history.sent(FIRST);
        history.sent(SECOND);
        history.acknowledged(FIRST, 0, 10);
        history.acknowledged(SECOND, 1, 20);
    }

    @Test
    void aLogMustHaveWhatWasAcknowledgedBeforeItsEnd() {
        assertThat(history.against(List.of(FIRST), 21))
                .extracting(Violation::kind)
                .containsExactly(Kind.LOST);
        assertThat(history.against(List.of(FIRST, SECOND), 21)).isEmpty();
    }

    @Test
    void whatWasAcknowledgedLaterMayBeThereOrNot() {
        assertThat(history.against(List.of(FIRST), 20)).isEmpty();
        assertThat(history.against(List.of(FIRST, SECOND), 20)).isEmpty();
        assertThat(history.acknowledgedBefore(20)).isEqualTo(1);
    }
}
