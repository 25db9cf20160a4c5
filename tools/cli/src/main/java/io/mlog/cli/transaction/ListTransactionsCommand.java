package io.mlog.cli.transaction;

import io.mlog.cli.terminal.AdminCommand;
import io.mlog.cli.terminal.Gaps;
import io.mlog.client.TransactionList;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Lists transactions by their ids. */
@Command(
        name = "list",
        description = {
            "List open transactions.",
            "The exit code is 1 if the list may be incomplete, for example because a"
                    + " coordinator is unavailable."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog transaction list", "  mlog transaction list --all --output json"})
final class ListTransactionsCommand extends AdminCommand {
    @Option(
            names = "--all",
            description = "Also list transactional ids that have no open transaction.")
    private boolean all;

    @Override
    protected int run() {
        TransactionList list = admin().listTransactions(all);
        PrintWriter out = spec.commandLine().getOut();
        if (output.isJson()) {
            list.transactions().forEach(each -> out.println(TransactionForms.json(each)));
        } else if (!list.transactions().isEmpty()) {
            out.print(TransactionForms.table(list.transactions()));
        } else if (list.gaps().isEmpty()) {
            out.println(
                    all
                            ? "no transactional ids"
                            : "no open transactions; use --all to list all transactional ids");
        }
        out.flush();
        return Gaps.report(spec, list.gaps());
    }
}
