package io.mlog.admin.why;

import io.mlog.client.why.GroupOverview;
import io.mlog.client.why.HoldingTransaction;
import io.mlog.client.why.Phrases;
import io.mlog.model.Plural;
import io.mlog.protocol.DescribeCluster;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.Finding;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Produces the explanations of {@code mlog why} from broker responses. Stateless and thread-safe.
 * {@code nowMs} is the current time, in ms since the epoch.
 */
public final class Why {
    /** Most partitions of a topic that are explained, or named in a sentence. */
    private static final int MAX_PARTITIONS = 20;

    private Why() {}

    /**
     * Explains one partition.
     *
     * @param topic as described by its partition leaders
     * @return empty when the topic has no such partition
     */
    public static Optional<List<String>> partition(
            DescribeTopic.Response topic,
            int partition,
            DescribeCluster.Response cluster,
            List<HoldingTransaction> holding,
            long nowMs) {
        return topic.partitions().stream()
                .filter(each -> each.partition() == partition)
                .findFirst()
                .map(found -> {
                    List<String> sentences =
                            new ArrayList<>(
                                    PartitionWhy.sentences(topic, found, cluster, holding, nowMs));
                    topic.link().ifPresent(link -> sentences.add(link.sentence()));
                    return sentences;
                });
    }

    /**
     * Explains a topic. Healthy partitions are summarized, and one affected partition is explained
     * in detail for each cause.
     *
     * @param topic the topic as described by its partition leaders
     */
    public static List<String> topic(
            DescribeTopic.Response topic,
            DescribeCluster.Response cluster,
            List<HoldingTransaction> holding,
            long nowMs) {
        List<DescribeTopic.Partition> ailing =
                topic.partitions().stream()
                        .filter(each -> !PartitionWhy.isWell(each, cluster) || isWaiting(each))
                        .toList();
        List<String> sentences = new ArrayList<>();
        int all = topic.partitions().size();
        sentences.add(
                "%s has %s and replication factor %s; %s."
                        .formatted(
                                topic.topic(),
                                Plural.of(all, "partition"),
                                topic.replicas(),
                                ailing.isEmpty()
                                        ? "every partition has a leader, all replicas are in sync, and all records are committed"
                                        : Plural.of(
                                                        ailing.size(),
                                                        "partition needs",
                                                        "partitions need")
                                                + " attention"));
        topic.link().ifPresent(link -> sentences.add(link.sentence()));
        if (ailing.isEmpty()) {
            topic.partitions().stream()
                    .flatMap(each -> PartitionWhy.invalidRecords(each, nowMs).stream())
                    .findFirst()
                    .ifPresent(sentences::add);
        }
        long leaderless = ailing.stream().filter(each -> each.leaderNodeId().isEmpty()).count();
        if (leaderless > 0) {
            sentences.add(
                    "%s no leader and cannot be read or written."
                            .formatted(Plural.of(leaderless, "partition has", "partitions have")));
        }
        Map<Set<String>, List<DescribeTopic.Partition>> byCause =
                ailing.stream()
                        .collect(
                                Collectors.groupingBy(
                                        each -> PartitionWhy.causes(each, cluster),
                                        LinkedHashMap::new,
                                        Collectors.toList()));
        int untold = ailing.size();
        for (List<DescribeTopic.Partition> alike :
                byCause.values().stream().limit(MAX_PARTITIONS).toList()) {
            sentences.addAll(PartitionWhy.sentences(topic, alike.get(0), cluster, holding, nowMs));
            List<String> others =
                    alike.stream()
                            .skip(1)
                            .map(each -> topic.topic() + "-" + each.partition())
                            .toList();
            if (!others.isEmpty()) {
                sentences.add(
                        "The same cause affects %s. Run mlog why partition for details."
                                .formatted(Phrases.some(others, MAX_PARTITIONS)));
            }
            untold -= alike.size();
        }
        if (untold > 0) {
            sentences.add(
                    "%s not shown."
                            .formatted(
                                    Plural.of(untold, "more partition is", "more partitions are")));
        }
        return sentences;
    }

    /** Explains a group, including the transactions that block it. */
    public static List<String> group(
            GroupOverview group, List<HoldingTransaction> holding, long nowMs) {
        return GroupWhy.sentences(group, holding, nowMs);
    }

    /** Explains a share group, including the findings that brokers have reported about it. */
    public static List<String> shareGroup(GroupLag lag, List<Finding> reported) {
        return ShareWhy.sentences(
                lag,
                reported,
                lag.share()
                        .orElseThrow(() ->
                                new IllegalArgumentException(
                                        "group '%s' is not a share group"
                                                .formatted(lag.group().group()))));
    }

    private static boolean isWaiting(DescribeTopic.Partition partition) {
        return partition
                .log()
                .filter(log -> log.highWatermark() < log.logEndOffset() || log.isHeldBack())
                .isPresent();
    }
}
