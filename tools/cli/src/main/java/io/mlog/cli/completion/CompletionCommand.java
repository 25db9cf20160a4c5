package io.mlog.cli.completion;

import io.mlog.services.text.ShellWord;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints the completion script, which calls {@link Completer} for each completion. */
@Command(
        name = "completion",
        description = {
            "Print a completion script for bash or zsh.",
            "It completes commands, options, and the names of topics, groups and contexts."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  source <(mlog completion)",
            "  mlog completion > ~/.local/share/bash-completion/completions/mlog"
        })
public final class CompletionCommand implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();

    @Parameters(
            arity = "0..1",
            paramLabel = "bash|zsh",
            description = "Both shells use the same script.")
    private String shell = "bash";

    @Override
    public Integer call() throws IOException {
        if (!shell.matches("bash|zsh")) {
            throw new ParameterException(
                    spec.commandLine(),
                    "there is no completion for '%s': use bash or zsh".formatted(shell));
        }
        PrintWriter out = spec.commandLine().getOut();
        try (InputStream script =
                Objects.requireNonNull(CompletionCommand.class.getResourceAsStream("mlog.sh"))) {
            out.print(
                    new String(script.readAllBytes(), StandardCharsets.UTF_8)
                            .replace("_launcher=mlog", "_launcher=" + ShellWord.of(launcher())));
        }
        out.flush();
        return 0;
    }

    /** This installation's launcher, which need not be on the PATH. */
    private static String launcher() {
        Path jar =
                Path.of(
                        URI.create(
                                CompletionCommand.class
                                        .getProtectionDomain()
                                        .getCodeSource()
                                        .getLocation()
                                        .toString()));
        Path launcher = jar.resolveSibling("../../bin/mlog").normalize();
        return Files.isExecutable(launcher) ? launcher.toString() : "mlog";
    }
}
