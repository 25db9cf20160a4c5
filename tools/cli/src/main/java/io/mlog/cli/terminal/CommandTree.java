package io.mlog.cli.terminal;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * A command, and those whose names may follow its own. Picocli gets from here only what a call
 * needs: it reads the annotations of all that it is given, which for every command of mlog takes
 * longer than to carry out most of them.
 *
 * <p>The aliases and short flags that all commands share are added here.
 */
public record CommandTree(Class<?> command, List<CommandTree> below) {
    private static final Map<String, String> ALIASES =
            Map.of(
                    "list", "ls",
                    "delete", "rm",
                    "remove", "rm",
                    "describe", "info",
                    "topic", "topics",
                    "group", "groups",
                    "schema", "schemas");

    private static final Map<String, String> SHORT_FLAGS =
            Map.of("--topic", "-t", "--group", "-g", "--partition", "-p", "--output", "-o");

    /** The command of an annotated class with the commands below it, in the order of its help. */
    public static CommandTree of(Class<?> command, CommandTree... below) {
        return new CommandTree(command, List.of(below));
    }

    /**
     * Adds to {@code line} the command that {@code words} begin with, without those beside it: its
     * help and its errors do not tell of them. Adds all when the first word names none.
     */
    public void addTo(CommandLine line, List<String> words) {
        Optional<CommandTree> called = words.isEmpty() ? Optional.empty() : named(words.getFirst());
        List<String> rest = called.isEmpty() ? List.of() : words.subList(1, words.size());
        for (CommandTree tree : called.map(List::of).orElse(below)) {
            CommandLine subcommand = new CommandLine(tree.command);
            CommandSpec spec = subcommand.getCommandSpec();
            String alias = ALIASES.get(spec.name());
            if (alias != null) {
                spec.aliases(alias);
            }
            spec.versionProvider(new Version.Provider());
            addShortFlags(spec);
            if (spec.positionalParameters().stream().noneMatch(ArgSpec::isMultiValue)) {
                spec.parser().allowOptionsAsOptionParameters(true);
                spec.preprocessor(new WrongUsage.MissingValues());
            }
            tree.addTo(subcommand, rest);
            line.addSubcommand(subcommand);
        }
    }

    /** Skips a letter that the command uses otherwise, and options that picocli cannot replace. */
    private static void addShortFlags(CommandSpec spec) {
        for (OptionSpec option : List.copyOf(spec.options())) {
            String flag = SHORT_FLAGS.get(option.longestName());
            if (flag != null && option.group() == null && !spec.optionsMap().containsKey(flag)) {
                List<String> names = new ArrayList<>(List.of(option.names()));
                names.addFirst(flag);
                spec.remove(option);
                spec.addOption(option.toBuilder().names(names.toArray(String[]::new)).build());
            }
        }
    }

    String name() {
        return command.getAnnotation(Command.class).name();
    }

    /** Whether the command does nothing without a subcommand. */
    public boolean needsSubcommand() {
        return !Callable.class.isAssignableFrom(command);
    }

    /**
     * Whether the command that the words begin with connects to a cluster. For a command that needs
     * a subcommand, whether any of those does.
     */
    boolean connects(List<String> words) {
        for (CommandTree tree : below) {
            if (!words.isEmpty() && tree.name().equals(words.getFirst())) {
                return tree.connects(words.subList(1, words.size()));
            }
        }
        return needsSubcommand()
                ? below.stream().anyMatch(tree -> tree.connects(List.of()))
                : BrokerOptions.of(new CommandLine(command).getCommandSpec()).isPresent();
    }

    /** The names of the subcommands that the help lists. */
    public List<String> visibleNames() {
        return below.stream()
                .filter(tree -> !tree.command.getAnnotation(Command.class).hidden())
                .map(CommandTree::name)
                .toList();
    }

    /** The subcommand with this name or alias. */
    public Optional<CommandTree> named(String word) {
        for (CommandTree tree : below) {
            if (word.equals(tree.name()) || word.equals(ALIASES.get(tree.name()))) {
                return Optional.of(tree);
            }
        }
        return Optional.empty();
    }
}
