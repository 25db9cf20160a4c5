package io.mlog.cli.image;

import io.mlog.config.ConfigRefusedException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The variables that begin with {@code KAFKA_}, by their names without that prefix. Remembers which
 * were read, so that the others can be reported.
 */
final class KafkaVariables {
    static final String PREFIX = "KAFKA_";

    /** Kubernetes sets these for a service whose name begins with "kafka". */
    private static final Pattern SERVICE_LINK =
            Pattern.compile("(.+_)?(SERVICE_HOST|SERVICE_PORT(_.+)?|PORT_\\d+_(TCP|UDP)(_.+)?)");

    private final Map<String, String> values = new TreeMap<>();
    private final Set<String> read = new HashSet<>();

    KafkaVariables(Map<String, String> environment) {
        environment.forEach((variable, text) -> {
            String value = unquoted(text.strip());
            if (variable.startsWith(PREFIX) && !value.isEmpty() && !value.startsWith("tcp://")) {
                values.put(variable.substring(PREFIX.length()), value);
            }
        });
        values.keySet().removeIf(SERVICE_LINK.asMatchPredicate());
    }

    /** Compose's list syntax and its files of variables pass quotes on. */
    private static String unquoted(String text) {
        return text.matches("\"[^\"]*\"|'[^']*'") ? text.substring(1, text.length() - 1) : text;
    }

    /** The value of the first of these variables that is set. All of them count as read. */
    Optional<String> find(String... names) {
        read.addAll(List.of(names));
        return Stream.of(names).flatMap(name -> Stream.ofNullable(values.get(name))).findFirst();
    }

    /** The elements of a comma-separated value. */
    List<String> list(String... names) {
        return find(names).stream()
                .flatMap(value -> Stream.of(value.split(",")))
                .map(String::strip)
                .filter(element -> !element.isEmpty())
                .toList();
    }

    /** The variables whose names match, without marking them as read. */
    Map<String, String> matching(String regex) {
        Map<String, String> found = new TreeMap<>(values);
        found.keySet().removeIf(name -> !name.matches(regex));
        return found;
    }

    /** The names that nothing has read, in order. */
    List<String> unread() {
        return values.keySet().stream().filter(name -> !read.contains(name)).toList();
    }

    /** The error for a variable that stops the start. It omits the value, which may be secret. */
    static ConfigRefusedException untranslatable(String name, String why) {
        return new ConfigRefusedException(PREFIX + name + " cannot be translated: " + why);
    }
}
