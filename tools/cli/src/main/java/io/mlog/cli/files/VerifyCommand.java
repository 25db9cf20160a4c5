package io.mlog.cli.files;

import io.mlog.cli.terminal.Output;
import io.mlog.cli.terminal.Terminal;
import io.mlog.cluster.raft.files.RaftDirectoryCheck;
import io.mlog.storage.file.Damage;
import io.mlog.storage.file.RealFileStore;
import io.mlog.storage.inspect.CheckListener;
import io.mlog.storage.inspect.CheckTotals;
import io.mlog.storage.inspect.DirectoryCheck;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Checks a data directory; exit code 0 when it is sound, 1 when there are findings or it cannot be
 * checked.
 */
@Command(
        name = "verify",
        description = {
            "Check a stopped broker's data directory for corruption.",
            "The command checks every batch, index and checkpoint, and prints one line"
                    + " per finding. Notes describe the effects of a crash that the broker"
                    + " repairs at its next start. The exit code is 0 if there are no findings,"
                    + " and 1 otherwise."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog verify /var/lib/mlog", "  mlog verify /var/lib/mlog --output json"})
public final class VerifyCommand implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();

    @Parameters(paramLabel = "DIR", description = "The data directory.")
    private Path directory = Path.of("");

    @Option(
            names = "--output",
            paramLabel = "plain|json",
            description =
                    "Output format (default: plain). json prints one object per finding or"
                            + " note, followed by a summary.")
    private Output output = Output.PLAIN;

    @Override
    public Integer call() throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        FindingPrinter printer =
                new FindingPrinter(
                        out, spec.commandLine().getErr(), output, Terminal.is(Terminal.Stream.ERR));
        CheckTotals totals =
                new DirectoryCheck(new RealFileStore(), directory, printer)
                        .run(new BrokerContents(), VerifyCommand::checkMetadata);
        printer.finish(totals);
        return totals.findings() == 0 ? 0 : 1;
    }

    /**
     * Reports a missing metadata log: without it the broker would not start on the existing
     * partitions.
     */
    private static void checkMetadata(Path root, boolean holdsPartitions, CheckListener report)
            throws IOException {
        Path raft = root.resolve("raft");
        boolean found =
                new RaftDirectoryCheck(
                                raft,
                                (file, position, expected, actual, torn) -> {
                                    Damage damage =
                                            new Damage(
                                                    file.toString(),
                                                    position,
                                                    -1,
                                                    expected,
                                                    actual);
                                    if (torn) {
                                        report.note(damage);
                                    } else {
                                        report.finding(damage);
                                    }
                                })
                        .run();
        if (!found && holdsPartitions) {
            report.finding(new Damage(raft.toString(), 0, -1, "the metadata log", "none"));
        }
    }
}
