package io.mlog.formats.json;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds subschemas that have the same keywords at every depth, apart from annotations. It needs no
 * stack, so the unchanged parts of a schema may be of any depth.
 */
final class Sameness {
    private record Pair(Subschema one, Subschema other) {}

    /** Equal facts imply that the children correspond by position. */
    private record Shape(int facts, List<Subschema> children) {}

    private final Budget budget;
    private final Map<Subschema, Shape> shapes = new HashMap<>();
    private final Map<String, Integer> numberedFacts = new HashMap<>();
    private final Set<Pair> same = new HashSet<>();

    Sameness(Budget budget) {
        this.budget = budget;
    }

    boolean test(Subschema one, Subschema other) {
        budget.spend(1);
        Set<Pair> seen = new HashSet<>();
        Deque<Pair> pending = new ArrayDeque<>();
        pending.add(new Pair(one, other));
        while (!pending.isEmpty()) {
            Pair pair = pending.remove();
            if (same.contains(pair) || !seen.add(pair)) {
                continue;
            }
            Shape left = shapes.computeIfAbsent(pair.one(), this::shape);
            Shape right = shapes.computeIfAbsent(pair.other(), this::shape);
            budget.spend(3);
            if (left.facts() != right.facts() || pair.one().dynamicRef != null) {
                return false;
            }
            budget.spend(left.children().size());
            for (int i = 0; i < left.children().size(); i++) {
                pending.add(new Pair(left.children().get(i), right.children().get(i)));
            }
        }
        budget.spend(5L * seen.size());
        same.addAll(seen);
        return true;
    }

    boolean test(List<Subschema> some, List<Subschema> others) {
        return some.size() == others.size()
                && IntStream.range(0, some.size()).allMatch(i -> test(some.get(i), others.get(i)));
    }

    private Shape shape(Subschema schema) {
        List<Object> facts = new ArrayList<>();
        List<Subschema> children = new ArrayList<>();
        facts.addAll(List.of(schema.types, schema.bounds, schema.uniqueItems));
        facts.addAll(List.of(schema.minContains, schema.maxContains, schema.dynamicRef != null));
        facts.add(schema.multipleOf + " " + schema.format);
        facts.add(schema.values == null ? "" : names(schema.values.keySet()));
        facts.add(schema.pattern == null ? "" : names(List.of(schema.pattern.text)));
        facts.add(names(schema.required));
        new TreeMap<>(schema.dependentRequired)
                .forEach((name, others) -> facts.add(names(List.of(name)) + names(others)));
        Map<String, Subschema> byPattern = new HashMap<>();
        schema.patternProperties.forEach((regex, child) -> byPattern.put(regex.text, child));
        for (var named : List.of(schema.properties, byPattern, schema.dependentSchemas)) {
            facts.add(names(named.keySet()));
            children.addAll(new TreeMap<>(named).values());
        }
        for (var list : List.of(schema.prefixItems, schema.allOf, schema.anyOf, schema.oneOf)) {
            facts.add(list.size());
            children.addAll(list);
        }
        Stream.of(
                        schema.items,
                        schema.contains,
                        schema.unevaluatedItems,
                        schema.additionalProperties,
                        schema.propertyNames,
                        schema.unevaluatedProperties,
                        schema.not,
                        schema.condition,
                        schema.then,
                        schema.otherwise)
                .forEach(child -> {
                    facts.add(child == null ? 0 : 1);
                    if (child != null) {
                        children.add(child);
                    }
                });
        String text = facts.toString();
        budget.spend(text.length() / 32);
        numberedFacts.putIfAbsent(text, numberedFacts.size());
        return new Shape(Objects.requireNonNull(numberedFacts.get(text)), children);
    }

    private static String names(Collection<String> names) {
        return names.stream()
                .sorted()
                .map(name -> name.length() + ":" + name)
                .collect(Collectors.joining("", "(", ")"));
    }
}
