package io.mlog.console;

import io.mlog.client.why.GroupLag;
import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeLag;
import io.mlog.protocol.DescribeLoad;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.Finding;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The list of topics, and a topic with its partitions, readers and configs. */
final class TopicViews {
    private static final int MAX_READERS = 20;

    private TopicViews() {}

    record Summary(
            String name,
            int partitions,
            int replicas,
            long records,
            long bytes,
            Optional<Double> perSecond) {
        static Summary of(DescribeLoad.Topic topic, Visit.Look look) {
            return new Summary(
                    topic.name(),
                    topic.partitions(),
                    topic.replicas(),
                    topic.records(),
                    topic.bytes(),
                    Optional.ofNullable(look.rates().get(topic.name())));
        }
    }

    record Topic(Summary summary, boolean internal, List<Finding> findings) {}

    record Reader(String group, long offset) {}

    record Extent(long start, long end, long bytes) {}

    record Partition(
            int partition,
            boolean well,
            Optional<String> leader,
            List<String> replicas,
            List<String> isr,
            Optional<Extent> log,
            List<Reader> readers) {}

    record Partitions(Rows<Partition> partitions, Rows<GroupViews.Summary> readers) {}

    static Rows<Summary> list(Visit visit, Query query) {
        Visit.Look look = visit.look();
        boolean internal = query.optional("like").orElse("").startsWith("_");
        return Rows.of(
                look.survey().topics().stream()
                        .filter(topic ->
                                query.likes(topic.name())
                                        && (internal || !InternalTopics.contains(topic.name())))
                        .toList(),
                query,
                topic -> Summary.of(topic, look));
    }

    static Topic one(Visit visit, Query query) {
        String name = query.text("topic");
        List<Finding> findings = visit.inspect().findings(name);
        if (summary(visit.look(), name).isEmpty()) {
            visit.forget();
        }
        return new Topic(
                summary(visit.look(), name)
                        .orElseThrow(() ->
                                new MlogException(
                                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                                        "topic '%s' does not exist".formatted(name))),
                InternalTopics.contains(name),
                findings);
    }

    private static Optional<Summary> summary(Visit.Look look, String name) {
        return look.survey().topics().stream()
                .filter(topic -> topic.name().equals(name))
                .findFirst()
                .map(topic -> Summary.of(topic, look));
    }

    static List<DescribeTopic.Config> configs(Visit visit, Query query) {
        return visit.admin().describeTopic(query.text("topic")).configs();
    }

    /** Those that are not well first. */
    static Partitions partitions(Visit visit, Query query) {
        String topic = query.text("topic");
        List<DescribeTopic.Partition> all =
                visit.admin().describeTopicByLeaders(topic).partitions().stream()
                        .sorted(Comparator.comparing(TopicViews::isWell))
                        .toList();
        List<GroupLag> readers =
                visit.look().survey().groups().stream()
                        .map(group -> within(topic, group))
                        .filter(group -> !group.lags().isEmpty())
                        .sorted(Comparator.<GroupLag>comparingLong(GroupLag::waitingMs).reversed())
                        .toList();
        List<GroupLag> shown = readers.stream().limit(MAX_READERS).toList();
        return new Partitions(
                Rows.of(all, query, each -> partition(topic, each, shown)),
                new Rows<>(readers.size(), shown.stream().map(GroupViews.Summary::of).toList()));
    }

    private static GroupLag within(String topic, GroupLag group) {
        Map<TopicPartition, DescribeLag.Lag> lags = new HashMap<>(group.lags());
        lags.keySet().removeIf(partition -> !partition.topic().equals(topic));
        return new GroupLag(
                group.group(),
                lags,
                group.nowMs(),
                group.share().map(share -> ShareViews.within(topic, share)));
    }

    private static Partition partition(
            String topic, DescribeTopic.Partition partition, List<GroupLag> groups) {
        List<Reader> readers = new ArrayList<>();
        for (GroupLag group : groups) {
            DescribeLag.Lag lag =
                    group.lags().get(new TopicPartition(topic, partition.partition()));
            if (lag != null) {
                readers.add(new Reader(group.group().group(), lag.at().offset()));
            }
        }
        return new Partition(
                partition.partition(),
                isWell(partition),
                partition.leaderNodeId(),
                partition.replicas(),
                partition.isr(),
                partition
                        .log()
                        .map(log ->
                                new Extent(
                                        log.logStartOffset(),
                                        log.highWatermark(),
                                        log.sizeBytes())),
                readers);
    }

    private static boolean isWell(DescribeTopic.Partition partition) {
        return partition.leaderNodeId().isPresent()
                && partition.isr().size() == partition.replicas().size()
                && partition.log().filter(log -> log.problem().isEmpty()).isPresent();
    }
}
