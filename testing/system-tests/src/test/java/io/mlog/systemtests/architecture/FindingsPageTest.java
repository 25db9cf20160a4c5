package io.mlog.systemtests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the manual with the causes that the sources pass as a literal after a level. */
final class FindingsPageTest {
    private static final Pattern CAUSE =
            Pattern.compile("\\b(?:PROBLEM|WARNING|NOTE|ADVICE|level),\\s*\"([A-Z_]+[A-Z])\"");

    @Test
    void theManualListsEveryCause() throws IOException {
        Set<String> causes = new TreeSet<>();
        for (String modules : List.of("api", "server")) {
            try (Stream<Path> files = Files.walk(Checkout.root().resolve(modules))) {
                for (Path file :
                        files.filter(each -> each.toString().matches(".*/src/main/.*\\.java"))
                                .toList()) {
                    CAUSE.matcher(Files.readString(file))
                            .results()
                            .forEach(each -> causes.add(each.group(1)));
                }
            }
        }
        String manual = Files.readString(Checkout.root().resolve("docs/guides/console.md"));

        assertThat(causes).contains("NO_CONTROLLER", "SETTINGS_DIFFER", "LEADER_SILENT");
        assertThat(causes)
                .filteredOn(cause -> !manual.contains("`" + cause + "`"))
                .as("causes without a row in docs/guides/console.md")
                .isEmpty();
    }
}
