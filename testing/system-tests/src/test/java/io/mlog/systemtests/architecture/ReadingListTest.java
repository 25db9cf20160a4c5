package io.mlog.systemtests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the class lists of docs/internals/code-tour.md against the code. */
class ReadingListTest {
    private static final Pattern WAY =
            Pattern.compile("\\*\\*[^*]+: (\\d+) classes\\.\\*\\*\n\n((?:\\|.*\n)+)");
    private static final Pattern NAME = Pattern.compile("`(\\w+)`");

    @Test
    void everyClassOnTheWayIsThereAndTheirNumberIsRight() throws IOException {
        Set<String> classes = new HashSet<>();
        for (Path module : Checkout.modules()) {
            Path compiled = module.resolve("target/classes/io/mlog");
            if (Files.isDirectory(compiled)) {
                try (Stream<Path> files = Files.walk(compiled)) {
                    files.forEach(file ->
                            classes.add(
                                    file.getFileName()
                                            .toString()
                                            .replaceAll(".*\\$|\\.class", "")));
                }
            }
        }
        String page = Files.readString(Checkout.root().resolve("docs/internals/code-tour.md"));
        List<MatchResult> ways = WAY.matcher(page).results().toList();
        assertThat(ways).hasSize(2);
        for (MatchResult way : ways) {
            List<String> named =
                    NAME.matcher(way.group(2)).results().map(name -> name.group(1)).toList();
            assertThat(classes).containsAll(named);
            assertThat(named).doesNotHaveDuplicates().hasSize(Integer.parseInt(way.group(1)));
        }
    }
}
