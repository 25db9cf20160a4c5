package io.mlog.cli;

import io.mlog.cli.terminal.HelpText;
import io.mlog.scale.ManualPage;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Generates docs/reference/cli.md from the help texts, and leaves out what they repeat. */
@Tag("long")
final class CliReferenceTest {
    private static final ManualPage PAGE = ManualPage.at("reference/cli.md");
    private static final int WIDTH = 100;

    /** The descriptions of the options that the page explains once, before the commands. */
    private static final String EXPLAINED_ONCE =
            "Alternative to the (TOPIC|GROUP) argument\\."
                    + "|Output format \\(default: plain\\)\\. json prints one object( per \\w+)?\\.";

    private static final String EXAMPLE_WITHOUT_OPTIONS = "  mlog( \\w[a-z-]*)+( --output json)?";

    /** Up to this many options are easier to read again than to look up. */
    private static final int MAX_REPEATED_OPTIONS = 5;

    private final CommandSpec root = Mlog.commandLine().getCommandSpec();
    private final List<CommandSpec> commands = below(root).toList();

    @Test
    void thePageLinksToEveryTopLevelCommand() {
        PAGE.assertSection(
                "index",
                HelpText.subcommands(root).stream()
                        .map(command -> link(command.name(), command))
                        .collect(Collectors.joining(", ", "Commands: ", ".")));
    }

    @Test
    void thePageHasTheSharedOptions() {
        CommandSpec connecting = Mlog.commandLine().parseArgs("consume").subcommand().commandSpec();
        PAGE.assertSection("shared options", block(new HelpText(connecting, WIDTH).shared()));
    }

    @Test
    void thePageNamesTheCommandsWithoutJsonOutput() {
        PAGE.assertSection(
                "without output",
                commands.stream()
                        .filter(command -> command.subcommands().isEmpty())
                        .filter(command -> command.findOption("--output") == null)
                        .map(command -> "`" + command.qualifiedName().replace("mlog ", "") + "`")
                        .collect(
                                Collectors.joining(
                                        ", ", "These commands have no `--output`: ", ".")));
    }

    @Test
    void thePageHasTheHelpOfEveryVisibleCommand() {
        for (CommandSpec command : commands) {
            List.copyOf(command.options()).stream()
                    .filter(option -> description(option).matches(EXPLAINED_ONCE))
                    .forEach(command::remove);
        }
        PAGE.assertSection(
                "commands",
                commands.stream()
                        .map(command -> heading(command) + "\n\n" + body(command))
                        .collect(Collectors.joining("\n\n")));
    }

    private String body(CommandSpec command) {
        String description = String.join(" ", command.usageMessage().description());
        if (command.name().equals("server")) {
            return description + " The options are the [broker settings](settings.md).";
        } else if (!(command.userObject() instanceof Callable)) {
            return description;
        }
        String help = without("Commands", new HelpText(command, WIDTH).own());
        long ownOptions = help.lines().filter(line -> line.startsWith("  -")).count();
        CommandSpec first =
                commands.stream()
                        .filter(other -> options(other).equals(options(command)))
                        .findFirst()
                        .orElseThrow();
        if (ownOptions > MAX_REPEATED_OPTIONS && !first.equals(command)) {
            return description + " See " + link(first.qualifiedName(), first) + ".";
        }
        // These examples would only repeat the usage line.
        boolean obvious =
                ownOptions == 0
                        && Stream.of(command.usageMessage().footer())
                                .allMatch(line -> line.matches(EXAMPLE_WITHOUT_OPTIONS));
        return block(obvious ? without("Examples?", help) : help);
    }

    private static Stream<CommandSpec> below(CommandSpec parent) {
        return HelpText.subcommands(parent).stream()
                .flatMap(command -> Stream.concat(Stream.of(command), below(command)));
    }

    private static Set<String> options(CommandSpec command) {
        return command.options().stream()
                .map(option -> option.longestName() + description(option))
                .collect(Collectors.toSet());
    }

    private static String description(OptionSpec option) {
        return String.join(" ", option.description());
    }

    private static String without(String section, String help) {
        return help.replaceFirst("\n" + section + ":\n(.+\n)+", "");
    }

    private String heading(CommandSpec command) {
        return (command.parent().equals(root) ? "## " : "### ") + command.qualifiedName();
    }

    private static String link(String text, CommandSpec command) {
        return "[`%s`](#%s)".formatted(text, command.qualifiedName().replace(' ', '-'));
    }

    private static String block(String text) {
        return "```text\n" + text.strip() + "\n```";
    }
}
