package io.mlog.systemtests.house;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A test run in the background, and its last lines, which may be all that CI keeps. */
class TestSummaryTest {
    private static final String MAVEN_OUTPUT =
            """
            [ERROR] Tests run: 2, Failures: 1, Errors: 1, Skipped: 0, Time elapsed: 3 s <<< FAILURE! -- in io.mlog.LogTest
            [ERROR] io.mlog.LogTest.reads(String, Path)[4] -- Time elapsed: 1 s <<< FAILURE!
            java.lang.AssertionError:

            expected: 1
             but was: 2
            \tat io.mlog.fixtures.Await.poll(Await.java:82)
            \tat io.mlog.LogTest.reads(LogTest.java:10)

            a log line
            \tat io.mlog.Unrelated.run(Unrelated.java:1)
            \033[0m[ERROR] io.mlog.LogTest.writes -- Time elapsed: 2 s <<< ERROR!
            java.io.IOException: 100% full
            \tat java.base/java.nio.file.Files.write(Files.java:1)
            \tat io.mlog.Log.append(Log.java:5)

            [INFO] BUILD SUCCESS
            """;

    private static final String SCRIPT =
            """
            cd "$1"
            mkdir scripts
            cp "$2"/scripts/{run-tests,failed-tests.awk,test-costs.awk} scripts/
            printf '#!/bin/sh\\n%s' "$3" >mvn
            chmod +x mvn
            PATH=$PWD:$PATH scripts/run-tests test -Dtest=LogTest &
            wait $!
            """;

    @Test
    void failedTestsAreListedAfterMavensOutput(@TempDir Path folder) throws Exception {
        Files.writeString(folder.resolve("output"), MAVEN_OUTPUT);

        Ran ran = run(folder, "cat output");

        assertThat(ran.exit()).isOne();
        assertThat(ran.out())
                .contains(
                        """
                        [INFO] BUILD SUCCESS
                        FAILED io.mlog.LogTest.reads(String, Path)[4]
                          java.lang.AssertionError: expected: 1 but was: 2
                          at (LogTest.java:10)
                        FAILED io.mlog.LogTest.writes
                          java.io.IOException: 100% full
                          at (Log.java:5)
                        """);
    }

    @Test
    void theSlowestClassesAreListedWithTheirCosts(@TempDir Path folder) throws Exception {
        String rows =
                "io.mlog.FastTest\t0\t9.0\t1.0\t0.0\t2\t0\nio.mlog.SlowTest\t0\t60.0\t4.0\t30.0\t1\t3\n";
        Files.writeString(folder.resolve("rows"), rows);

        Ran ran = run(folder, "mkdir -p a/b/target; cp rows a/b/target/test-costs.tsv");

        assertThat(ran.ok().out().replaceAll(" +", " "))
                .contains("SlowTest 60 4 30 1 3\nFastTest 9 1 0 2 0\n", ".tsv 5 30 3 3\n");
    }

    @Test
    void testsInABackgroundJobCanInterruptTheirProcesses(@TempDir Path folder) throws Exception {
        Ran ran = run(folder, "trap 'echo interrupted' INT; kill -INT $$");

        assertThat(ran.ok().out()).contains("interrupted");
    }

    /** Runs the script with a shell command in place of Maven. */
    private static Ran run(Path folder, String maven) throws Exception {
        String root = Checkout.root().toString();
        return Commands.run(
                Duration.ofSeconds(50),
                Launch.of("bash", "-ec", SCRIPT, "bash", folder.toString(), root, maven));
    }
}
