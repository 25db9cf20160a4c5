package io.mlog.benchmarks;

import io.mlog.benchmarks.brokers.Cluster;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Brokers that start on an empty directory, and the rows that are measured on them one after the
 * other.
 *
 * @param idle measured at once after the start
 * @param loaded measured after a warm-up
 */
record Setup(int brokers, List<Row> idle, List<Row> loaded) {
    /**
     * A row of the table.
     *
     * @param name by which it is chosen; several may share one
     */
    record Row(String name, String title, Figures figures) {}

    /** Measures the brokers, and puts the load on them for which it does so. */
    interface Figures {
        Measurement of(Cluster cluster) throws IOException, InterruptedException;
    }

    /** The same without the rows that have none of these names. */
    Setup only(Set<String> names) {
        return new Setup(
                brokers,
                idle.stream().filter(row -> names.contains(row.name)).toList(),
                loaded.stream().filter(row -> names.contains(row.name)).toList());
    }

    Stream<Row> rows() {
        return Stream.concat(idle.stream(), loaded.stream());
    }
}
