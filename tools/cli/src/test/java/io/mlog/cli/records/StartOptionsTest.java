package io.mlog.cli.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.client.StartAt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

final class StartOptionsTest {
    @Command
    static final class Holder {
        @Mixin StartOptions start = new StartOptions();
    }

    @Test
    void anOffsetWithAMinusCountsFromTheEnd() {
        assertThat(start("--offset", "42").chosen()).contains(new StartAt.Offset(42));
        assertThat(start("--offset", "-10").chosen()).contains(new StartAt.Last(10));
        assertThat(start("-o", "beginning").chosen()).contains(new StartAt.Beginning());
        assertThat(start("-o", "end").chosen()).contains(new StartAt.End());
        assertThat(start("--offset=-10").chosen()).contains(new StartAt.Last(10));
        assertThat(start().chosen()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"-0", "-", "", "--5", "ten", "1.5", "-99999999999999999999", "+3"})
    void whatIsNoOffsetIsRefusedWithWhatThereIs(String text) {
        assertThatThrownBy(() -> start("--offset=" + text))
                .hasMessageContaining(
                        "'%s' is not an offset: use 42, beginning, end, or -10 for the last 10 records of each partition",
                        text);
    }

    private static StartOptions start(String... words) {
        Holder holder = new Holder();
        new CommandLine(holder).parseArgs(words);
        return holder.start;
    }
}
