package io.mlog.cli.topic;

import io.mlog.cli.terminal.AdminCommand;
import io.mlog.cli.terminal.Names;
import io.mlog.protocol.ListDeletedTopics;
import java.io.PrintWriter;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists the data that can be undeleted. */
@Command(
        name = "deleted",
        description = {
            "List the data that can be undeleted, and until when.",
            "CAUSE is 'deletion' for a deleted topic, and 'retention' for records that a shortened"
                    + " retention has removed. Brokers set data aside with the causes"
                    + " 'unknown-directory' and 'truncation'. LOCAL is the size of all replicas."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog topic deleted", "  mlog topic deleted orders --output json"})
final class DeletedTopicsCommand extends AdminCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "TOPIC",
            description = "List only the entries with this name (default: all).")
    private Optional<String> argument = Optional.empty();

    @Option(
            names = "--topic",
            paramLabel = "NAME",
            description = "Alternative to the TOPIC argument.")
    private Optional<String> option = Optional.empty();

    @Override
    protected int run() {
        Optional<String> topic = Names.optional(spec, "topic", argument, option);
        ListDeletedTopics.Response listed = admin().deletedTopics().list(topic);
        PrintWriter out = spec.commandLine().getOut();
        if (output.isJson()) {
            DeletedText.json(listed).forEach(out::println);
        } else {
            out.print(DeletedText.listing(listed));
        }
        out.flush();
        PrintWriter err = spec.commandLine().getErr();
        DeletedText.unreachable(listed.unreachable()).ifPresent(err::println);
        err.flush();
        return 0;
    }
}
