package io.mlog.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@EnabledOnOs(value = OS.LINUX, disabledReason = "uses the options of util-linux's script")
final class TerminalJobTest {
    @ParameterizedTest
    @CsvSource({
        "set -m; JOB; :, TYPED",
        "set -m; JOB & wait, BACKGROUND",
        "JOB; :, OTHER",
        "exec JOB, OTHER"
    })
    void psTellsATypedCommandFromOthers(String line, Terminal.Job expected) throws Exception {
        assumeTrue(Files.exists(Path.of("/bin/ps")) && Files.exists(Path.of("/usr/bin/script")));
        String command = line.replace("JOB", "sh -c 'echo $$; exec sleep 60'");
        ProcessBuilder builder = new ProcessBuilder("script", "-qc", command, "/dev/null");
        builder.environment().put("SHELL", "/bin/sh");
        Process terminal = builder.start();
        try (BufferedReader out = terminal.inputReader()) {
            ProcessHandle job = ProcessHandle.of(Long.parseLong(out.readLine())).orElseThrow();

            assertThat(Terminal.jobFromPs(job)).isEqualTo(expected);
        } finally {
            terminal.descendants().forEach(ProcessHandle::destroyForcibly);
            terminal.destroyForcibly().waitFor();
        }
    }
}
