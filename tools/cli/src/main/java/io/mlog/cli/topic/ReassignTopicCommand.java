package io.mlog.cli.topic;

import io.mlog.cli.terminal.AdminCommand;
import io.mlog.cli.terminal.Printable;
import io.mlog.cli.terminal.TimeSpan;
import io.mlog.model.Plural;
import io.mlog.protocol.ListReassignments;
import io.mlog.protocol.ReassignPartitions;
import io.mlog.protocol.ReassignPartitions.Moved;
import io.mlog.protocol.ReassignPartitions.Target;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Moves a topic's replicas to other nodes, or changes their number. */
@Command(
        name = "reassign",
        description = {
            "Reassign a topic's replicas, or change its replication factor.",
            "The old replicas keep serving while the new ones catch up, and are removed"
                    + " once the new ones are in sync. Give one of --to, --replication-factor,"
                    + " --cancel and --unpin."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog topic reassign orders --to node-4,node-2,node-3 --wait 600",
            "  mlog topic reassign orders --partition 0 --to node-4,node-5",
            "  mlog topic reassign orders --replication-factor 2",
            "  mlog topic reassign orders --cancel"
        })
final class ReassignTopicCommand extends AdminCommand {
    private static final long LOOK_MS = 500;

    @Mixin private TopicOption topic = new TopicOption();

    @Option(
            names = "--partition",
            paramLabel = "N",
            description = "Reassign only this partition (default: all).")
    private Optional<Integer> partition = Optional.empty();

    @ArgGroup private Wish wish = new Wish();

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = TimeSpan.Seconds.class,
            description = "Wait up to this long for the reassignment to complete.")
    private Optional<Integer> waitSeconds = Optional.empty();

    /** The new place of the replicas; at most one of these options. */
    private static final class Wish {
        @Option(
                names = "--to",
                paramLabel = "NODES",
                split = ",",
                description =
                        "Comma-separated node IDs of the new replicas, with the preferred leader"
                                + " first. This pins the partitions: the balancer leaves them there.")
        private List<String> nodes = new ArrayList<>();

        @Option(
                names = {"-r", "--replication-factor", "--replicas"},
                paramLabel = "N",
                description = "New replication factor. The controller chooses the brokers.")
        private Optional<Integer> count = Optional.empty();

        @Option(
                names = "--cancel",
                description = "Cancel the reassignment in progress and keep the original replicas.")
        private boolean cancel;

        @Option(
                names = "--unpin",
                description = "Let the balancer move partitions that were assigned explicitly.")
        private boolean unpin;

        boolean isEmpty() {
            return nodes.isEmpty() && count.isEmpty() && !cancel && !unpin;
        }

        Target target() {
            if (unpin) {
                return new Target.Unpin();
            }
            if (cancel) {
                return new Target.Cancel();
            }
            return count.<Target>map(Target.Count::new).orElseGet(() -> new Target.Nodes(nodes));
        }
    }

    @Override
    protected int run() throws InterruptedException {
        String name = topic.name();
        if (wish.isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(),
                    "one of --to, --replication-factor, --cancel and --unpin is required");
        }
        ReassignPartitions.Response response =
                admin().reassign(
                                new ReassignPartitions.Request(
                                        name, CreateTopicCommand.number(partition), wish.target()));
        boolean refused = print(response);
        boolean underWay = response.partitions().stream().anyMatch(Moved::underWay);
        if (waitSeconds.isPresent() && underWay) {
            refused |= !await(waitSeconds.get());
        }
        return refused ? 1 : 0;
    }

    /** Prints the result; returns whether any partition was refused. */
    private boolean print(ReassignPartitions.Response response) {
        boolean refused = false;
        for (Moved moved : response.partitions()) {
            String name = response.topic() + "-" + moved.partition();
            if (moved.error().isPresent()) {
                err().println(name + ": " + Printable.of(moved.error().get().message()));
                refused = true;
            }
            if (moved.error().isEmpty() || output.isJson()) {
                output.tell(
                        name + ": " + TopicText.moved(moved),
                        "topic",
                        response.topic(),
                        "partition",
                        moved.partition(),
                        "replicas",
                        moved.replicas(),
                        "adding",
                        moved.adding(),
                        "removing",
                        moved.removing(),
                        "error",
                        moved.error().map(TopicJson::refusal));
            }
        }
        err().flush();
        return refused;
    }

    private boolean await(int seconds) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        int told = -1;
        while (true) {
            List<ListReassignments.Move> left = admin().reassignments(Optional.of(topic.name()));
            if (left.size() != told) {
                told = left.size();
                output.tell(
                        told == 0 ? "reassignment complete" : beingReassigned(told),
                        "topic",
                        topic.name(),
                        "moving",
                        told);
            }
            if (told == 0) {
                return true;
            }
            if (System.nanoTime() - deadline > 0) {
                err().println(
                                "%s: %s after %d s; the reassignment continues in the background"
                                        .formatted(topic.name(), beingReassigned(told), seconds));
                err().flush();
                return false;
            }
            TimeUnit.MILLISECONDS.sleep(LOOK_MS);
        }
    }

    private static String beingReassigned(int partitions) {
        return Plural.of(partitions, "partition is", "partitions are") + " being reassigned";
    }

    private PrintWriter err() {
        return spec.commandLine().getErr();
    }
}
