package io.mlog.formats.json;

import io.mlog.formats.Incompatibility;
import io.mlog.formats.Limits;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The reasons why one subschema of the reader rejects something that the writer can produce. */
final class Findings {
    private static final int MAX_FIELD_CHARS = 200;

    /** {@code predicate} continues a sentence whose subject is the field. */
    record Finding(String field, String predicate, String fix) {
        Incompatibility toIncompatibility() {
            String subject = field.isEmpty() ? "The value" : "Field '" + field + "'";
            return new Incompatibility(field, subject + " " + predicate + ".", fix + ".");
        }
    }

    /** "the new schema" or "the old schema". */
    final String reader;

    final String writer;
    private final boolean readerIsNew;
    private final Budget budget;
    private final Set<Finding> found = new LinkedHashSet<>();

    Findings(boolean readerIsNew, Budget budget) {
        this.readerIsNew = readerIsNew;
        this.budget = budget;
        this.reader = readerIsNew ? "the new schema" : "the old schema";
        this.writer = readerIsNew ? "the old schema" : "the new schema";
    }

    /** The new schema must be widened if it is the reader, and narrowed if it is the writer. */
    void add(String field, String predicate, String widen, String narrow) {
        add(new Finding(Values.shortened(field), predicate, readerIsNew ? widen : narrow));
    }

    /** A constraint of the reader, such as {@code "maxLength": 5}, that the writer lacks. */
    void missing(String constraint) {
        add(
                "",
                "has " + constraint + " in " + reader + ", but not in " + writer,
                "Remove " + constraint + " from the new schema",
                "Keep " + constraint + " in the new schema");
    }

    void differs(String ofReader, String ofWriter) {
        add(
                "",
                "has " + ofReader + " in " + reader + ", but " + ofWriter + " in " + writer,
                "Keep " + ofWriter + " in the new schema",
                "Keep " + ofReader + " in the new schema");
    }

    /** The reader has a keyword that the writer lacks, or has in a form that allows more. */
    void stricter(String keyword) {
        add(
                "",
                "is restricted by \""
                        + keyword
                        + "\" in "
                        + reader
                        + " in a way that "
                        + writer
                        + " does not guarantee",
                "Remove \"" + keyword + "\" from the new schema, or restore its old content",
                "Keep \"" + keyword + "\" in the new schema as it was");
    }

    void notComparable(String keyword) {
        add(
                "",
                "has \""
                        + keyword
                        + "\" in "
                        + reader
                        + " with an effect that depends on the record, so a change to it cannot be checked",
                "Leave this part of the schema unchanged, or remove \"" + keyword + "\"",
                "Leave this part of the schema unchanged");
    }

    void addAll(List<Finding> more) {
        more.forEach(this::add);
    }

    /** Adds the findings of a property, or of an item if {@code step} is like {@code [2]}. */
    void addWithin(String step, List<Finding> more) {
        for (Finding each : more) {
            String separator = each.field().isEmpty() || each.field().startsWith("[") ? "" : ".";
            String field =
                    (step.isEmpty() ? "\"\"" : Values.shortened(step)) + separator + each.field();
            if (field.length() > MAX_FIELD_CHARS) {
                field = field.substring(0, MAX_FIELD_CHARS) + "…";
            }
            add(new Finding(field, each.predicate(), each.fix()));
        }
    }

    private void add(Finding finding) {
        budget.spend(20);
        if (!isFull()) {
            found.add(finding);
        }
    }

    boolean isFull() {
        return found.size() >= Limits.PROBLEMS;
    }

    List<Finding> toList() {
        return List.copyOf(found);
    }
}
