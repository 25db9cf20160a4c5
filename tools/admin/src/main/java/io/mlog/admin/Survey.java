package io.mlog.admin;

import io.mlog.admin.why.GroupLag;
import io.mlog.admin.why.Symptoms;
import io.mlog.client.ClusterCaller;
import io.mlog.client.LiveNodes;
import io.mlog.model.FindingCause;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.model.Remedy;
import io.mlog.protocol.DescribeCluster;
import io.mlog.protocol.DescribeLoad;
import io.mlog.protocol.Diagnosis;
import io.mlog.protocol.Finding;
import io.mlog.protocol.ListGroups;
import io.mlog.protocol.TopicHealth;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * An overview of a cluster.
 *
 * @param findings the problems and warnings of brokers, topics and groups, most severe first; empty
 *     if the cluster is healthy
 * @param topics the topics, sorted by name, with totals across their partition leaders
 * @param groups the groups, highest lag first
 * @param notes advice, pending dead letters, and what was not checked
 */
public record Survey(
        List<Finding> findings,
        List<DescribeCluster.Node> brokers,
        List<DescribeLoad.Topic> topics,
        List<GroupLag> groups,
        List<Finding> notes) {
    /** The notes about groups that the overview of a cluster includes. */
    private static final Set<String> OF_FAILED_JOBS =
            Set.of("DEAD_LETTERS_PENDING", "DEAD_LETTERS_DELETED", "RECORDS_DISCARDED");

    public Survey {
        findings = List.copyOf(findings);
        brokers = List.copyOf(brokers);
        topics = List.copyOf(topics);
        groups = List.copyOf(groups);
        notes = List.copyOf(notes);
    }

    /**
     * Whether a finding says that jobs of a share group have failed, although the cluster may be
     * healthy.
     */
    public static boolean isOfFailedJobs(Finding finding) {
        return OF_FAILED_JOBS.contains(finding.cause());
    }

    /** Whether a note says that something was not checked. */
    public boolean isPartial() {
        return notes.stream().anyMatch(each -> each.cause().equals(Finding.NOT_CHECKED));
    }

    static List<DescribeLoad.Topic> topics(LiveNodes nodes) {
        Map<String, DescribeLoad.Topic> topics = new TreeMap<>();
        nodes.ask(new DescribeLoad.Request())
                .values()
                .forEach(answer ->
                        answer.topics()
                                .forEach(topic -> topics.merge(topic.name(), topic, Survey::sum)));
        return List.copyOf(topics.values());
    }

    static Examination of(ClusterCaller caller, Predicate<ListGroups.Group> wanted) {
        LiveNodes nodes = new LiveNodes(caller);
        List<DescribeLoad.Topic> topics = topics(nodes);
        List<Finding> findings = new ArrayList<>();
        List<Finding> notes = new ArrayList<>();
        List<GroupLag> groups = List.of();
        List<String> silent = new ArrayList<>();
        try {
            GroupLags lags = new GroupLags(caller, nodes);
            groups = lags.all(wanted);
            if (lags.denied() > 0) {
                notes.add(
                        Finding.notChecked(
                                "%s could not be checked without the DESCRIBE permission."
                                        .formatted(Plural.of(lags.denied(), "group"))));
            }
            silent.addAll(lags.incomplete());
        } catch (MlogException e) {
            findings.add(
                    groupsUnknown("Consumer groups cannot be listed: %s.".formatted(e.reason())));
        }
        // After the groups, because describing a share group makes its leaders notice deleted
        // records.
        List<Diagnosis> all =
                new ArrayList<>(
                        ClusterFindings.diagnose(nodes, Optional.empty(), OptionalInt.empty()));
        findings.addAll(0, Diagnosis.findings(all));
        notes.addAll(0, findings.stream().filter(ClusterFindings::isClusterNote).toList());
        // A broker with a finding of its own is reported once.
        findings.stream()
                .filter(ClusterFindings::isOfOutage)
                .map(Finding::name)
                .forEach(silent::remove);
        if (!silent.isEmpty()) {
            findings.add(
                    groupsUnknown(
                            "Some of the groups coordinated by %s cannot be described right now."
                                    .formatted(String.join(", ", silent))));
        }
        long partial = groups.stream().filter(GroupLag::hasUnreadLag).count();
        if (partial > 0) {
            notes.add(
                    Finding.notChecked(
                            "Some partitions of %s were not checked, because no leader reported their lag. To see the groups, run mlog group lag."
                                    .formatted(Plural.of(partial, "group"))));
        }
        Map<String, PendingDeadLetters> deadLetters =
                new DeadLetterCounts(caller, nodes).of(groups);
        for (GroupLag group : groups) {
            List<Diagnosis> own = diagnoses(group, deadLetters);
            all.addAll(own);
            findings.addAll(Diagnosis.findings(own));
        }
        Map<Finding, List<Remedy>> remedies = new HashMap<>();
        all.forEach(each -> remedies.put(each.finding(), each.remedies()));
        Set<Finding> distinct = Set.copyOf(Diagnosis.findings(Symptoms.without(all)));
        findings.removeIf(each -> remedies.containsKey(each) && !distinct.contains(each));
        findings.stream()
                .filter(each ->
                        each.level().equals(Finding.NOTE) && OF_FAILED_JOBS.contains(each.cause()))
                .forEach(notes::add);
        findings.removeIf(finding -> finding.level().equals(Finding.NOTE));
        findings.sort(ClusterFindings.WEIGHTIEST_FIRST);
        return new Examination(
                new Survey(findings, nodes.members(), topics, groups, notes),
                remedies,
                deadLetters);
    }

    /** The findings about a group that the client computes. */
    static List<Diagnosis> diagnoses(GroupLag group, Map<String, PendingDeadLetters> deadLetters) {
        PendingDeadLetters pending = deadLetters.get(group.group().group());
        return pending == null
                ? group.diagnoses()
                : Stream.concat(group.diagnoses().stream(), pending.diagnoses(group).stream())
                        .toList();
    }

    private static DescribeLoad.Topic sum(DescribeLoad.Topic one, DescribeLoad.Topic other) {
        return new DescribeLoad.Topic(
                one.name(),
                one.partitions(),
                one.replicas(),
                one.led() + other.led(),
                one.records() + other.records(),
                one.written() + other.written(),
                one.bytes() + other.bytes(),
                one.remoteBytes() + other.remoteBytes(),
                Math.max(one.uploadLagMs(), other.uploadLagMs()),
                Optional.of(TopicHealth.reported(one).worse(TopicHealth.reported(other)).word()),
                one.retention().or(other::retention));
    }

    private static Finding groupsUnknown(String sentence) {
        return Finding.of(Finding.WARNING, FindingCause.GROUPS_UNKNOWN, "cluster", "", 0, sentence);
    }
}
