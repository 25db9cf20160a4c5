package io.mlog.systemtests.readme;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.services.MemoryKind;
import io.mlog.systemtests.harness.Checkout;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.NumberFormat;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The manual takes its limits from the code. {@code -Dmlog.docs.write=true} rewrites the figures.
 *
 * <p>A line with figures ends in an HTML comment that lists one source for each figure: an
 * expression of {@link CodeFigures}, or {@code measured}. The page chooses the unit. A figure in MB
 * or after "about" is rounded to two digits.
 */
@Tag("smoke")
final class LimitsPageTest {
    private static final Path LIMITS = Checkout.root().resolve("docs/reference/limits.md");
    private static final Pattern SOURCES = Pattern.compile("<!-- (.*) -->");

    /** The alternatives before the last one skip digits that are not figures. */
    private static final Pattern FIGURE =
            Pattern.compile(
                    "<!--.*-->|`.*?`|]\\(.*?\\)|(?i:status|version|decision) [\\d.]+"
                            + "|\\b(?<about>[Aa]bout )?(?<number>\\d+(?:[,.]\\d+)*)"
                            + "(?<unit> %| (?:[KMG]iB|MB|s|minutes|days)\\b)?");

    @Test
    void theLimitsPageHasTheFiguresOfTheCode() throws IOException {
        check(LIMITS, "(?s).+");
    }

    @Test
    void theRegistrysLimitsHaveTheFiguresOfTheCode() throws IOException {
        check(LIMITS.resolveSibling("schema-registry.md"), "## Limits\n\n(\\|.*\n)+");
    }

    @Test
    void everyKindOfMemoryHasARow() throws IOException {
        assertThat(Files.readString(LIMITS))
                .contains(
                        Stream.of(MemoryKind.values())
                                .map(kind -> "\n| `" + kind.label() + "` |")
                                .toList());
    }

    @Test
    void aStaleFigureIsRewrittenInItsUnit() {
        String sources = " <!-- 2048 * 1024, 1 / 8, 12345, measured -->";

        assertThat(refreshed("1 KiB, 1 %, about 1 or 7 s; status 413" + sources))
                .isEqualTo("2,048 KiB, 12.5 %, about 12,000 or 7 s; status 413" + sources);
    }

    @Test
    void aFigureNeedsExactlyOneSourceThatExists() {
        assertThatThrownBy(() -> refreshed("5 s")).hasMessageContaining("no source");
        assertThatThrownBy(() -> refreshed("5 s <!-- 1, 2 -->")).hasMessageContaining("no figure");
        assertThatThrownBy(() -> refreshed("5 s <!-- MemoryKind.GONE -->"))
                .hasMessageContaining("MemoryKind.GONE");
    }

    private static void check(Path file, String sectionPattern) throws IOException {
        String page = Files.readString(file);
        String section =
                Pattern.compile(sectionPattern)
                        .matcher(page)
                        .results()
                        .findFirst()
                        .orElseThrow()
                        .group();
        String wanted =
                section.lines().map(line -> refreshed(line) + "\n").collect(Collectors.joining());
        if (Boolean.getBoolean("mlog.docs.write")) {
            Files.writeString(file, page.replace(section, wanted));
        }
        assertThat(file)
                .as("run this test with -Dmlog.docs.write=true to rewrite the figures")
                .hasContent(page.replace(section, wanted));
    }

    private static String refreshed(String line) {
        Matcher comment = SOURCES.matcher(line);
        Deque<String> sources =
                new ArrayDeque<>(
                        comment.find() ? List.of(comment.group(1).split(", ")) : List.of());
        String result =
                FIGURE.matcher(line)
                        .replaceAll(figure -> {
                            if (figure.group("number") == null) {
                                return "$0";
                            }
                            assertThat(sources)
                                    .as("a figure has no source in: %s", line)
                                    .isNotEmpty();
                            String source = sources.remove();
                            return source.equals("measured")
                                    ? "$0"
                                    : "${about}"
                                            + number(figure, CodeFigures.evaluate(source))
                                            + "${unit}";
                        });
        assertThat(sources).as("a source has no figure in: %s", line).isEmpty();
        return result;
    }

    private static String number(MatchResult figure, double value) {
        String unit = Objects.requireNonNullElse(figure.group("unit"), "").strip();
        double unitSize =
                switch (unit) {
                    case "%" -> 0.01;
                    case "KiB" -> 1 << 10;
                    case "MiB" -> 1 << 20;
                    case "GiB" -> 1 << 30;
                    case "MB" -> 1e6;
                    case "s" -> 1000;
                    case "minutes" -> 60_000;
                    case "days" -> 86_400_000;
                    default -> 1;
                };
        boolean rounded = figure.group("about") != null || unit.equals("MB");
        return NumberFormat.getInstance(Locale.US)
                .format(
                        new BigDecimal(
                                value / unitSize,
                                rounded ? new MathContext(2) : MathContext.DECIMAL64));
    }
}
