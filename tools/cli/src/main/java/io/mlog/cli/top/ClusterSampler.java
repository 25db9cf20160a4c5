package io.mlog.cli.top;

import io.mlog.admin.Examination;
import io.mlog.admin.Inspector;
import io.mlog.admin.LagEstimate;
import io.mlog.admin.Survey;
import io.mlog.admin.TopicRates;
import io.mlog.admin.why.GroupLag;
import io.mlog.client.AdminClient;
import io.mlog.client.ConnectionConfig;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.protocol.DescribeCluster;
import io.mlog.protocol.DescribeHistory;
import io.mlog.protocol.DescribeLoad;
import io.mlog.protocol.Finding;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Takes samples with the requests of the console's overview. One thread samples, and any thread may
 * close it. Blocks.
 */
final class ClusterSampler implements AutoCloseable {
    /** The lag of further groups is estimated, so that a sample of a large cluster stays cheap. */
    private static final int MAX_EXAMINED = 30;

    private final ConnectionConfig config;
    private volatile AdminClient admin;
    private List<HostPort> addresses;
    private List<DescribeLoad.Topic> previous = List.of();
    private long previousNanos;

    ClusterSampler(ConnectionConfig config) {
        this.config = config;
        this.addresses = config.addresses();
        this.admin = AdminClient.connect(config);
    }

    /** Rates refer to the previous sample, so the first sample has none. */
    Sample take() {
        DescribeCluster.Response cluster = describeCluster();
        learnAddresses(cluster);
        List<LagEstimate> estimates = estimates();
        Set<String> examined =
                estimates.stream()
                        .sorted(LagEstimate.mostSuspiciousFirst())
                        .limit(MAX_EXAMINED)
                        .map(each -> each.group().group())
                        .collect(Collectors.toSet());
        long nowNanos = System.nanoTime();
        Examination examination =
                new Inspector(admin).examine(group -> examined.contains(group.group()));
        Survey survey = examination.survey();
        Map<String, Double> rates =
                TopicRates.between(
                        previous, survey.topics(), (nowNanos - previousNanos) / 1_000_000);
        previous = survey.topics();
        previousNanos = nowNanos;
        return new Sample(
                Instant.now().truncatedTo(ChronoUnit.SECONDS),
                cluster.displayName(),
                cluster.raft().leader(),
                findings(survey, estimates.size() - examined.size()),
                brokers(survey),
                topics(survey, rates),
                groups(examination, estimates));
    }

    /**
     * The client keeps retrying a broker that is starting, so the next sample begins with another.
     */
    private DescribeCluster.Response describeCluster() {
        try {
            return admin.describeCluster();
        } catch (MlogException e) {
            if (e.code() == ErrorCode.NOT_READY && !Thread.currentThread().isInterrupted()) {
                List<HostPort> rotated = new ArrayList<>(addresses);
                rotated.addLast(rotated.removeFirst());
                reconnect(rotated);
            }
            throw e;
        }
    }

    /** The survey reports it if the groups cannot be listed. */
    private List<LagEstimate> estimates() {
        try {
            return new Inspector(admin).estimateLags(Optional.empty(), true).groups();
        } catch (MlogException unavailable) {
            return List.of();
        }
    }

    /** Lets sampling continue when the brokers that the user named are offline. */
    private void learnAddresses(DescribeCluster.Response cluster) {
        List<HostPort> all =
                Stream.concat(
                                config.addresses().stream(),
                                cluster.nodes().stream().map(DescribeCluster.Node::addr))
                        .distinct()
                        .toList();
        if (!addresses.containsAll(all)) {
            reconnect(all);
        }
    }

    private void reconnect(List<HostPort> all) {
        addresses = all;
        admin.close();
        admin = AdminClient.connect(config.toBuilder().addresses(all).build());
    }

    private static List<Finding> findings(Survey survey, int unexamined) {
        List<Finding> findings = new ArrayList<>(survey.findings());
        findings.addAll(survey.notes());
        if (unexamined > 0) {
            findings.add(
                    Finding.notChecked(
                            "The lag of %s is estimated. To check all groups, run mlog why cluster."
                                    .formatted(Plural.of(unexamined, "group"))));
        }
        return findings;
    }

    private List<Sample.Broker> brokers(Survey survey) {
        Map<String, DescribeHistory.Response> histories = histories();
        return survey.brokers().stream()
                .sorted(Comparator.comparing(node -> node.state().equals("up")))
                .map(node -> broker(node, histories.get(node.id())))
                .toList();
    }

    private Map<String, DescribeHistory.Response> histories() {
        try {
            return new Inspector(admin)
                    .history(new DescribeHistory.Request(false, true, List.of(), List.of()));
        } catch (MlogException unavailable) {
            // Brokers with console=off record no history.
            return Map.of();
        }
    }

    private static Sample.Broker broker(
            DescribeCluster.Node node, DescribeHistory.@Nullable Response history) {
        Optional<Long> diskPercent =
                latest(history, "diskSize")
                        .filter(size -> size > 0)
                        .flatMap(
                                size -> latest(history, "diskUsed").map(used -> 100 * used / size));
        return new Sample.Broker(
                node.id(),
                node.state(),
                node.leads(),
                node.outOfSync(),
                latest(history, "bytesIn"),
                latest(history, "bytesOut"),
                diskPercent);
    }

    private static Optional<Long> latest(
            DescribeHistory.@Nullable Response history, String metric) {
        return Optional.ofNullable(history).stream()
                .flatMap(each -> each.series().stream())
                .filter(series -> series.metric().equals(metric))
                .map(series -> series.values().getLast())
                .filter(value -> value != DescribeHistory.NONE)
                .findFirst();
    }

    private static List<Sample.Topic> topics(Survey survey, Map<String, Double> rates) {
        return survey.topics().stream()
                .filter(topic -> !InternalTopics.contains(topic.name()))
                .map(topic ->
                        new Sample.Topic(
                                topic.name(),
                                topic.partitions(),
                                Optional.ofNullable(rates.get(topic.name())),
                                topic.bytes(),
                                topic.led() < topic.partitions()))
                .sorted(
                        Comparator.comparing((Sample.Topic topic) ->
                                        topic.recordsPerSecond().orElse(0.0))
                                .thenComparingLong(Sample.Topic::bytes)
                                .reversed())
                .toList();
    }

    private static List<Sample.Group> groups(Examination examination, List<LagEstimate> estimates) {
        Map<String, Sample.Group> groups = new TreeMap<>();
        for (LagEstimate lag : estimates) {
            String name = lag.group().group();
            groups.put(
                    name,
                    new Sample.Group(
                            name,
                            lag.group().state(),
                            lag.records(),
                            lag.waitingMs(),
                            lag.irregular(),
                            Optional.empty()));
        }
        for (GroupLag lag : examination.survey().groups()) {
            String name = lag.group().group();
            groups.put(
                    name,
                    new Sample.Group(
                            name,
                            lag.group().state(),
                            lag.records(),
                            lag.waitingMs(),
                            lag.isPartial(),
                            Optional.ofNullable(examination.deadLetters().get(name))));
        }
        return groups.values().stream()
                .sorted(
                        Comparator.comparingLong((Sample.Group group) -> group.waitingMs() / 1000)
                                .thenComparingLong(Sample.Group::records)
                                .reversed())
                .toList();
    }

    @Override
    public void close() {
        admin.close();
    }
}
