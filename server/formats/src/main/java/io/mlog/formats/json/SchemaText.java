package io.mlog.formats.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import io.mlog.formats.InvalidSchemaException;
import io.mlog.formats.JsonTrees;
import io.mlog.formats.Limits;
import io.mlog.protocol.JsonErrors;
import io.mlog.protocol.UnicodeText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Reads and writes the text of a schema. */
final class SchemaText {
    private static final Pattern LONE_SURROGATE = Pattern.compile("\\p{Cs}");

    private SchemaText() {}

    /** Parses a text, which error messages call {@code what}. */
    static JsonNode parse(String text, String what) {
        if (text.length() > Limits.SCHEMA_BYTES || utf8Length(text) > Limits.SCHEMA_BYTES) {
            throw new InvalidSchemaException(
                    what + " is larger than " + Limits.SCHEMA_BYTES + " bytes");
        }
        try {
            JsonNode json = JsonTrees.MAPPER.readTree(UnicodeText.withoutMark(text));
            if (json.isMissingNode()) {
                throw new InvalidSchemaException(what + " is empty");
            }
            return json;
        } catch (JsonProcessingException malformed) {
            throw new InvalidSchemaException(
                    what + " cannot be read as JSON: " + JsonErrors.describe(malformed));
        } catch (NumberFormatException overflow) {
            throw new InvalidSchemaException(what + " has a number whose exponent is too large");
        }
    }

    static int utf8Length(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    static String compact(JsonNode json) {
        return write(JsonTrees.MAPPER.writer(), json);
    }

    static String sorted(JsonNode json) {
        return write(JsonTrees.MAPPER.writer().with(JsonNodeFeature.WRITE_PROPERTIES_SORTED), json);
    }

    static String indented(JsonNode json) {
        Separators separators =
                Separators.createDefaultInstance()
                        .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
                        .withObjectEmptySeparator("")
                        .withArrayEmptySeparator("");
        DefaultPrettyPrinter printer = new DefaultPrettyPrinter(separators);
        printer.indentObjectsWith(new Indenter());
        printer.indentArraysWith(new Indenter());
        return write(JsonTrees.MAPPER.writer(printer), json);
    }

    /**
     * Stops indenting further at some depth, or the text could grow to a hundred times its size.
     */
    private static final class Indenter extends DefaultIndenter {
        private static final int MAX_LEVEL = 20;

        Indenter() {
            super("  ", "\n");
        }

        @Override
        public void writeIndentation(JsonGenerator out, int level) throws IOException {
            super.writeIndentation(out, Math.min(level, MAX_LEVEL));
        }
    }

    private static String write(ObjectWriter writer, JsonNode json) {
        try {
            // Half of a surrogate pair survives being stored as UTF-8 only as an escape.
            return LONE_SURROGATE
                    .matcher(writer.writeValueAsString(json))
                    .replaceAll(half -> "\\\\u" + Integer.toHexString(half.group().charAt(0)));
        } catch (JsonProcessingException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }
}
