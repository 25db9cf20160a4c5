package io.mlog.protocol;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.io.CharConversionException;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A payload whose {@code id} and {@code type} are known, ready to read the other fields. One
 * thread.
 *
 * <p>When these two come first, as our clients write them, the parser continues from there;
 * otherwise it starts again and reads the other fields in a second pass.
 */
final class Envelope implements AutoCloseable {
    private final JsonParser parser;
    private final OptionalLong id;
    private final @Nullable String type;
    private final Optional<MlogException> problem;

    private Envelope(
            JsonParser parser,
            OptionalLong id,
            @Nullable String type,
            Optional<MlogException> problem) {
        this.parser = parser;
        this.id = id;
        this.type = type;
        this.problem = problem;
    }

    /** Reads the fields of a message of the given type. */
    interface MessageReader<T> {
        T read(String type, JsonReader in) throws IOException;
    }

    static Envelope open(byte[] array, int offset, int length) {
        Scan scan = new Scan();
        JsonParser parser = parser(array, offset, length);
        Optional<MlogException> problem = scan.run(parser);
        if (problem.isEmpty() && !scan.inFront) {
            closeQuietly(parser);
            parser = parser(array, offset, length);
            problem = attempt(parser::nextToken, parser);
        }
        return new Envelope(parser, scan.id, scan.type, problem);
    }

    /** Opens an object that has only the other fields, for a type that is known otherwise. */
    static Envelope ofFields(String type, byte[] array) {
        JsonParser parser = parser(array, 0, array.length);
        Optional<MlogException> problem = attempt(parser::nextToken, parser);
        if (problem.isEmpty() && !parser.isExpectedStartObjectToken()) {
            problem =
                    Optional.of(
                            new MlogException(
                                    ErrorCode.INVALID_REQUEST, "the fields must be a JSON object"));
        }
        return new Envelope(parser, OptionalLong.empty(), type, problem);
    }

    /** The id, if it could be read. */
    OptionalLong id() {
        return id;
    }

    /** Why there is no message; empty when there is one. */
    Optional<MlogException> problem() {
        return problem;
    }

    /**
     * Reads the message.
     *
     * @throws MlogException when the fields are invalid
     */
    <T> T read(MessageReader<T> reader) {
        if (type == null) {
            throw new IllegalStateException("an envelope with a problem has no message to read");
        }
        JsonReader in = new JsonReader(parser);
        try {
            T message = reader.read(type, in);
            in.end();
            return message;
        } catch (JsonProcessingException e) {
            throw in.notJson(e);
        } catch (IOException e) {
            throw notUtf8();
        }
    }

    @Override
    public void close() {
        closeQuietly(parser);
    }

    private static JsonParser parser(byte[] array, int offset, int length) {
        try {
            return Json.parser(array, offset, length);
        } catch (CharConversionException unknownEncoding) {
            return parser(array, offset, 0); // The scan rejects an empty payload.
        } catch (IOException e) {
            throw new IllegalStateException("a parser of an array reads nothing yet", e);
        }
    }

    /** Reading from an array fails only if the parser has taken it for UTF-32. */
    private static MlogException notUtf8() {
        return new MlogException(ErrorCode.INVALID_REQUEST, "a payload must be JSON in UTF-8");
    }

    private static void closeQuietly(JsonParser parser) {
        try {
            parser.close();
        } catch (IOException e) {
            throw new IllegalStateException("a parser of an array has nothing to close", e);
        }
    }

    private interface Step {
        @Nullable Object run() throws IOException;
    }

    private static Optional<MlogException> attempt(Step step, JsonParser parser) {
        try {
            step.run();
            return Optional.empty();
        } catch (MlogException e) {
            return Optional.of(e);
        } catch (JsonProcessingException e) {
            return Optional.of(new JsonReader(parser).notJson(e));
        } catch (IOException e) {
            return Optional.of(notUtf8());
        }
    }

    /** The search for {@code id} and {@code type}. */
    private static final class Scan {
        private OptionalLong id = OptionalLong.empty();
        private @Nullable String type;
        private boolean inFront;

        Optional<MlogException> run(JsonParser parser) {
            return attempt(
                    () -> {
                        search(parser);
                        return null;
                    },
                    parser);
        }

        private void search(JsonParser parser) throws IOException {
            JsonReader in = new JsonReader(parser);
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw in.refuse("a payload must be one JSON object");
            }
            boolean onlyTheseTwo = true;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "id" -> id = in.optionalInt64();
                    case "type" -> type = in.string();
                    default -> {
                        onlyTheseTwo = false;
                        in.skip();
                    }
                }
                if (id.isPresent() && type != null) {
                    inFront = onlyTheseTwo;
                    return;
                }
            }
            if (type == null) {
                throw in.refuse("field 'type' is missing: set it to the name of the request");
            }
        }
    }
}
