package io.mlog.console;

import io.mlog.admin.Examination;
import io.mlog.admin.GroupList;
import io.mlog.admin.LagEstimate;
import io.mlog.admin.Survey;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import io.mlog.model.Principals;
import io.mlog.protocol.DescribeCluster;
import io.mlog.protocol.DescribeLoad;
import io.mlog.protocol.Finding;
import io.mlog.services.http.HttpSender;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The visitor, the cluster's name, and the overview, whose size is bounded in any cluster. */
final class ClusterViews {
    private static final int SHOWN = 6;
    private static final int MAX_FINDINGS_OF_CAUSE = 500;

    /** The overview examines this many groups for findings, unless the user asks for all. */
    static final int MAX_EXAMINED = 30;

    private ClusterViews() {}

    record Who(
            Optional<String> user,
            boolean mayChange,
            boolean logins,
            boolean session,
            String broker,
            boolean secure) {}

    record Identity(String id, Optional<String> name) {}

    /**
     * {@code unexamined} counts the groups that were not checked. The totals omit internal topics.
     */
    record Overview(
            Rows<FindingRow> findings,
            Rows<GroupViews.Summary> groups,
            Rows<TopicViews.Summary> topics,
            long partitions,
            long records,
            long bytes,
            long remoteBytes,
            int brokers,
            long unexamined,
            Rows<FindingRow> notes,
            boolean partial,
            long internalPartitions,
            List<String> groupGaps,
            boolean partialTotals) {}

    static Who visitor(Visit visit, Query query) {
        HttpSender visitor = query.request().client();
        return new Who(
                Optional.of(visitor.principal())
                        .filter(name -> !name.equals(Principals.ANONYMOUS))
                        .map(Principals::userOf),
                visitor.mayChange(),
                visit.logins(),
                visitor.hasSession(),
                visit.address().toString(),
                visit.isSecure());
    }

    static Identity identity(Visit visit) {
        DescribeCluster.Response cluster = visit.admin().describeCluster();
        return new Identity(cluster.clusterId(), cluster.clusterName());
    }

    static Overview overview(Visit visit, Query query) {
        return query.flag("allGroups") ? overview(visit, Integer.MAX_VALUE) : visit.overview();
    }

    static Overview overview(Visit visit, int maxExamined) {
        GroupList<LagEstimate> estimates = estimates(visit);
        List<LagEstimate> groups = estimates.groups();
        Set<String> examined =
                groups.stream()
                        .sorted(LagEstimate.mostSuspiciousFirst())
                        .limit(maxExamined)
                        .map(each -> each.group().group())
                        .collect(Collectors.toSet());
        Set<String> listed = new HashSet<>();
        Examination examination =
                visit.inspect()
                        .examine(group -> {
                            listed.add(group.group());
                            return examined.contains(group.group());
                        });
        Survey survey = examination.survey();
        Visit.Look look = visit.look(survey::topics);
        List<DescribeLoad.Topic> topics =
                survey.topics().stream()
                        .filter(topic -> !InternalTopics.contains(topic.name()))
                        .sorted(
                                Comparator.comparingDouble(look::rate)
                                        .thenComparingLong(DescribeLoad.Topic::bytes)
                                        .reversed())
                        .toList();
        return new Overview(
                rows(examination, survey.findings()),
                new Rows<>(
                        Math.max(groups.size(), survey.groups().size()),
                        survey.groups().stream()
                                .sorted(GroupViews.MOST_DELAYED)
                                .limit(SHOWN)
                                .map(GroupViews.Summary::of)
                                .toList()),
                new Rows<>(
                        topics.size(),
                        topics.stream()
                                .limit(SHOWN)
                                .map(topic -> TopicViews.Summary.of(topic, look))
                                .toList()),
                topics.stream().mapToLong(DescribeLoad.Topic::partitions).sum(),
                topics.stream().mapToLong(DescribeLoad.Topic::records).sum(),
                topics.stream().mapToLong(DescribeLoad.Topic::bytes).sum(),
                topics.stream().mapToLong(DescribeLoad.Topic::remoteBytes).sum(),
                survey.brokers().size(),
                listed.stream().filter(group -> !examined.contains(group)).count(),
                rows(examination, survey.notes()),
                survey.isPartial(),
                survey.topics().stream()
                        .filter(topic -> InternalTopics.contains(topic.name()))
                        .mapToLong(DescribeLoad.Topic::partitions)
                        .sum(),
                estimates.gaps(),
                topics.stream().anyMatch(topic -> topic.led() < topic.partitions()));
    }

    /** The survey reports why the groups cannot be listed. */
    private static GroupList<LagEstimate> estimates(Visit visit) {
        try {
            return visit.inspect().estimateLags(Optional.empty(), true);
        } catch (MlogException unavailable) {
            return new GroupList<>(List.of(), List.of("The groups are unknown right now."));
        }
    }

    private static Rows<FindingRow> rows(Examination examination, List<Finding> findings) {
        return new Rows<>(
                findings.size(), FindingRow.of(examination.diagnoses(bounded(findings).rows())));
    }

    /** The limit applies to each cause, so that a frequent cause cannot hide another. */
    static Rows<Finding> bounded(List<Finding> findings) {
        Map<String, Integer> counts = new HashMap<>();
        List<Finding> shown = new ArrayList<>();
        for (Finding finding : findings) {
            if (counts.merge(finding.cause(), 1, Integer::sum) <= MAX_FINDINGS_OF_CAUSE) {
                shown.add(finding);
            }
        }
        return new Rows<>(findings.size(), shown);
    }
}
