package io.mlog.systemtests.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.scale.ReleasedInterface;
import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Jdks;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the tests of {@code examples/mlog-test} and {@code examples/share-groups} in JVMs of their
 * own, with the packed jar. The module {@code testing/system-tests/programs} gathers the other
 * jars.
 */
@Timeout(300)
class ExampleTest {
    private static final Path OTHERS =
            Checkout.root().resolve("testing/system-tests/programs/target/jars");
    private static final Path PACKED = Checkout.root().resolve("api/mlog-test/target");
    private static final Duration LIMIT = Duration.ofMinutes(4);

    @TempDir private Path classes;

    /** Versions of Kafka's clients and JUnit. CI runs only the oldest. */
    static Stream<Arguments> versions() {
        return Stream.of(
                        Arguments.of("2.8.2", "1.11.4"),
                        Arguments.of("3.9.1", "6.1.3"),
                        Arguments.of("4.4.0", "6.1.3"))
                .limit(Scale.of(1, 3));
    }

    @Tag("scaled")
    @ParameterizedTest
    @MethodSource("versions")
    void theExampleRunsWithClientsOfEveryAge(String clients, String junit) throws Exception {
        // Old clients log in by a method that Java 24 has given up.
        boolean hasSasl = !clients.equals("2.8.2");

        String report = run("mlog-test", clients, junit, hasSasl ? "none" : ".*RightsTest");

        assertThat(report).contains("FailoverTest", "OrdersTest", "SchemasTest", "TransferTest");
        assertThat(report.contains("RightsTest")).isEqualTo(hasSasl);
    }

    /** These need newer clients than the other examples. */
    @Test
    void theExamplesOfShareGroupsAndPermissionsRunWithTheLatestClients() throws Exception {
        compile(
                Checkout.root().resolve("examples/mlog-test/src/test/java"),
                classPath("4.4.0", "6.1.3"));

        assertThat(
                        run(
                                "share-groups",
                                "4.4.0",
                                "6.1.3",
                                ".*(Failover|Orders|Schemas|Transfer)Test"))
                .contains("JobsTest", "RightsTest");
    }

    /** Prints nothing either: a warning of ours would be one in the tests of everybody. */
    private String run(String example, String clients, String junit, String excluded)
            throws Exception {
        String classPath = classPath(clients, junit);
        compile(Checkout.root().resolve("examples/" + example + "/src/test/java"), classPath);
        Ran ran =
                Commands.run(
                                LIMIT,
                                Launch.of(
                                        Jdks.current().toString(),
                                        "-XX:TieredStopAtLevel=1",
                                        "-XX:+UseSerialGC",
                                        "-cp",
                                        classes + File.pathSeparator + classPath,
                                        "org.junit.platform.console.ConsoleLauncher",
                                        "execute",
                                        "--disable-banner",
                                        "--disable-ansi-colors",
                                        "--fail-if-no-tests",
                                        "--exclude-classname=" + excluded,
                                        "--select-package=example"))
                        .ok();

        assertThat(ran.out()).contains(" 0 tests skipped", " 0 tests aborted");
        assertThat(ran.err().lines().filter(line -> !line.startsWith("SLF4J"))).isEmpty();
        return ran.out();
    }

    private static String classPath(String clients, String junit) throws IOException {
        return Stream.of(
                        jar(PACKED, "mlog-test-"),
                        jar(OTHERS, "kafka-clients-" + clients),
                        jar(OTHERS, "slf4j-api-"),
                        jar(OTHERS, "junit-platform-console-standalone-" + junit))
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
    }

    private void compile(Path example, String classPath) throws IOException {
        Stream<String> options =
                Stream.of("-proc:none", "-cp", classPath, "-d", classes.toString());
        String[] arguments =
                Stream.concat(options, sources(example).stream().map(Path::toString))
                        .toArray(String[]::new);
        int failed = ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments);
        assertThat(failed).as("errors of the compiler").isZero();
    }

    private static Path jar(Path folder, String name) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.getFileName().toString().startsWith(name))
                    .filter(file -> file.toString().endsWith(".jar"))
                    .findFirst()
                    .orElseThrow(() -> new IllegalStateException("no " + name + " in " + folder));
        }
    }

    @Test
    void theTestsOnThePageAreThoseOfTheExamples() throws Exception {
        String examples = examples();
        String page = Files.readString(Checkout.root().resolve("docs/guides/mlog-test.md"));
        assertThat(Pattern.compile("```java\n(@MlogTest[^`]*)").matcher(page).results())
                .isNotEmpty()
                .allSatisfy(shown -> assertThat(examples).contains(shown.group(1)));
    }

    /** The values of an annotation have a syntax, which only a run of the example checks. */
    @Test
    void theExamplesStillHaveTheReleasedAnnotations() throws Exception {
        ReleasedInterface released = new ReleasedInterface("Fragments.java");
        String examples = examples().replaceAll("\\s+", " ");
        String section = released.text().substring(released.text().indexOf("// ExampleTest"));
        List<String> annotations =
                Pattern.compile("@MlogTest.*?(?= class )")
                        .matcher(section.replaceAll("\\s+", " "))
                        .results()
                        .map(MatchResult::group)
                        .toList();

        assertThat(annotations).isNotEmpty();
        released.assertNoBreaks(
                annotations.stream().filter(each -> !examples.contains(each)).toList());
    }

    private static String examples() throws IOException {
        StringBuilder examples = new StringBuilder();
        for (Path source : sources(Checkout.root().resolve("examples"))) {
            examples.append(Files.readString(source));
        }
        return examples.toString();
    }

    private static List<Path> sources(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.toString().endsWith(".java")).toList();
        }
    }
}
