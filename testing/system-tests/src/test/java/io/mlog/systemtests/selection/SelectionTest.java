package io.mlog.systemtests.selection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.systemtests.selection.Selection.Reason;
import io.mlog.systemtests.selection.SelectionTable.Area;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules of the selection, with 30 tests of 10 s: ten for each area, and ten without one. */
@Tag("smoke")
final class SelectionTest {
    private static final List<SystemTest> TESTS =
            Stream.of("links.", "console.", "other.")
                    .flatMap(area -> IntStream.range(0, 10).mapToObj(i -> test(area + "T" + i, 10)))
                    .toList();
    private static final List<Area> AREAS =
            List.of(
                    new Area("console", List.of("tools/console/"), List.of("console.")),
                    new Area("links", List.of("server/links/"), List.of("links.T9", "links.")));

    private static SystemTest test(String name, int cpuSeconds) {
        String source = name.equals("other.T5") ? "new Site()" : "new SiteMap()";
        return new SystemTest(name, file(name), source, cpuSeconds);
    }

    private static String file(String name) {
        return SystemTest.DIRECTORY + name.replace('.', '/') + ".java";
    }

    /** The share of commit 0 is {@code other.T9}, {@code links.T4} and nothing of the console. */
    private static Selection select(int budget, int commit, String... changedFiles) {
        return new Selection(
                new SelectionTable(budget, 20, List.of(), AREAS),
                TESTS,
                new Commit(commit, List.of(changedFiles)));
    }

    private static List<String> names(List<SystemTest> tests) {
        return tests.stream().map(SystemTest::name).toList();
    }

    @Test
    void consecutiveCommitsRunEveryTestEvenIfTheirChangesUseUpTheBudget() {
        assertThat(select(40, 0).shareCount()).isEqualTo(15);

        assertThat(IntStream.range(7, 22).mapToObj(n -> select(40, n, "server/links/A.java")))
                .allMatch(selection -> SystemTest.totalCpuSeconds(selection.selected()) == 40)
                .flatMap(selection -> selection.selected(Reason.SHARE))
                .containsExactlyInAnyOrderElementsOf(TESTS);
    }

    @Test
    void theNextSharesFillTheBudgetAndAllOtherTestsAreReportedAsOmitted() {
        Selection selection = select(65, 0);

        assertThat(selection.selected(Reason.NEXT_SHARES))
                .hasSize(4)
                .containsAll(select(20, 1).selected())
                .containsAll(select(20, 2).selected());
        assertThat(selection.omitted())
                .hasSize(24)
                .doesNotContainAnyElementsOf(selection.selected());
    }

    @Test
    void aChangedTestPrecedesTheAffectedOnesWhichFollowTheOrderOfTheTable() {
        Selection selection = select(50, 0, "server/links/A.java", file("other.T1"));

        assertThat(names(selection.selected(Reason.CHANGED))).containsExactly("other.T1");
        assertThat(names(selection.selected(Reason.AFFECTED)))
                .containsExactly("links.T0", "links.T9");
        assertThat(selection.incompleteAreas()).map(Area::name).containsExactly("links");
    }

    @Test
    void areasShareTheBudgetInProportionToTheirChangedFiles() {
        Selection selection =
                select(
                        100,
                        0,
                        "server/links/A",
                        "server/links/B",
                        "server/links/C",
                        "tools/console/D");

        assertThat(names(selection.selected(Reason.AFFECTED)))
                .hasSize(8)
                .filteredOn(name -> name.startsWith("console."))
                .hasSize(2);
    }

    @Test
    void aChangedClassOfTheSystemTestsAffectsTheTestsThatNameIt() {
        assertThat(names(select(300, 0, file("links.Site")).selected(Reason.AFFECTED)))
                .containsExactly("other.T5");
    }

    @Test
    void aChangedModuleTestAffectsNothing() {
        Selection selection = select(300, 0, "server/links/src/test/java/ATest.java");

        assertThat(selection.selected(Reason.AFFECTED)).isEmpty();
    }

    @Test
    void aTestThatCostsMoreThanTheBudgetStillHasAShare() {
        SystemTest huge = test("HugeTest", 500);
        SelectionTable table = new SelectionTable(40, 20, List.of(), AREAS);

        Selection selection = new Selection(table, List.of(huge), new Commit(0, List.of()));

        assertThat(selection.selected()).containsExactly(huge);
    }

    @Test
    void anUnknownAreaIsAnErrorThatListsTheAreas() {
        SelectionTable table = new SelectionTable(40, 20, List.of(), AREAS);

        assertThat(table.area("Links").testsAmong(TESTS)).hasSize(10);
        assertThatThrownBy(() -> table.area("lnks"))
                .hasMessage("there is no area 'lnks': use one of console links");
    }

    @Test
    void costsFromAMachineOfHalfTheSpeedAreHalvedAndDeletedTestsAreDropped() {
        Map<String, Integer> committed = new HashMap<>(Map.of("Deleted", 5, "NotRun", 7));
        names(TESTS).forEach(name -> committed.put(name, 10));
        List<String> run = Stream.concat(names(TESTS).stream(), Stream.of("New")).toList();
        List<String> report =
                run.stream()
                        .map(name -> SystemTest.PACKAGE + name + "\t0\t99\t5.0\t15.0\t1\t1")
                        .toList();

        Costs costs =
                new Costs(committed)
                        .updated(Stream.concat(run.stream(), Stream.of("NotRun")).toList(), report);

        assertThat(costs.cpuSeconds())
                .containsAllEntriesOf(Map.of("New", 10, "links.T0", 10, "NotRun", 7))
                .doesNotContainKey("Deleted");
    }
}
