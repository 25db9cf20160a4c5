package io.mlog.systemtests.transcripts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** A script, with the result of each step. */
record Scenario(String title, List<Step> steps) {
    private static final String TITLE = "== ";
    private static final String ARROW = " =>";
    private static final String INDENT = "    ";

    /** A command and its result, which may be empty or have several lines. */
    record Step(String command, String result) {
        boolean isComment() {
            return command.startsWith("#");
        }

        @Override
        public String toString() {
            if (result.contains("\n")) {
                return command + ARROW + "\n" + result.indent(INDENT.length());
            }
            return command + (result.isEmpty() ? "" : ARROW + " " + result) + "\n";
        }
    }

    static List<Scenario> read(Path file) throws IOException {
        List<Scenario> scenarios = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
            if (line.startsWith(TITLE)) {
                scenarios.add(new Scenario(line.substring(TITLE.length()), new ArrayList<>()));
            } else if (line.startsWith(INDENT)) {
                List<Step> steps = scenarios.getLast().steps();
                Step last = steps.removeLast();
                steps.add(new Step(last.command(), (last.result() + "\n" + line.strip()).strip()));
            } else if (!line.isBlank()) {
                String[] parts = line.split(ARROW, 2);
                String result = parts.length == 1 ? "" : parts[1].strip();
                scenarios.getLast().steps().add(new Step(parts[0], result));
            }
        }
        return scenarios;
    }

    static void write(Path file, List<Scenario> scenarios) throws IOException {
        Files.writeString(
                file, scenarios.stream().map(Scenario::toString).collect(Collectors.joining("\n")));
    }

    /** The name of the scenario's topic and group. */
    String name() {
        return title.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-");
    }

    @Override
    public String toString() {
        return TITLE
                + title
                + "\n"
                + steps.stream().map(Step::toString).collect(Collectors.joining());
    }
}
