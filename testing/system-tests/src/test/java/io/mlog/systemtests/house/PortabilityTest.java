package io.mlog.systemtests.house;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.BsdTools;
import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The checkout and its scripts do not depend on Linux. {@link MakeTest} runs whole targets. */
class PortabilityTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Pattern NOT_ON_MACOS =
            Pattern.compile(
                    "\\b(mapfile|readarray|coproc|globstar|EPOCH[A-Z]+|BASHPID|SRANDOM|wait -n)\\b"
                            + "|(declare|local) -[Anglu]|\\$\\{\\w+(\\^|,|@\\w|\\[-)|&>>|\\|&|;&|\\[ -v "
                            + "|/proc/|/sys/");

    @TempDir Path directory;

    @Test
    void theScriptsOfUsersNeedNeitherBash4NorProc() throws Exception {
        List<Path> scripts = new ArrayList<>();
        try (Stream<Path> launchers = Files.list(Checkout.root().resolve("bin"))) {
            launchers.forEach(scripts::add);
        }
        Stream.of(
                        "assemble",
                        "build-name",
                        "compile",
                        "demo",
                        "publish",
                        "start-local-cluster.sh",
                        "stop-local-cluster.sh")
                .forEach(name -> scripts.add(script(name)));

        for (Path script : scripts) {
            assertThat(Files.readAllLines(script))
                    .as("%s", script)
                    .noneMatch(NOT_ON_MACOS.asPredicate());
        }
    }

    @Test
    void aRebuildWithBsdToolsInvalidatesTheStartupCacheOnlyIfAJarChanged() throws Exception {
        String first = cacheNameAfterAssembling("classes");

        assertThat(cacheNameAfterAssembling("classes")).isEqualTo(first);
        assertThat(cacheNameAfterAssembling("other classes")).isNotEqualTo(first);
    }

    private String cacheNameAfterAssembling(String content) throws Exception {
        Path jar = Files.writeString(directory.resolve("mlog.jar"), content);
        withBsdTools(
                Launch.of(script("assemble").toString(), directory.toString(), jar.toString()));
        return withBsdTools(
                Launch.bin(
                        "aot-cache", "name", System.getProperty("java.home"), directory + "/lib"));
    }

    @Test
    void aBuildWithoutGitIsNamedWithBsdDate() throws Exception {
        Launch name = Launch.of(script("build-name").toString()).env("SOURCE_DATE_EPOCH", "86400");

        assertThat(withBsdTools(name)).isEqualTo("19700102-000000\n");
    }

    @Test
    void aServerInGitBashIsReferredToWsl() throws Exception {
        Ran ran = Commands.run(LIMIT, Launch.bin("server", "--help").env("OSTYPE", "msys"));

        assertThat(ran.exit()).isEqualTo(1);
        assertThat(ran.err()).contains("WSL 2");
    }

    @Test
    void gitForWindowsChecksOutScriptsWithLineFeeds() throws Exception {
        Files.copy(Checkout.root().resolve(".gitattributes"), directory.resolve(".gitattributes"));
        Path demo = Files.copy(script("demo"), directory.resolve("demo"));
        String checkOut =
                "cd \"$0\" && git init -q && git add . && rm demo && git -c core.autocrlf=true checkout demo";

        Commands.run(LIMIT, Launch.of("sh", "-c", checkOut, directory.toString())).ok();

        assertThat(demo).hasSameBinaryContentAs(script("demo"));
    }

    @Test
    void everySourceFileCanExistOnMacOsAndWindows() throws Exception {
        Path root = CheckoutCopy.fresh(directory).root();
        Pattern reserved =
                Pattern.compile("(^|/)(con|prn|aux|nul|com\\d|lpt\\d)(\\.|$)|[<>:\"\\\\|?*]|[. ]$");

        try (Stream<Path> files = Files.walk(root)) {
            assertThat(files.map(file -> root.relativize(file).toString().toLowerCase(Locale.ROOT)))
                    .doesNotHaveDuplicates()
                    .noneMatch(reserved.asPredicate());
        }
    }

    private String withBsdTools(Launch launch) throws Exception {
        Ran ran = Commands.run(LIMIT, launch.env("PATH", BsdTools.path(directory))).ok();
        assertThat(ran.err()).isEmpty();
        return ran.out();
    }

    private static Path script(String name) {
        return Checkout.root().resolve("scripts").resolve(name);
    }
}
