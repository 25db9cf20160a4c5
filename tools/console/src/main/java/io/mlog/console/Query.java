package io.mlog.console;

import io.mlog.console.registry.NumberOrLatest;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.services.http.Http;
import io.mlog.services.http.HttpSender.Permission;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * The parameters of a request; an empty one counts as missing. What is wrong is an INVALID_REQUEST
 * that names it.
 */
record Query(Http.Request request) {
    Optional<String> optional(String name) {
        return request.uri().parameter(name);
    }

    String text(String name) {
        return optional(name)
                .orElseThrow(() -> refusal("parameter '%s' is missing".formatted(name)));
    }

    long number(String name) {
        return parse(name, text(name), Long.MAX_VALUE);
    }

    OptionalLong optionalLong(String name) {
        return optional(name).stream()
                .mapToLong(text -> parse(name, text, Long.MAX_VALUE))
                .findFirst();
    }

    OptionalInt optionalInt(String name) {
        return optional(name).stream()
                .mapToInt(text -> (int) parse(name, text, Integer.MAX_VALUE))
                .findFirst();
    }

    /** A version or a schema ID; the latest if the parameter is missing. */
    NumberOrLatest numberOrLatest(String name) {
        try {
            return optional(name).map(NumberOrLatest::parse).orElse(NumberOrLatest.LATEST);
        } catch (IllegalArgumentException e) {
            throw refusal("invalid %s: %s".formatted(name, e.getMessage()));
        }
    }

    /** Throws unless the sender has the permission on the resource that this parameter names. */
    void require(Permission permission, String name) {
        request.client().require(permission, text(name));
    }

    boolean flag(String name) {
        return optional(name).isPresent();
    }

    <E extends Enum<E>> E choice(String name, E[] values) {
        return choice(name, text(name), values);
    }

    /** A comma-separated list. */
    <E extends Enum<E>> List<E> choices(String name, E[] values) {
        return Stream.of(text(name).split(",", -1))
                .map(text -> choice(name, text, values))
                .distinct()
                .toList();
    }

    private static <E extends Enum<E>> E choice(String name, String text, E[] values) {
        return Stream.of(values)
                .filter(each -> each.name().equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(() ->
                        refusal(
                                "invalid value '%s' for '%s': expected one of %s"
                                        .formatted(text, name, List.of(values))));
    }

    /** The parameters {@code topic} and {@code partition}, which is 0 if it is missing. */
    TopicPartition partition() {
        return new TopicPartition(text("topic"), optionalInt("partition").orElse(0));
    }

    /** Whether a name has the parameter {@code like} in it, in whatever case. */
    boolean likes(String name) {
        return isPartOf("like", name);
    }

    /** Whether a name contains the value of a parameter, in whatever case. */
    boolean isPartOf(String parameter, String name) {
        return name.toLowerCase(Locale.ROOT)
                .contains(optional(parameter).orElse("").toLowerCase(Locale.ROOT));
    }

    /** The lines of the body that are not blank. */
    Stream<String> lines() {
        return request.text().lines().filter(line -> !line.isBlank());
    }

    static long parse(String name, String text, long max) {
        if (!text.matches("[0-9]{1,18}") || Long.parseLong(text) > max) {
            throw refusal(
                    "invalid value '%s' for '%s': expected an integer from 0 to %d"
                            .formatted(text, name, max));
        }
        return Long.parseLong(text);
    }

    static MlogException refusal(String why) {
        return new MlogException(ErrorCode.INVALID_REQUEST, why);
    }
}
