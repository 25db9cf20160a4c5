package io.mlog.cli.completion;

import io.mlog.cli.terminal.BrokerOptions;
import io.mlog.cli.terminal.CommandTree;
import io.mlog.cli.terminal.HelpText;
import io.mlog.cli.terminal.Words;
import io.mlog.config.Setting;
import io.mlog.config.Settings;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Finds the candidates for the word at a shell's cursor. The label of an argument, such as {@code
 * TOPIC} or {@code plain|json}, determines its candidates.
 */
public final class Completer {
    /** The first argument with which the completion script calls mlog. */
    public static final String WORD = "__complete";

    private static final int COMPLETE_FILES = 3;

    private final CommandTree commands;
    private final Function<List<String>, CommandLine> commandLines;

    /** {@code commandLines} builds the command that a list of words names. */
    public Completer(CommandTree commands, Function<List<String>, CommandLine> commandLines) {
        this.commands = commands;
        this.commandLines = commandLines;
    }

    /**
     * Prints one candidate per line, and returns the exit code. zsh gets whole words, and quotes
     * them itself. bash gets a plus sign and the quoted rest of each word.
     */
    public int print(String shell, String text, PrintWriter out) {
        TypedLine line = TypedLine.of(text, System.getenv());
        Optional<List<String>> found =
                candidates(line.words().stream().skip(1).toList(), line.current());
        for (String word : found.orElse(List.of())) {
            // Like hidden files, internal topics are offered only after their first character.
            if (!word.startsWith(line.current())
                    || (line.current().isEmpty() && word.startsWith("__"))) {
                continue;
            }
            if (shell.equals("zsh")) {
                out.println(word);
            } else {
                line.restOf(word).ifPresent(rest -> out.println("+" + rest));
            }
        }
        out.flush();
        return found.isPresent() ? 0 : COMPLETE_FILES;
    }

    /** Empty where a file name belongs. */
    private Optional<List<String>> candidates(List<String> typed, String current) {
        List<String> words = Words.arranged(commands, typed);
        CommandTree tree = commands;
        int depth = 0;
        while (depth < words.size() && tree.named(words.get(depth)).isPresent()) {
            tree = tree.named(words.get(depth++)).orElseThrow();
        }
        List<String> arguments = words.subList(depth, words.size());
        if (!tree.below().isEmpty()
                && !current.startsWith("-")
                && (arguments.isEmpty() || !Words.takesValue(arguments.getLast()))) {
            return Optional.of(
                    arguments.isEmpty() || arguments.getFirst().startsWith("-")
                            ? tree.visibleNames()
                            : List.of());
        }
        // A command that only groups others has no options, but connection options may precede it.
        CommandSpec command =
                tree.needsSubcommand()
                        ? CommandSpec.create()
                                .mixinStandardHelpOptions(true)
                                .addMixin(
                                        "connect",
                                        CommandSpec.forAnnotatedObject(new BrokerOptions()))
                        : command(words.subList(0, depth));
        return candidates(command, arguments, current);
    }

    private static Optional<List<String>> candidates(
            CommandSpec command, List<String> arguments, String current) {
        List<String> connection = new ArrayList<>();
        List<String> positionals = new ArrayList<>();
        for (int i = 0; i < arguments.size(); i++) {
            String word = arguments.get(i);
            OptionSpec option = option(command, word);
            if (option == null) {
                if (!word.startsWith("-")) {
                    positionals.add(word);
                }
                continue;
            }
            int start = i;
            if (option.arity().min() > 0
                    && command.optionsMap().containsKey(word)
                    && ++i == arguments.size()) {
                return values(label(option), connection);
            }
            if (HelpText.isConnection(option) || HelpText.isLogin(option)) {
                connection.addAll(arguments.subList(start, i + 1));
            }
        }
        if (current.startsWith("-")) {
            OptionSpec option = option(command, current);
            String flag = current.substring(0, current.indexOf('=') + 1);
            return option == null || flag.isEmpty()
                    ? Optional.of(
                            command.options().stream()
                                    .filter(each -> !each.hidden())
                                    .flatMap(each -> Stream.of(each.names()))
                                    .toList())
                    : values(label(option), connection)
                            .map(all -> all.stream().map(flag::concat).toList());
        }
        for (PositionalParamSpec parameter : command.positionalParameters()) {
            if (parameter.index().contains(positionals.size())) {
                // In "mlog why group NAME", the first argument says what the name is.
                boolean afterKind = command.name().equals("why") && positionals.size() == 1;
                return values(
                        afterKind
                                ? positionals
                                        .getFirst()
                                        .replace("partition", "topic")
                                        .toUpperCase(Locale.ROOT)
                                : parameter.paramLabel(),
                        connection);
            }
        }
        return Optional.of(List.of());
    }

    private CommandSpec command(List<String> path) {
        CommandSpec command = commandLines.apply(path).getCommandSpec();
        for (String name : path) {
            command = Objects.requireNonNull(command.subcommands().get(name)).getCommandSpec();
        }
        if (path.equals(List.of("server"))) {
            // The server reads its flags from the table of settings.
            command.addOption(OptionSpec.builder("--config").arity("1").paramLabel("FILE").build());
            for (Setting<?> setting : Settings.all()) {
                command.addOption(
                        OptionSpec.builder(setting.flag())
                                .arity(setting.isSwitch() ? "0" : "1")
                                .paramLabel(setting.kind().placeholder())
                                .build());
            }
        }
        return command;
    }

    /** The option of a word, which may have its value attached. */
    private static @Nullable OptionSpec option(CommandSpec command, String word) {
        return command.optionsMap().get(word.replaceFirst("^(-[^-]|--[^=]+).*", "$1"));
    }

    private static String label(OptionSpec option) {
        if (option.completionCandidates() != null && !option.paramLabel().contains("|")) {
            return String.join("|", option.completionCandidates()).toLowerCase(Locale.ROOT);
        }
        return switch (option.longestName()) {
            case "--topic" -> "TOPIC";
            case "--group" -> "GROUP";
            default -> option.paramLabel();
        };
    }

    private static Optional<List<String>> values(String label, List<String> connection) {
        if (label.matches(".*(FILE|DIR|PATH).*")) {
            return Optional.empty();
        }
        return Optional.of(
                switch (label) {
                    case "TOPIC" -> LiveNames.topics(connection);
                    case "GROUP" -> LiveNames.groups(connection);
                    case "CONTEXT" -> LiveNames.contexts();
                    default ->
                            Stream.of(label.split("\\|"))
                                    .filter(word -> word.matches("[a-z0-9_-]+"))
                                    .toList();
                });
    }
}
