package io.mlog.systemtests.selection;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A test class of {@code make test-system}, which is the unit of selection.
 *
 * @param name the class name without {@link #PACKAGE}, such as {@code links.LinkCopyTest}
 * @param file the path of its source from the root of the checkout
 * @param source the text of that file
 * @param cpuSeconds its committed cost
 */
record SystemTest(String name, String file, String source, int cpuSeconds) {
    static final String PACKAGE = "io.mlog.systemtests.";
    static final String DIRECTORY = "testing/system-tests/src/test/java/io/mlog/systemtests/";
    static final Comparator<SystemTest> CHEAPEST_FIRST =
            Comparator.comparingInt(SystemTest::cpuSeconds).thenComparing(SystemTest::name);

    /** {@code make test} runs the smoke tests, and {@code make test-slow} those with tools. */
    private static final Pattern RUNS_ELSEWHERE = Pattern.compile("(?m)^@Tag\\(\"(smoke|tools)\"");

    /** The top-level class declares or inherits test methods. */
    private static final Pattern HAS_CASES =
            Pattern.compile("(?m)^    @\\w*Test|^\\w.*class \\w+\\s+(extends|implements)");

    private static final Pattern NESTED = Pattern.compile("@Nested\\b([^{]*?)class (\\w+)");

    /** Finds all system tests in the sources, sorted by name. Each nested class is a test. */
    static List<SystemTest> findAll(Path root, Costs costs) throws IOException {
        Path directory = root.resolve(DIRECTORY);
        List<SystemTest> tests = new ArrayList<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path path : files.filter(it -> it.toString().endsWith("Test.java")).toList()) {
                String file = directory.relativize(path).toString();
                String source = Files.readString(path);
                for (String name : classesIn(file.replace(".java", "").replace('/', '.'), source)) {
                    tests.add(new SystemTest(name, DIRECTORY + file, source, costs.of(name)));
                }
            }
        }
        tests.sort(Comparator.comparing(SystemTest::name));
        return tests;
    }

    private static List<String> classesIn(String outer, String source) {
        List<String> names = new ArrayList<>();
        if (RUNS_ELSEWHERE.matcher(source).find()) {
            return names;
        }
        if (HAS_CASES.matcher(source).find()) {
            names.add(outer);
        }
        NESTED.matcher(source)
                .results()
                .filter(nested -> !nested.group(1).contains("\"tools\""))
                .forEach(nested -> names.add(outer + "$" + nested.group(2)));
        return names;
    }

    static int totalCpuSeconds(Collection<SystemTest> tests) {
        return tests.stream().mapToInt(SystemTest::cpuSeconds).sum();
    }

    @Override
    public String toString() {
        return name;
    }
}
