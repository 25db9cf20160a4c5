package io.mlog.cli.topic;

import io.mlog.cli.terminal.Names;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The topic of a command, as an argument or with {@code --topic}. */
public final class TopicOption {
    @Parameters(
            arity = "0..1",
            paramLabel = "TOPIC",
            hideParamSyntax = true,
            description = "Name of the topic.")
    private Optional<String> argument = Optional.empty();

    @Option(
            names = "--topic",
            paramLabel = "NAME",
            description = "Alternative to the TOPIC argument.")
    private Optional<String> option = Optional.empty();

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    /** The name of the topic. */
    public String name() {
        return Names.required(command, "topic", argument, option);
    }
}
