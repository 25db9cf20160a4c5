package io.mlog.client.why;

import io.mlog.model.Plural;
import io.mlog.model.TopicPartition;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * Writes numbers, times and lists as text.
 *
 * @hidden For mlog's own modules.
 */
public final class Phrases {
    private static final long SECOND_MS = 1000;

    private Phrases() {}

    /** Such as {@code a}, {@code a and b}, {@code a, b and c}. */
    public static String list(List<String> names) {
        if (names.size() < 2) {
            return names.isEmpty() ? "none" : names.get(0);
        }
        return String.join(", ", names.subList(0, names.size() - 1))
                + " and "
                + names.get(names.size() - 1);
    }

    /** A clause as a sentence. The clause must not start with a name, whose case matters. */
    public static String sentence(String clause) {
        return Character.toUpperCase(clause.charAt(0)) + clause.substring(1) + ".";
    }

    /** A time of day in UTC, to the second. */
    public static String time(long ms) {
        return Instant.ofEpochSecond(ms / SECOND_MS).toString();
    }

    /** A name that others have chosen, for a command that is to be pasted. */
    public static String shellWord(String name) {
        return name.matches("[\\w.:/@-]+") ? name : "'" + name.replace("'", "'\\''") + "'";
    }

    /** The first three partitions, and the number of the others. */
    public static String partitions(List<TopicPartition> partitions) {
        return some(partitions.stream().map(Object::toString).toList(), 3);
    }

    /** A sentence such as {@code 2 more partitions have a problem.}; none for a count of 0. */
    public static Stream<String> morePartitions(int count, String what) {
        return Stream.of(
                        Plural.of(count, "more partition has", "more partitions have")
                                + " "
                                + what
                                + ".")
                .limit(count > 0 ? 1 : 0);
    }

    /** A list of which only the first few are named. */
    public static String some(List<String> names, int most) {
        return names.size() <= most
                ? list(names)
                : "%s and %s more"
                        .formatted(String.join(", ", names.subList(0, most)), names.size() - most);
    }
}
