package io.mlog.formats.avro;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mlog.formats.InvalidSchemaException;
import io.mlog.formats.JsonTrees;
import io.mlog.formats.Limits;
import io.mlog.protocol.JsonErrors;
import io.mlog.protocol.UnicodeText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Checks the texts of one schema and its references before the library sees them, and estimates the
 * heap that they need. The library reports all other mistakes.
 */
final class SchemaTexts {
    /** The library copies a namespace into the full name of each type and alias in it. */
    private static final int MAX_NAME_CHARS = 500;

    /** The library needs quadratic time for aliases whose hash codes collide. */
    private static final int MAX_ALIASES_OF_ONE_NAME = 100;

    private static final int MAX_ALIASES = 10_000;
    private static final int HEAP_BYTES_PER_TOKEN = 160;
    private static final Set<String> KEYWORDS =
            Set.of(
                    "null", "boolean", "int", "long", "float", "double", "bytes", "string",
                    "record", "error", "enum", "fixed", "array", "map");

    /** Reads comments and numbers as the library does. */
    private static final ObjectReader READER =
            JsonTrees.MAPPER
                    .reader()
                    .with(JsonReadFeature.ALLOW_JAVA_COMMENTS)
                    .without(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

    private final List<String> path = new ArrayList<>();
    private long bytes;
    private long tokens;
    private int names;
    private int aliases;
    private int longestName;

    static JsonNode tree(String text) {
        try {
            return READER.readTree(UnicodeText.withoutMark(text));
        } catch (JsonProcessingException e) {
            throw new InvalidSchemaException(
                    "the schema is not valid JSON: "
                            + JsonValues.printable(JsonErrors.describe(e), 300));
        }
    }

    /** Returns the text for the library. */
    String checked(String text) {
        int size =
                text.length() > Limits.SCHEMA_BYTES ? text.length() : text.getBytes(UTF_8).length;
        bytes += size;
        require(
                size <= Limits.SCHEMA_BYTES,
                "the schema is larger than %d bytes",
                Limits.SCHEMA_BYTES);
        require(
                bytes <= Limits.BYTES_WITH_REFERENCES,
                "the schema and its references are larger than %d bytes",
                Limits.BYTES_WITH_REFERENCES);
        JsonNode tree = tree(text);
        if (tree.isMissingNode()) {
            throw invalid("the schema is empty");
        }
        tokens += tokens(tree);
        require(
                tokens <= JsonTrees.MAX_TOKENS,
                "the schema and its references have more than %d JSON tokens",
                JsonTrees.MAX_TOKENS);
        return type(tree).toString();
    }

    /** An upper estimate for the library's objects and the codecs of all checked texts. */
    long heapBytes() {
        return 1024
                + tokens * HEAP_BYTES_PER_TOKEN
                + 2 * bytes
                + (names + aliases) * (128L + 4L * longestName);
    }

    private static long tokens(JsonNode node) {
        long count = node.isObject() ? 2 + node.size() : node.isArray() ? 2 : 1;
        for (JsonNode child : node) {
            count += tokens(child);
        }
        return count;
    }

    private JsonNode type(JsonNode type) {
        if (type instanceof ArrayNode union) {
            for (int i = 0; i < union.size(); i++) {
                if (union.get(i).isArray()) {
                    throw invalid("a union cannot contain another union");
                }
                union.set(i, type(union.get(i)));
            }
            return union;
        }
        if (type instanceof ObjectNode object) {
            return definition(object);
        }
        if (!type.isTextual()) {
            throw invalid(
                    "expected a type's name, an object or a union, but found "
                            + JsonValues.shown(type));
        }
        require(
                type.asText().length() <= 2 * MAX_NAME_CHARS + 1,
                "a name is longer than %d characters",
                MAX_NAME_CHARS);
        return type;
    }

    private JsonNode definition(ObjectNode type) {
        JsonNode keyword = type.path("type");
        if (!keyword.isTextual()) {
            throw invalid("an object needs a \"type\" that is a string, such as \"record\"");
        }
        if (!KEYWORDS.contains(keyword.asText())) {
            // The specification and older libraries accept {"type": "Name"} for a named type.
            return type(keyword);
        }
        switch (keyword.asText()) {
            case "array" -> child(type, "items");
            case "map" -> child(type, "values");
            case "enum", "fixed" -> named(type);
            case "record", "error" -> {
                named(type);
                type.path("fields").forEach(this::field);
            }
            default -> {}
        }
        return type;
    }

    private void child(ObjectNode parent, String key) {
        if (!parent.has(key)) {
            throw invalid("\"" + key + "\" is missing");
        }
        parent.set(key, type(parent.get(key)));
    }

    private void field(JsonNode node) {
        if (!(node instanceof ObjectNode field) || !field.path("name").isTextual()) {
            throw invalid("each of \"fields\" must be an object with a \"name\" and a \"type\"");
        }
        name(field.get("name"));
        path.add(field.get("name").asText());
        aliases(field);
        String order = field.path("order").asText("ascending").toLowerCase(Locale.ROOT);
        if (field.path("order").isNull()
                || !List.of("ascending", "descending", "ignore").contains(order)) {
            throw invalid("\"order\" must be ascending, descending or ignore");
        }
        child(field, "type");
        path.remove(path.size() - 1);
    }

    private void named(ObjectNode type) {
        names++;
        name(type.path("name"));
        name(type.path("namespace"));
        aliases(type);
    }

    private void aliases(ObjectNode owner) {
        JsonNode list = owner.path("aliases");
        aliases += list.size();
        require(
                list.size() <= MAX_ALIASES_OF_ONE_NAME,
                "a name has more than %d aliases",
                MAX_ALIASES_OF_ONE_NAME);
        require(aliases <= MAX_ALIASES, "the schema has more than %d aliases", MAX_ALIASES);
        list.forEach(this::name);
    }

    private void name(JsonNode name) {
        longestName = Math.max(longestName, name.asText().length());
        require(
                longestName <= MAX_NAME_CHARS,
                "a name is longer than %d characters",
                MAX_NAME_CHARS);
    }

    private void require(boolean withinLimit, String format, int limit) {
        if (!withinLimit) {
            throw invalid(format.replace("%d", Integer.toString(limit)));
        }
    }

    private InvalidSchemaException invalid(String reason) {
        return new InvalidSchemaException(
                path.isEmpty()
                        ? reason
                        : "field '"
                                + JsonValues.printable(String.join(".", path), 200)
                                + "': "
                                + reason);
    }
}
