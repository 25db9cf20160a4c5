package io.mlog.schemas.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mlog.formats.JsonTrees;
import io.mlog.protocol.JsonErrors;
import io.mlog.protocol.UnicodeText;
import io.mlog.schemas.state.RegistryException;
import io.mlog.schemas.state.RegistryException.Code;
import io.mlog.schemas.state.Subject;
import io.mlog.services.http.RequestUri;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The path, parameters and body of a request. Whatever is malformed throws {@link
 * RegistryException}.
 */
final class ApiRequest {
    private static final int MAX_URI_CHARS = 8192;
    private static final int MAX_NAME_CHARS = 1000;

    /** Stands for a version in {@link #version}. */
    static final int LATEST = -1;

    private final String body;
    private final RequestUri uri;
    private final List<String> path;
    private final String context;

    ApiRequest(String uri, String body) {
        if (uri.length() > MAX_URI_CHARS) {
            throw new RegistryException(
                    Code.BAD_REQUEST, "the URI exceeds " + MAX_URI_CHARS + " characters");
        }
        this.body = body;
        try {
            this.uri = new RequestUri(uri);
        } catch (IllegalArgumentException malformed) {
            throw new RegistryException(Code.BAD_REQUEST, String.valueOf(malformed.getMessage()));
        }
        List<String> segments = this.uri.segments().stream().map(RequestUri.Part::text).toList();
        boolean inContext = segments.size() > 2 && segments.getFirst().equals("contexts");
        path = inContext ? segments.subList(2, segments.size()) : segments;
        context =
                inContext
                        ? "." + segments.get(1).replaceAll("^:?\\.?|:$", "")
                        : Subject.DEFAULT_CONTEXT;
    }

    /** The decoded segments, after a leading {@code /contexts/NAME}. */
    List<String> path() {
        return path;
    }

    /** The context of names that have none. */
    String context() {
        return context;
    }

    Optional<String> parameter(String name) {
        return uri.parameter(name);
    }

    /** All values of a parameter, including empty ones. */
    List<String> parameters(String name) {
        return uri.parameters().getOrDefault(name, List.of()).stream()
                .map(RequestUri.Part::text)
                .toList();
    }

    boolean flag(String name) {
        return parameter(name).filter("true"::equalsIgnoreCase).isPresent();
    }

    /** The part of a list that {@code offset} and {@code limit} select. */
    <T> Stream<T> page(Stream<T> all) {
        int limit = parameter("limit").map(text -> integer("limit", text)).orElse(-1);
        int offset = parameter("offset").map(text -> integer("offset", text)).orElse(0);
        return all.skip(Math.max(0, offset)).limit(limit > 0 ? limit : Long.MAX_VALUE);
    }

    private static int integer(String name, String text) {
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw new RegistryException(
                    Code.BAD_REQUEST,
                    "the parameter '%s' must be an integer, but is '%s'".formatted(name, text));
        }
    }

    /**
     * The subject or whole context in that segment; the request's context if the path is shorter.
     */
    Subject owner(int segment) {
        return checked(Subject.parse(segment < path.size() ? path.get(segment) : "", context));
    }

    Subject subject(int segment) {
        Subject subject = owner(segment);
        if (subject.isWholeContext()) {
            throw new RegistryException(
                    Code.INVALID_SUBJECT,
                    "'%s' names a context, but no subject".formatted(path.get(segment)));
        }
        return subject;
    }

    /** The topic stores the printed name, so that name must not be read as another subject. */
    static Subject checked(Subject subject) {
        String name = subject.toString();
        if (name.length() > MAX_NAME_CHARS
                || name.chars().anyMatch(Character::isISOControl)
                || !UTF_8.newEncoder().canEncode(name)) {
            throw new RegistryException(
                    Code.INVALID_SUBJECT,
                    "a subject can have up to %d characters, and no control characters"
                            .formatted(MAX_NAME_CHARS));
        }
        if (!Subject.parse(name).equals(subject)) {
            throw new RegistryException(
                    Code.INVALID_SUBJECT,
                    "'%s' names more than one context: write :.CONTEXT:SUBJECT, with no colon in the context"
                            .formatted(name));
        }
        return subject;
    }

    /** A positive number, or {@link #LATEST}. */
    int version(int segment) {
        String text = path.get(segment);
        if (text.equalsIgnoreCase("latest") || text.equals("-1")) {
            return LATEST;
        }
        if (!text.matches("[0-9]{1,10}")
                || Long.parseLong(text) < 1
                || Long.parseLong(text) > Integer.MAX_VALUE) {
            throw new RegistryException(
                    Code.INVALID_VERSION,
                    "'%s' is not a version: use a number from 1 to %d, or 'latest'"
                            .formatted(text, Integer.MAX_VALUE));
        }
        return Integer.parseInt(text);
    }

    ObjectNode body() {
        try {
            if (JsonTrees.MAPPER.readTree(UnicodeText.withoutMark(body))
                    instanceof ObjectNode object) {
                return object;
            }
            throw new RegistryException(Code.BAD_REQUEST, "the request body must be a JSON object");
        } catch (JsonProcessingException malformed) {
            throw new RegistryException(
                    Code.BAD_REQUEST,
                    "the request body is not valid JSON: " + JsonErrors.describe(malformed));
        } catch (NumberFormatException overflow) {
            throw new RegistryException(
                    Code.BAD_REQUEST, "the request body has a number whose exponent is too large");
        }
    }
}
