package io.mlog.formats.avro;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.mlog.formats.InvalidSchemaException;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Schema;

/** The canonical, normalized and indented texts of a schema. */
final class SchemaPrinter {
    private static final Set<String> TYPE_KEYS =
            Set.of(
                    "type",
                    "name",
                    "namespace",
                    "doc",
                    "fields",
                    "items",
                    "values",
                    "size",
                    "symbols",
                    "aliases");
    private static final Set<String> FIELD_KEYS =
            Set.of("name", "type", "doc", "default", "order", "aliases");

    /** Deeper lines are not indented further, so that spaces cannot multiply the size. */
    private static final int MAX_INDENT = 32;

    private final StringBuilder text = new StringBuilder();
    private final Set<JsonNode> multiline = Collections.newSetFromMap(new IdentityHashMap<>());

    private SchemaPrinter() {}

    @SuppressWarnings("deprecation") // No other method leaves referenced types as names.
    static String canonical(Schema schema, List<Schema> referenced) {
        try {
            return schema.toString(referenced, false);
        } catch (AvroRuntimeException e) {
            throw new InvalidSchemaException("the schema cannot be printed: " + e.getMessage());
        }
    }

    static String normalized(String canonical) {
        JsonNode tree = SchemaTexts.tree(canonical);
        sortType(tree);
        return tree.toString();
    }

    private static void sortType(JsonNode type) {
        if (!(type instanceof ObjectNode object)) {
            type.forEach(SchemaPrinter::sortType);
            return;
        }
        boolean isEnum = object.path("type").asText().equals("enum");
        sortKeys(object, key -> TYPE_KEYS.contains(key) || (isEnum && key.equals("default")));
        sortType(object.path("items"));
        sortType(object.path("values"));
        for (JsonNode field : object.path("fields")) {
            sortKeys((ObjectNode) field, FIELD_KEYS::contains);
            sortType(field.path("type"));
        }
    }

    /** Reserved keys keep their places, so that the result is a canonical text too. */
    private static void sortKeys(ObjectNode object, Predicate<String> reserved) {
        Map<String, JsonNode> members = new LinkedHashMap<>();
        object.properties().forEach(member -> members.put(member.getKey(), member.getValue()));
        Iterator<String> sorted =
                members.keySet().stream().filter(reserved.negate()).sorted().iterator();
        object.removeAll();
        for (String place : members.keySet()) {
            String key = reserved.test(place) ? place : sorted.next();
            object.set(key, members.get(key));
            if (!reserved.test(key)) {
                sortValue(object.get(key));
            }
        }
    }

    private static void sortValue(JsonNode value) {
        if (value instanceof ObjectNode object) {
            sortKeys(object, key -> false);
        } else {
            value.forEach(SchemaPrinter::sortValue);
        }
    }

    /** Each field and each symbol has its own line. */
    static String pretty(String canonical) {
        JsonNode tree = SchemaTexts.tree(canonical);
        var printer = new SchemaPrinter();
        printer.mark(tree, tree.isArray());
        printer.print(tree, 0);
        return printer.text.toString();
    }

    private boolean mark(JsonNode node, boolean listsDeclarations) {
        boolean broken = listsDeclarations && !node.isEmpty();
        for (JsonNode child : node) {
            broken |=
                    mark(
                            child,
                            child.isArray()
                                    && (is(node, "fields", child) || is(node, "symbols", child)));
        }
        if (broken) {
            multiline.add(node);
        }
        return broken;
    }

    @SuppressWarnings("ReferenceEquality") // An equal value under another key is no declaration.
    private static boolean is(JsonNode parent, String key, JsonNode child) {
        return parent.get(key) == child;
    }

    private void print(JsonNode node, int depth) {
        if (!node.isContainerNode()) {
            text.append(node);
            return;
        }
        boolean broken = multiline.contains(node);
        Iterator<String> keys = node.fieldNames();
        text.append(node.isObject() ? '{' : '[');
        String separator = "";
        for (JsonNode child : node) {
            text.append(separator);
            separator = broken ? "," : ", ";
            if (broken) {
                newLine(depth + 1);
            }
            if (keys.hasNext()) {
                text.append(TextNode.valueOf(keys.next())).append(": ");
            }
            print(child, depth + 1);
        }
        if (broken) {
            newLine(depth);
        }
        text.append(node.isObject() ? '}' : ']');
    }

    private void newLine(int depth) {
        text.append('\n').append("  ".repeat(Math.min(depth, MAX_INDENT)));
    }
}
