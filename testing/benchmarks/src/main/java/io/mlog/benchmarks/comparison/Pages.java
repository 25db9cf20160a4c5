package io.mlog.benchmarks.comparison;

import io.mlog.benchmarks.Trial;
import io.mlog.benchmarks.loads.KeyedLoad;
import io.mlog.benchmarks.loads.MixedLoad;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Writes a run's figures into the performance page and the README of a checkout. */
record Pages(Path checkout) {
    static final String PERFORMANCE = "docs/reference/performance.md";
    static final String README = "README.md";

    private static final Pattern RESULTS =
            Pattern.compile("(?s)<!-- Begin of the results[^\n]*\n\n(.*)<!-- End of the results");

    /** The rows of the first table under the heading. */
    private static final Pattern HEADLINES =
            Pattern.compile("\n## Performance\n[^#]*?\\|---\\|\n((?:\\|.*\n)*)");

    private static final String LEGEND =
            """
            Each figure is the median of %d rounds of one run. A ratio is the median of the rounds' ratios, with their range in parentheses. It is **bold where mlog is worse.** An empty cell was not measured.

            *Kafka with fsync* has `log.flush.interval.messages=1`, which gives mlog's guarantee. In *mixed traffic*, one producer sends keyed records at a fixed rate while a consumer group reads them. The *disk probe* fsyncs one block every 20 ms during a load, which shows stalls of the disk.

            """;

    private static final String METHOD =
            """
            ## Hardware and method

            - **Command:** `testing/benchmarks/compare.sh %d --write`. [Running the benchmarks](../internals/benchmarks.md#workloads) describes each workload.
            %s
            The brokers share the CPUs with the clients. Absolute figures vary between runs, so compare the products with each other. In each round, the products start on empty directories and run one after the other. Kafka has a heap of 1 GiB.

            In the comparisons with Kafka, a load is measured for %.0f s. A load at a fixed rate is measured for %.0f s, or for %.0f s on 1,000 partitions, so that it includes several of mlog's [journal checkpoints](../internals/storage-format.md#the-journal). The first load of each kind has a warm-up of %.0f s, or twice that on three brokers. Later loads warm up for half of their length, or a quarter at a fixed rate. Such short loads include some just-in-time compilation. Records with random keys are measured for %.0f s, after a warm-up of %.0f s.

            Unless a row says otherwise, it uses one broker, one partition and `acks=all`. With three brokers, topics have replication factor 3. CPU time is that of all broker processes, without the kernel's writeback threads. Latency lasts from the time at which a record was due until its acknowledgement.

            """;

    /** Fails if a page has lost the place for its figures, which a run should know at its start. */
    void check() throws IOException {
        replaced(PERFORMANCE, RESULTS, "");
        replaced(README, HEADLINES, "");
    }

    /**
     * @param conditions the build and the machine, as lines of a Markdown list
     */
    void write(Report report, String conditions) throws IOException {
        String method =
                String.format(
                        Locale.ROOT,
                        METHOD,
                        report.rounds(),
                        conditions,
                        Trial.MEASURED_SECONDS,
                        Trial.FIXED_RATE_SECONDS,
                        MixedLoad.MANY_PARTITIONS_SECONDS,
                        Trial.FIRST_WARM_UP_SECONDS,
                        KeyedLoad.MEASURED_SECONDS,
                        KeyedLoad.WARM_UP_SECONDS);
        String page =
                replaced(
                        PERFORMANCE,
                        RESULTS,
                        LEGEND.formatted(report.rounds()) + report.tables() + method);
        String readme = replaced(README, HEADLINES, new Headlines(report).tableRows());
        Files.writeString(checkout.resolve(PERFORMANCE), page);
        Files.writeString(checkout.resolve(README), readme);
    }

    private String replaced(String page, Pattern place, String figures) throws IOException {
        String text = Files.readString(checkout.resolve(page));
        Matcher found = place.matcher(text);
        if (!found.find()) {
            throw new IOException(page + " has no place for the figures that matches " + place);
        }
        return text.substring(0, found.start(1)) + figures + text.substring(found.end(1));
    }
}
