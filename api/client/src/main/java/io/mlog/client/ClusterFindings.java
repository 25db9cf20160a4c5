package io.mlog.client;

import io.mlog.protocol.DescribeCluster;
import io.mlog.protocol.Finding;
import io.mlog.protocol.ListFindings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Joins the findings of all nodes, so that a cause which several of them see is told once. */
final class ClusterFindings {
    private static final List<String> LEVELS =
            List.of(Finding.PROBLEM, Finding.WARNING, Finding.NOTE);
    static final Comparator<Finding> WEIGHTIEST_FIRST =
            Comparator.comparingInt(finding -> LEVELS.indexOf(finding.level()));

    /** Each leader counts its own partitions for these; for the others every node counts all. */
    private static final Set<String> OF_LEADERS = Set.of("DAMAGED_LOG", "OPEN_TRANSACTION");

    /** What others see of a broker; when it says itself what is wrong, that is the cause. */
    private static final Set<String> SYMPTOMS = Set.of("BROKER_AWAY", "BROKER_BEHIND");

    /** These concern the remote store, and do not explain why a broker is offline or behind. */
    private static final Set<String> OF_TIERING =
            Set.of(
                    "UPLOADS_BEHIND",
                    "REMOTE_READ_FAILED",
                    "LEADER_REBUILDING",
                    "FOLLOWER_NEEDS_STORE",
                    "BACKUP_OVERDUE",
                    "WRONG_STORE",
                    "FOREIGN_HISTORY",
                    "TIERING_INACTIVE");

    private ClusterFindings() {}

    static boolean isOfTiering(Finding finding) {
        return OF_TIERING.contains(finding.cause());
    }

    static List<Finding> of(LiveNodes nodes, Optional<String> topic, OptionalInt partition) {
        var answers = nodes.ask(new ListFindings.Request(topic, partition, false));
        List<Finding> all =
                answers.values().stream()
                        .flatMap(answer -> answer.findings().stream())
                        .collect(Collectors.toCollection(ArrayList::new));
        for (DescribeCluster.Node node : nodes.members()) {
            if (!answers.containsKey(node) && node.state().equals("up")) {
                all.add(
                        new Finding(
                                Finding.WARNING,
                                "BROKER_AWAY",
                                "broker",
                                node.id(),
                                0,
                                node.id()
                                        + " did not report its status, so the partitions it leads were not checked."));
            }
        }
        return joined(all);
    }

    static List<Finding> joined(List<Finding> all) {
        Set<String> explained =
                all.stream()
                        .filter(each ->
                                each.about().equals("broker") && !SYMPTOMS.contains(each.cause()))
                        .filter(each -> !isOfTiering(each))
                        .map(Finding::name)
                        .collect(Collectors.toSet());
        Map<String, Finding> byCause = new TreeMap<>();
        for (Finding each : all) {
            boolean symptom = SYMPTOMS.contains(each.cause());
            if (!symptom || !explained.contains(each.name())) {
                byCause.merge(
                        String.join(" ", each.about(), each.name(), symptom ? "" : each.cause()),
                        each,
                        ClusterFindings::join);
            }
        }
        return byCause.values().stream().sorted(WEIGHTIEST_FIRST).toList();
    }

    private static Finding join(Finding one, Finding other) {
        Finding told = WEIGHTIEST_FIRST.compare(one, other) <= 0 ? one : other;
        return OF_LEADERS.contains(told.cause())
                ? new Finding(
                        told.level(),
                        told.cause(),
                        told.about(),
                        told.name(),
                        one.partitions() + other.partitions(),
                        told.sentence())
                : told;
    }
}
