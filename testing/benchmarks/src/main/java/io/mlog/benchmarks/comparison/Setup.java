package io.mlog.benchmarks.comparison;

import io.mlog.benchmarks.brokers.Extras;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;

/** Brokers that start on empty directories, and the rows that are measured on them in order. */
record Setup(int brokers, Settings settings, List<Row> rows) {
    Setup(int brokers, Row... rows) {
        this(brokers, (_, _) -> Extras.NONE, List.of(rows));
    }

    /** What the rows need beyond the brokers' defaults. */
    interface Settings {
        /**
         * @param store an empty directory for a remote store
         */
        Extras of(Path store, double scale);
    }

    Setup only(Predicate<Row> chosen) {
        return new Setup(brokers, settings, rows.stream().filter(chosen).toList());
    }
}
