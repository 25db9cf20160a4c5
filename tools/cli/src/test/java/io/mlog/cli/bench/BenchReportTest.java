package io.mlog.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.cli.terminal.Output;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

final class BenchReportTest {
    @Test
    void aSecondWithoutAcknowledgementsHasNoLatency() {
        String stalled = progress(0, 0);

        assertThat(stalled).contains("no acknowledgements").doesNotContain("p50", " ms");
        assertThat(progress(1, 2.5)).contains("p50    2.50 ms").hasSameSizeAs(stalled);
    }

    private static String progress(long records, double ms) {
        StringWriter text = new StringWriter();
        new BenchReport(new PrintWriter(text), new PrintWriter(text), Output.PLAIN)
                .progress(
                        new BenchReport.Progress(
                                "progress", "measure", 1, records, ms, ms, ms, 0, 0));
        return text.toString();
    }
}
