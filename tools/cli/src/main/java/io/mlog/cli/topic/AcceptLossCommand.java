package io.mlog.cli.topic;

import io.mlog.admin.Inspector;
import io.mlog.cli.terminal.Confirmation;
import io.mlog.cli.terminal.ConnectOptions;
import io.mlog.cli.terminal.OutputOption;
import io.mlog.cli.terminal.Printable;
import io.mlog.client.AdminClient;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.OffsetGap;
import io.mlog.protocol.AcceptCorruption;
import io.mlog.protocol.DescribeCluster;
import io.mlog.protocol.DescribeTopic;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Gives up the corrupt batches of a partition on each of its replicas. */
@Command(
        name = "accept-loss",
        description = {
            "Give up the corrupt records of a partition of which no copy exists.",
            "Consumers then skip their offsets, and the brokers keep the corrupt bytes in files. Transactions whose marker may be among them are aborted in this partition."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = "  mlog topic accept-loss orders --partition 0")
final class AcceptLossCommand implements Callable<Integer> {
    /** A broker rewrites whole segments before it responds. */
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    @Mixin private ConnectOptions connect = new ConnectOptions();
    @Mixin private OutputOption output = new OutputOption();
    @Mixin private Confirmation confirmation = new Confirmation();
    @Mixin private TopicOption topic = new TopicOption();

    @Option(
            names = "--partition",
            required = true,
            paramLabel = "N",
            description = "Number of the partition.")
    private int partition;

    @Option(
            names = "--force",
            description =
                    "Continue although a replica or the remote store is unreachable, and may have the records.")
    private boolean force;

    @Override
    public Integer call() {
        String name = topic.name();
        try (AdminClient admin = AdminClient.connect(connect.quietConnection(TIMEOUT))) {
            List<DescribeCluster.Node> replicas = replicas(admin, name);
            if (!confirmation.askIfInteractive(
                    connect,
                    admin,
                    "Consumers will skip the corrupt records of %s-%d."
                            .formatted(name, partition))) {
                return 1;
            }
            var request = new AcceptCorruption.Request(name, partition, force);
            for (DescribeCluster.Node node : replicas) {
                print(name, node, new Inspector(admin).query(node.addr(), request).lost());
            }
        }
        return 0;
    }

    /** The live brokers with a replica. The leader is first, and the others copy its result. */
    private List<DescribeCluster.Node> replicas(AdminClient admin, String name) {
        DescribeTopic.Partition described =
                admin.describeTopic(name).partitions().stream()
                        .filter(each -> each.partition() == partition)
                        .findFirst()
                        .orElseThrow(() ->
                                new MlogException(
                                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                                        "topic %s has no partition %d".formatted(name, partition)));
        List<DescribeCluster.Node> live =
                admin.describeCluster().nodes().stream()
                        .filter(node ->
                                described.replicas().contains(node.id())
                                        && node.state().equals("up"))
                        .sorted(
                                Comparator.comparing(node ->
                                        !node.id().equals(described.leaderNodeId().orElse(""))))
                        .toList();
        if (live.isEmpty()) {
            throw new MlogException(
                    ErrorCode.REPLICA_NOT_AVAILABLE,
                    "no broker with a replica of %s-%d is online".formatted(name, partition));
        }
        return live;
    }

    private void print(String name, DescribeCluster.Node node, List<OffsetGap> lost) {
        String ranges =
                lost.stream()
                        .map(each ->
                                each.to() == each.from() + 1
                                        ? Long.toString(each.from())
                                        : each.from() + " to " + (each.to() - 1))
                        .collect(Collectors.joining(", "));
        output.tell(
                "%s: %s"
                        .formatted(
                                Printable.of(node.id()),
                                lost.isEmpty()
                                        ? "knows of no lost records in this partition"
                                        : (ranges.contains(" ")
                                                        ? "gave up offsets "
                                                        : "gave up offset ")
                                                + ranges),
                "topic",
                name,
                "partition",
                partition,
                "nodeId",
                node.id(),
                "lost",
                lost.stream().map(each -> Map.of("from", each.from(), "to", each.to())).toList());
    }
}
