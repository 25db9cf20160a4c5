package io.mlog.systemtests.selection;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;

/**
 * The contents of {@code selection.properties}, whose comments explain each key.
 *
 * @param always the cases that CI always runs, each as a class or as {@code Class#method}
 * @param areas sorted by name
 */
record SelectionTable(
        int budgetCpuSeconds, int shareCpuSeconds, List<String> always, List<Area> areas) {
    static final String FILE = "testing/system-tests/selection.properties";

    /**
     * Maps source files to the tests that they can affect.
     *
     * @param sources parts of paths
     * @param tests parts of class names, the most important first
     */
    record Area(String name, List<String> sources, List<String> tests) {
        boolean contains(String file) {
            return sources.stream().anyMatch(file::contains);
        }

        /** Returns its tests in the order of the table, and for each entry the cheapest first. */
        List<SystemTest> testsAmong(List<SystemTest> all) {
            return tests.stream()
                    .flatMap(part ->
                            all.stream()
                                    .filter(test -> test.name().contains(part))
                                    .sorted(SystemTest.CHEAPEST_FIRST))
                    .distinct()
                    .toList();
        }
    }

    static SelectionTable read(Path root) throws IOException {
        Properties table = new Properties();
        try (Reader reader = Files.newBufferedReader(root.resolve(FILE))) {
            table.load(reader);
        }
        return new SelectionTable(
                Integer.parseInt(words(table, "budget").getFirst()),
                Integer.parseInt(words(table, "share").getFirst()),
                words(table, "always"),
                table.stringPropertyNames().stream()
                        .filter(key -> key.contains("."))
                        .map(key -> key.substring(0, key.indexOf('.')))
                        .distinct()
                        .sorted()
                        .map(name ->
                                new Area(
                                        name,
                                        words(table, name + ".sources"),
                                        words(table, name + ".tests")))
                        .toList());
    }

    private static List<String> words(Properties table, String key) {
        String value = table.getProperty(key, "").strip();
        if (value.isEmpty()) {
            throw new IllegalArgumentException("%s has no value for %s".formatted(FILE, key));
        }
        return List.of(value.split("\\s+", -1));
    }

    Area area(String name) {
        return areas.stream()
                .filter(area -> area.name().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "there is no area '%s': use one of %s"
                                        .formatted(
                                                name,
                                                String.join(
                                                        " ",
                                                        areas.stream().map(Area::name).toList()))));
    }
}
