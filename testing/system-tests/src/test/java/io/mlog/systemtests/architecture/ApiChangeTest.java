package io.mlog.systemtests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.ErrorCode;
import io.mlog.systemtests.harness.Checkout;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compiles two versions of a small API, and checks what the API check makes of the change. */
class ApiChangeTest {
    @TempDir private Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    record R(int a) {} | record R(int a, int b) { public R(int a) { this(a, 0); } } | has the components
                    record R(int a, int b) {} | record R(int b, int a) {} | has the components
                    enum E { A } | enum E { A, B } | is one of
                    sealed interface S {} record A() implements S {} | sealed interface S {} record A() implements S {} record B() implements S {} | is one of
                    sealed interface S {} record A() implements S {} | interface S {} record A() implements S {} | is one of
                    """)
    void aChangeThatBreaksAPatternOrSwitchIsFound(String before, String after, String line)
            throws Exception {
        assertThat(change(before, after).broken()).singleElement().asString().contains(line);
    }

    @Test
    void newMethodsAndTypesBreakNothingAndNewTypesAreNamed() throws Exception {
        ApiChange change =
                change(
                        "record R(int a) {}",
                        "record R(int a) { public int twice() { return 2 * a; } } interface New {}");

        assertThat(change.broken()).isEmpty();
        assertThat(change.newTypes()).containsExactly("io.mlog.Api$New");
    }

    @Test
    void theOpenSetsMayGrowAndTheManualNamesThem() throws Exception {
        String manual = Files.readString(Checkout.root().resolve("docs/guides/java-client.md"));
        String section = manual.split("\n## Compatibility\n")[1].split("\n## ")[0];

        for (Class<?> type : PublicApi.OPEN_SETS) {
            assertThat(PublicApi.of(type)).isNotEmpty().noneMatch(it -> it.contains("is one of"));
            assertThat(section).contains("`" + type.getSimpleName() + "`");
        }
    }

    @Test
    void aNewErrorCodeBelongsOnlyToNewMethods() {
        Set<String> recorded = new TreeSet<>(PublicApi.of(ErrorCode.class));
        recorded.add("Admin: void old()");
        Set<String> current = new TreeSet<>(recorded);
        current.add("Admin: void added()");
        recorded.removeIf(line -> line.endsWith(" DISK_FULL"));
        ApiChange change = new ApiChange(recorded, current);

        assertThat(change.misplacedErrorCodes(Map.of()))
                .containsExactly("DISK_FULL does not list its methods");
        assertThat(change.misplacedErrorCodes(Map.of("DISK_FULL", List.of("Admin: void old()"))))
                .containsExactly("DISK_FULL needs a new method, not Admin: void old()");
        assertThat(change.misplacedErrorCodes(Map.of("DISK_FULL", List.of("Admin: void added()"))))
                .isEmpty();
    }

    private ApiChange change(String before, String after) throws Exception {
        return new ApiChange(linesOf(before), linesOf(after));
    }

    private Set<String> linesOf(String types) throws Exception {
        Path classes = Files.createTempDirectory(directory, "api");
        Path source =
                Files.writeString(
                        classes.resolve("Api.java"),
                        "package io.mlog; public interface Api { " + types + " }");
        String[] arguments = {"-proc:none", "-cp", "", "-d", classes.toString(), source.toString()};
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
        try (URLClassLoader loader = new URLClassLoader(new URL[] {classes.toUri().toURL()})) {
            return PublicApi.in(classes, loader);
        }
    }
}
