package io.mlog.tiering.feature;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.LogLines;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class TieringNoticesTest {
    @Test
    void theWarningGivesTheCauseAndNamesABoundedNumberOfTopics() {
        List<String> many = IntStream.range(0, 25).mapToObj("notice-%02d"::formatted).toList();
        try (LogLines log = LogLines.of(TieringNotices.class)) {
            TieringNotices.warnIfInactive(true, List.of("notice-active"));
            TieringNotices.warnIfInactive(false, many);

            assertThat(log.has("notice-active")).isFalse();
            assertThat(log.has("notice-19 and 5 more", "set remote-store")).isTrue();
        }
    }
}
