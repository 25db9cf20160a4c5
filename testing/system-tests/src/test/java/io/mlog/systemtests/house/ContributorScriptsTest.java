package io.mlog.systemtests.house;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.Tools;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The scripts that select tests and lint new files, in a small repository with the real POMs. Maven
 * and make only print their arguments.
 */
class ContributorScriptsTest {
    static final List<String> TARGETS = List.of("test-changed");

    private static final String REPOSITORY =
            """
            cp -R "$ROOT/scripts" "$ROOT/.gitignore" .
            (cd "$ROOT" && tar cf - pom.xml api/*/pom.xml server/*/pom.xml tools/*/pom.xml testing/*/pom.xml) | tar xf -
            for test in api/client:Client server/storage:Log tools/cli:Page testing/system-tests:Kill testing/system-tests:Cache; do
              mkdir -p "${test%:*}/src/test/java/io/mlog" "${test%:*}/src/main"
              touch "${test%:*}/src/test/java/io/mlog/${test#*:}Test.java"
            done
            echo ManualPage >tools/cli/src/test/java/io/mlog/PageTest.java
            echo MLOG_AOT >testing/system-tests/src/test/java/io/mlog/CacheTest.java
            printf '#!/bin/sh\\nrm $1\\n' >old-script
            echo 'undefinedName();' >old.js
            mkdir -p target/bin
            for tool in mvn make; do printf '#!/bin/sh\\necho %s "$@"\\n' $tool >target/bin/$tool; done
            chmod +x target/bin/*
            git init -q -b main && git add . && git -c user.name=test -c user.email=test@example.com commit -q -m test
            """;

    @TempDir private Path directory;

    @BeforeEach
    void createRepository() throws Exception {
        Files.createDirectory(directory.resolve("my checkout"));
        shell(REPOSITORY).ok();
    }

    @Test
    void aModuleTestBuildsOnlyItsModule() throws Exception {
        assertThat(shell("scripts/test-one 'LogTest#reads'").ok().out())
                .contains("-Dtest=LogTest#reads", "-pl server/storage -am")
                .doesNotContain("make");
        assertThat(shell("scripts/test-one 'Log*,io.mlog.ClientTest'").ok().out())
                .contains("-pl api/client,server/storage -am");
    }

    @Test
    void aSystemTestBuildsTheStartupCachesOnlyIfItChecksThem() throws Exception {
        assertThat(shell("scripts/test-one KillTest").ok().out())
                .containsPattern("make .* dist/.built\\n");
        assertThat(shell("scripts/test-one CacheTest").ok().out())
                .containsPattern("make .* build\\n");
    }

    @Test
    void anUnknownClassOrCommitIsAnError() throws Exception {
        Ran unknownClass = shell("scripts/test-one LgoTest");
        assertThat(unknownClass.exit()).isEqualTo(2);
        assertThat(unknownClass.err()).contains("there is no test class 'LgoTest'");

        Ran unknownCommit = shell("scripts/test-changed mian");
        assertThat(unknownCommit.exit()).isEqualTo(2);
        assertThat(unknownCommit.err()).contains("there is no commit 'mian'");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    server/storage/src/main/Log.java | server/storage server/partitions server/broker tools/cli testing/system-tests | api/client server/core
                    server/storage/src/test/Fake.java | server/storage | server/partitions testing/system-tests
                    README.md | tools/cli | server/storage
                    pom.xml | api/model server/core testing/system-tests | examples/client
                    """)
    void aChangeSelectsTheModulesThatItCanAffect(String file, String tested, String others)
            throws Exception {
        String out = shell("echo >>" + file + "; scripts/test-changed").ok().out();

        assertThat(out.lines().findFirst().orElseThrow().split("[ ,]"))
                .contains(tested.split(" "))
                .doesNotContain(others.split(" "));
    }

    @Test
    void aChangedSystemTestRunsBesideTheSmokeTests() throws Exception {
        assertThat(shell("scripts/test-changed").ok().out()).startsWith("nothing has changed");

        String edit = "echo >>testing/system-tests/src/test/java/io/mlog/KillTest.java; ";

        assertThat(shell(edit + "scripts/test-changed").ok().out())
                .contains("-Psmoke", "-Dtest=KillTest ", "use make test-system");
    }

    @Test
    void onlyNewScriptsAreLinted() throws Exception {
        Tools.requireOrSkip("shellcheck");

        shell("echo >>old-script; git mv old-script moved-script; scripts/lint").ok();
        Ran ran = shell("printf '#!/bin/sh\\ncat $1\\n' >'new script'; scripts/lint");

        assertThat(ran.exit()).isOne();
        assertThat(ran.out()).contains("new script", "SC2086").doesNotContain("moved-script");
    }

    @Test
    void onlyNewJavaScriptIsLinted() throws Exception {
        Tools.requireOrSkip("npm");
        shell("\"$ROOT/scripts/lint\" --install; ln -s \"$ROOT\"/target/oxlint-* target/").ok();

        shell("echo >>old.js; echo 'document.title = location.hash;' >good.js; scripts/lint").ok();
        Ran ran = shell("echo 'misspelledName();' >new.js; scripts/lint");

        assertThat(ran.exit()).isOne();
        assertThat(ran.out()).contains("new.js", "misspelledName").doesNotContain("old.js");
    }

    @Test
    void filesThatCouldNotBeLintedAreReportedAndFailCi() throws Exception {
        String withoutLinter = "touch new.js; MLOG_REQUIRE_TOOLS=%d scripts/lint";
        assertThat(shell(withoutLinter.formatted(0)).ok().err()).contains("were not linted");
        assertThat(shell(withoutLinter.formatted(1)).exit()).isOne();

        Ran withoutHistory = shell("rm -rf .git; MLOG_REQUIRE_TOOLS=1 scripts/lint");
        assertThat(withoutHistory.exit()).isOne();
        assertThat(withoutHistory.err()).contains("lacks the Git history");
    }

    private Ran shell(String script) throws Exception {
        Path checkout = directory.resolve("my checkout");
        return Commands.run(
                Duration.ofMinutes(2),
                Launch.of("bash", "-ec", "cd \"$0\"\n" + script, checkout.toString())
                        .env("PATH", checkout + "/target/bin:" + System.getenv("PATH"))
                        .env("ROOT", Checkout.root().toString())
                        .env("LINT_SINCE", "main"));
    }
}
