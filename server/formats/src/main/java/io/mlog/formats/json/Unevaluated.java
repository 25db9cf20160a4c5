package io.mlog.formats.json;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Rewrites {@code unevaluatedProperties} as {@code additionalProperties}, and {@code
 * unevaluatedItems} as {@code items}, where the evaluated parts are the same for every value. The
 * result is faster to validate, and the compatibility check can compare it.
 */
final class Unevaluated {
    /** Bounds the time and the added entries. Subschemas beyond it stay as they are. */
    private static final int MAX_STEPS = 50_000;

    private Unevaluated() {}

    /** Returns the number of entries that it added. */
    static int simplify(Collection<Subschema> schemas) {
        int steps = 0;
        int added = 0;
        for (Subschema schema : schemas) {
            if (schema.unevaluatedProperties == null && schema.unevaluatedItems == null) {
                continue;
            }
            Set<Subschema> parts = new LinkedHashSet<>();
            addParts(schema, parts);
            for (Subschema part : parts) {
                steps += 1 + entries(part) + part.allOf.size();
            }
            if (steps > MAX_STEPS) {
                break;
            }
            if (Stream.concat(Stream.of(schema), parts.stream()).allMatch(Unevaluated::isFixed)) {
                added -= entries(schema);
                simplifyProperties(schema, parts);
                simplifyItems(schema, parts);
                added += entries(schema);
            }
        }
        return added;
    }

    private static int entries(Subschema schema) {
        return schema.properties.size()
                + schema.patternProperties.size()
                + schema.prefixItems.size();
    }

    private static void addParts(Subschema schema, Set<Subschema> parts) {
        for (Subschema part : schema.allOf) {
            if (parts.add(part)) {
                addParts(part, parts);
            }
        }
    }

    private static boolean isFixed(Subschema schema) {
        return schema.anyOf.isEmpty()
                && schema.oneOf.isEmpty()
                && schema.dependentSchemas.isEmpty()
                && schema.condition == null
                && schema.contains == null
                && schema.dynamicRef == null;
    }

    private static void simplifyProperties(Subschema schema, Set<Subschema> parts) {
        Subschema rest = schema.unevaluatedProperties;
        schema.unevaluatedProperties = null;
        if (rest == null || schema.additionalProperties != null) {
            return;
        }
        Map<String, Subschema> names = new LinkedHashMap<>(schema.properties);
        Map<Regex, Subschema> patterns = new LinkedHashMap<>(schema.patternProperties);
        for (Subschema part : parts) {
            if (part.additionalProperties != null || part.unevaluatedProperties != null) {
                return;
            }
            part.properties.keySet().forEach(name -> names.putIfAbsent(name, Subschema.ANY));
            part.patternProperties
                    .keySet()
                    .forEach(key -> patterns.putIfAbsent(key, Subschema.ANY));
        }
        schema.properties = names;
        schema.patternProperties = patterns;
        schema.additionalProperties = rest;
    }

    private static void simplifyItems(Subschema schema, Set<Subschema> parts) {
        Subschema rest = schema.unevaluatedItems;
        schema.unevaluatedItems = null;
        if (rest == null || schema.items != null) {
            return;
        }
        List<Subschema> prefix = new ArrayList<>(schema.prefixItems);
        for (Subschema part : parts) {
            if (part.items != null || part.unevaluatedItems != null) {
                return;
            }
            while (prefix.size() < part.prefixItems.size()) {
                prefix.add(Subschema.ANY);
            }
        }
        schema.prefixItems = prefix;
        schema.items = rest;
    }
}
