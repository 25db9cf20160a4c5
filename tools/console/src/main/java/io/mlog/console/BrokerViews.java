package io.mlog.console;

import io.mlog.model.MlogException;
import io.mlog.model.OffsetGap;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeBalance;
import io.mlog.protocol.DescribeCluster;
import io.mlog.protocol.DescribeConfigs;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.ListReassignments;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The brokers, their settings, and the movement of replicas between them. */
final class BrokerViews {
    private static final int MAX_MOVES = 50;

    /** Progress takes a request to every leader for each topic. */
    private static final int MAX_MEASURED_TOPICS = 10;

    private BrokerViews() {}

    /** Without {@code againstStop} when the broker did not answer. */
    record Broker(
            DescribeCluster.Node node, Optional<List<String>> againstStop, boolean controller) {}

    /** {@code percent} is how much of the log the slowest new replica has copied. */
    record Reassignment(ListReassignments.Move move, Optional<Long> percent) {}

    /** With {@code plain}, the brokers do not check their partitions for reasons against a stop. */
    static List<Broker> brokers(Visit visit, Query query) {
        Map<String, List<String>> against =
                query.optional("plain").isPresent() ? Map.of() : visit.inspect().againstStop();
        DescribeCluster.Response cluster = visit.admin().describeCluster();
        return cluster.nodes().stream()
                .map(node ->
                        new Broker(
                                node,
                                Optional.ofNullable(against.get(node.id())),
                                cluster.raft().leader().equals(Optional.of(node.id()))))
                .toList();
    }

    static List<DescribeConfigs.Config> settings(Visit visit, Query query) {
        return visit.admin().describeSettings(query.text("node")).configs();
    }

    /** The plan with its first moves. */
    static DescribeBalance.Response balance(Visit visit) {
        DescribeBalance.Response plan = visit.admin().describeBalance();
        return new DescribeBalance.Response(
                plan.mode(),
                plan.state(),
                plan.running(),
                plan.planned(),
                plan.bytes(),
                plan.brokers(),
                plan.moves().stream().limit(MAX_MOVES).toList(),
                plan.blockers(),
                List.of());
    }

    static Rows<Reassignment> reassignments(Visit visit, Query query) {
        List<ListReassignments.Move> all = visit.admin().reassignments(query.optional("topic"));
        List<ListReassignments.Move> shown = all.stream().limit(MAX_MOVES).toList();
        Map<TopicPartition, DescribeTopic.Partition> logs = new HashMap<>();
        shown.stream()
                .map(ListReassignments.Move::topic)
                .distinct()
                .limit(MAX_MEASURED_TOPICS)
                .forEach(topic -> addLogs(visit, topic, logs));
        return new Rows<>(
                all.size(),
                shown.stream()
                        .map(move ->
                                new Reassignment(
                                        move,
                                        Optional.ofNullable(
                                                        logs.get(
                                                                new TopicPartition(
                                                                        move.topic(),
                                                                        move.partition())))
                                                .flatMap(each -> percent(move.adding(), each))))
                        .toList());
    }

    private static void addLogs(
            Visit visit, String topic, Map<TopicPartition, DescribeTopic.Partition> logs) {
        try {
            for (DescribeTopic.Partition each :
                    visit.admin().describeTopicByLeaders(topic).partitions()) {
                logs.put(new TopicPartition(topic, each.partition()), each);
            }
        } catch (MlogException deletedOrHidden) {
            // The topic's reassignments are listed without their progress.
        }
    }

    private static Optional<Long> percent(List<String> adding, DescribeTopic.Partition partition) {
        return partition.log().flatMap(log -> percent(adding, log, partition.gaps()));
    }

    static Optional<Long> percent(
            List<String> adding, DescribeTopic.Log log, List<OffsetGap> gaps) {
        // A new replica of a tiered partition starts at the end of the uploaded records.
        long first =
                log.remote()
                        .filter(remote -> !remote.keptLocally())
                        .map(DescribeTopic.Remote::endOffset)
                        .orElse(0L);
        long records =
                Math.max(
                        1,
                        OffsetGap.records(
                                gaps, Math.max(first, log.logStartOffset()), log.logEndOffset()));
        return log.followers().stream()
                .filter(follower -> adding.contains(follower.nodeId()))
                .map(follower ->
                        follower.inSync()
                                ? 100
                                : Math.clamp(100 - 100 * follower.lag() / records, 0L, 99L))
                .min(Comparator.naturalOrder());
    }
}
