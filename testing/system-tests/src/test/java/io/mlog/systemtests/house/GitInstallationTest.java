package io.mlog.systemtests.house;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The first steps of the README, in a shallow clone of the checked-out commit. */
@Tag("tools") // Needs a further Maven build.
class GitInstallationTest {
    private static final Duration LIMIT = Duration.ofMinutes(10);

    @TempDir private Path folder;

    @Test
    @Timeout(1800)
    void aCloneBuildsServesAndKeepsItsRecords() throws Exception {
        CheckoutCopy clone = CheckoutCopy.cloned(folder.resolve("my projects/mlog"));
        Path link =
                Files.createSymbolicLink(folder.resolve("mlog"), clone.root().resolve("bin/mlog"));
        Launch mlog = Launch.of("env", "-u", "JAVA_HOME", "-C", folder.toString(), link.toString());
        Path line = Files.writeString(folder.resolve("line"), "hello, mlog\n");

        try (BrokerProcess broker = BrokerProcess.in(folder.resolve("data"))) {
            String flags =
                    broker.ownFlags().entrySet().stream()
                            .map(flag -> flag.getKey() + " " + flag.getValue())
                            .collect(Collectors.joining(" "));
            broker.start(clone.make("run", "ARGS=" + flags), LIMIT);
            run(mlog.with("produce", "greetings", "-b", broker.address()).from(line));
            Await.until(
                    LIMIT,
                    "make run has created the startup caches",
                    () -> countCaches(clone) == 2);
            // The broker is a child of make.
            ProcessHandle.of(broker.process().pid())
                    .orElseThrow()
                    .descendants()
                    .forEach(ProcessHandle::destroyForcibly);
            broker.process().awaitExit(LIMIT);
            broker.program(clone.root().resolve("bin/server")).start();

            assertThat(
                            run(
                                    mlog.with(
                                            "consume",
                                            "greetings",
                                            "--from-beginning",
                                            "--until-end",
                                            "-b",
                                            broker.address())))
                    .isEqualTo("hello, mlog");
        }
        assertThat(run(mlog.with("--version")))
                .contains(run(git(Checkout.root()).with("rev-parse", "--short=10", "HEAD")));
        assertThat(run(git(clone.root()).with("status", "--porcelain"))).isEmpty();
    }

    private static long countCaches(CheckoutCopy clone) throws Exception {
        try (var files = Files.list(clone.root().resolve("dist"))) {
            return files.filter(file -> file.toString().endsWith(".aot")).count();
        }
    }

    private static Launch git(Path repository) {
        return Launch.of("git", "-C", repository.toString());
    }

    private static String run(Launch launch) throws Exception {
        return Commands.runProcess(LIMIT, launch).ok().out().strip();
    }
}
