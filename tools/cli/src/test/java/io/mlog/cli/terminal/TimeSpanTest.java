package io.mlog.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.cli.Mlog;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.TypeConversionException;

final class TimeSpanTest {
    @ParameterizedTest
    @CsvSource({
        "5, 5000",
        "0.5, 500",
        "5s, 5000",
        "200ms, 200",
        "2m, 120000",
        "1 h, 3600000",
        "2M, 120000",
        "1d, 86400000"
    })
    void aNumberIsSecondsUnlessItHasAnotherUnit(String text, long ms) {
        assertThat(new TimeSpan().convert(text)).hasMillis(ms);
    }

    @ParameterizedTest
    @CsvSource({
        "backup, 2m, 120",
        "backup, 0, 0",
        "leave n, 1h, 3600",
        "restore --from file:///unused, 500ms, 1"
    })
    void longOperationsAcceptTheSameUnits(String command, String text, int seconds) {
        String[] words = ("cluster " + command + " --timeout " + text).split(" ");

        assertThat(
                        Mlog.commandLine(List.of(words))
                                .parseArgs(words)
                                .subcommand()
                                .subcommand()
                                .matchedOptionValue("--timeout", -1))
                .isEqualTo(seconds);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "soon", "-5", "0", "25d", "1h30", "1e9", "999999999h"})
    void whatIsNoTimeIsRefusedWithTheFormsThatAre(String text) {
        assertThatThrownBy(() -> new TimeSpan().convert(text))
                .isInstanceOf(TypeConversionException.class)
                .hasMessageContainingAll("'" + text + "'", "ms, s, m, h or d");
    }
}
