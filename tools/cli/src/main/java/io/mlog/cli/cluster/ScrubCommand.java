package io.mlog.cli.cluster;

import io.mlog.admin.Inspector;
import io.mlog.cli.terminal.AdminCommand;
import io.mlog.cli.terminal.Printable;
import io.mlog.model.ByteSize;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.protocol.DescribeCluster;
import io.mlog.protocol.ScrubReplicas;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

/** Has every broker check its replicas, and waits for the results. */
@Command(
        name = "scrub",
        description = {
            "Check all replicas for corruption now, and repair them.",
            "Every broker reads all its local segments at full speed, but not the remote store. The exit code is 1 if a replica stays corrupt or was not checked."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = "  mlog cluster scrub")
final class ScrubCommand extends AdminCommand {
    private static final long POLL_MS = 250;
    private static final int POLLS_PER_PROGRESS_LINE = 20;

    private boolean intact = true;

    @Override
    protected int run() throws InterruptedException {
        List<DescribeCluster.Node> running = new ArrayList<>(admin().describeCluster().nodes());
        running.removeIf(node -> poll(node, 0));
        for (int polls = 1; !running.isEmpty(); polls++) {
            Thread.sleep(POLL_MS);
            int number = polls;
            running.removeIf(node -> poll(node, number));
        }
        return intact ? 0 : 1;
    }

    /** The first poll starts the check. Returns whether the broker's result was printed. */
    private boolean poll(DescribeCluster.Node node, int number) {
        ScrubReplicas.Response scrub;
        try {
            scrub =
                    new Inspector(admin())
                            .query(node.addr(), new ScrubReplicas.Request(number == 0));
        } catch (MlogException failure) {
            notChecked(node, failure.reason());
            return true;
        }
        switch (scrub.state()) {
            case "running" -> {
                if (number % POLLS_PER_PROGRESS_LINE == POLLS_PER_PROGRESS_LINE - 1) {
                    spec.commandLine()
                            .getErr()
                            .println(
                                    "%s: checked %s of %s"
                                            .formatted(
                                                    Printable.of(node.id()),
                                                    ByteSize.of(scrub.checkedBytes()),
                                                    ByteSize.of(scrub.totalBytes())));
                    spec.commandLine().getErr().flush();
                }
                return false;
            }
            case "done" ->
                    print(
                            node,
                            "checked %s, repaired %s"
                                    .formatted(
                                            ByteSize.of(scrub.checkedBytes()),
                                            Plural.of(scrub.repaired(), "replica")),
                            scrub);
            default -> notChecked(node, "it has restarted");
        }
        return true;
    }

    private void notChecked(DescribeCluster.Node node, String reason) {
        print(node, "not checked", new ScrubReplicas.Response("none", 0, 0, 0, List.of(reason), 0));
    }

    private void print(DescribeCluster.Node node, String summary, ScrubReplicas.Response scrub) {
        intact &= scrub.problems().isEmpty();
        StringBuilder text = new StringBuilder(Printable.of(node.id()) + ": " + summary);
        if (scrub.remoteBytes() > 0) {
            text.append(
                    "; did not check %s in the remote store"
                            .formatted(ByteSize.of(scrub.remoteBytes())));
        }
        scrub.problems().forEach(each -> text.append("\n  ").append(Printable.line(each)));
        output.tell(
                text.toString(),
                "nodeId",
                node.id(),
                "checked",
                scrub.state().equals("done"),
                "checkedBytes",
                scrub.checkedBytes(),
                "repaired",
                scrub.repaired(),
                "uncheckedRemoteBytes",
                scrub.remoteBytes(),
                "problems",
                scrub.problems());
    }
}
