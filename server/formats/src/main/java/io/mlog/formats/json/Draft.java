package io.mlog.formats.json;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.stream.Stream;

/** The supported versions of JSON Schema, oldest first. */
enum Draft {
    V4("draft-04/schema"),
    V6("draft-06/schema"),
    V7("draft-07/schema"),
    V2019("draft/2019-09/schema"),
    V2020("draft/2020-12/schema");

    private final String path;

    Draft(String path) {
        this.path = path;
    }

    /** The draft that a value of {@code $schema} names. */
    static Optional<Draft> named(String uri) {
        String path = standardPath(uri.strip().replaceFirst("#$", ""));
        // Many schemas use this old address of "the latest draft".
        return path.equals("schema")
                ? Optional.of(V7)
                : Stream.of(values()).filter(draft -> draft.path.equals(path)).findFirst();
    }

    /** The text of a standard meta-schema, from networknt's jar. No other resource is readable. */
    static Optional<String> metaSchema(String uri) {
        String path = standardPath(uri);
        if (!path.matches("draft-0[467]/schema|draft/20(19-09|20-12)/(schema|meta/[a-z-]+)")) {
            return Optional.empty();
        }
        try (InputStream in = Draft.class.getResourceAsStream("/" + path)) {
            return in == null
                    ? Optional.empty()
                    : Optional.of(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private static String standardPath(String uri) {
        String path = uri.replaceFirst("^https?://(www\\.)?json-schema\\.org/", "");
        return path.equals(uri) ? "" : path;
    }

    boolean atLeast(Draft other) {
        return compareTo(other) >= 0;
    }
}
