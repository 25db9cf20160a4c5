package io.mlog.cli.top;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.protocol.Finding;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SampleTextTest {
    private static final Sample SAMPLE =
            new Sample(
                    Instant.EPOCH,
                    "staging",
                    Optional.empty(),
                    List.of(Finding.notChecked("a\033[2J\n".repeat(50))),
                    List.of(),
                    IntStream.range(0, 100)
                            .mapToObj(i ->
                                    new Sample.Topic(
                                            "long".repeat(50) + i, 3, Optional.of(12.5), 0, false))
                            .toList(),
                    List.of(
                            new Sample.Group(
                                    "bill\033ing", "Stable", 7, 0, true, Optional.empty())));

    @ParameterizedTest
    @CsvSource({"0,80", "3,10", "9,40", "24,80", "200,300"})
    void aSampleFitsTheTerminalAndHasNoControlCharacters(int rows, int columns) {
        assertThat(SampleText.of(SAMPLE, rows, columns))
                .hasSizeLessThanOrEqualTo(rows)
                .allMatch(line ->
                        line.length() <= columns
                                && line.chars().noneMatch(Character::isISOControl));
    }

    @Test
    void manyLongTopicNamesHideNeitherTheirRatesNorTheGroups() {
        assertThat(SampleText.of(SAMPLE, 24, 80))
                .hasSize(24)
                .anyMatch(line -> line.matches("long.*long12 +3 +12.5 +0 B"))
                .contains("... and 87 more")
                .anyMatch(line -> line.matches("bill.*ing +7\\+ .*"));
    }

    @Test
    void withoutATerminalNothingIsShortened() {
        assertThat(SampleText.of(SAMPLE)).noneMatch(line -> line.contains("..."));
    }
}
