package io.mlog.cli.remote;

import io.mlog.cli.terminal.CommandTree;
import picocli.CommandLine.Command;

/** The group of commands about the remote store. */
@Command(
        name = "remote",
        description = "Check and manage the remote store for tiered storage.",
        mixinStandardHelpOptions = true)
public final class RemoteCommand {
    private RemoteCommand() {}

    /** This command and those below it. */
    public static CommandTree tree() {
        return CommandTree.of(
                RemoteCommand.class,
                CommandTree.of(CheckRemoteCommand.class),
                CommandTree.of(ReleaseCommand.class),
                CommandTree.of(AdoptCommand.class));
    }
}
