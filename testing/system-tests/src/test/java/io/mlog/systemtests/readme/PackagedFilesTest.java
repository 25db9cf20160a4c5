package io.mlog.systemtests.readme;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Tools;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code scripts/package} on a copy of the checkout that has no jars and no Java runtime. */
@Tag("smoke")
class PackagedFilesTest {
    private static final String PACKAGE =
            """
            for name in bin docs infra scripts LICENSE NOTICE CHANGELOG.md; do cp -R "$1/$name" .; done
            mkdir -p tools/cli/src/main && cp -R "$1/tools/cli/src/main/resources" tools/cli/src/main
            mkdir -p dist/lib target/runtime
            echo 'echo 1.0.0 1700000000' >scripts/release-name
            scripts/package files
            scripts/package archives
            tar xzf target/mlog-1.0.0.tar.gz
            dpkg-deb --extract target/*.deb debian
            """;

    @Test
    void thePackagesHaveTheAlertRulesTheDashboardAndCompletion(@TempDir Path copy)
            throws Exception {
        Tools.requireOrSkip("dpkg-deb");
        Process shell =
                new ProcessBuilder(
                                "sh",
                                "-ec",
                                PACKAGE,
                                "sh",
                                Checkout.root().toAbsolutePath().toString())
                        .directory(copy.toFile())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
        assertThat(shell.waitFor()).as(output).isZero();

        for (String file :
                List.of(
                        "mlog-1.0.0/completion.sh",
                        "debian/usr/share/bash-completion/completions/mlog",
                        "debian/usr/share/zsh/vendor-completions/_mlog")) {
            assertThat(copy.resolve(file)).content().startsWith("#compdef mlog");
        }
        for (String file : List.of("infra/prometheus-alerts.yml", "infra/grafana-dashboard.json")) {
            assertThat(copy.resolve("mlog-1.0.0").resolve(file))
                    .hasSameBinaryContentAs(Checkout.root().resolve(file));
            assertThat(copy.resolve("debian/usr/lib/mlog").resolve(file))
                    .hasSameBinaryContentAs(Checkout.root().resolve(file));
        }
    }
}
