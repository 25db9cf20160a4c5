package io.mlog.cli.transaction;

import io.mlog.cli.terminal.ConnectOptions;
import io.mlog.cli.terminal.Gaps;
import io.mlog.cli.terminal.OutputOption;
import io.mlog.client.AdminClient;
import io.mlog.client.TransactionList;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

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
final class ListTransactionsCommand implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ConnectOptions connect = new ConnectOptions();
    @Mixin private OutputOption output = new OutputOption();

    @Option(
            names = "--all",
            description = "Also list transactional ids that have no open transaction.")
    private boolean all;

    @Override
    public Integer call() {
        TransactionList list;
        try (AdminClient admin = AdminClient.connect(connect.connection())) {
            list = admin.listTransactions(all);
        }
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
