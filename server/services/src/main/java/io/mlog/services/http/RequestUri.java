package io.mlog.services.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The parser of paths, queries and forms for all HTTP routes. Immutable. */
public final class RequestUri {
    /** More than a request line can contain. It bounds the memory of a parsed form. */
    private static final int MAX_PARAMETERS = 4096;

    private final String encoded;
    private final String path;
    private final Map<String, List<Part>> parameters = new LinkedHashMap<>();

    /** A path segment or a parameter's value, which is still percent-encoded. */
    public record Part(String encoded) {
        /** Decodes the escapes as UTF-8. */
        public String text() {
            return URLDecoder.decode(encoded.replace("+", "%2B"), UTF_8);
        }

        /**
         * Decodes to bytes, so that a key can be binary. Each character of a request line is a
         * byte.
         */
        public byte[] bytes() {
            return URLDecoder.decode(encoded.replace("+", "%2B"), ISO_8859_1).getBytes(ISO_8859_1);
        }
    }

    /**
     * Parses a percent-encoded path with an optional query.
     *
     * @throws IllegalArgumentException if an escape is invalid
     */
    public RequestUri(String encoded) {
        checkEscapes(encoded);
        this.encoded = encoded;
        this.path = pathOf(encoded);
        String query = encoded.substring(Math.min(encoded.length(), path.length() + 1));
        for (String pair : query.replace('+', ' ').split("&", MAX_PARAMETERS)) {
            if (!pair.isEmpty()) {
                String[] parts = pair.split("=", 2);
                parameters
                        .computeIfAbsent(new Part(parts[0]).text(), _ -> new ArrayList<>())
                        .add(new Part(parts.length == 2 ? parts[1] : ""));
            }
        }
    }

    private static void checkEscapes(String text) {
        for (int at = text.indexOf('%'); at >= 0; at = text.indexOf('%', at + 1)) {
            if (at + 2 >= text.length()
                    || !HexFormat.isHexDigit(text.charAt(at + 1))
                    || !HexFormat.isHexDigit(text.charAt(at + 2))) {
                throw new IllegalArgumentException(
                        "the URI has an invalid escape: write a percent sign as %25");
            }
        }
    }

    /** The part of a URI before its query. */
    public static String pathOf(String uri) {
        int end = uri.indexOf('?');
        return end < 0 ? uri : uri.substring(0, end);
    }

    /** The first segment of a path; empty if the path is not absolute. */
    public static String rootOf(String path) {
        return path.startsWith("/") ? path.split("/", 3)[1] : "";
    }

    /** The path and the query as they were sent. */
    public String encoded() {
        return encoded;
    }

    public String encodedPath() {
        return path;
    }

    /** The decoded path. Use {@link #segments} if a name can contain a slash. */
    public String path() {
        return new Part(path).text();
    }

    /** The segments of the path that are not empty. */
    public List<Part> segments() {
        return Stream.of(path.split("/")).filter(each -> !each.isEmpty()).map(Part::new).toList();
    }

    /**
     * The variables of a template such as {@code /topics/{topic}}; empty if the path does not
     * match.
     */
    public Optional<Map<String, Part>> match(String template) {
        return match(List.of(template.split("/")), List.of(path.split("/")), false);
    }

    /** As {@link #match}, but the last variable is the rest of the path, which may be empty. */
    public Optional<Map<String, Part>> matchWithRest(String template) {
        List<String> wanted = List.of(template.split("/"));
        return match(wanted, List.of(path.split("/", wanted.size())), true);
    }

    private static Optional<Map<String, Part>> match(
            List<String> wanted, List<String> given, boolean endsWithRest) {
        if (wanted.size() != given.size()) {
            return Optional.empty();
        }
        Map<String, Part> variables = new HashMap<>();
        for (int i = 0; i < wanted.size(); i++) {
            String segment = wanted.get(i);
            boolean isRest = endsWithRest && i == wanted.size() - 1;
            if (segment.startsWith("{") && (isRest || !given.get(i).isEmpty())) {
                variables.put(segment.substring(1, segment.length() - 1), new Part(given.get(i)));
            } else if (!segment.equals(given.get(i))) {
                return Optional.empty();
            }
        }
        return Optional.of(variables);
    }

    /** The values of each parameter, in the order of the query. */
    public Map<String, List<Part>> parameters() {
        return Collections.unmodifiableMap(parameters);
    }

    /**
     * The first value of a parameter. An empty value counts as missing, because some clients send
     * one.
     */
    public Optional<String> parameter(String name) {
        return Optional.ofNullable(parameters.get(name))
                .map(values -> values.getFirst().text())
                .filter(text -> !text.isEmpty());
    }
}
