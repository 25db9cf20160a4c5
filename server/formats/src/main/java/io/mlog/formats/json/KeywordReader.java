package io.mlog.formats.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Fills one {@link Subschema} from the keywords of its draft, and checks them as the draft's
 * meta-schema does. Unknown keywords are ignored. {@link SchemaGraph} reads IDs and references.
 */
final class KeywordReader {
    private final Place place;
    private final Draft draft;
    private final Subschema schema;
    private final Patterns patterns;
    private final Function<Place, Subschema> children;

    KeywordReader(
            Place place,
            Draft draft,
            Subschema schema,
            Patterns patterns,
            Function<Place, Subschema> children) {
        this.place = place;
        this.draft = draft;
        this.schema = schema;
        this.patterns = patterns;
        this.children = children;
    }

    void read() {
        place.members()
                .forEach((keyword, value) -> {
                    if (draft.atLeast(firstDraftWith(keyword))) {
                        read(keyword, value);
                    }
                });
        readBounds();
        JsonNode examples = place.json.path("examples");
        JsonNode example = examples.has(0) ? examples.path(0) : place.json.path("default");
        schema.example = example.isValueNode() && !example.isNull() ? example : null;
    }

    private static Draft firstDraftWith(String keyword) {
        return switch (keyword) {
            case "const", "contains", "propertyNames", "examples" -> Draft.V6;
            case "if", "then", "else", "$comment", "readOnly" -> Draft.V7;
            case "contentEncoding", "contentMediaType" -> Draft.V7;
            case "dependentRequired", "dependentSchemas", "minContains", "maxContains" ->
                    Draft.V2019;
            case "unevaluatedItems", "unevaluatedProperties", "$defs" -> Draft.V2019;
            case "writeOnly", "deprecated" -> Draft.V2019;
            case "prefixItems" -> Draft.V2020;
            default -> Draft.V4;
        };
    }

    private void read(String keyword, Place value) {
        switch (keyword) {
            case "type" -> schema.types &= types(value);
            case "enum" -> allowOnly(value.items());
            case "const" -> allowOnly(List.of(value));
            case "multipleOf" -> {
                value.require(value.number().signum() > 0, "a number above 0");
                schema.multipleOf = value.number();
            }
            case "pattern" -> schema.pattern = patterns.of(value.text());
            case "format" -> {
                schema.declaredFormat = value.text();
                if (Formats.isKnown(value.text()) && !draft.atLeast(Draft.V2019)) {
                    schema.format = value.text();
                }
            }
            case "items" -> readItems(value);
            case "prefixItems" -> schema.prefixItems = possiblyEmpty(value);
            case "additionalItems" -> readAdditionalItems(value);
            case "contains" -> schema.contains = children.apply(value);
            case "minContains" -> schema.minContains = value.count();
            case "maxContains" -> schema.maxContains = value.count();
            case "uniqueItems" -> schema.uniqueItems = value.flag();
            case "unevaluatedItems" -> schema.unevaluatedItems = children.apply(value);
            case "properties" -> schema.properties = map(value, name -> name);
            case "patternProperties" -> schema.patternProperties = map(value, patterns::of);
            case "additionalProperties" -> schema.additionalProperties = children.apply(value);
            case "propertyNames" -> schema.propertyNames = children.apply(value);
            case "unevaluatedProperties" -> schema.unevaluatedProperties = children.apply(value);
            case "required" -> schema.required = value.distinctTexts();
            case "dependencies", "dependentRequired", "dependentSchemas" ->
                    readDependencies(keyword, value);
            case "allOf" -> schema.allOf.addAll(list(value));
            case "anyOf" -> {
                schema.anyOf = possiblyEmpty(value);
                if (schema.anyOf.isEmpty()) {
                    schema.types = 0;
                }
            }
            case "oneOf" -> schema.oneOf = list(value);
            case "not" -> schema.not = children.apply(value);
            case "if" -> schema.condition = children.apply(value);
            case "then" -> schema.then = branch(value);
            case "else" -> schema.otherwise = branch(value);
            case "definitions", "$defs" -> map(value, name -> name);
            case "title", "description", "$comment", "contentEncoding", "contentMediaType" ->
                    value.require(value.json.isTextual(), "a string");
            case "readOnly", "writeOnly", "deprecated" ->
                    value.require(value.json.isBoolean(), "true or false");
            case "examples" -> value.require(value.json.isArray(), "an array");
            default -> {}
        }
    }

    private static int types(Place value) {
        Set<String> names = value.json.isArray() ? value.distinctTexts() : Set.of(value.text());
        value.require(!names.isEmpty(), "at least one type");
        int types = 0;
        for (String name : names) {
            if (Types.named(name) == 0) {
                throw value.invalid(
                        Values.quoted(name)
                                + " is not a type; use null, boolean, integer, number, string,"
                                + " array or object");
            }
            types |= Types.named(name);
        }
        return types;
    }

    private void allowOnly(List<Place> allowed) {
        Budget boundedByText = new Budget(Long.MAX_VALUE, 0);
        Map<String, JsonNode> values = new LinkedHashMap<>();
        allowed.forEach(value -> values.put(Values.key(value.json, boundedByText), value.json));
        if (schema.values != null) {
            values.keySet().retainAll(schema.values.keySet());
        }
        schema.values = values;
    }

    private void readBounds() {
        Map<Bound, BigDecimal> bounds = new EnumMap<>(Bound.class);
        for (Bound bound : Bound.values()) {
            Place value = place.at(bound.keyword);
            if (!value.exists()) {
                continue;
            }
            if (bound.types != Types.NUMBER) {
                bounds.put(bound, BigDecimal.valueOf(value.count()));
            } else if (draft != Draft.V4 || !bound.isExclusive()) {
                bounds.put(bound, value.number());
            } else if (value.flag()) {
                // In draft 4, this flag changes the meaning of the inclusive bound.
                Bound inclusive = bound.isLower() ? Bound.MINIMUM : Bound.MAXIMUM;
                BigDecimal limit = bounds.remove(inclusive);
                if (limit == null) {
                    throw value.invalid("draft 4 also requires " + inclusive.keyword);
                }
                bounds.put(bound, limit);
            }
        }
        schema.bounds = bounds.isEmpty() ? Map.of() : bounds;
    }

    private void readItems(Place value) {
        if (!value.json.isArray()) {
            schema.items = children.apply(value);
        } else if (draft == Draft.V2020) {
            throw value.invalid("in draft 2020-12, an array of schemas belongs in prefixItems");
        } else {
            schema.prefixItems = possiblyEmpty(value);
        }
    }

    private void readAdditionalItems(Place value) {
        if (draft != Draft.V2020) {
            Subschema rest = children.apply(value);
            if (place.json.path("items").isArray()) {
                schema.items = rest;
            }
        }
    }

    private void readDependencies(String keyword, Place value) {
        Map<String, Set<String>> names = new LinkedHashMap<>(schema.dependentRequired);
        Map<String, Subschema> schemas = new LinkedHashMap<>(schema.dependentSchemas);
        for (var member : value.members().entrySet()) {
            Place dependency = member.getValue();
            if (keyword.equals("dependentRequired")
                    || (keyword.equals("dependencies") && dependency.json.isArray())) {
                names.put(member.getKey(), dependency.distinctTexts());
            } else {
                schemas.put(member.getKey(), children.apply(dependency));
            }
        }
        schema.dependentRequired = names;
        schema.dependentSchemas = schemas;
    }

    private @Nullable Subschema branch(Place value) {
        Subschema branch = children.apply(value);
        return place.json.has("if") ? branch : null;
    }

    /** The meta-schemas forbid an empty tuple or anyOf, but Zod writes both. */
    private List<Subschema> possiblyEmpty(Place value) {
        return value.items().isEmpty() ? List.of() : list(value);
    }

    private List<Subschema> list(Place value) {
        List<Subschema> schemas = new ArrayList<>();
        for (Place item : value.items()) {
            schemas.add(children.apply(item));
        }
        if (schemas.isEmpty()) {
            throw value.invalid("expected at least one schema");
        }
        return schemas;
    }

    private <K> Map<K, Subschema> map(Place value, Function<String, K> keys) {
        Map<K, Subschema> schemas = new LinkedHashMap<>();
        for (var member : value.members().entrySet()) {
            schemas.put(keys.apply(member.getKey()), children.apply(member.getValue()));
        }
        return schemas;
    }
}
