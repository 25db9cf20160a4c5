package io.mlog.formats.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.mlog.formats.InvalidValueException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The compatibility of types, enums, bounds and the other keywords without subschemas. */
final class ValueRules {
    private final Budget budget;
    private final Subschema reader;
    private final Conjunction writer;
    private final Findings findings;

    ValueRules(Budget budget, Subschema reader, Conjunction writer, Findings findings) {
        this.budget = budget;
        this.reader = reader;
        this.writer = writer;
        this.findings = findings;
    }

    /** If the writer has a list of values, validating each of them gives the exact answer. */
    boolean decidesAlone() {
        Collection<JsonNode> values = writer.values().map(Map::values).orElse(null);
        int enumerable = reader.types & (Types.NULL | Types.BOOLEAN);
        if (values == null && (writer.types() & ~enumerable) == 0) {
            values = List.of(NullNode.instance, BooleanNode.TRUE, BooleanNode.FALSE);
        }
        if (values == null) {
            return false;
        }
        List<JsonNode> rejected = new ArrayList<>();
        try {
            Validation validation = new Validation(budget);
            for (JsonNode value : values) {
                if (validation.check(reader, value) != null
                        && (Types.of(value) & writer.types()) != 0
                        && writer.parts().stream()
                                .allMatch(part -> validation.check(part, value) == null)) {
                    rejected.add(value);
                }
            }
        } catch (InvalidValueException undecidable) {
            return false;
        }
        if (!rejected.isEmpty()) {
            String shown = Values.shown(rejected);
            findings.add(
                    "",
                    "can be "
                            + shown
                            + " in "
                            + findings.writer
                            + ", but not in "
                            + findings.reader,
                    "Allow " + shown + " in the new schema",
                    "Do not allow " + shown + " in the new schema");
        }
        return true;
    }

    void check() {
        checkTypes();
        int common = writer.types() & reader.types;
        Map<String, JsonNode> allowed = reader.values;
        if (allowed != null && common != 0) {
            budget.spend(allowed.size());
            if (writer.values()
                    .filter(own -> allowed.keySet().containsAll(own.keySet()))
                    .isEmpty()) {
                findings.missing(
                        "a list of allowed values (" + Values.shown(allowed.values()) + ")");
            }
        }
        reader.bounds.forEach((bound, limit) -> {
            if ((common & bound.types) != 0) {
                checkBound(bound, limit);
            }
        });
        if ((common & Types.NUMBER) != 0 && reader.multipleOf != null) {
            checkMultiple(reader.multipleOf);
        }
        if ((common & Types.STRING) != 0) {
            checkEqual("pattern", part -> part.pattern == null ? null : part.pattern.text);
            checkEqual("format", part -> part.format);
        }
    }

    private void checkTypes() {
        int lost = writer.types() & ~reader.types;
        if (lost == 0) {
            return;
        }
        if (reader.types == 0) {
            findings.add(
                    "",
                    "is allowed in " + findings.writer + ", but not in " + findings.reader,
                    "Allow it in the new schema",
                    "Do not allow it in the new schema");
        } else if (writer.types() == Types.ALL) {
            findings.missing("type " + Types.describe(reader.types));
        } else {
            String types = Types.describe(lost);
            findings.add(
                    "",
                    "can have type "
                            + types
                            + " in "
                            + findings.writer
                            + ", but only "
                            + Types.describe(reader.types)
                            + " in "
                            + findings.reader,
                    "Allow type " + types + " in the new schema",
                    "Allow only type " + Types.describe(reader.types) + " in the new schema");
        }
    }

    private void checkBound(Bound bound, BigDecimal limit) {
        budget.spend(4L * writer.parts().size() + Values.steps(limit));
        Range range = Range.of(writer, bound.types);
        if (range.satisfies(bound, limit)) {
            return;
        }
        Range.End end = range.side(bound);
        if (end == null || end.declared().isEmpty()) {
            findings.missing(Range.declared(bound, limit));
        } else {
            findings.differs(Range.declared(bound, limit), end.declared());
        }
    }

    private void checkMultiple(BigDecimal divisor) {
        budget.spend(Values.steps(divisor));
        if ((writer.types() & Types.FRACTION) == 0 && Values.isMultiple(BigDecimal.ONE, divisor)) {
            return;
        }
        for (Subschema part : writer.parts()) {
            if (part.multipleOf != null) {
                budget.spend(4 + Values.steps(divisor) + Values.steps(part.multipleOf));
                if (Values.isMultiple(part.multipleOf, divisor)) {
                    return;
                }
            }
        }
        report(part ->
                part.multipleOf == null
                        ? null
                        : "\"multipleOf\": " + Values.shortened(part.multipleOf.toString()));
    }

    private void checkEqual(String keyword, Function<Subschema, @Nullable String> value) {
        String wanted = value.apply(reader);
        if (wanted == null) {
            return;
        }
        budget.spend((long) writer.parts().size() * (wanted.length() / 256));
        if (writer.parts().stream().map(value).noneMatch(wanted::equals)) {
            report(part -> {
                String text = value.apply(part);
                return text == null ? null : '"' + keyword + "\": " + Values.quoted(text);
            });
        }
    }

    private void report(Function<Subschema, @Nullable String> constraint) {
        String ofReader = Objects.requireNonNull(constraint.apply(reader));
        for (Subschema part : writer.parts()) {
            String ofWriter = constraint.apply(part);
            if (ofWriter != null) {
                findings.differs(ofReader, ofWriter);
                return;
            }
        }
        findings.missing(ofReader);
    }
}
