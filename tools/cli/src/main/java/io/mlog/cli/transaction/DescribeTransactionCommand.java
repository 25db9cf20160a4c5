package io.mlog.cli.transaction;

import io.mlog.cli.terminal.AdminCommand;
import io.mlog.cli.terminal.Names;
import io.mlog.protocol.TransactionStatus;
import java.io.PrintWriter;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Describes a transactional id. */
@Command(
        name = "describe",
        description =
                "Show the latest transaction of a transactional id and, while it is open, its partitions.",
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog transaction describe payments",
            "  mlog transaction describe payments --output json"
        })
final class DescribeTransactionCommand extends AdminCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "ID",
            hideParamSyntax = true,
            description = "Transactional id.")
    private Optional<String> argument = Optional.empty();

    @Option(names = "--id", paramLabel = "ID", description = "Alternative to the ID argument.")
    private Optional<String> option = Optional.empty();

    @Override
    protected int run() {
        String id =
                Names.optional(spec, "id", argument, option)
                        .orElseThrow(() ->
                                new ParameterException(
                                        spec.commandLine(),
                                        "the transactional id is missing: give it as an argument or with --id"));
        TransactionStatus transaction = admin().describeTransaction(id);
        PrintWriter out = spec.commandLine().getOut();
        out.println(
                output.isJson()
                        ? TransactionForms.json(transaction)
                        : TransactionForms.describe(transaction));
        out.flush();
        return 0;
    }
}
