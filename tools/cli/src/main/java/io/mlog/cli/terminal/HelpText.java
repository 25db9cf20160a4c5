package io.mlog.cli.terminal;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgGroupSpec;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Lays out the help of a command: required arguments first, then its own options and examples, and
 * the shared options last. Examples are never wrapped, so they can be pasted.
 */
public final class HelpText {
    /** The column in which descriptions start. */
    private static final int COLUMN = 30;

    private static final Set<String> GENERAL = Set.of("--help", "--version", "--verbose");

    private final CommandSpec command;
    private final int width;

    /** The help of a command, wrapped at {@code width} columns. */
    public HelpText(CommandSpec command, int width) {
        this.command = command;
        this.width = width;
    }

    /** The visible subcommands, each once regardless of its aliases. */
    public static List<CommandSpec> subcommands(CommandSpec command) {
        return command.subcommands().values().stream()
                .distinct()
                .map(CommandLine::getCommandSpec)
                .filter(each -> !each.usageMessage().hidden())
                .toList();
    }

    /** The part that is specific to the command. */
    public String own() {
        StringBuilder text = new StringBuilder(wrap("Usage: ", synopsis(), 9)).append('\n');
        for (String paragraph : command.usageMessage().description()) {
            text.append(wrap("", paragraph.formatted(), 0));
        }
        List<String> arguments = new ArrayList<>();
        command.positionalParameters().forEach(each -> arguments.add(row(label(each), each)));
        arguments.addAll(options(HelpText::isRequired));
        List<String> commands = new ArrayList<>();
        for (CommandSpec each : subcommands(command)) {
            String summary = Stream.of(each.usageMessage().description()).findFirst().orElse("");
            commands.add(row(String.join(", ", each.names()), summary.formatted(), 18));
        }
        text.append(section("Arguments", arguments))
                .append(section("Commands", commands))
                .append(section("Options", options(each -> !isRequired(each) && !isShared(each))))
                .append(command.usageMessage().footerHeading().formatted());
        for (String line : command.usageMessage().footer()) {
            text.append(line.formatted()).append('\n');
        }
        return text.toString();
    }

    /** The options that the command shares with others. */
    public String shared() {
        return section("General options", options(HelpText::isGeneral))
                + section("Connection options", options(HelpText::isConnection))
                + section("TLS and authentication options", options(HelpText::isLogin));
    }

    private String synopsis() {
        List<String> words = new ArrayList<>(List.of(command.qualifiedName()));
        if (!(command.userObject() instanceof Callable)) {
            words.add("COMMAND");
        } else if (!command.subcommands().isEmpty()) {
            words.add("[COMMAND]");
        }
        command.positionalParameters().forEach(each -> words.add(label(each)));
        command.options().stream()
                .filter(HelpText::isRequired)
                .forEach(each -> words.add(brief(each)));
        for (ArgGroupSpec group : command.argGroups()) {
            if (group.exclusive() && group.validate()) {
                String choice =
                        group.options().stream()
                                .map(HelpText::brief)
                                .collect(Collectors.joining(" | "));
                words.add(group.multiplicity().min() > 0 ? "(" + choice + ")" : "[" + choice + "]");
            }
        }
        words.add("[OPTIONS]");
        return String.join(" ", words);
    }

    private List<String> options(Predicate<OptionSpec> wanted) {
        return command.options().stream()
                .filter(option -> !option.hidden() && wanted.test(option))
                .sorted(Comparator.comparing(HelpText::mainName))
                .map(option -> row(String.join(", ", option.names()) + value(option), option))
                .toList();
    }

    private String row(String label, ArgSpec argument) {
        return row(label, String.join(" ", argument.description()), COLUMN);
    }

    private String row(String label, String description, int column) {
        String start = "  " + label;
        return start.length() + 2 > column
                ? start + "\n" + wrap(" ".repeat(column), description, column)
                : wrap(start + " ".repeat(column - start.length()), description, column);
    }

    private String wrap(String start, String words, int indent) {
        StringBuilder text = new StringBuilder(start);
        int lineStart = 0;
        String gap = "";
        for (String word : words.split("\\s+")) {
            if (!gap.isEmpty() && text.length() - lineStart + word.length() >= width) {
                lineStart = text.append('\n').length();
                gap = " ".repeat(indent);
            }
            text.append(gap).append(word);
            gap = " ";
        }
        return text.append('\n').toString();
    }

    private static String section(String heading, List<String> rows) {
        return rows.isEmpty() ? "" : "\n" + heading + ":\n" + String.join("", rows);
    }

    /** A required name is optional for picocli when an option can give it too: it has no syntax. */
    private static String label(PositionalParamSpec parameter) {
        String label = parameter.paramLabel() + (parameter.isMultiValue() ? "..." : "");
        return parameter.arity().min() > 0 || parameter.hideParamSyntax()
                ? label
                : "[" + label + "]";
    }

    private static String brief(OptionSpec option) {
        return mainName(option) + value(option);
    }

    private static String value(OptionSpec option) {
        return option.arity().max() > 0 ? " " + option.paramLabel() : "";
    }

    private static String mainName(OptionSpec option) {
        return Stream.of(option.names())
                .filter(name -> name.startsWith("--"))
                .findFirst()
                .orElse(option.longestName());
    }

    private static boolean isRequired(OptionSpec option) {
        return option.required() && option.group() == null;
    }

    private static boolean isShared(OptionSpec option) {
        return isGeneral(option) || isConnection(option) || isLogin(option);
    }

    /** With a value, {@code --version} is a command's own option. */
    private static boolean isGeneral(OptionSpec option) {
        return GENERAL.contains(option.longestName()) && option.arity().max() == 0;
    }

    /** Whether the option is one of the shared connection options. */
    public static boolean isConnection(OptionSpec option) {
        return option.userObject() instanceof Field field
                && BrokerOptions.class.isAssignableFrom(field.getDeclaringClass());
    }

    /** Whether the option is one of the shared TLS and authentication options. */
    public static boolean isLogin(OptionSpec option) {
        return option.userObject() instanceof Field field
                && field.getDeclaringClass() == LoginOptions.class;
    }
}
