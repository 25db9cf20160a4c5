package io.mlog.cli.access;

import io.mlog.cli.terminal.CommandTree;
import picocli.CommandLine.Command;

/** The group of commands about users with a password. */
@Command(
        name = "user",
        description = "Manage users that authenticate with a password.",
        mixinStandardHelpOptions = true)
public final class UserCommand {
    private UserCommand() {}

    /** This command and those below it. */
    public static CommandTree tree() {
        return CommandTree.of(
                UserCommand.class,
                CommandTree.of(ListUsersCommand.class),
                CommandTree.of(SetUserCommand.class),
                CommandTree.of(DeleteUserCommand.class));
    }
}
