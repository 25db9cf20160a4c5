package io.mlog.systemtests.house;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Folders;
import io.mlog.systemtests.harness.Ran;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The make targets that compile, run one after the other on a copy of the checkout in which nothing
 * is built. The targets that run tests are narrowed to a few classes because this test would
 * otherwise run itself.
 */
@Tag("tools") // Needs further full Maven builds.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MakeFromScratchTest {
    static final List<String> TARGETS =
            List.of(
                    "test",
                    "test-long",
                    "test-system",
                    "test-one",
                    "test-slow",
                    "test-coverage",
                    "simulate",
                    "chaos",
                    "fuzz",
                    "bench",
                    "format",
                    "check",
                    "docs",
                    "clean");

    private static final Duration LIMIT = Duration.ofMinutes(40);
    private static final String FEW_TESTS =
            "OPTS=-Dtest=FrameTest,VarintTest,LinesTest,ManualLinksTest -Dsurefire.failIfNoSpecifiedTests=false";

    @TempDir static Path folder;
    private static CheckoutCopy copy;

    @BeforeAll
    static void copyCheckout() throws Exception {
        copy = CheckoutCopy.fresh(folder.resolve("mlog"));
    }

    @Test
    @Order(1)
    @Timeout(2_500)
    void testBuildsWhatIsMissingAndRunsTheTests() throws Exception {
        Ran ran = make("test", FEW_TESTS);
        assertThat(ran.out())
                .contains(
                        "building mlog", "FrameTest", "ManualLinksTest", " in 3 classes: 0 failed");
        assertThat(copy.root().resolve("dist/lib")).isNotEmptyDirectory();
        assertThat(make("build").out()).as("built once").doesNotContain("building mlog");
    }

    @Test
    @Order(2)
    @Timeout(2_500)
    void testSystemRunsWhatTestLeavesOut() throws Exception {
        assertThat(make("test-system", FEW_TESTS).out())
                .contains("LinesTest", " in 1 class: 0 failed");
    }

    @Test
    @Order(2)
    @Timeout(2_500)
    void testLongRunsTheModuleTestsThatTestLeavesOut() throws Exception {
        String classes = FEW_TESTS.replace("FrameTest", "FrameTest,ClusterLifeTest");
        assertThat(make("test-long", classes).out())
                .contains("ClusterLifeTest", " in 1 class: 0 failed");
    }

    @Test
    @Order(2)
    @Timeout(2_500)
    void testOneRunsOneClass() throws Exception {
        assertThat(make("test-one", "CLASS=BoundedLogTest").out())
                .contains("BoundedLogTest", " in 1 class: 0 failed");
    }

    @Test
    @Order(3)
    @Timeout(2_500)
    void testSlowRunsTheScaledTestsOfOnePart() throws Exception {
        assertThat(make("test-slow", "PART=schemas", "SCALE=0").out())
                .contains("SchemaRegistryTest", " 0 failed", "schemas: passed in ")
                .doesNotContain("Running io.mlog.systemtests.harness.LinesTest");
        assertThat(Commands.run(LIMIT, copy.make("test-slow", "PART=dsik")).err())
                .contains("there is no part 'dsik'", "use a class name or one of", "schemas");
    }

    @Test
    @Order(4)
    @Timeout(2_500)
    void simulateRunsAsManySeedsAsItIsTold() throws Exception {
        assertThat(make("simulate", "SEEDS=3").out()).contains(" in 1 class: 0 failed");
    }

    @Test
    @Order(5)
    @Timeout(2_500)
    void chaosRunsForAsLongAsItIsToldAndSaysItsSeed() throws Exception {
        assertThat(make("chaos", "DURATION=5s", "SEED=7").out())
                .contains("chaos: seed 7, THOROUGH, for PT5S", " in 2 classes: 0 failed");
    }

    @Test
    @Order(5)
    @Timeout(2_500)
    void fuzzRunsOneTarget() throws Exception {
        assertThat(make("fuzz", "TARGET=KeyFile", "DURATION=5s").out())
                .containsPattern("KeyFile: no findings in \\d+ inputs");
        assertThat(Commands.run(LIMIT, copy.make("fuzz", "TARGET=Arvo")).err())
                .contains("there is no fuzz target 'Arvo'", "Avro");
    }

    @Test
    @Order(6)
    @Timeout(2_500)
    void testCoverageTellsEachModulesShare() throws Exception {
        assertThat(make("test-coverage", FEW_TESTS).out())
                .containsPattern("(?m)^records +[0-9. ]+% of instr");
    }

    @Test
    @Order(7)
    @Timeout(2_500)
    void formatMendsWhatCheckFinds() throws Exception {
        make("check");
        Path source = copy.root().resolve("api/model/src/main/java/io/mlog/model/TopicName.java");
        String good = Files.readString(source);
        Files.writeString(source, good.replace("    ", "  "));
        assertThat(Commands.run(LIMIT, copy.make("check")).exit()).isEqualTo(2);
        make("format");
        assertThat(source).hasContent(good);
    }

    @Test
    @Order(8)
    @Timeout(2_500)
    void docsWritesEveryGeneratedSection() throws Exception {
        Map<Path, String> pages = new HashMap<>();
        for (Path page : Folders.files(copy.root().resolve("docs/reference"))) {
            String text = Files.readString(page);
            String stale = text.replace("<!-- end generated", "stale\n<!-- end generated");
            if (!stale.equals(text)) {
                pages.put(page, text);
                Files.writeString(page, stale);
            }
        }
        assertThat(pages).hasSizeGreaterThan(8);

        make("docs");

        pages.forEach((page, text) -> assertThat(page).hasContent(text));
    }

    @Test
    @Order(9)
    @Timeout(2_500)
    void benchComparesWithKafkasBroker() throws Exception {
        assertThat(make("bench", "ARGS=1 0.01").out())
                .contains("| Workload | Measurement |", "| mlog |", "| Kafka |");
    }

    @Test
    @Order(10)
    @Timeout(300)
    void cleanLeavesTheSourcesOnly() throws Exception {
        make("clean");
        try (var files = Files.walk(copy.root())) {
            assertThat(files.filter(file -> file.endsWith("target") || file.endsWith("dist")))
                    .isEmpty();
        }
        assertThat(copy.root().resolve("pom.xml")).exists();
    }

    private static Ran make(String... arguments) throws Exception {
        return Commands.run(LIMIT, copy.make(arguments)).ok();
    }
}
