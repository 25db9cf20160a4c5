package io.mlog.cli.files;

import io.mlog.cli.terminal.Output;
import io.mlog.cli.terminal.Printable;
import io.mlog.model.Plural;
import io.mlog.services.text.JsonText;
import io.mlog.storage.file.Damage;
import io.mlog.storage.inspect.CheckListener;
import io.mlog.storage.inspect.CheckTotals;
import io.mlog.storage.inspect.DumpLine;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;

/** Prints the findings of a check, one on each line, and its progress when stderr is a terminal. */
final class FindingPrinter implements CheckListener {
    private final PrintWriter out;
    private final PrintWriter err;
    private final Output form;
    private final boolean watched;
    private boolean progressShown;

    /**
     * @param watched whether {@code err} is a terminal
     */
    FindingPrinter(PrintWriter out, PrintWriter err, Output form, boolean watched) {
        this.out = out;
        this.err = err;
        this.form = form;
        this.watched = watched;
    }

    @Override
    public void finding(Damage damage) {
        print("finding", "", damage);
    }

    @Override
    public void note(Damage damage) {
        print("note", "note: ", damage);
    }

    @Override
    public void openTransaction(Path partition, long producerId, long firstOffset) {
        endProgress();
        LinePrinter lines = new LinePrinter(out, form);
        lines.accept(
                DumpLine.of(
                        "openTransaction",
                        "partition",
                        String.valueOf(partition.getFileName()),
                        "producerId",
                        producerId,
                        "firstOffset",
                        firstOffset));
        lines.flush();
    }

    @Override
    public void progress(long checkedBytes) {
        if (watched) {
            err.printf(Locale.ROOT, "\r%.1f GB of log data checked", checkedBytes / 1e9);
            err.flush();
            progressShown = true;
        }
    }

    private void print(String type, String prefix, Damage damage) {
        endProgress();
        switch (form) {
            case PLAIN -> out.println(Printable.of(prefix + damage));
            case JSON -> out.println(JsonText.of(json(type, damage)));
        }
        out.flush();
    }

    private static Map<String, Object> json(String type, Damage damage) {
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("type", type);
        object.put("file", damage.file());
        object.put("position", damage.position());
        object.put(
                "offset",
                damage.offset() < 0 ? OptionalLong.empty() : OptionalLong.of(damage.offset()));
        object.put("expected", damage.expected());
        object.put("found", damage.found());
        return object;
    }

    /** Writes the summary. */
    void finish(CheckTotals totals) {
        endProgress();
        switch (form) {
            case PLAIN -> out.println(summary(totals));
            case JSON -> out.println(JsonText.of(json(totals)));
        }
        out.flush();
    }

    private static String summary(CheckTotals totals) {
        return "%s: %s, %s, %s, %s of log data; %s, %s"
                .formatted(
                        totals.findings() == 0 ? "ok" : "corrupt",
                        Plural.of(totals.partitions(), "partition"),
                        Plural.of(totals.segments(), "segment"),
                        Plural.of(totals.batches(), "batch", "batches"),
                        Plural.of(totals.bytes(), "byte"),
                        Plural.of(totals.findings(), "finding"),
                        Plural.of(totals.notes(), "note"));
    }

    private static Map<String, Object> json(CheckTotals totals) {
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("type", "summary");
        object.put("partitions", totals.partitions());
        object.put("segments", totals.segments());
        object.put("batches", totals.batches());
        object.put("bytes", totals.bytes());
        object.put("findings", totals.findings());
        object.put("notes", totals.notes());
        return object;
    }

    private void endProgress() {
        if (progressShown) {
            err.println();
            err.flush();
            progressShown = false;
        }
    }
}
