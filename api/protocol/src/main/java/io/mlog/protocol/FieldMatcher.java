package io.mlog.protocol;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Finds {@code PATH} or {@code PATH=VALUE} in bytes that are JSON. Values are compared as text; a
 * dot in the path may also be part of a name. Immutable.
 */
final class FieldMatcher {

    /** With a dot behind each name. */
    private final String path;

    private final @Nullable String value;

    FieldMatcher(String wanted) {
        String[] parts = wanted.split("=", 2);
        path = parts[0] + ".";
        value = parts.length == 2 ? parts[1] : null;
    }

    boolean isIn(@Nullable Bytes json) {
        return json != null && beginsAsStructure(json) && isIn(json, false);
    }

    private boolean isIn(Bytes json, boolean large) {
        try (JsonParser parser = Json.parser(json, large)) {
            parser.nextToken();
            return matches(parser, 0);
        } catch (StreamConstraintsException limit) {
            // Records may be nested deeper than messages, and have longer names.
            return !large && isIn(json, true);
        } catch (IOException notJson) {
            return false;
        }
    }

    /** Spares a topic of other values an exception for each record. */
    private static boolean beginsAsStructure(Bytes json) {
        for (int i = 0; i < json.length(); i++) {
            byte next = json.array()[json.offset() + i];
            if (!Character.isWhitespace(next)) {
                return next == '{' || next == '[';
            }
        }
        return false;
    }

    /** Reads the present value, to which the first {@code at} characters of the path have led. */
    private boolean matches(JsonParser parser, int at) throws IOException {
        if (at == path.length() && value == null) {
            return true;
        }
        if (parser.currentToken() == JsonToken.START_OBJECT) {
            return anyField(parser, at);
        }
        if (parser.currentToken() != JsonToken.START_ARRAY) {
            return at == path.length() && parser.getText().equals(value);
        }
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            if (matches(parser, at)) {
                return true;
            }
        }
        return false;
    }

    private boolean anyField(JsonParser parser, int at) throws IOException {
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            parser.nextToken();
            if (!path.startsWith(name, at) || !path.startsWith(".", at + name.length())) {
                parser.skipChildren();
            } else if (matches(parser, at + name.length() + 1)) {
                return true;
            }
        }
        return false;
    }
}
