package io.mlog.systemtests.house;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the manual's commands for installation, upgrade and backup on temporary machines without
 * Java and Maven: see {@code src/test/shell/installations.sh}.
 */
@Tag("tools") // Needs temporary machines and further full Maven builds.
@Timeout(3_000)
class InstallationsTest {
    private static final Duration LIMIT = Duration.ofMinutes(40);

    /** Mount, process and network namespaces of its own, which end with what runs in them. */
    static final Launch ALONE =
            Launch.of(
                    "unshare",
                    "--mount",
                    "--pid",
                    "--net",
                    "--fork",
                    "--kill-child",
                    "--mount-proc");

    /** The times of two commits, in seconds. */
    private static final List<String> TIMES = List.of("1790000000", "1790000001");

    @TempDir static Path folder;
    private static CheckoutCopy copy;

    @BeforeAll
    static void packageTwoVersions() throws Exception {
        Commands.run(LIMIT, Launch.bin("mlog", "--version")).ok();
        copy = CheckoutCopy.built(folder.resolve("mlog"));
        make(TIMES.getLast(), folder.resolve(TIMES.getLast()));
        // The version of a release does not depend on the time, but an upgrade needs two versions.
        Files.writeString(
                copy.root().resolve("scripts/release-name"),
                "#!/bin/sh\necho 0.0.1 $SOURCE_DATE_EPOCH\n");
        make(TIMES.getFirst(), folder.resolve(TIMES.getFirst()));
    }

    /** Makes the distribution of a commit of that time, and puts it there. */
    private static void make(String time, Path to) throws Exception {
        Commands.run(LIMIT, copy.make("dist").env("SOURCE_DATE_EPOCH", time)).ok();
        Files.createDirectories(to);
        Files.move(copy.root().resolve("target/kafka-tools"), to.resolve("kafka-tools"));
        for (Path archive : archives(copy.root().resolve("target"))) {
            Files.move(archive, to.resolve(archive.getFileName()));
        }
    }

    private static List<Path> archives(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file ->
                            file.toString()
                                    .matches(".*(\\.tar\\.gz|\\.deb|\\.cdx\\.json|SHA256SUMS)"))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"server", "bootstrap", "cluster", "tarball", "portable", "container"})
    void thePageInstallsUpgradesAndRestoresWithoutALostRecord(String scene) throws Exception {
        play(scene);
    }

    @Test
    void theImageServesAfterTheStepsOfTestcontainers() throws Exception {
        Tools.requireOrSkip("kcat");
        play("testcontainers");
    }

    @Test
    void theImageWorksWithAReadOnlyRootAndANoexecTemporaryDirectory() throws Exception {
        play("hardened");
    }

    @Test
    void thePackageRestartsOnlyABrokerThatWasRunning() throws Exception {
        play("maintainer");
    }

    private static void play(String scene) throws Exception {
        for (String tool : List.of("apt", "ip", "curl", "setpriv", "/usr/bin/python3")) {
            Tools.requireOrSkip(tool);
        }
        Tools.requireOrSkip(
                Tools.isThere("unshare") && Commands.run(LIMIT, ALONE.with("true")).exit() == 0,
                "this user may make no namespaces");
        Launch installations =
                ALONE.with(
                        Checkout.root()
                                .resolve("testing/system-tests/src/test/shell/installations.sh")
                                .toString(),
                        scene,
                        Checkout.root().toString(),
                        folder.resolve(TIMES.getFirst()).toString(),
                        folder.resolve(TIMES.getLast()).toString());
        Ran ran = Commands.run(LIMIT, installations.env("TMPDIR", folder.toString()));
        assertThat(ran.exit()).as(ran.out() + ran.err()).isZero();
        assertThat(ran.out()).containsPattern("all \\d+ records are there");
    }

    /** Compiled again, in another folder and by somebody with another umask. */
    @Test
    void theSameSourcesGiveTheSameBytes() throws Exception {
        List<Path> first = build("one", "022");
        List<Path> second = build("two", "077");
        assertThat(first).hasSize(8);
        for (int i = 0; i < first.size(); i++) {
            assertThat(second.get(i).getFileName()).isEqualTo(first.get(i).getFileName());
            assertThat(Files.mismatch(first.get(i), second.get(i))).isEqualTo(-1);
        }
    }

    private static List<Path> build(String name, String umask) throws Exception {
        CheckoutCopy sources = CheckoutCopy.fresh(folder.resolve(name));
        String[] command = sources.make("dist").command().toArray(String[]::new);
        Launch shell = Launch.of("sh", "-c", "umask " + umask + " && exec \"$@\"", "sh");
        Commands.run(LIMIT, shell.with(command).env("SOURCE_DATE_EPOCH", TIMES.getFirst())).ok();
        return archives(sources.root().resolve("target"));
    }
}
