package io.mlog.console;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;

/** The rows of a long list that follow the first {@code skip}, and the number of all. */
record Rows<T>(int all, List<T> rows, int skip) {
    static final int MAX_ROWS = 100;

    Rows(int all, List<T> rows) {
        this(all, rows, 0);
    }

    /** The same page with other rows. Rows that have vanished meanwhile are not counted. */
    <U> Rows<U> with(List<U> others) {
        return new Rows<>(all - rows.size() + others.size(), others, skip);
    }

    /**
     * The parameter {@code sort} names one of the {@code columns}, after a minus sign for
     * descending order. Equal rows keep the order of {@code all}. A parameter {@code skip} past the
     * end selects the last page.
     */
    static <S, T> Rows<T> of(
            List<S> all, Query query, Map<String, Comparator<S>> columns, Function<S, T> row) {
        List<S> sorted = new ArrayList<>(all);
        query.optional("sort").ifPresent(sort -> sorted.sort(order(sort, columns)));
        int wanted = query.optionalInt("skip").orElse(0);
        int skip = wanted < all.size() ? wanted : Math.max(0, all.size() - 1) / MAX_ROWS * MAX_ROWS;
        return new Rows<>(
                all.size(), sorted.stream().skip(skip).limit(MAX_ROWS).map(row).toList(), skip);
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
