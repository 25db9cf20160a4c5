package io.mlog.console;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;

/** The rows of a long list from the parameter {@code skip} on, and the number of all. */
record Rows<T>(int all, List<T> rows) {
    static final int MAX_ROWS = 100;

    /**
     * The parameter {@code sort} names one of the {@code columns}, after a minus sign for
     * descending order. Equal rows keep the order of {@code all}.
     */
    static <S, T> Rows<T> of(
            List<S> all, Query query, Map<String, Comparator<S>> columns, Function<S, T> row) {
        List<S> sorted = new ArrayList<>(all);
        query.optional("sort").ifPresent(sort -> sorted.sort(order(sort, columns)));
        return new Rows<>(
                all.size(),
                sorted.stream()
                        .skip(query.optionalInt("skip").orElse(0))
                        .limit(MAX_ROWS)
                        .map(row)
                        .toList());
    }

    private static <S> Comparator<S> order(String sort, Map<String, Comparator<S>> columns) {
        boolean descending = sort.startsWith("-");
        Comparator<S> order = columns.get(descending ? sort.substring(1) : sort);
        if (order == null) {
            throw Query.refusal(
                    "invalid value '%s' for 'sort': expected one of %s"
                            .formatted(sort, new TreeSet<>(columns.keySet())));
        }
        return descending ? order.reversed() : order;
    }
}
