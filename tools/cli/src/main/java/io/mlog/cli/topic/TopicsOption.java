package io.mlog.cli.topic;

import io.mlog.cli.terminal.Failure;
import io.mlog.cli.terminal.Names;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The topics of a command that accepts several, as arguments or with {@code --topic}. */
public final class TopicsOption {
    @Parameters(
            arity = "0..*",
            split = ",",
            paramLabel = "TOPIC",
            hideParamSyntax = true,
            description = "Names of the topics.")
    private List<String> arguments = new ArrayList<>();

    @Option(
            names = "--topic",
            split = ",",
            paramLabel = "NAME",
            hideParamSyntax = true,
            description = "Alternative to the TOPIC arguments. Can be repeated.")
    private List<String> options = new ArrayList<>();

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    /** Whether no topic is given. */
    public boolean isEmpty() {
        return arguments.isEmpty() && options.isEmpty();
    }

    /** At least one name, without repetitions. */
    public List<String> names() {
        Names.required(
                command, "topic", arguments.stream().findFirst(), options.stream().findFirst());
        return (arguments.isEmpty() ? options : arguments).stream().distinct().toList();
    }

    /**
     * Runs an action for each topic. An error that concerns only one topic does not stop the
     * others.
     *
     * @return the exit code
     */
    int forEach(Consumer<String> action) {
        return each(name -> {
            action.accept(name);
            return 0;
        });
    }

    /** An action that has an exit code. */
    interface Action<E extends Exception> {
        int run(String topic) throws E;
    }

    /** Like {@link #forEach}, and returns the highest exit code. */
    <E extends Exception> int each(Action<E> action) throws E {
        List<String> names = names();
        int exit = 0;
        for (String name : names) {
            try {
                exit = Math.max(exit, action.run(name));
            } catch (MlogException e) {
                if (names.size() == 1 || !concernsOneTopic(e.code())) {
                    throw e;
                }
                PrintWriter err = command.commandLine().getErr();
                err.println(command.qualifiedName() + ": " + Failure.describe(e));
                err.flush();
                exit = 1;
            }
        }
        return exit;
    }

    private static boolean concernsOneTopic(ErrorCode code) {
        return code == ErrorCode.TOPIC_ALREADY_EXISTS
                || code == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
                || code == ErrorCode.TOPIC_AUTHORIZATION_FAILED
                || code == ErrorCode.INVALID_TOPIC;
    }
}
