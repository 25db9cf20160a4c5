package io.mlog.cli.topic;

import io.mlog.cli.terminal.AdminCommand;
import io.mlog.cli.terminal.Names;
import io.mlog.protocol.ListReassignments;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists the partitions whose replicas are moving. */
@Command(
        name = "reassignments",
        description = "List the partition reassignments in progress.",
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog topic reassignments", "  mlog topic reassignments orders"})
final class ReassignmentsCommand extends AdminCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "TOPIC",
            description = "List only this topic (default: all).")
    private Optional<String> argument = Optional.empty();

    @Option(
            names = "--topic",
            paramLabel = "NAME",
            description = "Alternative to the TOPIC argument.")
    private Optional<String> option = Optional.empty();

    @Override
    protected int run() {
        Optional<String> topic = Names.optional(spec, "topic", argument, option);
        List<ListReassignments.Move> moves = admin().reassignments(topic);
        PrintWriter out = spec.commandLine().getOut();
        switch (output.format()) {
            case PLAIN -> out.print(TopicText.moves(moves));
            case JSON -> moves.forEach(move -> out.println(TopicJson.of(move)));
        }
        out.flush();
        return 0;
    }
}
