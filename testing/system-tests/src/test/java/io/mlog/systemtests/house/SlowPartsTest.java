package io.mlog.systemtests.house;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code make test-slow} runs only the classes that {@code testing/slow-parts} lists. */
@Tag("smoke")
class SlowPartsTest {
    @Test
    void everyClassWithASlowTestIsInExactlyOnePart() throws IOException {
        List<String> listed =
                Files.readAllLines(Checkout.root().resolve("testing/slow-parts")).stream()
                        .filter(line -> !line.startsWith("#"))
                        .flatMap(line -> Stream.of(line.split(" ")).skip(1))
                        .toList();

        assertThat(listed).isNotEmpty().containsExactlyInAnyOrderElementsOf(slowClasses());
    }

    private static List<String> slowClasses() throws IOException {
        List<String> classes = new ArrayList<>();
        for (Path module : Checkout.modules()) {
            Path tests = module.resolve("src/test/java");
            if (Files.isDirectory(tests)) {
                try (Stream<Path> files = Files.walk(tests)) {
                    for (Path file : files.filter(Files::isRegularFile).toList()) {
                        if (Files.readString(file).contains("@Tag(\"slow\")")) {
                            classes.add(file.getFileName().toString().replace(".java", ""));
                        }
                    }
                }
            }
        }
        return classes;
    }
}
