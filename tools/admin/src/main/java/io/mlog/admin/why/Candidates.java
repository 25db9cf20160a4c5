package io.mlog.admin.why;

import io.mlog.client.why.Phrases;
import io.mlog.model.OffsetGap;
import io.mlog.model.Plural;
import io.mlog.protocol.DescribeCluster;
import io.mlog.protocol.DescribeTopic.Candidate;
import io.mlog.protocol.DescribeTopic.Extent;
import io.mlog.protocol.DescribeTopic.Partition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Describes in sentences which records the replicas of a leaderless partition have, and what an
 * unclean election would cost.
 */
public final class Candidates {
    private static final Comparator<Extent> LENGTH =
            Comparator.comparingInt(Extent::lastEpoch).thenComparingLong(Extent::endOffset);

    private Candidates() {}

    /** A sentence for each replica that was in sync or has reported its log. */
    public static List<String> sentences(Partition partition) {
        return partition.candidates().stream()
                .map(each -> sentence(each, partition.gaps()))
                .toList();
    }

    private static String sentence(Candidate candidate, List<OffsetGap> gaps) {
        String was = candidate.wasInSync() ? "was in sync" : "was not in sync";
        if (!candidate.usable()) {
            return "%s %s, but its replica is unusable.".formatted(candidate.nodeId(), was);
        }
        return candidate
                .log()
                .map(log ->
                        "%s has %s, up to offset %s; it %s."
                                .formatted(
                                        candidate.nodeId(),
                                        Plural.of(
                                                OffsetGap.records(
                                                        gaps, log.startOffset(), log.endOffset()),
                                                "record"),
                                        log.endOffset(),
                                        was))
                .orElseGet(() ->
                        "%s %s, but has not reported its log yet."
                                .formatted(candidate.nodeId(), was));
    }

    /** The cost of an unclean election if every replica that has reported its log is online. */
    public static Optional<String> costOfUncleanElection(Partition partition) {
        return cost(partition, List.of());
    }

    /** The cost of an unclean election now; empty when no replica could lead. */
    public static Optional<String> costOfUncleanElection(
            Partition partition, DescribeCluster.Response cluster) {
        return cost(
                partition,
                cluster.nodes().stream()
                        .filter(node -> !node.state().equals("up"))
                        .map(DescribeCluster.Node::id)
                        .toList());
    }

    private static Optional<String> cost(Partition partition, List<String> offline) {
        return partition.candidates().stream()
                .filter(each -> each.log().isPresent() && !offline.contains(each.nodeId()))
                .max(Comparator.comparing(each -> each.log().orElseThrow(), LENGTH))
                .map(longest -> cost(partition, longest, offline));
    }

    private static String cost(Partition partition, Candidate longest, List<String> offline) {
        long end = longest.log().orElseThrow().endOffset();
        long readable =
                partition.candidates().stream()
                        .flatMap(each -> each.log().stream())
                        .mapToLong(Extent::highWatermark)
                        .max()
                        .orElse(end);
        List<String> losses = new ArrayList<>();
        long lost = OffsetGap.records(partition.gaps(), end, readable);
        if (lost > 0) {
            losses.add(
                    "%s that consumers could already read (from offset %s)"
                            .formatted(Plural.of(lost, "record"), end));
        }
        List<String> silent =
                partition.candidates().stream()
                        .filter(each ->
                                each.wasInSync()
                                        && (each.log().isEmpty()
                                                || offline.contains(each.nodeId())))
                        .map(Candidate::nodeId)
                        .toList();
        if (!silent.isEmpty()) {
            losses.add("any records stored only on %s".formatted(Phrases.list(silent)));
        }
        // The ISR then names a broker that has returned with another data directory.
        if (partition.candidates().stream().noneMatch(Candidate::wasInSync)) {
            losses.add(
                    "all acknowledged records from offset %s on that only the previous data directory of %s has (their number is unknown)"
                            .formatted(end, Phrases.list(partition.isr())));
        }
        return "An unclean election would make %s the leader and lose %s."
                .formatted(
                        longest.nodeId(),
                        losses.isEmpty() ? "no known records" : Phrases.list(losses));
    }
}
