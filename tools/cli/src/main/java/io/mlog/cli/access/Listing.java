package io.mlog.cli.access;

import io.mlog.cli.terminal.OutputOption;
import io.mlog.cli.terminal.Table;
import io.mlog.services.text.JsonText;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;

/** Rows with named fields: a table for people, an object a line for scripts. */
final class Listing {
    private final List<String> fields;
    private final List<List<Object>> rows = new ArrayList<>();

    Listing(String... fields) {
        this.fields = List.of(fields);
    }

    void row(Object... cells) {
        rows.add(List.of(cells));
    }

    void print(CommandSpec command, OutputOption output, String whenEmpty) {
        PrintWriter out = command.commandLine().getOut();
        if (output.isJson()) {
            rows.forEach(row -> out.println(json(row)));
        } else {
            out.print(rows.isEmpty() ? whenEmpty + "\n" : table());
        }
        out.flush();
    }

    private String json(List<Object> row) {
        Map<String, Object> object = new LinkedHashMap<>();
        for (int i = 0; i < fields.size(); i++) {
            object.put(fields.get(i), row.get(i));
        }
        return JsonText.of(object);
    }

    private String table() {
        Table table =
                new Table(
                        fields.stream()
                                .map(field ->
                                        field.replaceAll("[A-Z]", " $0").toUpperCase(Locale.ROOT))
                                .toArray(String[]::new));
        rows.forEach(row -> table.row(row.stream().map(Listing::text).toArray()));
        return table.text();
    }

    private static String text(Object cell) {
        return switch (cell) {
            case Optional<?> optional -> optional.map(Object::toString).orElse("-");
            case List<?> list ->
                    list.stream().map(Object::toString).collect(Collectors.joining(","));
            default -> cell.toString();
        };
    }
}
