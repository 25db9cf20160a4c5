package io.mlog.cli.terminal;

import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** The name of a topic or a group, which can be given as an argument or with an option. */
public final class Names {
    private Names() {}

    /**
     * The name, if there is one.
     *
     * @param kind {@code topic} or {@code group}, which is also the name of the option
     */
    public static Optional<String> optional(
            CommandSpec command, String kind, Optional<String> argument, Optional<String> option) {
        if (argument.isPresent() && option.isPresent()) {
            throw new ParameterException(
                    command.commandLine(),
                    "the %s is given twice, as '%s' and with --%s '%s': remove one"
                            .formatted(kind, argument.get(), kind, option.get()));
        }
        return argument.isPresent() ? argument : option;
    }

    /** The name; it is wrong usage to give none. */
    public static String required(
            CommandSpec command, String kind, Optional<String> argument, Optional<String> option) {
        return optional(command, kind, argument, option)
                .orElseThrow(() ->
                        new ParameterException(
                                command.commandLine(),
                                "the %s name is missing: give it as an argument or with --%s"
                                        .formatted(kind, kind)));
    }
}
