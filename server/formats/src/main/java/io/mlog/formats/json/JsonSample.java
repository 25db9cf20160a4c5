package io.mlog.formats.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mlog.formats.Limits;
import io.mlog.formats.Sampling;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Builds a sample value of a JSON Schema. It derives candidates from the keywords, and keeps the
 * first that passes validation. It can miss the values of a schema that relies on {@code not}.
 *
 * <p>A parameter {@code variant} selects different values, as {@code uniqueItems} requires.
 */
record JsonSample(Sampling sampling, Budget budget) {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final int MAX_STEPS = 300_000;

    static @Nullable JsonNode of(Subschema root, Sampling sampling) {
        Budget budget = new Budget(MAX_STEPS, 2 * Limits.DEPTH);
        try {
            return new JsonSample(sampling, budget).value(Conjunction.of(List.of(root), budget), 0);
        } catch (Budget.Exhausted tooComplex) {
            return null;
        }
    }

    private @Nullable JsonNode value(Conjunction schema, int variant) {
        budget.descend();
        List<Integer> alternatives =
                IntStream.range(0, schema.pendingUnion().size()).boxed().toList();
        budget.spend(alternatives.size());
        JsonNode value =
                alternatives.isEmpty()
                        ? withoutUnion(schema, variant)
                        : first(alternatives, each -> value(schema.choose(each, budget), variant));
        budget.ascend();
        return value;
    }

    private @Nullable JsonNode withoutUnion(Conjunction schema, int variant) {
        List<JsonNode> listed =
                new ArrayList<>(
                        variant == 0 ? schema.each(part -> part.example, budget) : List.of());
        schema.values().ifPresent(values -> listed.addAll(values.values()));
        budget.spend(listed.size());
        Collections.rotate(listed, -variant);
        JsonNode value = first(listed, each -> ifValid(schema, each));
        if (value != null) {
            sampling.spend(value.toString().length());
            return value;
        }
        value = first(types(schema), type -> ofType(schema, type, variant));
        return value != null
                ? value
                : first(
                        branches(schema),
                        branch -> value(schema.and(List.of(branch), budget), variant));
    }

    /** The conditional subschemas that the candidates have not taken into account yet. */
    private List<Subschema> branches(Conjunction schema) {
        Set<Subschema> branches = new LinkedHashSet<>(schema.each(part -> part.then, budget));
        branches.addAll(schema.each(part -> part.otherwise, budget));
        schema.parts().forEach(part -> branches.addAll(part.dependentSchemas.values()));
        budget.spend(branches.size());
        schema.parts().forEach(branches::remove);
        branches.remove(Subschema.ANY);
        return List.copyOf(branches);
    }

    /** Many schemas declare properties or items without a type. */
    private static List<Integer> types(Conjunction schema) {
        IntStream implied =
                schema.parts().stream()
                        .mapToInt(part ->
                                !part.properties.isEmpty()
                                        ? Types.OBJECT
                                        : part.item(0) != null ? Types.ARRAY : 0);
        return IntStream.concat(
                        implied,
                        IntStream.of(
                                Types.STRING,
                                Types.NUMBER,
                                Types.BOOLEAN,
                                Types.OBJECT,
                                Types.ARRAY,
                                Types.NULL))
                .filter(type -> (schema.types() & type) != 0)
                .distinct()
                .boxed()
                .toList();
    }

    private @Nullable JsonNode ofType(Conjunction schema, int type, int variant) {
        sampling.spend(0);
        return switch (type) {
            case Types.STRING -> text(schema, variant);
            case Types.NUMBER ->
                    first(
                            numbers(schema, variant),
                            each -> ifValid(schema, NODES.numberNode(each)));
            case Types.BOOLEAN ->
                    first(
                            List.of(variant == 0, variant != 0),
                            each -> ifValid(schema, NODES.booleanNode(each)));
            case Types.OBJECT, Types.ARRAY ->
                    sampling.nested(schema.parts(), () -> container(schema, type, variant));
            default -> ifValid(schema, NODES.nullNode());
        };
    }

    private @Nullable JsonNode container(Conjunction schema, int type, int variant) {
        return first(
                sampling.includesOptional() ? List.of(true, false) : List.of(false),
                full ->
                        ifValid(
                                schema,
                                type == Types.OBJECT
                                        ? object(schema, full, variant)
                                        : array(schema, full, variant)));
    }

    private JsonNode object(Conjunction schema, boolean full, int variant) {
        Set<String> declared = new LinkedHashSet<>();
        Set<String> required = new LinkedHashSet<>();
        for (Subschema part : schema.parts()) {
            budget.spend(
                    part.properties.size() + part.required.size() + part.dependentRequired.size());
            declared.addAll(part.properties.keySet());
            required.addAll(part.required);
            part.dependentRequired.forEach((name, others) -> {
                budget.spend(others.size());
                required.addAll(required.contains(name) ? others : Set.of());
            });
        }
        declared.addAll(required);
        int least = minimum(schema, Types.OBJECT);
        for (int i = 1; declared.size() < least; i++) {
            declared.add("key" + i);
        }
        ObjectNode object = NODES.objectNode();
        for (String name : declared) {
            if (required.remove(name) || full || object.size() + required.size() < least) {
                sampling.spend(name.length());
                JsonNode value = value(schema.property(name, budget), variant);
                if (value != null) {
                    object.set(name, value);
                }
            }
        }
        return object;
    }

    private JsonNode array(Conjunction schema, boolean full, int variant) {
        int size = minimum(schema, Types.ARRAY);
        for (Subschema part : schema.parts()) {
            size = Math.max(size, part.contains == null ? 0 : part.minContains);
            size = Math.max(size, full ? Math.max(1, part.prefixItems.size()) : 0);
        }
        ArrayNode array = NODES.arrayNode();
        while (array.size() < size) {
            int index = array.size();
            List<Subschema> contained =
                    schema.each(part -> index < part.minContains ? part.contains : null, budget);
            JsonNode item =
                    value(schema.item(index, budget).and(contained, budget), variant + index);
            if (item == null) {
                break;
            }
            array.add(item);
        }
        return array;
    }

    private @Nullable JsonNode text(Conjunction schema, int variant) {
        List<String> candidates =
                new TextSamples(sampling, budget, variant)
                        .of(schema, minimum(schema, Types.STRING));
        return first(candidates, each -> ifValid(schema, NODES.textNode(each)));
    }

    /**
     * The multiples of the step that are next to zero or to a bound, and the middle of the range.
     */
    private List<BigDecimal> numbers(Conjunction schema, int variant) {
        BigDecimal step = BigDecimal.ONE;
        List<BigDecimal> starts = new ArrayList<>(List.of(BigDecimal.ZERO));
        for (Subschema part : schema.parts()) {
            step =
                    part.multipleOf == null
                            ? step
                            : charged(step.multiply(charged(part.multipleOf)));
        }
        Range range = Range.of(schema, Types.NUMBER);
        if (range.lower() != null) {
            starts.add(charged(range.lower().limit()));
        }
        if (range.upper() != null) {
            starts.add(charged(range.upper().limit()));
        }
        List<BigDecimal> numbers = new ArrayList<>();
        for (BigDecimal start : starts) {
            BigDecimal steps = start.divide(step, 0, RoundingMode.FLOOR);
            for (int distance : List.of(variant + 1, -variant, -variant - 1)) {
                numbers.add(steps.add(BigDecimal.valueOf(distance)).multiply(step));
            }
        }
        if (starts.size() == 3) {
            numbers.add(starts.get(1).add(starts.get(2)).multiply(new BigDecimal("0.5")));
        }
        return numbers;
    }

    /** Arithmetic writes out the digits that an exponent stands for. */
    private BigDecimal charged(BigDecimal number) {
        sampling.spend(number.precision() + Math.abs((long) number.scale()));
        return number;
    }

    /** The smallest length or count, which is charged before anything of that size is built. */
    private int minimum(Conjunction schema, int type) {
        Range.End lower = Range.of(schema, type).lower();
        int minimum = lower == null ? 0 : lower.limit().intValue();
        sampling.spend((type == Types.STRING ? 1L : 8L) * minimum);
        return minimum;
    }

    private @Nullable JsonNode ifValid(Conjunction schema, JsonNode value) {
        Validation validation = new Validation(budget);
        return schema.parts().stream().allMatch(part -> validation.check(part, value) == null)
                ? value
                : null;
    }

    /** The first result. A JSON null is the last choice, because it shows no structure. */
    private static <T> @Nullable JsonNode first(
            List<T> choices, Function<T, @Nullable JsonNode> attempt) {
        JsonNode fallback = null;
        for (T choice : choices) {
            JsonNode value = attempt.apply(choice);
            if (value != null && !value.isNull()) {
                return value;
            }
            fallback = value != null ? value : fallback;
        }
        return fallback;
    }
}
