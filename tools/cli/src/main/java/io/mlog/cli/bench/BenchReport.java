package io.mlog.cli.bench;

import io.mlog.cli.terminal.Output;
import io.mlog.cli.terminal.Printable;
import io.mlog.cli.terminal.Table;
import io.mlog.model.Plural;
import io.mlog.services.text.JsonText;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;

/**
 * Prints the progress and the result of a run. For people, progress goes to stderr. As JSON,
 * everything goes to stdout, one object per line. One thread.
 */
final class BenchReport {
    private static final int BAR_WIDTH = 40;
    private static final double MIB = 1 << 20;

    private final PrintWriter out;
    private final PrintWriter err;
    private final boolean json;

    /** A phase has begun: warmup, measure or drain. */
    record Phase(String type, String phase) {}

    /**
     * The last second of the run.
     *
     * @param p50Ms 0 if nothing was acknowledged, like the other latencies
     * @param unread acknowledged records that no consumer has received yet
     */
    record Progress(
            String type,
            String phase,
            long second,
            long recordsPerSecond,
            double p50Ms,
            double p99Ms,
            double maxMs,
            long unread,
            long failed) {}

    BenchReport(PrintWriter out, PrintWriter err, Output output) {
        this.out = out;
        this.err = err;
        this.json = output == Output.JSON;
    }

    /** A sentence for people, in both formats. */
    void notice(String sentence) {
        print(err, Printable.of(sentence));
    }

    void phase(String phase) {
        if (json) {
            print(out, JsonText.of(new Phase("phase", phase)));
        }
    }

    void progress(Progress now) {
        if (json) {
            print(out, JsonText.of(now));
            return;
        }
        print(
                err,
                format(
                        "%4d s  %-7s %,9d records/s  %-46s  %,d unread%s",
                        now.second(),
                        now.phase(),
                        now.recordsPerSecond(),
                        now.recordsPerSecond() == 0
                                ? "no acknowledgements"
                                : format(
                                        "p50 %7.2f ms  p99 %7.2f ms  max %7.2f ms",
                                        now.p50Ms(), now.p99Ms(), now.maxMs()),
                        now.unread(),
                        now.failed() == 0 ? "" : format("  %,d failed", now.failed())));
    }

    void result(BenchResult result) {
        print(out, json ? JsonText.of(result) : text(result));
    }

    private static String text(BenchResult result) {
        Table table = new Table("LATENCY (MS)", "P50", "P90", "P99", "P99.9", "MAX");
        addRow(table, "acknowledgement", result.acknowledgementLatency());
        result.endToEndLatency().ifPresent(latency -> addRow(table, "end to end", latency));
        return format(
                "%nThroughput: %,d records/s, %.1f MiB/s, over %.1f s%n%n%s%nAcknowledgement latency:%n%s%n%s",
                result.recordsPerSecond(),
                result.bytesPerSecond() / MIB,
                result.seconds(),
                table.text(),
                histogram(result.acknowledgementLatency()),
                verdict(result));
    }

    private static void addRow(Table table, String name, Latencies.Summary latency) {
        if (latency.records() == 0) {
            table.row(name, "-", "-", "-", "-", "-");
            return;
        }
        table.row(
                name,
                format("%.2f", latency.p50Ms()),
                format("%.2f", latency.p90Ms()),
                format("%.2f", latency.p99Ms()),
                format("%.2f", latency.p999Ms()),
                format("%.2f", latency.maxMs()));
    }

    private static String histogram(Latencies.Summary latency) {
        List<Latencies.Bucket> buckets = latency.histogram();
        long largest = buckets.stream().mapToLong(Latencies.Bucket::records).max().orElse(1);
        StringBuilder lines = new StringBuilder();
        for (Latencies.Bucket bucket : buckets) {
            lines.append(
                    format(
                            "  < %6s ms  %-" + BAR_WIDTH + "s  %5.1f %%  %,d%n",
                            format(bucket.belowMs() < 1 ? "%.1f" : "%.0f", bucket.belowMs()),
                            "#".repeat((int) Math.ceilDiv(bucket.records() * BAR_WIDTH, largest)),
                            100.0 * bucket.records() / latency.records(),
                            bucket.records()));
        }
        return lines.toString();
    }

    private static String verdict(BenchResult result) {
        StringBuilder text =
                new StringBuilder(
                        format(
                                "Records: %,d sent, %,d acknowledged, %,d read%n",
                                result.sent(), result.acknowledged(), result.read()));
        if (result.notSent() > 0) {
            text.append(
                    format(
                            "The rate was not reached: %s due but not sent.%n",
                            Plural.of(result.notSent(), "record was", "records were")));
        }
        result.firstFailure()
                .ifPresent(first ->
                        text.append(
                                format(
                                        "%s not acknowledged. The first error: %s%n",
                                        Plural.of(result.failed(), "record was", "records were"),
                                        first)));
        return text.append(check(result)).toString();
    }

    private static String check(BenchResult result) {
        if (result.acknowledged() == 0) {
            return "Check FAILED: no record was acknowledged.";
        }
        return result.check()
                .map(faults ->
                        faults.isNone()
                                ? "Check passed: every acknowledged record was read once and in order."
                                : format(
                                        "Check FAILED: %,d acknowledged but not read, %,d duplicated, %,d out of order.",
                                        faults.missing(), faults.duplicated(), faults.reordered()))
                .orElse("Not checked: there were no consumers.");
    }

    private static void print(PrintWriter to, String line) {
        to.println(line);
        to.flush();
    }

    @SuppressWarnings("AnnotateFormatMethod") // The annotation is not on the class path.
    private static String format(String format, Object... values) {
        return String.format(Locale.ROOT, format, values);
    }
}
