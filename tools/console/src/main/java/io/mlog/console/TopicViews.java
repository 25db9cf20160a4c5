package io.mlog.console;

import static java.util.Comparator.comparing;
import static java.util.Comparator.comparingDouble;
import static java.util.Comparator.comparingInt;
import static java.util.Comparator.comparingLong;

import io.mlog.admin.GroupList;
import io.mlog.admin.LagEstimate;
import io.mlog.admin.why.GroupLag;
import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import io.mlog.model.OffsetGap;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeGroup;
import io.mlog.protocol.DescribeLag;
import io.mlog.protocol.DescribeLoad;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.TopicHealth;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The list of topics, and a topic with its partitions, readers and configs. */
final class TopicViews {
    private static final int MAX_READERS = 20;

    private static final Map<String, Comparator<DescribeTopic.Partition>> PARTITION_COLUMNS =
            Map.of(
                    "partition",
                    comparingInt(DescribeTopic.Partition::partition),
                    "leader",
                    comparing(each -> each.leaderNodeId().orElse("")),
                    "replicas",
                    comparing(each -> each.replicas().toString()),
                    "isr",
                    comparingInt(each -> each.isr().size()),
                    "start",
                    comparing(
                            each -> each.log().map(DescribeTopic.Log::logStartOffset).orElse(-1L)),
                    "end",
                    comparing(each -> each.log().map(DescribeTopic.Log::highWatermark).orElse(-1L)),
                    "bytes",
                    comparing(each -> each.log().map(DescribeTopic.Log::sizeBytes).orElse(-1L)),
                    "remoteBytes",
                    comparing(
                            each -> remote(each).map(DescribeTopic.Remote::sizeBytes).orElse(-1L)),
                    "uploadLag",
                    comparing(
                            each -> remote(each).map(DescribeTopic.Remote::waitingMs).orElse(-1L)));

    private TopicViews() {}

    /** {@code partial} if the totals lack partitions whose leader did not respond. */
    record Summary(
            String name,
            int partitions,
            int replicas,
            long records,
            long bytes,
            long remoteBytes,
            long uploadLagMs,
            Optional<Double> perSecond,
            String health,
            Optional<DescribeLoad.Retention> retention,
            boolean partial) {
        static Summary of(DescribeLoad.Topic topic, Visit.Look look) {
            return new Summary(
                    topic.name(),
                    topic.partitions(),
                    topic.replicas(),
                    topic.records(),
                    topic.bytes(),
                    topic.remoteBytes(),
                    topic.uploadLagMs(),
                    Optional.ofNullable(look.rates().get(topic.name())),
                    TopicHealth.of(topic).word(),
                    topic.retention(),
                    topic.led() < topic.partitions());
        }
    }

    record Topic(Summary summary, boolean internal, List<FindingRow> findings) {}

    record Extent(
            long start,
            long end,
            long bytes,
            Optional<DescribeTopic.Remote> remote,
            List<OffsetGap> gaps) {}

    /** {@code readers} has an offset, or -1, for each row of {@link Partitions#readers}. */
    record Partition(
            int partition,
            boolean well,
            Optional<String> leader,
            List<String> replicas,
            List<String> isr,
            Optional<Extent> log,
            List<Long> readers) {}

    record Partitions(
            Rows<Partition> partitions, Rows<GroupViews.Summary> readers, List<String> gaps) {}

    static Rows<Summary> list(Visit visit, Query query) {
        Visit.Look look = visit.look();
        boolean internal = query.optional("like").orElse("").startsWith("_");
        return Rows.of(
                look.topics().stream()
                        .filter(topic ->
                                query.likes(topic.name())
                                        && (internal || !InternalTopics.contains(topic.name())))
                        .toList(),
                query,
                Map.of(
                        "name",
                        comparing(DescribeLoad.Topic::name),
                        "records",
                        comparingLong(DescribeLoad.Topic::records),
                        "perSecond",
                        comparingDouble(look::rate),
                        "bytes",
                        comparingLong(DescribeLoad.Topic::bytes),
                        "remoteBytes",
                        comparingLong(DescribeLoad.Topic::remoteBytes),
                        "partitions",
                        comparingInt(DescribeLoad.Topic::partitions),
                        "replicas",
                        comparingInt(DescribeLoad.Topic::replicas),
                        "health",
                        comparing(TopicHealth::of).reversed(),
                        "retention",
                        comparingLong(
                                topic -> topic.retention().map(TopicViews::retainedMs).orElse(-1L)),
                        "cleanupPolicy",
                        comparing(topic ->
                                topic.retention()
                                        .map(DescribeLoad.Retention::cleanupPolicy)
                                        .orElse(""))),
                topic -> Summary.of(topic, look));
    }

    private static long retainedMs(DescribeLoad.Retention retention) {
        return retention.deletes() && retention.ms() >= 0 ? retention.ms() : Long.MAX_VALUE;
    }

    static Topic one(Visit visit, Query query) {
        String name = query.text("topic");
        List<FindingRow> findings = FindingRow.of(visit.inspect().diagnoses(name));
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
        return look.topics().stream()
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
        GroupList<LagEstimate> estimates = visit.inspect().estimateLags(Optional.of(topic), true);
        List<LagEstimate> readers = estimates.groups();
        Set<String> names =
                readers.stream()
                        .sorted(comparingLong(LagEstimate::waitingMs).reversed())
                        .limit(MAX_READERS)
                        .map(each -> each.group().group())
                        .collect(Collectors.toSet());
        GroupList<GroupLag> exact = GroupViews.lags(visit, names, estimates.gaps());
        List<GroupLag> shown =
                exact.groups().stream()
                        .map(group -> within(topic, group))
                        .filter(TopicViews::isReader)
                        .sorted(GroupViews.MOST_DELAYED)
                        .toList();
        return new Partitions(
                Rows.of(all, query, PARTITION_COLUMNS, each -> partition(topic, each, shown)),
                new Rows<>(
                        readers.size() > MAX_READERS ? readers.size() : shown.size(),
                        shown.stream().map(GroupViews.Summary::of).toList()),
                exact.gaps());
    }

    /** A group has no lag in a partition that is offline. */
    private static boolean isReader(GroupLag group) {
        return !group.lags().isEmpty()
                || !group.group().offsets().isEmpty()
                || group.share().filter(share -> !share.partitions().isEmpty()).isPresent();
    }

    private static GroupLag within(String topic, GroupLag group) {
        Map<TopicPartition, DescribeLag.Lag> lags = new HashMap<>(group.lags());
        lags.keySet().removeIf(partition -> !partition.topic().equals(topic));
        DescribeGroup.Response all = group.group();
        // An offset in another topic would count as a partition whose lag is unknown.
        List<DescribeGroup.Offset> offsets =
                all.offsets().stream()
                        .filter(each -> each.partition().topic().equals(topic))
                        .toList();
        return new GroupLag(
                new DescribeGroup.Response(
                        all.group(),
                        all.coordinatorNodeId(),
                        all.groupType(),
                        all.state(),
                        all.protocolType(),
                        all.epoch(),
                        all.assignor(),
                        all.members(),
                        offsets,
                        all.events()),
                lags,
                group.nowMs(),
                group.share().map(share -> ShareViews.within(topic, share)));
    }

    private static Partition partition(
            String topic, DescribeTopic.Partition partition, List<GroupLag> groups) {
        TopicPartition name = new TopicPartition(topic, partition.partition());
        List<Long> readers =
                groups.stream()
                        .map(group ->
                                group.group().offsets().stream()
                                                        .anyMatch(each ->
                                                                each.partition().equals(name))
                                                || group.share().isPresent()
                                        ? group.lags().get(name)
                                        : null)
                        .map(lag -> lag == null ? -1 : lag.at().offset())
                        .toList();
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
                                        log.sizeBytes(),
                                        log.remote(),
                                        partition.gaps())),
                readers);
    }

    private static boolean isWell(DescribeTopic.Partition partition) {
        return partition.leaderNodeId().isPresent()
                && partition.isr().size() == partition.replicas().size()
                && partition.log().filter(log -> log.problem().isEmpty()).isPresent();
    }

    private static Optional<DescribeTopic.Remote> remote(DescribeTopic.Partition partition) {
        return partition.log().flatMap(DescribeTopic.Log::remote);
    }
}
