package io.mlog.protocol;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Finds the values at a path such as {@code ship.city} in JSON bytes, without building a tree. A
 * dot may also be part of a name. The path leads through every element of an array, unless a step
 * such as {@code [0]} selects one. Immutable.
 */
final class JsonPath {
    /** Every step ends with a dot. */
    private final String path;

    /** Tests the parser's current value. It may skip the value's children, but reads no further. */
    interface Test {
        boolean matches(JsonParser parser) throws IOException;
    }

    JsonPath(String path) {
        this.path = path + ".";
    }

    /** Whether a value at the path passes the test. Bytes that are not JSON have no values. */
    boolean anyValue(@Nullable Bytes json, Test test) {
        return json != null && beginsAsStructure(json) && new Walk(test).run(json, false);
    }

    /** Like {@link #anyValue}, but tests the elements of an array instead of the array. */
    boolean anyElement(@Nullable Bytes json, Test test) {
        return anyValue(json, parser -> flattened(parser, test));
    }

    private static boolean flattened(JsonParser parser, Test test) throws IOException {
        if (parser.currentToken() != JsonToken.START_ARRAY) {
            return test.matches(parser);
        }
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            if (flattened(parser, test)) {
                return true;
            }
            parser.skipChildren();
        }
        return false;
    }

    /** Avoids an exception for each record of a topic that does not contain JSON. */
    private static boolean beginsAsStructure(Bytes text) {
        Bytes json = UnicodeText.withoutMark(text);
        for (int i = 0; i < json.length(); i++) {
            byte next = json.array()[json.offset() + i];
            if (!Character.isWhitespace(next)) {
                return next == '{' || next == '[';
            }
        }
        return false;
    }

    /** Reads one document. A second attempt skips the values that the first has tested. */
    private final class Walk {
        private final Test test;
        private int reached;
        private int tested;

        Walk(Test test) {
            this.test = test;
        }

        boolean run(Bytes json, boolean large) {
            reached = 0;
            try (JsonParser parser = Json.parser(json, large)) {
                parser.nextToken();
                return value(parser, 0);
            } catch (StreamConstraintsException limit) {
                // Records may be nested deeper than messages, and have longer names.
                return !large && run(json, true);
            } catch (IOException notJson) {
                return false;
            }
        }

        /**
         * Reads the current value, to which the first {@code at} characters of the path have led.
         */
        private boolean value(JsonParser parser, int at) throws IOException {
            if (at < path.length()) {
                return parser.currentToken() == JsonToken.START_OBJECT
                        ? fields(parser, at)
                        : parser.currentToken() == JsonToken.START_ARRAY && elements(parser, at);
            }
            if (++reached > tested) {
                if (test.matches(parser)) {
                    return true;
                }
                tested++;
            }
            parser.skipChildren();
            return false;
        }

        private boolean fields(JsonParser parser, int at) throws IOException {
            for (String name = parser.nextFieldName();
                    name != null;
                    name = parser.nextFieldName()) {
                parser.nextToken();
                if (step(parser, at, name)) {
                    return true;
                }
            }
            return false;
        }

        private boolean elements(JsonParser parser, int at) throws IOException {
            boolean indexed = path.charAt(at) == '[' && Character.isDigit(path.charAt(at + 1));
            for (int i = 0; parser.nextToken() != JsonToken.END_ARRAY; i++) {
                if (indexed ? step(parser, at, "[" + i + "]") : value(parser, at)) {
                    return true;
                }
            }
            return false;
        }

        private boolean step(JsonParser parser, int at, String name) throws IOException {
            if (path.startsWith(name, at) && path.startsWith(".", at + name.length())) {
                return value(parser, at + name.length() + 1);
            }
            parser.skipChildren();
            return false;
        }
    }
}
