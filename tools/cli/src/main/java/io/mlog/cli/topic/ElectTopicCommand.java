package io.mlog.cli.topic;

import io.mlog.admin.why.Candidates;
import io.mlog.admin.why.DamagedLeader;
import io.mlog.cli.terminal.ConfirmedCommand;
import io.mlog.cli.terminal.Names;
import io.mlog.cli.terminal.Printable;
import io.mlog.model.ErrorCode;
import io.mlog.protocol.DescribeCluster;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.ElectLeaders;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Elects leaders. */
@Command(
        name = "elect",
        description = {
            "Elect preferred leaders, or force an unclean leader election.",
            "The controller moves leadership back to the preferred leaders automatically"
                    + " every few seconds. This command does it immediately."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog topic elect",
            "  mlog topic elect orders --partition 0",
            "  # Show which records an unclean election would lose:",
            "  mlog topic elect orders --partition 0 --unclean --dry-run"
        })
final class ElectTopicCommand extends ConfirmedCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "TOPIC",
            description = "Elect leaders only for this topic (default: all).")
    private Optional<String> argument = Optional.empty();

    @Option(
            names = "--topic",
            paramLabel = "NAME",
            description = "Alternative to the TOPIC argument.")
    private Optional<String> option = Optional.empty();

    @Option(
            names = "--partition",
            paramLabel = "N",
            description = "Elect a leader only for this partition (default: all).")
    private Optional<Integer> partition = Optional.empty();

    @Option(
            names = "--unclean",
            description =
                    "Elect the available replica with the longest log, even if it is not in the"
                            + " ISR. Applies to a partition that has no leader, or whose only in-sync"
                            + " replica has a corrupt log. Records that only other replicas have are lost."
                            + " The state of each replica is printed first.")
    private boolean unclean;

    @Option(
            names = "--dry-run",
            description =
                    "With --unclean, show the result and the records that would be lost, but"
                            + " change nothing.")
    private boolean dryRun;

    @Override
    protected int run() {
        Optional<String> topic = Names.optional(spec, "topic", argument, option);
        if (topic.isEmpty() && (partition.isPresent() || unclean)) {
            throw new ParameterException(
                    spec.commandLine(), "--partition and --unclean require a topic");
        }
        if (dryRun && !unclean) {
            throw new ParameterException(spec.commandLine(), "--dry-run requires --unclean");
        }
        if (unclean) {
            tellCandidates(
                    admin().describeTopicByLeaders(topic.orElseThrow()), admin().describeCluster());
        }
        if (dryRun) {
            return 0;
        }
        if (unclean
                && !confirmIfInteractive("An unclean election can lose acknowledged records.")) {
            return 1;
        }
        ElectLeaders.Response response =
                admin().electLeaders(
                                new ElectLeaders.Request(
                                        topic, CreateTopicCommand.number(partition), unclean));
        return print(response) ? 0 : 1;
    }

    /** Prints the candidates, before any record is given up. */
    private void tellCandidates(
            DescribeTopic.Response described, DescribeCluster.Response cluster) {
        PrintWriter out =
                output.isJson() ? spec.commandLine().getErr() : spec.commandLine().getOut();
        for (DescribeTopic.Partition each : described.partitions()) {
            if (partition.filter(wanted -> wanted != each.partition()).isEmpty()) {
                String name = described.topic() + "-" + each.partition();
                if (each.leaderNodeId().isEmpty()) {
                    out.println(name + " has no leader.");
                    Candidates.sentences(each)
                            .forEach(line -> out.println("  " + Printable.of(line)));
                    Candidates.costOfUncleanElection(each, cluster)
                            .ifPresent(line -> out.println("  " + Printable.of(line)));
                } else {
                    List<String> damaged = DamagedLeader.sentences(each);
                    if (!damaged.isEmpty()) {
                        out.println(name + " is led by " + each.leaderNodeId().get() + ".");
                        damaged.forEach(line -> out.println("  " + Printable.of(line)));
                    }
                }
            }
        }
        out.flush();
    }

    /** Prints the result; returns whether no named partition was refused. */
    private boolean print(ElectLeaders.Response response) {
        boolean done = true;
        for (ElectLeaders.Elected each : response.partitions()) {
            output.tell(
                    TopicText.elected(each),
                    "topic",
                    each.topic(),
                    "partition",
                    each.partition(),
                    "leaderNodeId",
                    each.leaderNodeId(),
                    "error",
                    each.error().map(TopicJson::refusal));
            done &=
                    each.error()
                            .map(refusal -> refusal.code() == ErrorCode.ELECTION_NOT_NEEDED)
                            .orElse(true);
        }
        if (response.partitions().isEmpty() && !output.isJson()) {
            output.tell(
                    "no election needed: every available preferred leader is already the leader");
        }
        return done;
    }
}
