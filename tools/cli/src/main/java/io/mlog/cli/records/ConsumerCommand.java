package io.mlog.cli.records;

import io.mlog.cli.terminal.CommandTree;
import picocli.CommandLine.Command;

/** The group of commands that read records. */
@Command(
        name = "consumer",
        description = "Long form of 'mlog consume'.",
        mixinStandardHelpOptions = true)
public final class ConsumerCommand {
    private ConsumerCommand() {}

    /** This command and those below it. */
    public static CommandTree tree() {
        return CommandTree.of(ConsumerCommand.class, CommandTree.of(ConsumerConnectCommand.class));
    }
}
