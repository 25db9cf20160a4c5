package io.mlog.cli.group;

import io.mlog.cli.terminal.Names;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The group of a command, as an argument or with {@code --group}. */
public final class GroupOption {
    @Parameters(
            arity = "0..1",
            paramLabel = "GROUP",
            hideParamSyntax = true,
            description = "Name of the group.")
    private Optional<String> argument = Optional.empty();

    @Option(
            names = "--group",
            paramLabel = "NAME",
            description = "Alternative to the GROUP argument.")
    private Optional<String> option = Optional.empty();

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    /** The name of the group. */
    public String name() {
        return Names.required(command, "group", argument, option);
    }
}
