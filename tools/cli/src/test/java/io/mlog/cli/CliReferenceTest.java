package io.mlog.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.cli.terminal.HelpText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** The reference of the commands is their help. {@code -Dmlog.docs.write=true} rewrites it. */
final class CliReferenceTest {
    private static final String MARK =
            "<!-- The rest of this page is generated from the help texts by CliReferenceTest. -->\n";
    private static final int WIDTH = 100;

    @Test
    void thePageHasTheHelpOfEveryVisibleCommand() throws IOException {
        Path file = Path.of(System.getProperty("mlog.root", ".."), "docs/reference/cli.md");
        String page = Files.readString(file);
        assertThat(page).contains(MARK);
        String wanted = page.substring(0, page.indexOf(MARK)) + MARK + generated();
        if (Boolean.getBoolean("mlog.docs.write")) {
            Files.writeString(file, wanted);
        }
        assertThat(Files.readString(file))
                .as("%s; run this test with -Dmlog.docs.write=true to rewrite it", file)
                .isEqualTo(wanted);
    }

    private static String generated() {
        CommandLine root = Mlog.commandLine();
        List<CommandSpec> commands = HelpText.subcommands(root.getCommandSpec());
        CommandSpec connecting =
                commands.stream()
                        .filter(each -> each.name().equals("consume"))
                        .findAny()
                        .orElseThrow();
        StringBuilder page =
                new StringBuilder("\n## Common options\n\n")
                        .append("All commands except `mlog server` accept the general options. ")
                        .append("Commands that connect to a broker also accept the others.\n")
                        .append(block(new HelpText(connecting, WIDTH).shared()))
                        .append("\n## Commands\n\n| Command | Description |\n|---|---|\n");
        page.append(commands.stream().map(CliReferenceTest::row).collect(Collectors.joining()));
        commands.forEach(command -> append(page, command, "##"));
        return page.toString();
    }

    private static String row(CommandSpec command) {
        return "| [`mlog %1$s`](#mlog-%1$s) | %2$s |\n"
                .formatted(command.name(), command.usageMessage().description()[0]);
    }

    private static void append(StringBuilder page, CommandSpec command, String level) {
        page.append("\n" + level + " " + command.qualifiedName() + "\n");
        if (command.name().equals("server")) {
            page.append("\nRuns a broker. Its options are the [broker settings](settings.md).\n");
            return;
        }
        page.append(block(new HelpText(command, WIDTH).own()));
        HelpText.subcommands(command).forEach(below -> append(page, below, level + "#"));
    }

    private static String block(String text) {
        return "\n```text\n" + text.strip() + "\n```\n";
    }
}
