package io.mlog.systemtests.house;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The tags decide what CI omits, and what {@code make test-slow} repeats at full size. */
@Tag("smoke")
class TestTagsTest {
    private static final Pattern TAG = Pattern.compile("@Tag\\(\"(.*?)\"\\)");

    @Test
    void everyTagIsOneThatTheBuildSelects() throws IOException {
        assertThat(classesByTag()).containsOnlyKeys("smoke", "long", "scaled", "tools");
    }

    @Test
    void theManualNamesEveryTestThatCiOmits() throws IOException {
        String manual = Files.readString(Checkout.root().resolve("docs/internals/testing.md"));
        String section = manual.split("\n## Tests outside CI\n")[1].split("\n## ")[0];

        assertThat(
                        Pattern.compile("`(\\w+Test)`")
                                .matcher(section)
                                .results()
                                .map(name -> name.group(1)))
                .hasSameElementsAs(classesByTag().get("tools"));
    }

    private static Map<String, List<String>> classesByTag() throws IOException {
        Map<String, List<String>> classes = new HashMap<>();
        for (Path module : Checkout.modules()) {
            Path tests = module.resolve("src/test/java");
            if (Files.isDirectory(tests)) {
                try (Stream<Path> files = Files.walk(tests)) {
                    for (Path file : files.filter(Files::isRegularFile).toList()) {
                        String name = file.getFileName().toString().replace(".java", "");
                        TAG.matcher(Files.readString(file))
                                .results()
                                .forEach(tag ->
                                        classes.computeIfAbsent(
                                                        tag.group(1), _ -> new ArrayList<>())
                                                .add(name));
                    }
                }
            }
        }
        return classes;
    }
}
