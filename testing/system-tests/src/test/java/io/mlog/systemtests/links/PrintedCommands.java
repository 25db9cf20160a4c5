package io.mlog.systemtests.links;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Runs the {@code $} commands of a manual page one by one in a terminal, answers their questions
 * with yes, and compares their output with the page. A line {@code ...} stands for any lines.
 */
final class PrintedCommands {
    private static final Pattern COMMAND =
            Pattern.compile("(?m)^ *\\$ (.*)\n((?:(?! *[$`]).*\n)*)");

    private final Deque<MatchResult> remaining = new ArrayDeque<>();
    private final Site target;
    private final Path yes;

    /** The source's address replaces {@code printedAddress}. */
    PrintedCommands(String page, String printedAddress, Site source, Site target, Path folder)
            throws IOException {
        Tools.requireOrSkip("script");
        String text = Files.readString(Checkout.root().resolve("docs").resolve(page));
        COMMAND.matcher(text.replace(printedAddress, source.address()))
                .results()
                .forEach(remaining::add);
        this.target = target;
        this.yes = Files.writeString(folder.resolve("yes"), "y\n");
    }

    /** Runs the page's next command, which must contain {@code word}. */
    void run(String word) throws Exception {
        MatchResult step = remaining.remove();
        String command = step.group(1);
        assertThat(command).contains(word);
        Launch terminal =
                Launch.of("script", "--echo", "never", "-qec", command, "/dev/null")
                        .env("SHELL", "/bin/sh")
                        .env("PATH", Checkout.root().resolve("bin") + ":" + System.getenv("PATH"))
                        .env("MLOG_ADDRS", target.address());
        boolean asks = step.group(2).contains("[y/N]");
        String output = Commands.run(Site.LIMIT, asks ? terminal.from(yes) : terminal).ok().out();
        assertThat(comparable(output.replace("[y/N] ", "[y/N] y\n")))
                .as(command)
                .matches(
                        "(?s)"
                                + Pattern.quote(comparable(step.group(2)))
                                        .replace("...\n", "\\E.*\\Q"));
    }

    void assertAllWereRun() {
        assertThat(remaining).extracting(step -> step.group(1)).isEmpty();
    }

    /** Without what differs from run to run, and without the progress lines of a slow machine. */
    private static String comparable(String output) {
        return output.replaceAll("(?m)^mlog: .*\n", "")
                .replaceAll("cluster [\\w-]{22}", "cluster ID")
                .replaceAll("Cluster: \\S+ at \\S+", "Cluster: NAME at ADDRESS")
                .replaceAll("[\\d.]+ [kKMGT]i?B", "SIZE")
                .replaceAll("(?m)^ +", "")
                .replaceAll(" +", " ");
    }
}
