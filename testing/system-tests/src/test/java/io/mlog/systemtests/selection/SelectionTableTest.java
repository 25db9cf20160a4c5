package io.mlog.systemtests.selection;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.selection.Selection.Reason;
import io.mlog.systemtests.selection.SelectionTable.Area;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.discovery.ClassNameFilter;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** The committed table and costs, compared with JUnit's discovery, the sources and the manual. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SelectionTableTest {
    private static final Path ROOT = Checkout.root();
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final SelectionTable table = SelectionTable.read(ROOT);
    private final List<SystemTest> tests = SystemTest.findAll(ROOT, Costs.read(ROOT));

    /** Each case of {@code make test-system}, as {@code Class#method}. */
    private final Set<String> cases = discoverCases();

    SelectionTableTest() throws IOException {}

    private static Set<String> discoverCases() {
        var request =
                LauncherDiscoveryRequestBuilder.request()
                        .selectors(DiscoverySelectors.selectPackage("io.mlog.systemtests"))
                        .filters(
                                // No suite runs the benchmarks, or the inputs of SchedulingTest.
                                ClassNameFilter.excludeClassNamePatterns(
                                        ".*Benchmark", ".*SchedulingTest\\$.*"),
                                TagFilter.excludeTags("tools", "smoke"));
        TestPlan plan = LauncherFactory.create().discover(request.build());
        return plan.getRoots().stream()
                .flatMap(root -> plan.getDescendants(root).stream())
                .flatMap(test -> test.getSource().stream())
                .filter(MethodSource.class::isInstance)
                .map(MethodSource.class::cast)
                .map(method -> method.getClassName() + "#" + method.getMethodName())
                .map(name -> name.replace(SystemTest.PACKAGE, ""))
                .collect(toSet());
    }

    private Selection select(int commit) {
        return new Selection(table, tests, new Commit(commit, List.of()));
    }

    @Test
    void everySystemTestIsInAShareOrAlwaysRuns() {
        Stream<String> inShares =
                IntStream.range(0, select(0).shareCount())
                        .boxed()
                        .flatMap(commit -> select(commit).selected(Reason.SHARE).stream())
                        .map(SystemTest::name);

        assertThat(Stream.concat(inShares, table.always().stream()))
                .containsAll(cases.stream().map(SelectionTableTest::classOf).collect(toSet()));
        assertThat(cases).hasSizeGreaterThan(500);
    }

    @Test
    void everyShareFitsTheBudget() {
        assertThat(IntStream.range(0, select(0).shareCount()).mapToObj(this::select))
                .map(selection -> SystemTest.totalCpuSeconds(selection.selected()))
                .allMatch(seconds -> seconds <= table.budgetCpuSeconds());
    }

    @Test
    void everyCaseThatAlwaysRunsExists() {
        assertThat(Stream.concat(cases.stream(), cases.stream().map(SelectionTableTest::classOf)))
                .containsAll(table.always());
    }

    @Test
    void everyGuaranteeHasACaseThatAlwaysRuns() throws IOException {
        List<String> always =
                table.always().stream().map(name -> classOf(name).replaceAll(".*\\.", "")).toList();
        List<String[]> guarantees = guarantees("docs/internals/testing.md");

        assertThat(guarantees)
                .allSatisfy(row -> assertThat(always).as(row[1]).contains(row[2].replace("`", "")))
                .map(row -> row[1])
                .containsAll(guarantees("README.md").stream().map(row -> row[1]).toList());
    }

    /** Returns the cells of the table below the page's heading "Guarantees", counting from 1. */
    private static List<String[]> guarantees(String page) throws IOException {
        String section = Files.readString(ROOT.resolve(page)).split("\n## Guarantees\n", -1)[1];
        List<String[]> rows =
                section.lines()
                        .dropWhile(line -> !line.startsWith("|---"))
                        .skip(1)
                        .takeWhile(line -> line.startsWith("|"))
                        .map(line -> line.split(" *\\| *", -1))
                        .toList();
        assertThat(rows).isNotEmpty();
        return rows;
    }

    @Test
    void everyEntryOfAnAreaMatchesSomethingAndEveryModuleHasAnArea(@TempDir Path directory)
            throws Exception {
        Path files = directory.resolve("files");
        Commands.run(LIMIT, Launch.of("git", "-C", ROOT.toString(), "ls-files").to(files)).ok();
        List<String> sources =
                Files.readAllLines(files).stream().filter(Selection::isSource).toList();
        for (Area area : table.areas()) {
            assertThat(area.sources())
                    .as("the sources of " + area.name())
                    .allMatch(part -> sources.stream().anyMatch(file -> file.contains(part)));
            assertThat(area.tests())
                    .as("the tests of " + area.name())
                    .allMatch(part -> tests.stream().anyMatch(test -> test.name().contains(part)));
        }

        List<String> main =
                sources.stream()
                        .filter(Pattern.compile("^(api|server|tools)/.*\\.java$").asPredicate())
                        .toList();
        Stream<String> inAreas =
                main.stream()
                        .filter(file -> table.areas().stream().anyMatch(it -> it.contains(file)));
        assertThat(modules(inAreas)).isEqualTo(modules(main.stream()));
    }

    private static Set<String> modules(Stream<String> files) {
        return files.map(file -> file.replaceAll("/src/.*", "")).collect(toSet());
    }

    @Test
    void theRecentChangesAreThoseOfSixHoursBeforeTheCommitAndNotUncommittedOnes(
            @TempDir Path directory) throws Exception {
        String history =
                """
                cd "$0"
                git init -q
                for hour in 01 03 08; do
                  touch "file $hour" && git add .
                  GIT_COMMITTER_DATE=2001-01-01T$hour:00:00Z \\
                    git -c user.name=test -c user.email=test@example.com commit -q -m test
                done
                echo uncommitted >'file 01'
                """;
        Commands.run(LIMIT, Launch.of("sh", "-ec", history, directory.toString())).ok();

        assertThat(Commit.read(directory)).isEqualTo(new Commit(3, List.of("file 03", "file 08")));
    }

    private static String classOf(String name) {
        return name.replaceAll("#.*", "");
    }
}
