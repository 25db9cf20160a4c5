package io.mlog.formats.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.Schema;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One schema object or boolean, in the terms of draft 2020-12 and with its references resolved.
 * Only parsing writes the fields. Subschemas are compared by identity, and can form cycles.
 */
final class Subschema {
    /** Accepts every value. */
    static final Subschema ANY = new Subschema(Map.of());

    /** Those of the enclosing schema resource. {@code $recursiveAnchor} has the empty name. */
    final Map<String, Subschema> dynamicAnchors;

    int types = Types.ALL;
    boolean hasDefault;

    /**
     * The first of {@code examples}, or else the default, if that is a scalar. It may be invalid.
     */
    @Nullable JsonNode example;

    /** The format, whether or not it is an assertion; empty if there is none. */
    String declaredFormat = "";

    /** What {@code enum} and {@code const} allow, by {@link Values#key}. */
    @Nullable Map<String, JsonNode> values;

    Map<Bound, BigDecimal> bounds = Map.of();
    @Nullable BigDecimal multipleOf;
    @Nullable Regex pattern;

    /** Set only if the format is an assertion. */
    @Nullable String format;

    /** Whether {@link Formats#lenient} applies. */
    boolean hasLenientFormat;

    List<Subschema> prefixItems = List.of();
    @Nullable Subschema items;
    @Nullable Subschema contains;
    int minContains = 1;
    int maxContains = Integer.MAX_VALUE;
    boolean uniqueItems;
    @Nullable Subschema unevaluatedItems;

    Map<String, Subschema> properties = Map.of();
    Map<Regex, Subschema> patternProperties = Map.of();
    @Nullable Subschema additionalProperties;
    @Nullable Subschema propertyNames;
    @Nullable Subschema unevaluatedProperties;
    Set<String> required = Set.of();
    Map<String, Set<String>> dependentRequired = Map.of();
    Map<String, Subschema> dependentSchemas = Map.of();

    /** Includes the targets of references. */
    final List<Subschema> allOf = new ArrayList<>();

    List<Subschema> anyOf = List.of();
    List<Subschema> oneOf = List.of();
    @Nullable Alternatives anyOfIndex;
    @Nullable Alternatives oneOfIndex;
    @Nullable Subschema not;
    @Nullable Subschema condition;
    @Nullable Subschema then;
    @Nullable Subschema otherwise;

    /** Set only if the target depends on the path by which validation arrives here. */
    @Nullable DynamicRef dynamicRef;

    /** Built when the first value is validated. */
    volatile @Nullable Compiled compiled;

    record DynamicRef(String anchor, Subschema fallback) {}

    /** The keywords that networknt checks, if any, and the steps they take for any value. */
    record Compiled(@Nullable Schema schema, int steps) {}

    Subschema(Map<String, Subschema> dynamicAnchors) {
        this.dynamicAnchors = dynamicAnchors;
    }

    /** The subschemas that apply to the same value as this one. */
    List<Subschema> inPlace() {
        List<Subschema> all = new ArrayList<>(allOf);
        all.addAll(anyOf);
        all.addAll(oneOf);
        all.addAll(dependentSchemas.values());
        Stream.of(not, condition, then, otherwise).filter(Objects::nonNull).forEach(all::add);
        if (dynamicRef != null) {
            all.add(dynamicRef.fallback());
        }
        return all;
    }

    /** The subschema for the item at an index, if there is one. */
    @Nullable Subschema item(int index) {
        return index < prefixItems.size() ? prefixItems.get(index) : items;
    }
}
