package io.mlog.cli.topic;

import io.mlog.cli.terminal.Printable;
import io.mlog.cli.terminal.Table;
import io.mlog.model.Elapsed;
import io.mlog.model.Plural;
import io.mlog.protocol.AlterTopic;
import io.mlog.protocol.CreateTopic;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.ElectLeaders;
import io.mlog.protocol.ListReassignments;
import io.mlog.protocol.ReassignPartitions;
import io.mlog.protocol.Refusal;
import io.mlog.services.text.Unit;
import java.util.List;
import java.util.stream.Collectors;

/** The description of topics for people. */
final class TopicText {
    private static final String NONE = "-";

    private TopicText() {}

    static String created(CreateTopic.Response topic) {
        int replicas =
                topic.partitions().isEmpty() ? 0 : topic.partitions().getFirst().replicas().size();
        return "created %s: %s, %s each"
                .formatted(
                        topic.topic(),
                        Plural.of(topic.partitions().size(), "partition"),
                        Plural.of(replicas, "replica"));
    }

    static String altered(AlterTopic.Response topic) {
        return "altered %s: %s, %s"
                .formatted(
                        topic.topic(),
                        Plural.of(topic.partitions(), "partition"),
                        topic.configs().isEmpty()
                                ? "default configuration"
                                : Printable.of(Unit.exact(topic.configs()).toString()));
    }

    static String describe(DescribeTopic.Response topic, boolean all) {
        Table partitions =
                new Table(
                        "PARTITION",
                        "LEADER",
                        "EPOCH",
                        "REPLICAS",
                        "ISR",
                        "LOG START",
                        "HIGH WATERMARK",
                        "LOG END",
                        "FLUSHED",
                        "BYTES",
                        "SEGMENTS",
                        "FOLLOWER LAG",
                        "STATE");
        topic.partitions().forEach(partition -> row(partitions, partition));
        return "topic %s   id %s   replication factor %d\n%s\n%s\n%s%s"
                .formatted(
                        topic.topic(),
                        topic.topicId(),
                        topic.replicas(),
                        topic.link().map(link -> Printable.of(link.sentence()) + "\n").orElse(""),
                        partitions.text(),
                        remote(topic.partitions()),
                        configs(topic.configs(), all));
    }

    /** A second table, with the partitions that use the remote store. */
    private static String remote(List<DescribeTopic.Partition> partitions) {
        Table table =
                new Table(
                        "PARTITION",
                        "LOCAL START",
                        "REMOTE END",
                        "REMOTE BYTES",
                        "WAITING BYTES",
                        "UPLOAD LAG",
                        "REMOTE STATE");
        boolean any = false;
        for (DescribeTopic.Partition partition : partitions) {
            DescribeTopic.Remote remote =
                    partition.log().flatMap(DescribeTopic.Log::remote).orElse(null);
            if (remote != null) {
                any = true;
                table.row(
                        partition.partition(),
                        remote.localStartOffset(),
                        remote.endOffset(),
                        remote.sizeBytes(),
                        remote.waitingBytes(),
                        Elapsed.of(remote.waitingMs()),
                        state(remote));
            }
        }
        return any ? table.text() + "\n" : "";
    }

    private static String state(DescribeTopic.Remote remote) {
        return remote.problem()
                .map(problem -> "FAILING: " + problem)
                .orElse(remote.overdue() ? "OVERDUE" : "ok");
    }

    private static String configs(List<DescribeTopic.Config> configs, boolean all) {
        List<DescribeTopic.Config> shown =
                configs.stream()
                        .filter(config -> all || !config.source().equals("default"))
                        .toList();
        Table table = new Table("CONFIG", "VALUE", "SOURCE");
        shown.forEach(config ->
                table.row(
                        config.name(),
                        Unit.exact(config.name(), config.value().orElse(NONE)),
                        config.source()));
        if (shown.size() == configs.size()) {
            return table.text();
        }
        return shown.isEmpty()
                ? "All configs have their default values; --all shows them.\n"
                : table.text()
                        + "\nThe other configs have their default values; --all shows them.\n";
    }

    static String moved(ReassignPartitions.Moved moved) {
        String replicas = "replicas " + String.join(",", moved.replicas());
        return moved.underWay()
                ? "%s   adding %s   removing %s"
                        .formatted(replicas, names(moved.adding()), names(moved.removing()))
                : replicas;
    }

    static String moves(List<ListReassignments.Move> moves) {
        if (moves.isEmpty()) {
            return "no reassignments in progress\n";
        }
        Table table = new Table("TOPIC", "PARTITION", "REPLICAS", "ISR", "ADDING", "REMOVING");
        for (ListReassignments.Move move : moves) {
            table.row(
                    move.topic(),
                    move.partition(),
                    names(move.replicas()),
                    names(move.isr()),
                    names(move.adding()),
                    names(move.removing()));
        }
        return table.text();
    }

    static String elected(ElectLeaders.Elected partition) {
        return "%s-%d: %s"
                .formatted(
                        partition.topic(),
                        partition.partition(),
                        partition
                                .error()
                                .map(Refusal::message)
                                .orElseGet(() ->
                                        partition
                                                .leaderNodeId()
                                                .map(node -> "the leader is now " + node)
                                                .orElse("no leader")));
    }

    private static String lag(List<DescribeTopic.Follower> followers) {
        return followers.isEmpty()
                ? NONE
                : followers.stream()
                        .map(each -> each.nodeId() + ":" + each.lag())
                        .collect(Collectors.joining(","));
    }

    private static String names(List<String> nodes) {
        return nodes.isEmpty() ? NONE : String.join(",", nodes);
    }

    private static void row(Table table, DescribeTopic.Partition partition) {
        String leader = partition.leaderNodeId().orElse(NONE);
        String replicas = String.join(",", partition.replicas());
        String isr = String.join(",", partition.isr());
        if (partition.log().isEmpty()) {
            table.row(
                    partition.partition(),
                    leader,
                    partition.leaderEpoch(),
                    replicas,
                    isr,
                    NONE,
                    NONE,
                    NONE,
                    NONE,
                    NONE,
                    NONE,
                    NONE,
                    "log details unavailable");
            return;
        }
        DescribeTopic.Log log = partition.log().get();
        table.row(
                partition.partition(),
                leader,
                partition.leaderEpoch(),
                replicas,
                isr,
                log.logStartOffset(),
                log.highWatermark(),
                log.logEndOffset(),
                log.flushedOffset(),
                log.sizeBytes(),
                log.segments(),
                lag(log.followers()),
                state(log) + stable(log));
    }

    private static String stable(DescribeTopic.Log log) {
        return log.isHeldBack()
                ? ", last stable offset " + log.lastStableOffset().orElseThrow()
                : "";
    }

    private static String state(DescribeTopic.Log log) {
        return log.online()
                ? log.problem().map(problem -> "online, " + problem).orElse("online")
                : "OFFLINE: " + log.problem().orElse("unknown problem");
    }
}
