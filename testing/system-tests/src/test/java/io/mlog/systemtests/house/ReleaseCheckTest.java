package io.mlog.systemtests.house;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The release check, in a repository whose test suites only record that they were called. */
class ReleaseCheckTest {
    static final List<String> TARGETS = List.of("release-check");

    /** A file named after a suite's arguments replaces its next run. */
    private static final String REPOSITORY =
            """
            mkdir -p .ci scripts
            cp "$ROOT"/scripts/{release-check,release-table.awk,test-slow} scripts/
            echo target >.gitignore
            echo '#!/bin/sh' >.ci/install
            cat >.ci/run <<'END'
            #!/bin/sh
            echo "${1:-ci}$SCALE" >>"$STATE/calls"
            if mv "$STATE/${1:-ci}" "$STATE/once" 2>/dev/null; then . "$STATE/once"; exit; fi
            printf '\\033[0m'
            echo '2 tests in 1 class: 0 failed, 0 skipped'
            END
            chmod +x .ci/*
            grep -A1 '^release-check:' "$ROOT/Makefile" >Makefile
            echo 'test-system: ; @.ci/run system$(SELECT)$(OPTS)' >>Makefile
            echo 'test-slow simulate chaos: ; @.ci/run $(PART)$(SEEDS)$(DURATION)' >>Makefile
            for test in api:power/One server:power/Two tools:systemtests/Kill testing:systemtests/Upgrade; do
              file=${test%:*}/module/src/test/java/${test#*:}Test.java
              mkdir -p "${file%/*}"
              printf '@Tag(%s)' '"scaled"' >"$file"
            done
            git init -q
            """;

    @TempDir private Path folder;

    @BeforeEach
    void createRepository() throws Exception {
        Files.createDirectory(folder.resolve("my checkout"));
        shell(REPOSITORY).ok();
        commit();
    }

    @Test
    void anInterruptedRunResumesWithTheInterruptedStep() throws Exception {
        Files.writeString(folder.resolve("KillTest"), "kill -TERM $CHECK; exit 1");
        assertThat(shell("CHECK=$$ exec scripts/release-check").exit()).isEqualTo(130);
        Ran interim = shell("scripts/release-check --table");
        assertThat(interim.exit()).isOne();
        assertThat(table(interim))
                .contains("| slow-power | passed | 2 |", "| slow-systemtests | not run |");

        Ran resumed = shell("make release-check SCALE=0").ok();

        assertThat(String.join(" ", calls()))
                .isEqualTo(
                        "ci system system-Dmlog.processes=true power KillTest KillTest UpgradeTest "
                                + "10000 ".repeat(10)
                                + "1h");
        assertThat(table(resumed))
                .contains("| upgrades | passed |", "| 100000-seeds | passed | 20 |")
                .doesNotContain("not run", "older");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "echo '2 tests in 1 class: 0 failed, 0 skipped'; exit 1",
                "echo '2 tests in 1 class: 0 failed, 1 skipped'",
                "echo '0 tests in 0 classes: 0 failed, 0 skipped'"
            })
    void aFailedSkippedOrEmptyStepFailsAndTheNextStepRuns(String suite) throws Exception {
        Files.writeString(folder.resolve("KillTest"), suite);

        Ran ran = shell("scripts/release-check slow-systemtests ci");

        assertThat(ran.exit()).isOne();
        assertThat(table(ran))
                .contains("| slow-systemtests | FAILED KillTest |", "| ci | passed |");
    }

    @Test
    void aStepThatPassesOnlyWhenRepeatedNeedsANewCommit() throws Exception {
        Files.writeString(folder.resolve("ci"), "exit 1");
        shell("scripts/release-check ci");

        Ran repeated = shell("scripts/release-check ci");

        assertThat(repeated.exit()).isOne();
        assertThat(table(repeated)).contains("| ci | FLAKY |");
        commit();
        assertThat(table(shell("scripts/release-check ci").ok())).contains("| ci | passed |");
    }

    @Test
    void aNewCommitIsClonedAndResultsOfOtherCommitsAreMarked() throws Exception {
        String older = commit();
        shell("scripts/release-check slow-power 100000-seeds/1").ok();
        shell("sed -i 's/2 tests/3 tests/' .ci/run").ok();
        String newer = commit();

        assertThat(table(shell("make release-check ROWS=upgrades").ok()))
                .containsPattern("slow-power . passed . 2 .* " + older + " \\(older\\)")
                .containsPattern("upgrades . passed . 3 .* " + newer + " \\|")
                .contains("| 100000-seeds | 1 of 10 run |");
    }

    @Test
    void anUnknownRowAnotherRunAndUncommittedChangesAreRejected() throws Exception {
        assertThat(shell("scripts/release-check ci powr").err())
                .contains("no row 'powr'", "slow-power");
        assertThat(shell("flock target/release-check/lock scripts/release-check").err())
                .contains("another run");
        assertThat(shell("touch new; scripts/release-check").err()).contains("uncommitted changes");
        assertThat(folder.resolve("calls")).doesNotExist();
    }

    private String commit() throws Exception {
        shell(
                        "git add . && git -c user.name=test -c user.email=test@example.com commit -q --allow-empty -m test")
                .ok();
        return shell("git rev-parse --short=10 HEAD").ok().out().strip();
    }

    private List<String> calls() throws Exception {
        return Files.readAllLines(folder.resolve("calls"));
    }

    private static String table(Ran ran) {
        return ran.out().replaceAll(" +", " ");
    }

    private Ran shell(String script) throws Exception {
        return Commands.run(
                Duration.ofSeconds(50),
                Launch.of(
                                "env",
                                "-i",
                                "PATH=" + System.getenv("PATH"),
                                "ROOT=" + Checkout.root(),
                                "STATE=" + folder)
                        .with("bash", "-ec", "cd \"$STATE/my checkout\"\n" + script));
    }
}
