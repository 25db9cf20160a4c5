package io.mlog.formats.protobuf;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.mlog.formats.InvalidSchemaException;

/** How strings and derived names are written in .proto text. */
final class Literals {
    private static final int MESSAGE_CHARS = 400;

    private Literals() {}

    /** The bytes of a string that Wire read; see {@link SourceScanner}. */
    static ByteString bytes(String parsed) {
        return ByteString.copyFrom(parsed, ISO_8859_1);
    }

    /** The text of a string that Wire read. */
    static String text(String parsed) {
        ByteString bytes = bytes(parsed);
        if (!bytes.isValidUtf8()) {
            throw new InvalidSchemaException(
                    "the string " + shortened(quoted(bytes)) + " is not valid UTF-8");
        }
        return bytes.toStringUtf8();
    }

    static String quoted(ByteString bytes) {
        return bytes.isValidUtf8()
                ? quoted(bytes.toStringUtf8())
                : '"' + TextFormat.escapeBytes(bytes) + '"';
    }

    static String quoted(String text) {
        StringBuilder out = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\' || Character.isISOControl(c)) {
                out.append(TextFormat.escapeBytes(ByteString.copyFromUtf8(String.valueOf(c))));
            } else {
                out.append(c);
            }
        }
        return out.append('"').toString();
    }

    /** Makes text from the input fit into an error message. */
    static String shortened(String text) {
        String start =
                text.length() <= MESSAGE_CHARS ? text : text.substring(0, MESSAGE_CHARS) + "…";
        return start.replaceAll("\\p{Cc}", "?");
    }

    /** The JSON name of a field that declares none. */
    static String camelCase(String name) {
        StringBuilder out = new StringBuilder(name.length());
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (c != '_') {
                out.append(i > 0 && name.charAt(i - 1) == '_' ? Character.toUpperCase(c) : c);
            }
        }
        return out.toString();
    }

    static String mapEntryName(String field) {
        return camelCase("_" + field) + "Entry";
    }
}
