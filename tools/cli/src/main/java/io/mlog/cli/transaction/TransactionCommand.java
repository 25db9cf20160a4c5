package io.mlog.cli.transaction;

import io.mlog.cli.terminal.CommandTree;
import picocli.CommandLine.Command;

/** The group of commands about transactions. */
@Command(
        name = "transaction",
        description = "List, describe and abort transactions.",
        mixinStandardHelpOptions = true)
public final class TransactionCommand {
    private TransactionCommand() {}

    /** This command and those below it. */
    public static CommandTree tree() {
        return CommandTree.of(
                TransactionCommand.class,
                CommandTree.of(ListTransactionsCommand.class),
                CommandTree.of(DescribeTransactionCommand.class),
                CommandTree.of(AbortTransactionCommand.class));
    }
}
