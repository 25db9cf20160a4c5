package io.mlog.console;

import io.mlog.client.SameObject;
import io.mlog.model.Plural;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.AlterConfigs;
import io.mlog.protocol.LeaveCluster;
import io.mlog.protocol.ReassignPartitions;
import io.mlog.services.text.Unit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** What the dialogs about brokers and replicas do. The brokers check values and permissions. */
final class ClusterCommands {
    private ClusterCommands() {}

    /**
     * The body is the value; an empty one removes the override. Without a node, all brokers change.
     */
    static String changeSetting(Visit visit, Query query) {
        String name = query.text("name");
        Optional<String> value =
                Optional.of(Unit.plain(name, query.request().text().strip()))
                        .filter(text -> !text.isEmpty());
        visit.admin()
                .alterConfigs(
                        new AlterConfigs.Request(
                                query.optional("node"), Optional.empty(), Map.of(name, value)));
        return name;
    }

    /** Returns the number of partitions that are now moving, and fails if any was rejected. */
    static long reassign(Visit visit, Query query) {
        query.optional("shown")
                .ifPresent(shown -> requireSameMove(visit, query.partition(), shown));
        List<ReassignPartitions.Moved> partitions =
                visit.admin()
                        .reassign(
                                new ReassignPartitions.Request(
                                        query.text("topic"),
                                        query.optionalInt("partition"),
                                        target(query)))
                        .partitions();
        List<ReassignPartitions.Moved> rejected =
                partitions.stream().filter(each -> each.error().isPresent()).toList();
        if (!rejected.isEmpty()) {
            throw Query.refusal(
                    "%d of %s could not be changed. Partition %d: %s"
                            .formatted(
                                    rejected.size(),
                                    Plural.of(partitions.size(), "partition"),
                                    rejected.getFirst().partition(),
                                    rejected.getFirst().error().orElseThrow().message()));
        }
        return partitions.stream().filter(ReassignPartitions.Moved::underWay).count();
    }

    /**
     * {@code shown} has the comma-separated replicas of the reassignment that is to be cancelled.
     */
    private static void requireSameMove(Visit visit, TopicPartition partition, String shown) {
        if (visit.admin().reassignments(Optional.of(partition.topic())).stream()
                .noneMatch(move ->
                        move.partition() == partition.partition()
                                && String.join(",", move.replicas()).equals(shown))) {
            throw Query.refusal("this reassignment has ended, so nothing was cancelled");
        }
    }

    private static ReassignPartitions.Target target(Query query) {
        if (query.flag("cancel")) {
            return new ReassignPartitions.Target.Cancel();
        }
        if (query.flag("unpin")) {
            return new ReassignPartitions.Target.Unpin();
        }
        if (query.flag("replicas")) {
            return new ReassignPartitions.Target.Count(query.optionalInt("replicas").orElseThrow());
        }
        return new ReassignPartitions.Target.Nodes(
                Stream.of(query.text("to").split(",")).map(String::strip).toList());
    }

    /**
     * With {@code resume}, a cancelled decommissioning does not start again, and has no progress.
     */
    static Optional<LeaveCluster.Response> decommission(Visit visit, Query query) {
        return query.flag("resume")
                ? new SameObject(visit.admin()).resumeLeave(query.text("node"), query.flag("fewer"))
                : Optional.of(visit.admin().leave(query.text("node"), query.flag("fewer")));
    }

    static boolean keepBroker(Visit visit, Query query) {
        return visit.admin().cancelLeave(query.text("node"));
    }
}
