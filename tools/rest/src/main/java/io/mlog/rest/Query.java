package io.mlog.rest;

import io.mlog.protocol.Bytes;
import io.mlog.services.http.RequestUri;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The variables of a request's path and the parameters of its query. Invalid values throw a 400.
 */
final class Query {
    private final Map<String, List<Bytes>> values = new HashMap<>();

    /** Rejects unknown parameters, because a misspelled key or condition would go unnoticed. */
    Query(Route route, RequestUri uri) {
        route.match(uri)
                .orElse(Map.of())
                .forEach((name, value) -> values.put(name, List.of(Bytes.of(value.bytes()))));
        for (var parameter : uri.parameters().entrySet()) {
            if (!route.parameters().contains(parameter.getKey())) {
                throw unknown(parameter.getKey(), route);
            }
            values.put(
                    parameter.getKey(),
                    parameter.getValue().stream().map(value -> Bytes.of(value.bytes())).toList());
        }
    }

    private static Problem unknown(String name, Route route) {
        return Problem.invalid(
                "unknown parameter '%s': %s"
                        .formatted(
                                name,
                                route.parameters().isEmpty()
                                        ? "this route has no parameters"
                                        : "the valid parameters are "
                                                + String.join(", ", route.parameters())));
    }

    List<Bytes> all(String name) {
        return values.getOrDefault(name, List.of());
    }

    Optional<Bytes> bytes(String name) {
        if (all(name).size() > 1) {
            throw Problem.invalid("the parameter '%s' is given more than once".formatted(name));
        }
        return all(name).stream().findFirst();
    }

    Optional<String> text(String name) {
        return bytes(name).map(Bytes::utf8);
    }

    /** The text in lower case. */
    Optional<String> word(String name) {
        return text(name).map(text -> text.toLowerCase(Locale.ROOT));
    }

    /** A variable of the path. */
    String variable(String name) {
        return text(name).orElseThrow();
    }

    Optional<Long> number(String name, long min, long max) {
        return text(name).map(text -> number(name, text, min, max));
    }

    static long number(String name, String text, long min, long max) {
        try {
            long number = Long.parseLong(text);
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException e) {
            // Reported below.
        }
        throw invalid(name, text, "a whole number from %d to %d".formatted(min, max));
    }

    OptionalInt partition() {
        return number("partition", 0, Integer.MAX_VALUE - 1).stream()
                .mapToInt(Long::intValue)
                .findFirst();
    }

    /** A parameter without a value is true. */
    boolean flag(String name) {
        String word = word(name).orElse("false");
        return switch (word) {
            case "", "true", "1" -> true;
            case "false", "0" -> false;
            default -> throw invalid(name, word, "true or false");
        };
    }

    void rejectTogether(String first, String second) {
        if (values.containsKey(first) && values.containsKey(second)) {
            throw Problem.invalid(
                    "the parameters '%s' and '%s' cannot be combined".formatted(first, second));
        }
    }

    static Problem invalid(String name, String value, String expected) {
        return Problem.invalid("'%s' is '%s', but must be %s".formatted(name, value, expected));
    }
}
