package io.mlog.benchmarks.comparison;

import io.mlog.benchmarks.Figure;
import io.mlog.benchmarks.Trial;
import io.mlog.benchmarks.brokers.Candidate;
import java.util.Map;
import java.util.Set;

/**
 * One workload of the comparison.
 *
 * @param name selects it in {@code --rows}
 * @param kinds the brokers that run it
 */
record Row(
        String name, Section section, Set<Candidate.Kind> kinds, String title, Workload workload) {
    /** Puts a load on running brokers, and measures them. */
    interface Workload {
        Map<Figure, Double> measure(Trial trial) throws Exception;
    }

    /** The table in which a row appears. */
    enum Section {
        MIXED("Mixed traffic"),
        LATENCY("Latency"),

        /** Unless {@code --brokers} names it, mlog with {@code flush=os} runs only these rows. */
        FSYNC("The latency that fsync adds"),
        THROUGHPUT("Maximum throughput"),
        REQUESTS("Small requests"),
        INTERFACES("Commands and HTTP"),
        OPERATIONS("Start, memory and failover"),
        ALONE("Results for mlog alone"),

        /** These rows run only if {@code --rows} names them. */
        ON_REQUEST("Further rows");

        final String title;

        Section(String title) {
            this.title = title;
        }

        /** Whether all of its rows can run repeatedly on the same brokers. */
        boolean isRepeatable() {
            return this != OPERATIONS && this != ALONE && this != ON_REQUEST;
        }
    }
}
