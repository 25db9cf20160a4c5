package io.mlog.formats.json;

import io.mlog.formats.Incompatibility;
import io.mlog.formats.Limits;
import io.mlog.formats.json.Findings.Finding;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a reader accepts every value that a writer accepts. What it cannot prove counts
 * as incompatible, apart from the assumptions of the {@link Policy}. Used once, by one thread.
 */
final class Comparison {
    private static final int MAX_STEPS = 2_000_000;
    private static final int MAX_DEPTH = 2 * Limits.DEPTH + 10;

    /** Includes the memory of the result, which is kept. */
    private static final int STEPS_PER_PAIR = 30;

    enum Policy {
        /** Assumes nothing. It decides the side conditions of {@code not}, {@code if} and so on. */
        EXACT,
        /**
         * Assumes that a reader fills in defaults, and that the objects in a {@code oneOf} can be
         * told apart.
         */
        STRICT,
        /** Also assumes that a writer does not use properties that it does not declare. */
        LENIENT
    }

    private record Pair(Subschema reader, Conjunction writer) {}

    final Policy policy;
    final Budget budget;
    final Sameness sameness;
    private final boolean readerIsNew;
    private final Map<Pair, List<Finding>> results = new HashMap<>();

    /** A pair that is met again while it is being compared is assumed to be compatible. */
    private final Map<Pair, Boolean> assumedInProgress = new HashMap<>();

    private final List<Pair> compatibleInOrder = new ArrayList<>();
    private final Map<Subschema, Map<String, String>> tags = new HashMap<>();
    private @Nullable Comparison exact;

    private Comparison(Policy policy, boolean readerIsNew, Budget budget, Sameness sameness) {
        this.policy = policy;
        this.readerIsNew = readerIsNew;
        this.budget = budget;
        this.sameness = sameness;
    }

    static List<Incompatibility> run(
            Subschema reader, Subschema writer, Policy policy, boolean readerIsNew) {
        Budget budget = new Budget(MAX_STEPS, MAX_DEPTH);
        try {
            Comparison comparison =
                    new Comparison(policy, readerIsNew, budget, new Sameness(budget));
            return comparison.compare(reader, comparison.valuesOf(writer)).stream()
                    .map(Finding::toIncompatibility)
                    .toList();
        } catch (Budget.Exhausted limit) {
            return List.of(
                    new Incompatibility(
                            "",
                            "The schemas are too complex to compare: it would take "
                                    + limit.getMessage()
                                    + ".",
                            "Change less in one version, or set the compatibility level to NONE."));
        }
    }

    Conjunction valuesOf(Subschema schema) {
        return Conjunction.of(List.of(schema), budget);
    }

    /** A quick way to rule out most alternatives of a long union of objects. */
    boolean contradicts(Subschema schema, Map<String, String> otherTags) {
        Map<String, String> own = tags.computeIfAbsent(schema, key -> valuesOf(key).tags(budget));
        budget.spend(1);
        for (var tag : own.entrySet()) {
            budget.spend(1 + (tag.getKey().length() + tag.getValue().length()) / 64);
            if (!otherTags.getOrDefault(tag.getKey(), tag.getValue()).equals(tag.getValue())) {
                return true;
            }
        }
        return false;
    }

    boolean accepts(Subschema reader, Conjunction writer) {
        return compare(reader, writer).isEmpty();
    }

    Comparison exact() {
        if (exact == null) {
            exact =
                    policy == Policy.EXACT
                            ? this
                            : new Comparison(Policy.EXACT, readerIsNew, budget, sameness);
        }
        return exact;
    }

    List<Finding> compare(Subschema reader, Conjunction writer) {
        budget.spend(2 + writer.parts().size());
        if (writer.types() == 0 || reader.equals(Subschema.ANY)) {
            return List.of();
        }
        Pair pair = new Pair(reader, writer);
        List<Finding> known = results.get(pair);
        if (known != null) {
            return known;
        }
        if (assumedInProgress.containsKey(pair)) {
            assumedInProgress.put(pair, true);
            return List.of();
        }
        for (Subschema part : writer.parts()) {
            if (sameness.test(reader, part)) {
                return List.of();
            }
        }
        budget.spend(STEPS_PER_PAIR);
        budget.descend();
        assumedInProgress.put(pair, false);
        int start = compatibleInOrder.size();
        List<Finding> found = compareWhole(reader, writer);
        if (!found.isEmpty() && !writer.pendingUnion().isEmpty()) {
            found = compareCases(reader, writer);
        }
        budget.ascend();
        remember(pair, found, start);
        return found;
    }

    private void remember(Pair pair, List<Finding> found, int start) {
        boolean wasAssumed = Boolean.TRUE.equals(assumedInProgress.remove(pair));
        if (found.isEmpty()) {
            compatibleInOrder.add(pair);
        } else if (wasAssumed) {
            // These results may rest on the assumption that has just turned out to be wrong.
            List<Pair> doubtful = compatibleInOrder.subList(start, compatibleInOrder.size());
            doubtful.forEach(results::remove);
            doubtful.clear();
        }
        results.put(pair, found);
    }

    private List<Finding> compareCases(Subschema reader, Conjunction writer) {
        Findings findings = new Findings(readerIsNew, budget);
        for (int i = 0; i < writer.pendingUnion().size() && !findings.isFull(); i++) {
            findings.addAll(compare(reader, writer.choose(i, budget)));
        }
        return findings.toList();
    }

    private List<Finding> compareWhole(Subschema reader, Conjunction writer) {
        Findings findings = new Findings(readerIsNew, budget);
        ValueRules values = new ValueRules(budget, reader, writer, findings);
        if (values.decidesAlone()) {
            return findings.toList();
        }
        values.check();
        if ((writer.types() & reader.types & Types.OBJECT) != 0) {
            new ObjectRules(this, reader, writer, findings).check();
        }
        if ((writer.types() & reader.types & Types.ARRAY) != 0) {
            new ArrayRules(this, reader, writer, findings).check();
        }
        new CombinedRules(this, reader, writer, findings).check();
        return findings.toList();
    }
}
