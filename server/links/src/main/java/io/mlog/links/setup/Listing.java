package io.mlog.links.setup;

import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** Shortens the lists in a response, whose size must not depend on the number of topics. */
final class Listing {
    private static final int MAX_NAMES = 10;
    private static final int MAX_SENTENCES = 100;

    private Listing() {}

    /** The first names in alphabetical order, and the number of the others. */
    static String names(Collection<String> names) {
        return names(names, MAX_NAMES);
    }

    static String names(Collection<String> names, int limit) {
        return String.join(", ", first(names.stream().sorted().toList(), limit));
    }

    static List<String> sentences(List<String> sentences) {
        return first(sentences, MAX_SENTENCES);
    }

    private static List<String> first(List<String> all, int limit) {
        return all.size() <= limit
                ? all
                : Stream.concat(
                                all.stream().limit(limit),
                                Stream.of("and %d more".formatted(all.size() - limit)))
                        .toList();
    }
}
