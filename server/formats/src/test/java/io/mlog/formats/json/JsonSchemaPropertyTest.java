package io.mlog.formats.json;

import static io.mlog.formats.json.Examples.DRAFT_2020;
import static io.mlog.formats.json.Examples.DRAFT_7;
import static io.mlog.formats.json.Examples.in;
import static io.mlog.formats.json.Examples.json;
import static io.mlog.formats.json.Examples.schema;
import static io.mlog.formats.json.Examples.verdict;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.mlog.formats.JsonTrees;
import io.mlog.scale.Scale;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares validation and the compatibility check with networknt on its own, on random schemas. */
@Tag("scaled")
@Timeout(600)
class JsonSchemaPropertyTest {
    private static final int ROUNDS = Scale.of(300, 1000);

    /**
     * S is a subschema, C one that may recurse, N a small number, T a type, K a name, V a value.
     */
    private static final List<String> COMMON =
            List.of(
                    "'type':T",
                    "'type':T",
                    "'enum':[V,V]",
                    "'const':V",
                    "'minimum':N",
                    "'maximum':N",
                    "'exclusiveMinimum':N",
                    "'exclusiveMaximum':N",
                    "'multipleOf':2",
                    "'minLength':N",
                    "'maxLength':N",
                    "'pattern':K",
                    "'minItems':N",
                    "'maxItems':N",
                    // networknt also applies uniqueItems to the values of an object.
                    "'allOf':[{'type':'array','uniqueItems':true}]",
                    "'items':C",
                    "'contains':C",
                    "'required':[K]",
                    "'properties':{K:C}",
                    "'properties':{'a':C,'b':C}",
                    "'patternProperties':{K:C}",
                    "'additionalProperties':C",
                    "'propertyNames':S",
                    "'minProperties':N",
                    "'maxProperties':N",
                    "'allOf':[S,S]",
                    "'anyOf':[S,S]",
                    "'oneOf':[S,S]",
                    "'not':S",
                    "'if':S,'then':S,'else':S");

    private static final List<String> DRAFT_7_ONLY =
            List.of(
                    "'items':[C],'additionalItems':C",
                    "'dependencies':{K:[K]}",
                    "'dependencies':{K:S}");

    private static final List<String> DRAFT_2020_ONLY =
            List.of(
                    "'prefixItems':[C]",
                    "'dependentRequired':{K:[K]}",
                    "'dependentSchemas':{K:S}",
                    "'unevaluatedProperties':C",
                    "'unevaluatedItems':C",
                    "'contains':C,'minContains':N,'maxContains':3");

    private final Random random = new Random(Scale.seed(34));
    private final List<String> keywords = new ArrayList<>(COMMON);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCompatibleReaderAcceptsWhatTheWriterAccepts(boolean is2020) throws IOException {
        keywords.addAll(is2020 ? DRAFT_2020_ONLY : DRAFT_7_ONLY);
        String draft = is2020 ? DRAFT_2020 : DRAFT_7;
        SchemaRegistry library = SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_7);
        int compatible = 0;
        for (int round = 0; round < ROUNDS; round++) {
            String writerText =
                    in(draft, "{" + keyword(2) + "," + keyword(2) + "," + keyword(1) + "}");
            String readerText = changed(writerText, draft);
            JsonSchema writer = schema(writerText);
            JsonSchema reader = schema(readerText);
            Schema libraryWriter = library.getSchema(JsonTrees.MAPPER.readTree(writer.canonical()));
            Schema libraryReader = library.getSchema(JsonTrees.MAPPER.readTree(reader.canonical()));
            boolean isCompatible = reader.problemsReading(writer, true).isEmpty();
            compatible += isCompatible && !readerText.equals(writerText) ? 1 : 0;
            for (int i = 0; i < 30; i++) {
                String value = value(2);
                JsonNode tree = JsonTrees.MAPPER.readTree(json(value));
                boolean written = libraryWriter.validate(tree).isEmpty();
                assertThat(verdict(writer, value).equals("valid"))
                        .as("%s with %s", writerText, value)
                        .isEqualTo(written);
                // Objects in a oneOf are assumed to be distinguishable.
                if (isCompatible
                        && written
                        && !(readerText.contains("oneOf") && value.contains("{"))) {
                    assertThat(libraryReader.validate(tree))
                            .as("%s%nread by %s%nwith %s", writerText, readerText, value)
                            .isEmpty();
                }
            }
        }
        assertThat(compatible).isBetween(ROUNDS / 10, ROUNDS * 9 / 10);
    }

    /** Replaces a digit, or replaces or adds a keyword at any depth. */
    private String changed(String text, String draft) throws IOException {
        int start = in(draft, "{}").length();
        for (int at = start + random.nextInt(text.length());
                at < text.length() && random.nextInt(30) > 0;
                at++) {
            if (Character.isDigit(text.charAt(at)) && text.charAt(at - 1) == ':') {
                return text.substring(0, at) + (1 + random.nextInt(3)) + text.substring(at + 1);
            }
        }
        ObjectNode root = (ObjectNode) JsonTrees.MAPPER.readTree(json(text));
        List<JsonNode> subschemas = new ArrayList<>(root.findParents("title"));
        subschemas.add(root);
        ObjectNode target = (ObjectNode) pick(subschemas);
        if (random.nextBoolean()) {
            target.remove(
                    pick(
                            target.propertyStream()
                                    .map(Map.Entry::getKey)
                                    .filter(key -> !key.equals("$schema"))
                                    .toList()));
        }
        target.setAll((ObjectNode) JsonTrees.MAPPER.readTree(json("{" + keyword(1) + "}")));
        return root.toString();
    }

    private String subschema(int depth) {
        if (depth < 0 || random.nextInt(8) == 0) {
            return pick(List.of("true", "false", "{'type':'string'}", "{'type':'integer'}"));
        }
        return "{'title':'',"
                + keyword(depth)
                + (random.nextBoolean() ? "," + keyword(depth) : "")
                + "}";
    }

    private String keyword(int depth) {
        StringBuilder text = new StringBuilder();
        String template = pick(keywords);
        for (int i = 0; i < template.length(); i++) {
            char next = template.charAt(i);
            boolean inName = i > 0 && Character.isLetter(template.charAt(i - 1));
            text.append(
                    switch (inName ? ' ' : next) {
                        case 'S' -> subschema(depth - 1);
                        case 'C' -> random.nextInt(8) == 0 ? "{'$ref':'#'}" : subschema(depth - 1);
                        case 'N' -> Integer.toString(random.nextInt(4));
                        case 'T' ->
                                pick(
                                        List.of(
                                                "'integer'",
                                                "'number'",
                                                "'string'",
                                                "'array'",
                                                "'object'",
                                                "['null','boolean']"));
                        case 'K' -> name();
                        case 'V' -> value(1);
                        default -> String.valueOf(next);
                    });
        }
        return text.toString();
    }

    private String name() {
        return pick(List.of("'a'", "'b'", "'ab'"));
    }

    private String value(int depth) {
        int kind = random.nextInt(depth == 0 ? 1 : 3);
        if (kind == 0) {
            return pick(
                    List.of(
                            "null", "true", "0", "1", "2", "3", "4", "1.5", "''", "'a'", "'b'",
                            "'ab'", "'abcd'"));
        }
        String content =
                IntStream.range(0, random.nextInt(4))
                        .mapToObj(i -> (kind == 1 ? "" : name() + ":") + value(depth - 1))
                        .collect(Collectors.joining(","));
        return kind == 1 ? "[" + content + "]" : "{" + content + "}";
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
