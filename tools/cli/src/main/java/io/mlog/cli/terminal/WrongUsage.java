package io.mlog.cli.terminal;

import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.Stack;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Reports wrong usage: one line for the mistake, then a suggestion or the way to the help. */
public final class WrongUsage implements IParameterExceptionHandler {
    /** For every command. */
    public WrongUsage() {}

    @Override
    public int handleParseException(ParameterException error, String[] args) {
        CommandLine line = error.getCommandLine();
        CommandSpec command = line.getCommandSpec();
        // A mistyped option explains a missing one, which picocli would report first.
        List<String> unknown =
                error instanceof UnmatchedArgumentException unmatched
                        ? unmatched.getUnmatched()
                        : line.getUnmatchedArguments();
        if (unknown.isEmpty()) {
            print(line, String.valueOf(error.getMessage()), List.of());
            return CommandLine.ExitCode.USAGE;
        }
        String word = unknown.getFirst();
        if (word.startsWith("-")) {
            unknownOption(line, word.split("=", 2)[0]);
        } else if (command.subcommands().isEmpty()) {
            print(line, "unexpected argument '" + word + "'", List.of());
        } else {
            print(line, "unknown command '" + word + "'", Suggestions.commands(command, word));
        }
        return CommandLine.ExitCode.USAGE;
    }

    private static void unknownOption(CommandLine line, String option) {
        CommandSpec command = line.getCommandSpec();
        List<String> meant = Suggestions.options(command, option);
        if (meant.isEmpty() && !(command.userObject() instanceof Callable)) {
            String commands =
                    HelpText.subcommands(command).stream()
                            .map(CommandSpec::name)
                            .collect(Collectors.joining(", "));
            print(line, "'" + option + "' needs a command, one of: " + commands, meant);
        } else {
            print(line, "unknown option '" + option + "'", meant);
        }
    }

    private static void print(CommandLine line, String mistake, List<String> meant) {
        PrintWriter err = line.getErr();
        String command = line.getCommandSpec().qualifiedName();
        err.println(command + ": " + Printable.line(mistake));
        if (!meant.isEmpty()) {
            err.println("Did you mean '" + String.join("' or '", meant) + "'?");
        }
        if (!mistake.contains("--help")) {
            err.println("see " + command + " --help");
        }
        err.flush();
    }

    /**
     * Rejects an option that is directly followed by another one instead of its value. Picocli's
     * own check is turned off, because it takes the key {@code -brown} for the short flag {@code
     * -b}.
     */
    static final class MissingValues implements IParameterPreprocessor {
        @Override
        public boolean preprocess(
                Stack<String> words,
                CommandSpec command,
                @Nullable ArgSpec argument,
                Map<String, Object> info) {
            // The next word is on top.
            for (int i = words.size() - 1; i > 0 && !words.get(i).equals("--"); i--) {
                String name = words.get(i);
                OptionSpec option = command.optionsMap().get(name);
                if (option != null && option.arity().min() > 0) {
                    String value = words.get(--i).split("=", 2)[0];
                    boolean mayBeValue =
                            name.startsWith("--") && value.length() == 2 && !value.equals("-h");
                    if (!mayBeValue && command.optionsMap().containsKey(value)) {
                        throw new ParameterException(
                                command.commandLine(),
                                "%s needs a value, but is followed by %s".formatted(name, value));
                    }
                }
            }
            return false;
        }
    }
}
