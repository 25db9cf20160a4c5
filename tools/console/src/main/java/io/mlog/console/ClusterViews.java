package io.mlog.console;

import static java.util.Comparator.comparing;

import io.mlog.client.LagEstimate;
import io.mlog.client.Survey;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import io.mlog.model.Principals;
import io.mlog.protocol.DescribeLoad;
import io.mlog.protocol.Finding;
import io.mlog.services.HttpSender;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The visitor and the overview, which has the same size however large the cluster is. */
final class ClusterViews {
    private static final int SHOWN = 6;

    /** The overview examines this many groups for findings. */
    private static final int MAX_EXAMINED = 30;

    /** A group with a smaller time lag has no warning about it. */
    private static final long SUSPICIOUS_MS = 10_000;

    /** Neither has a group that has not committed for this long. */
    private static final long ABANDONED_MS = 24 * 3_600_000;

    private ClusterViews() {}

    record Who(
            Optional<String> user,
            boolean mayChange,
            boolean logins,
            boolean session,
            String broker) {}

    /** {@code unexamined} counts the groups that were not checked. */
    record Overview(
            Rows<Finding> findings,
            Rows<GroupViews.Summary> groups,
            Rows<TopicViews.Summary> topics,
            long partitions,
            long records,
            long bytes,
            long remoteBytes,
            int brokers,
            long unexamined,
            Rows<Finding> notes,
            boolean partial) {}

    static Who visitor(Visit visit, Query query) {
        HttpSender visitor = query.request().client();
        return new Who(
                Optional.of(visitor.principal())
                        .filter(name -> !name.equals(Principals.ANONYMOUS))
                        .map(Principals::userOf),
                visitor.mayChange(),
                visit.logins(),
                visitor.hasSession(),
                visit.address().toString());
    }

    static Overview overview(Visit visit) {
        List<LagEstimate> groups = estimates(visit);
        Set<String> examined =
                groups.stream()
                        .sorted(mostSuspiciousFirst())
                        .limit(MAX_EXAMINED)
                        .map(each -> each.group().group())
                        .collect(Collectors.toSet());
        Set<String> listed = new HashSet<>();
        Survey survey =
                visit.inspect()
                        .survey(group -> {
                            listed.add(group.group());
                            return examined.contains(group.group());
                        });
        Visit.Look look = visit.look(survey::topics);
        List<DescribeLoad.Topic> topics =
                survey.topics().stream()
                        .filter(topic -> !InternalTopics.contains(topic.name()))
                        .sorted(
                                Comparator.comparingInt((DescribeLoad.Topic topic) ->
                                                magnitude((long) look.rate(topic)))
                                        .thenComparingInt(topic -> magnitude(topic.bytes()))
                                        .reversed())
                        .toList();
        return new Overview(
                first(survey.findings(), finding -> finding),
                new Rows<>(
                        Math.max(groups.size(), survey.groups().size()),
                        survey.groups().stream()
                                .sorted(GroupViews.MOST_DELAYED)
                                .limit(SHOWN)
                                .map(GroupViews.Summary::of)
                                .toList()),
                first(topics, topic -> TopicViews.Summary.of(topic, look)),
                topics.stream().mapToLong(DescribeLoad.Topic::partitions).sum(),
                topics.stream().mapToLong(DescribeLoad.Topic::records).sum(),
                topics.stream().mapToLong(DescribeLoad.Topic::bytes).sum(),
                topics.stream().mapToLong(DescribeLoad.Topic::remoteBytes).sum(),
                survey.brokers().size(),
                listed.stream().filter(group -> !examined.contains(group)).count(),
                first(survey.notes(), note -> note),
                survey.isPartial());
    }

    /** The survey reports it if the groups cannot be listed. */
    private static List<LagEstimate> estimates(Visit visit) {
        try {
            return visit.inspect().estimateLags(Optional.empty(), true);
        } catch (MlogException unavailable) {
            return List.of();
        }
    }

    static Comparator<LagEstimate> mostSuspiciousFirst() {
        long nowMs = System.currentTimeMillis();
        return comparing((LagEstimate each) -> isSuspicious(each, nowMs))
                .thenComparingLong(LagEstimate::waitingMs)
                .reversed();
    }

    /** A share group can have findings without any lag. */
    private static boolean isSuspicious(LagEstimate estimate, long nowMs) {
        return estimate.irregular()
                || estimate.group().groupType().equals("share")
                || (estimate.waitingMs() > SUSPICIOUS_MS
                        && nowMs - estimate.committedAtMs() < ABANDONED_MS);
    }

    /** Values within a factor of two are equal, so that a ranking by them is stable. */
    static int magnitude(long value) {
        return Long.SIZE - Long.numberOfLeadingZeros(value);
    }

    private static <S, T> Rows<T> first(List<S> all, Function<S, T> row) {
        return new Rows<>(all.size(), all.stream().limit(SHOWN).map(row).toList());
    }
}
