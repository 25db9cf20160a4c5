package io.mlog.formats.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The values that match several subschemas at once: what a writer can produce at one place. Its
 * unions are split into cases one after another.
 *
 * @param parts includes everything in their {@code allOf}
 * @param nextUnion where splitting continues: twice the index of a part for its {@code anyOf}, and
 *     one more for its {@code oneOf}
 * @param alternative the index of the case that the last split chose
 */
record Conjunction(List<Subschema> parts, int types, int nextUnion, int alternative) {
    private static final Conjunction EVERYTHING = new Conjunction(List.of(), Types.ALL, 0, 0);

    static Conjunction of(List<Subschema> schemas, Budget budget) {
        return EVERYTHING.and(schemas, budget);
    }

    Conjunction and(List<Subschema> more, Budget budget) {
        Set<Subschema> all = new LinkedHashSet<>(parts);
        budget.spend(3 + parts.size());
        more.forEach(schema -> add(schema, all, budget));
        int common = types;
        for (Subschema part : all) {
            common &= part.types;
        }
        return new Conjunction(List.copyOf(all), common, nextUnion, alternative);
    }

    private static void add(Subschema schema, Set<Subschema> all, Budget budget) {
        budget.spend(1);
        if (!schema.equals(Subschema.ANY) && all.add(schema)) {
            schema.allOf.forEach(part -> add(part, all, budget));
        }
    }

    Conjunction only(int allowed) {
        return new Conjunction(parts, types & allowed, nextUnion, alternative);
    }

    /** The alternatives of the first union that has not been split; empty if there is none. */
    List<Subschema> pendingUnion() {
        int index = pendingIndex();
        return index < 0 ? List.of() : union(index);
    }

    /** The case in which one alternative of the {@link #pendingUnion} applies. */
    Conjunction choose(int chosen, Budget budget) {
        return new Conjunction(parts, types, pendingIndex() + 1, chosen)
                .and(List.of(pendingUnion().get(chosen)), budget);
    }

    /** The alternatives of the last split; empty if there was none. */
    List<Subschema> splitUnion() {
        return nextUnion == 0 ? List.of() : union(nextUnion - 1);
    }

    boolean isCaseOfAnyOf() {
        return nextUnion % 2 == 1;
    }

    private int pendingIndex() {
        for (int index = nextUnion; index < 2 * parts.size(); index++) {
            if (!union(index).isEmpty()) {
                return index;
            }
        }
        return -1;
    }

    private List<Subschema> union(int index) {
        Subschema part = parts.get(index / 2);
        return index % 2 == 0 ? part.anyOf : part.oneOf;
    }

    /** A list that includes all possible values, if a part has one. */
    Optional<Map<String, JsonNode>> values() {
        return parts.stream().map(part -> part.values).filter(Objects::nonNull).findFirst();
    }

    boolean requires(String name) {
        return parts.stream().anyMatch(part -> part.required.contains(name));
    }

    /** What the parts have under one keyword. */
    <T> List<T> each(Function<Subschema, @Nullable T> keyword, Budget budget) {
        budget.spend(parts.size());
        return parts.stream().map(keyword).filter(Objects::nonNull).toList();
    }

    Conjunction item(int index, Budget budget) {
        return of(each(part -> part.item(index), budget), budget);
    }

    Conjunction property(String name, Budget budget) {
        List<Subschema> schemas = new ArrayList<>();
        for (Subschema part : parts) {
            budget.spend(1 + name.length() / 64);
            boolean isAdditional = !part.properties.containsKey(name);
            if (!isAdditional) {
                schemas.add(part.properties.get(name));
            }
            for (var entry : part.patternProperties.entrySet()) {
                Regex regex = entry.getKey();
                budget.spend(1);
                if (!regex.isUsable()) {
                    isAdditional = false;
                } else if (regex.occursIn(name, budget)) {
                    schemas.add(entry.getValue());
                    isAdditional = false;
                }
            }
            if (isAdditional && part.additionalProperties != null) {
                schemas.add(part.additionalProperties);
            }
        }
        return of(schemas, budget);
    }

    /** The required properties that have only one possible value, with its {@link Values#key}. */
    Map<String, String> tags(Budget budget) {
        Map<String, String> tags = new HashMap<>();
        for (Subschema part : parts) {
            for (String name : part.required) {
                property(name, budget)
                        .values()
                        .filter(values -> values.size() == 1)
                        .ifPresent(values -> tags.put(name, values.keySet().iterator().next()));
            }
        }
        return tags;
    }

    /** The types in which both may have a value in common. It never leaves out such a type. */
    int overlap(Conjunction other, Budget budget) {
        return overlap(other, 3, budget);
    }

    private int overlap(Conjunction other, int levels, Budget budget) {
        Conjunction both = only(other.types).and(other.parts, budget);
        int common = both.types & both.typesOfCommonValues(budget);
        both.parts.forEach(part -> budget.spend(8L * part.bounds.size()));
        for (Bound lower : Bound.values()) {
            if (lower.isLower()
                    && (common & lower.types) != 0
                    && Range.of(both, lower.types).isEmpty()) {
                common &= ~lower.types;
            }
        }
        if ((common & Types.OBJECT) == 0 || levels == 0) {
            return common;
        }
        for (Subschema part : both.parts) {
            for (String name : part.required) {
                if (property(name, budget).overlap(other.property(name, budget), levels - 1, budget)
                        == 0) {
                    return common & ~Types.OBJECT;
                }
            }
        }
        return common;
    }

    private int typesOfCommonValues(Budget budget) {
        Optional<Map<String, JsonNode>> values = values();
        if (values.isEmpty()) {
            return Types.ALL;
        }
        int found = 0;
        for (var value : values.get().entrySet()) {
            budget.spend(parts.size() * (1L + value.getKey().length() / 64));
            if (parts.stream()
                    .allMatch(part ->
                            part.values == null || part.values.containsKey(value.getKey()))) {
                found |= Types.of(value.getValue());
            }
        }
        return found;
    }
}
