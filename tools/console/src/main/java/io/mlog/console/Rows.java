package io.mlog.console;

import java.util.List;
import java.util.function.Function;

/** The rows of a long list from the parameter {@code skip} on, and the number of all. */
record Rows<T>(int all, List<T> rows) {
    static final int MAX_ROWS = 200;

    static <S, T> Rows<T> of(List<S> all, Query query, Function<S, T> row) {
        return new Rows<>(
                all.size(),
                all.stream()
                        .skip(query.optionalInt("skip").orElse(0))
                        .limit(MAX_ROWS)
                        .map(row)
                        .toList());
    }
}
