package io.mlog.cli.security;

import io.mlog.cli.terminal.CommandTree;
import picocli.CommandLine.Command;

/** The group of commands that make the files of a secure cluster. */
@Command(
        name = "security",
        description = "Generate certificates and configuration for a secure cluster.",
        mixinStandardHelpOptions = true)
public final class SecurityCommand {
    private SecurityCommand() {}

    /** This command and those below it. */
    public static CommandTree tree() {
        return CommandTree.of(
                SecurityCommand.class,
                CommandTree.of(InitCommand.class),
                CommandTree.of(AddNodeCommand.class),
                CommandTree.of(AddClientCommand.class),
                CommandTree.of(RenewCommand.class));
    }
}
