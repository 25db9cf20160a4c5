package io.mlog.cli.records;

import io.mlog.cli.terminal.CommandTree;
import picocli.CommandLine.Command;

/** The group of commands that write records. */
@Command(
        name = "producer",
        description = "Long form of 'mlog produce'.",
        mixinStandardHelpOptions = true)
public final class ProducerCommand {
    private ProducerCommand() {}

    /** This command and those below it. */
    public static CommandTree tree() {
        return CommandTree.of(ProducerCommand.class, CommandTree.of(ProducerConnectCommand.class));
    }
}
