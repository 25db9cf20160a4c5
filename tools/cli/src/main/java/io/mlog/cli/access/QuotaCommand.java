package io.mlog.cli.access;

import io.mlog.cli.terminal.CommandTree;
import picocli.CommandLine.Command;

/** The group of commands about quotas of users and clients. */
@Command(
        name = "quota",
        description = "Manage quotas of users and client ids.",
        mixinStandardHelpOptions = true)
public final class QuotaCommand {
    private QuotaCommand() {}

    /** This command and those below it. */
    public static CommandTree tree() {
        return CommandTree.of(
                QuotaCommand.class,
                CommandTree.of(ListQuotasCommand.class),
                CommandTree.of(SetQuotaCommand.class),
                CommandTree.of(RemoveQuotaCommand.class));
    }
}
