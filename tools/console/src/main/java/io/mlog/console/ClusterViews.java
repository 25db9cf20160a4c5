package io.mlog.console;

import io.mlog.client.Survey;
import io.mlog.model.InternalTopics;
import io.mlog.model.Principals;
import io.mlog.protocol.DescribeCluster;
import io.mlog.protocol.DescribeConfigs;
import io.mlog.protocol.DescribeLoad;
import io.mlog.protocol.Finding;
import io.mlog.services.Pages;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The overview and the brokers. The overview has the same size however large the cluster is. */
final class ClusterViews {
    private static final int SHOWN = 6;

    private ClusterViews() {}

    record Who(
            Optional<String> user,
            boolean mayChange,
            boolean logins,
            boolean session,
            String broker) {}

    record Overview(
            Rows<Finding> findings,
            Rows<GroupViews.Summary> groups,
            Rows<TopicViews.Summary> topics,
            long partitions,
            long records,
            long bytes,
            int brokers) {}

    /** Without {@code againstStop} when the broker did not answer. */
    record Broker(DescribeCluster.Node node, Optional<List<String>> againstStop) {}

    static Who visitor(Visit visit, Query query) {
        Pages.Visitor visitor = query.request().visitor();
        return new Who(
                Optional.of(visitor.principal())
                        .filter(name -> !name.equals(Principals.ANONYMOUS))
                        .map(Principals::userOf),
                visitor.mayChange(),
                visit.logins(),
                visitor.session(),
                visit.address().toString());
    }

    static Overview overview(Visit visit) {
        Visit.Look look = visit.look();
        Survey survey = look.survey();
        List<DescribeLoad.Topic> topics =
                survey.topics().stream()
                        .filter(topic -> !InternalTopics.contains(topic.name()))
                        .sorted(
                                Comparator.comparingDouble(look::rate)
                                        .thenComparingLong(DescribeLoad.Topic::bytes)
                                        .reversed())
                        .toList();
        return new Overview(
                first(survey.findings(), finding -> finding),
                first(survey.groups(), GroupViews.Summary::of),
                first(topics, topic -> TopicViews.Summary.of(topic, look)),
                topics.stream().mapToLong(DescribeLoad.Topic::partitions).sum(),
                topics.stream().mapToLong(DescribeLoad.Topic::records).sum(),
                topics.stream().mapToLong(DescribeLoad.Topic::bytes).sum(),
                survey.brokers().size());
    }

    static List<Broker> brokers(Visit visit) {
        Map<String, List<String>> against = visit.inspect().againstStop();
        return visit.admin().describeCluster().nodes().stream()
                .map(node -> new Broker(node, Optional.ofNullable(against.get(node.id()))))
                .toList();
    }

    static List<DescribeConfigs.Config> settings(Visit visit, Query query) {
        return visit.admin().describeSettings(query.text("node")).configs();
    }

    private static <S, T> Rows<T> first(List<S> all, Function<S, T> row) {
        return new Rows<>(all.size(), all.stream().limit(SHOWN).map(row).toList());
    }
}
