package io.mlog.formats.json;

import io.mlog.formats.json.Findings.Finding;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** The compatibility of references, and of the keywords that combine subschemas. */
final class CombinedRules {
    private static final int MAX_SIBLINGS_SEARCHED = 16;

    private final Comparison comparison;
    private final Budget budget;
    private final Subschema reader;
    private final Conjunction writer;
    private final Findings findings;

    CombinedRules(Comparison comparison, Subschema reader, Conjunction writer, Findings findings) {
        this.comparison = comparison;
        this.budget = comparison.budget;
        this.reader = reader;
        this.writer = writer;
        this.findings = findings;
    }

    void check() {
        for (Subschema part : reader.allOf) {
            findings.addAll(comparison.compare(part, writer));
        }
        checkUnion("anyOf", part -> part.anyOf);
        checkUnion("oneOf", part -> part.oneOf);
        if (reader.not != null) {
            checkNot(reader.not);
        }
        if (reader.condition != null) {
            checkCondition(reader.condition);
        }
        if (reader.dynamicRef != null) {
            findings.notComparable(
                    reader.dynamicRef.anchor().isEmpty() ? "$recursiveRef" : "$dynamicRef");
        }
    }

    private void checkUnion(String keyword, Function<Subschema, List<Subschema>> union) {
        List<Subschema> alternatives = union.apply(reader);
        if (alternatives.isEmpty()
                || writer.parts().stream()
                        .anyMatch(part ->
                                comparison.sameness.test(alternatives, union.apply(part)))) {
            return;
        }
        if (!writer.pendingUnion().isEmpty()) {
            // The comparison then starts again with each of the writer's cases.
            findings.stricter(keyword);
            return;
        }
        for (int type :
                List.of(
                        Types.NULL,
                        Types.BOOLEAN,
                        Types.NUMBER,
                        Types.STRING,
                        Types.ARRAY,
                        Types.OBJECT)) {
            if ((writer.types() & reader.types & type) != 0) {
                checkCase(keyword, alternatives, writer.only(type));
            }
        }
    }

    private void checkCase(String keyword, List<Subschema> alternatives, Conjunction values) {
        Map<String, String> tags = values.types() == Types.OBJECT ? values.tags(budget) : Map.of();
        List<Finding> closest = null;
        for (int i = 0; i < alternatives.size(); i++) {
            // An alternative usually keeps its position.
            int index = (values.alternative() + i) % alternatives.size();
            Subschema alternative = alternatives.get(index);
            if (comparison.contradicts(alternative, tags)) {
                continue;
            }
            boolean unchanged =
                    values.parts().stream()
                            .anyMatch(part -> comparison.sameness.test(alternative, part));
            if (!unchanged && !overlaps(alternative, values)) {
                continue;
            }
            List<Finding> found = comparison.compare(alternative, values);
            if (found.isEmpty()) {
                if (keyword.equals("oneOf")) {
                    checkExclusive(index, values, tags);
                }
                return;
            }
            closest = closest == null || found.size() < closest.size() ? found : closest;
        }
        if (values.overlap(values, budget) == 0) {
            return;
        }
        if (closest != null && values.splitUnion().size() <= alternatives.size()) {
            findings.addAll(closest);
            return;
        }
        String what =
                values.splitUnion().isEmpty()
                        ? "type " + Types.describe(values.types())
                        : "alternative " + (values.alternative() + 1);
        findings.add(
                "",
                "has "
                        + what
                        + " in "
                        + findings.writer
                        + ", which no alternative of \""
                        + keyword
                        + "\" in "
                        + findings.reader
                        + " accepts",
                "Add an alternative for it to \"" + keyword + "\" in the new schema",
                "Remove " + what + " from the new schema");
    }

    private boolean overlaps(Subschema schema, Conjunction values) {
        return comparison.valuesOf(schema).overlap(values, budget) != 0;
    }

    /**
     * A value that matches two alternatives of a oneOf is invalid. Open objects nearly always
     * overlap in theory, and adding one is the usual way to add an event type. So they conflict
     * only if one accepts all of another, or if the writer allowed an overlap through anyOf.
     */
    private void checkExclusive(int matching, Conjunction values, Map<String, String> tags) {
        boolean assumesDistinct =
                values.types() == Types.OBJECT
                        && !values.isCaseOfAnyOf()
                        && comparison.policy != Comparison.Policy.EXACT;
        for (int i = 0; i < reader.oneOf.size(); i++) {
            Subschema other = reader.oneOf.get(i);
            if (i == matching
                    || comparison.contradicts(other, tags)
                    || isExcludedByWriter(other, i, values)) {
                continue;
            }
            if (overlaps(other, values)
                    && (!assumesDistinct || comparison.exact().accepts(other, values))) {
                findings.add(
                        "",
                        "can match both alternatives "
                                + (Math.min(i, matching) + 1)
                                + " and "
                                + (Math.max(i, matching) + 1)
                                + " of \"oneOf\" in "
                                + findings.reader
                                + ", which allows only one match",
                        "Use \"anyOf\" in the new schema, or make the alternatives exclude each other",
                        "Keep \"oneOf\" with the old alternatives in the new schema");
                return;
            }
        }
    }

    /** Whether it is one of the other alternatives of the writer's own oneOf. */
    private boolean isExcludedByWriter(Subschema other, int position, Conjunction values) {
        List<Subschema> siblings = values.isCaseOfAnyOf() ? List.of() : values.splitUnion();
        budget.spend(1);
        // Only nearby positions are searched, or a long union would take cubic time.
        for (int i = 0; i < Math.min(siblings.size(), MAX_SIBLINGS_SEARCHED); i++) {
            int distance = i % 2 == 0 ? i / 2 : -(i + 1) / 2;
            int index = Math.floorMod(position + distance, siblings.size());
            if (index != values.alternative()
                    && comparison.sameness.test(other, siblings.get(index))) {
                return true;
            }
        }
        return false;
    }

    private void checkNot(Subschema forbidden) {
        Comparison exact = comparison.exact();
        if (overlaps(forbidden, writer)
                && writer.each(part -> part.not, budget).stream()
                        .noneMatch(own -> exact.accepts(own, exact.valuesOf(forbidden)))) {
            findings.stricter("not");
        }
    }

    private void checkCondition(Subschema condition) {
        List<Subschema> ifTrue = new ArrayList<>(List.of(condition));
        List<Subschema> ifFalse = new ArrayList<>();
        boolean isShared = false;
        for (Subschema part : writer.parts()) {
            if (part.condition != null && comparison.sameness.test(condition, part.condition)) {
                isShared = true;
                ifTrue.add(Objects.requireNonNullElse(part.then, Subschema.ANY));
                ifFalse.add(Objects.requireNonNullElse(part.otherwise, Subschema.ANY));
            }
        }
        List<Finding> found = new ArrayList<>();
        if (reader.then != null && overlaps(condition, writer)) {
            found.addAll(comparison.compare(reader.then, writer.and(ifTrue, budget)));
        }
        if (reader.otherwise != null && !comparison.exact().accepts(condition, writer)) {
            found.addAll(comparison.compare(reader.otherwise, writer.and(ifFalse, budget)));
        }
        if (isShared) {
            findings.addAll(found);
        } else if (!found.isEmpty()) {
            findings.stricter("if");
        }
    }
}
