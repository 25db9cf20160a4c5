package io.mlog.systemtests.readme;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Jdks;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compiles and runs the programs of docs/guides/java-client.md as a reader would: each as a file of
 * its own, on Java 17, with only the jars of the client.
 */
final class ReadmeProgramsTest {
    private static final Duration LIMIT = Duration.ofSeconds(50);
    private static final Pattern JAVA_BLOCK = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

    private static final Pattern CLIENT_JAR =
            Pattern.compile(
                    "mlog-(client|model|protocol)|jackson-core|jspecify|slf4j-api|netty-(buffer|codec-base|common|handler|resolver|transport)");

    @TempDir Path dir;

    @Test
    @Timeout(180)
    void programsCompileAndDoWhatTheySayOnJava17() throws Exception {
        List<String> programs = programs("docs/guides/java-client.md", "## Example programs");
        assertThat(programs).hasSize(3);
        try (TestBroker broker = TestBroker.in(dir.resolve("data"))) {
            broker.start();
            assertThat(run(programs.get(0), broker))
                    .isEqualTo("stored in partition 0 at offset 0\n");
            assertThat(run(programs.get(1), broker)).contains("0: two apples\n");
            assertThat(run(programs.get(2), broker))
                    .contains("events: 3 partitions\n", "orders: 1 partitions\n")
                    .contains("partition 2 is led by node-1\n");
        }
    }

    /** The programs below that heading, up to the next one. */
    private static List<String> programs(String file, String heading) throws IOException {
        String page = Files.readString(Checkout.root().resolve(file));
        int begin = page.indexOf(heading + "\n");
        String section = page.substring(begin, page.indexOf("\n## ", begin));
        return JAVA_BLOCK.matcher(section).results().map(block -> block.group(1)).toList();
    }

    private static String clientJars() throws IOException {
        try (Stream<Path> jars = Files.list(Checkout.root().resolve("dist/lib"))) {
            return jars.filter(jar -> CLIENT_JAR.matcher(jar.getFileName().toString()).lookingAt())
                    .map(Path::toString)
                    .collect(Collectors.joining(File.pathSeparator));
        }
    }

    /** Runs a program in source form, which compiles it first, and returns what it printed. */
    private String run(String program, TestBroker broker) throws IOException, InterruptedException {
        assertThat(program).contains("127.0.0.1:9094");
        Path file =
                Files.writeString(
                        dir.resolve("Program.java"),
                        program.replace("127.0.0.1:9094", broker.address()));
        Ran ran =
                Commands.run(
                        LIMIT,
                        Launch.of(
                                Jdks.java("17").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                clientJars(),
                                file.toString()));
        assertThat(ran.exit()).as(ran.toString()).isZero();
        return ran.out();
    }
}
