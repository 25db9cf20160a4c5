package io.mlog.systemtests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.mlog.systemtests.harness.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks the class lists of docs/internals/code-tour.md against the code. */
class ReadingListTest {
    private static final Pattern WAY =
            Pattern.compile("\\*\\*[^*]+: (\\d+) classes\\.\\*\\*\n\n((?:\\|.*\n)+)");
    private static final Pattern NAME = Pattern.compile("`(\\w+)`");

    @Test
    void everyClassOnTheWayIsThereAndTheirNumberIsRight() throws IOException {
        Set<String> classes =
                new ClassFileImporter()
                                .withImportOption(new ImportOption.DoNotIncludeTests())
                                .importPackages("io.mlog")
                                .stream()
                                .map(JavaClass::getSimpleName)
                                .collect(Collectors.toSet());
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
