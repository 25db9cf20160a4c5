package io.mlog.systemtests.selection;

import static java.util.stream.Collectors.joining;

import io.mlog.systemtests.selection.Selection.Reason;
import io.mlog.systemtests.selection.SelectionTable.Area;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The program behind {@code scripts/select-tests}. It runs in the root of the checkout. */
final class SelectTests {
    private static final Path ROOT = Path.of(".");

    /** The Makefile passes this file's contents to Surefire. */
    private static final Path PATTERNS = Path.of("target/selected-tests");

    private static final Path MEASURED = Path.of("testing/system-tests/target/test-costs.tsv");

    private final SelectionTable table;
    private final Costs costs;
    private final List<SystemTest> tests;

    private SelectTests() throws IOException {
        table = SelectionTable.read(ROOT);
        costs = Costs.read(ROOT);
        tests = SystemTest.findAll(ROOT, costs);
    }

    static void main(String[] arguments) throws InterruptedException {
        try {
            new SelectTests().run(List.of(arguments));
        } catch (IllegalArgumentException | IOException e) {
            System.err.println("select-tests: " + e.getMessage());
            System.exit(2);
        }
    }

    private void run(List<String> arguments) throws IOException, InterruptedException {
        if (arguments.equals(List.of("ci"))) {
            selectForCi(new Selection(table, tests, Commit.read(ROOT)));
        } else if (arguments.equals(List.of("rest"))) {
            Selection selection = new Selection(table, tests, Commit.read(ROOT));
            printOmitted(selection);
            write(names(selection.omitted()));
        } else if (arguments.size() > 1 && arguments.getFirst().equals("area")) {
            selectAreas(arguments.stream().skip(1).map(table::area).toList());
        } else if (arguments.equals(List.of("record"))) {
            recordCosts();
        } else {
            throw new IllegalArgumentException(
                    "use ci, rest, area NAME or record, not '" + String.join(" ", arguments) + "'");
        }
    }

    private void selectForCi(Selection selection) throws IOException {
        System.out.printf("Always: %s%n%n", String.join(" ", table.always()));
        for (Reason reason : Reason.values()) {
            String heading =
                    switch (reason) {
                        case SHARE ->
                                "Share %s of %s"
                                        .formatted(selection.shareNumber(), selection.shareCount());
                        case CHANGED -> "Changed";
                        case AFFECTED -> "Affected";
                        case NEXT_SHARES -> "From the next shares";
                    };
            print(heading, selection.selected(reason));
        }
        printOmitted(selection);
        List<String> classes = names(selection.selected());
        // A method's pattern would keep Surefire from running the rest of a selected class.
        Stream<String> cases =
                table.always().stream()
                        .filter(name -> !classes.contains(name.replaceAll("#.*", "")));
        write(Stream.concat(cases, classes.stream()).toList());
    }

    private static void printOmitted(Selection selection) {
        print("Left out of CI", selection.omitted());
        System.out.println("To run the tests that are left out: make test-system SELECT=rest");
        if (!selection.incompleteAreas().isEmpty()) {
            System.out.printf(
                    "To run all tests of the affected areas: make test-system AREA='%s'%n",
                    selection.incompleteAreas().stream().map(Area::name).collect(joining(" ")));
        }
    }

    private void selectAreas(List<Area> areas) throws IOException {
        List<SystemTest> selected =
                areas.stream().flatMap(area -> area.testsAmong(tests).stream()).distinct().toList();
        print("Selected", selected);
        write(names(selected));
    }

    private void recordCosts() throws IOException {
        if (!Files.exists(MEASURED)) {
            throw new IOException(MEASURED + " does not exist: run make test-system first");
        }
        costs.updated(names(tests), Files.readAllLines(MEASURED)).write(ROOT);
        System.out.println("updated " + Costs.FILE);
    }

    private static void print(String heading, List<SystemTest> listed) {
        if (!listed.isEmpty()) {
            System.out.printf(
                    "%s (classes: %s, CPU seconds: %s): %s%n%n",
                    heading,
                    listed.size(),
                    SystemTest.totalCpuSeconds(listed),
                    String.join(" ", names(listed)));
        }
    }

    private static List<String> names(List<SystemTest> listed) {
        return listed.stream().map(SystemTest::name).toList();
    }

    private static void write(List<String> names) throws IOException {
        Files.createDirectories(PATTERNS.getParent());
        Files.writeString(
                PATTERNS,
                names.stream().map(name -> SystemTest.PACKAGE + name).collect(joining(",")));
    }
}
