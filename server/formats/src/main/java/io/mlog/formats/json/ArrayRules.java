package io.mlog.formats.json;

import java.math.BigDecimal;

/** The compatibility of the keywords for arrays. */
final class ArrayRules {
    private final Comparison comparison;
    private final Subschema reader;
    private final Conjunction writer;
    private final Findings findings;

    ArrayRules(Comparison comparison, Subschema reader, Conjunction writer, Findings findings) {
        this.comparison = comparison;
        this.reader = reader;
        this.writer = writer.only(Types.ARRAY);
        this.findings = findings;
    }

    void check() {
        Range sizes = Range.of(writer, Types.ARRAY);
        checkItems(sizes);
        if (reader.uniqueItems
                && !sizes.satisfies(Bound.MAX_ITEMS, BigDecimal.ONE)
                && writer.parts().stream().noneMatch(part -> part.uniqueItems)) {
            findings.missing("\"uniqueItems\": true");
        }
        if (reader.contains != null) {
            checkContains(reader.contains, sizes);
        }
        if (reader.unevaluatedItems != null
                && !comparison.accepts(
                        reader.unevaluatedItems, comparison.valuesOf(Subschema.ANY))) {
            findings.notComparable("unevaluatedItems");
        }
    }

    /** The index after the longest prefix stands for all further items. */
    private void checkItems(Range sizes) {
        int prefix = reader.prefixItems.size();
        for (Subschema part : writer.parts()) {
            prefix = Math.max(prefix, part.prefixItems.size());
        }
        for (int index = 0; index <= prefix && !findings.isFull(); index++) {
            Conjunction written = writer.item(index, comparison.budget);
            if (written.types() == 0
                    || sizes.satisfies(Bound.MAX_ITEMS, BigDecimal.valueOf(index))) {
                return;
            }
            Subschema item = reader.item(index);
            if (item != null) {
                findings.addWithin(
                        index < prefix ? "[" + index + "]" : "[]",
                        comparison.compare(item, written));
            }
        }
    }

    private void checkContains(Subschema contains, Range sizes) {
        boolean enough = reader.minContains == 0;
        boolean fewEnough =
                reader.maxContains == Integer.MAX_VALUE
                        || sizes.satisfies(Bound.MAX_ITEMS, BigDecimal.valueOf(reader.maxContains));
        Comparison exact = comparison.exact();
        for (Subschema part : writer.parts()) {
            Subschema own = part.contains;
            if (own != null) {
                enough |=
                        part.minContains >= reader.minContains
                                && comparison.accepts(contains, comparison.valuesOf(own));
                fewEnough |=
                        part.maxContains <= reader.maxContains
                                && exact.accepts(own, exact.valuesOf(contains));
            }
        }
        if (!enough) {
            findings.stricter(reader.minContains == 1 ? "contains" : "minContains");
        }
        if (!fewEnough) {
            findings.stricter("maxContains");
        }
    }
}
