package io.mlog.admin.why;

import io.mlog.client.why.HoldingTransaction;
import io.mlog.client.why.Phrases;
import io.mlog.model.Elapsed;
import io.mlog.model.ErrorCode;
import io.mlog.model.OffsetGap;
import io.mlog.model.Plural;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeCluster;
import io.mlog.protocol.DescribeTopic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Explains the state of a partition: its leader, the in-sync replicas, why the high watermark does
 * not rise, and refused requests. One use.
 */
final class PartitionWhy {
    /** Older refusals say nothing about the present. */
    private static final long RECENT_MS = 10 * 60_000;

    private static final String MIN_ISR = "min.insync.replicas";
    private static final String UNCLEAN = "unclean.leader.election.enable";

    private final String name;
    private final DescribeTopic.Partition partition;
    private final DescribeCluster.Response cluster;
    private final Map<String, String> configs;
    private final Map<String, DescribeCluster.Node> nodes;
    private final long nowMs;
    private final int replicationFactor;
    private final List<String> sentences = new ArrayList<>();

    private PartitionWhy(
            DescribeTopic.Response topic,
            DescribeTopic.Partition partition,
            DescribeCluster.Response cluster,
            long nowMs) {
        this.name = topic.topic() + "-" + partition.partition();
        this.partition = partition;
        this.cluster = cluster;
        this.configs =
                topic.configs().stream()
                        .filter(config -> config.value().isPresent())
                        .collect(
                                Collectors.toMap(
                                        DescribeTopic.Config::name,
                                        config -> config.value().orElseThrow()));
        this.nodes =
                cluster.nodes().stream()
                        .collect(Collectors.toMap(DescribeCluster.Node::id, Function.identity()));
        this.nowMs = nowMs;
        // During a reassignment, the partition also lists the replicas that are being added.
        this.replicationFactor = Math.min(topic.replicas(), partition.replicas().size());
    }

    /**
     * Explains a partition.
     *
     * @param topic as its leaders describe it; a partition's log is missing where its leader did
     *     not answer
     */
    static List<String> sentences(
            DescribeTopic.Response topic,
            DescribeTopic.Partition partition,
            DescribeCluster.Response cluster,
            List<HoldingTransaction> holding,
            long nowMs) {
        TopicPartition name = new TopicPartition(topic.topic(), partition.partition());
        return new PartitionWhy(topic, partition, cluster, nowMs)
                .explain(holding.stream().filter(each -> each.partition().equals(name)).toList());
    }

    /**
     * Whether no problem is to be reported; a broker that does not answer counts as a possible
     * problem.
     */
    static boolean isWell(DescribeTopic.Partition partition, DescribeCluster.Response cluster) {
        return partition.leaderNodeId().isPresent()
                && partition.isr().size() == partition.replicas().size()
                && partition
                        .log()
                        .filter(log -> log.online() && log.problem().isEmpty())
                        .isPresent()
                && cluster.nodes().stream()
                        .filter(node -> partition.replicas().contains(node.id()))
                        .allMatch(PartitionWhy::isWell);
    }

    /** What is wrong with a partition: equal for those that one explanation serves. */
    static Set<String> causes(DescribeTopic.Partition partition, DescribeCluster.Response cluster) {
        Set<String> causes = new HashSet<>();
        cluster.nodes().stream()
                .filter(node -> partition.replicas().contains(node.id()) && !isWell(node))
                .forEach(node -> causes.add("unwell " + node.id()));
        partition.replicas().stream()
                .filter(node -> !partition.isr().contains(node))
                .forEach(node -> causes.add("out of sync " + node));
        DescribeTopic.Log log = partition.log().orElse(null);
        if (log == null || partition.leaderNodeId().isEmpty()) {
            causes.add("no word from " + partition.leaderNodeId());
            return causes;
        }
        log.problem().ifPresent(causes::add);
        log.openTransactions().forEach(open -> causes.add("transaction " + open.producerId()));
        if (log.highWatermark() < log.logEndOffset()) {
            causes.add("uncommitted");
        }
        return causes;
    }

    private static boolean isWell(DescribeCluster.Node node) {
        return node.state().equals("up") && node.problems().filter(List::isEmpty).isPresent();
    }

    private List<String> explain(List<HoldingTransaction> holding) {
        leader();
        replicas();
        partition.replicas().stream()
                .map(nodes::get)
                .filter(Objects::nonNull)
                .forEach(this::problems);
        partition.log().filter(_ -> partition.leaderNodeId().isPresent()).ifPresent(this::log);
        partition
                .log()
                .filter(log -> log.online() && log.isHeldBack())
                .ifPresent(this::lastStableOffset);
        holding.forEach(each -> say(each.explain(nowMs)));
        return sentences;
    }

    private void lastStableOffset(DescribeTopic.Log log) {
        long stable = log.lastStableOffset().orElseThrow();
        say(
                "Consumers that use read_committed stop at offset %s (the last stable offset), %s below the high watermark."
                        .formatted(stable, log.highWatermark() - stable));
        if (log.openTransactions().stream().noneMatch(each -> each.firstOffset() <= stable)) {
            say(
                    "The transaction that starts at that offset has ended. Consumers will continue when the high watermark passes its marker.");
        }
    }

    private void problems(DescribeCluster.Node node) {
        node.problems()
                .ifPresentOrElse(
                        own ->
                                own.forEach(problem ->
                                        say("%s reports: %s.".formatted(node.id(), problem))),
                        () -> {
                            if (node.state().equals("up")) {
                                say("%s did not report its health.".formatted(node.id()));
                            }
                        });
    }

    private void leader() {
        if (partition.leaderNodeId().isEmpty()) {
            leaderless();
            return;
        }
        String leader = partition.leaderNodeId().get();
        String address = partition.leaderAddr().map(at -> " at " + at).orElse("");
        say(
                "The leader of %s is %s%s (leader epoch %s)."
                        .formatted(name, leader, address, partition.leaderEpoch()));
        if (partition.log().isEmpty()) {
            say(
                    "%s did not report on this partition (its state in the metadata is %s), so the following is based on the metadata only. If the leader has failed, an in-sync replica will be elected to replace it."
                            .formatted(leader, state(leader)));
        }
    }

    private void leaderless() {
        say(
                "%s has no leader and cannot be read or written until one is elected (the last leader epoch was %s)."
                        .formatted(name, partition.leaderEpoch()));
        if (partition.candidates().stream()
                .anyMatch(each -> each.log().isPresent() || !each.usable())) {
            candidates();
            return;
        }
        List<String> others =
                partition.replicas().stream()
                        .filter(node -> !partition.isr().contains(node))
                        .toList();
        say(
                "Only an in-sync replica can become leader, because it has every acknowledged record. ISR: %s."
                        .formatted(
                                Phrases.list(
                                        partition.isr().stream().map(this::withState).toList())));
        say(
                "What to do: restart %s with the existing data directory. The partition gets a leader as soon as an in-sync replica is back, and no records are lost."
                        .formatted(Phrases.list(partition.isr())));
        if (!others.isEmpty() && !configs.isEmpty()) {
            say(
                    "%s may be missing acknowledged records and %s become leader while %s is %s."
                            .formatted(
                                    Phrases.list(others.stream().map(this::withState).toList()),
                                    "true".equals(configs.get(UNCLEAN)) ? "may" : "cannot",
                                    UNCLEAN,
                                    configs.getOrDefault(UNCLEAN, "false")));
        }
    }

    private void candidates() {
        Candidates.sentences(partition).forEach(this::say);
        List<String> missing =
                partition.candidates().stream()
                        .filter(each -> each.wasInSync() && each.usable() && each.log().isEmpty())
                        .map(each -> withState(each.nodeId()))
                        .toList();
        if (partition.candidates().stream().anyMatch(DescribeTopic.Candidate::wasInSync)) {
            say(
                    "The former ISR member with the longest log becomes leader once all former members have reported their logs, or when election-wait-ms expires.");
        } else {
            say(
                    "What to do: restart %s with its previous data directory. If that is lost, use mlog topic elect with --unclean."
                            .formatted(Phrases.list(partition.isr())));
        }
        if (!missing.isEmpty()) {
            say(
                    "What to do: restart %s with the existing data directory."
                            .formatted(Phrases.list(missing)));
        }
        Candidates.costOfUncleanElection(partition, cluster).ifPresent(this::say);
    }

    private void replicas() {
        if (partition.replicas().size() == 1) {
            say(
                    "The replication factor is 1, so the partition is unavailable whenever %s is offline."
                            .formatted(only()));
            minIsr();
            return;
        }
        List<String> missing =
                partition.replicas().stream()
                        .filter(node -> !partition.isr().contains(node))
                        .toList();
        if (missing.isEmpty()) {
            say("All replicas are in sync: %s.".formatted(Phrases.list(partition.isr())));
        } else if (partition.leaderNodeId().isPresent()) {
            say(
                    "ISR: %s (out of %s)."
                            .formatted(
                                    Phrases.list(partition.isr()),
                                    Plural.of(partition.replicas().size(), "replica")));
            missing.forEach(
                    node -> say("%s is not in sync: %s.".formatted(node, whyMissing(node))));
        }
        minIsr();
    }

    private String only() {
        return partition.replicas().get(0);
    }

    private String whyMissing(String node) {
        String state = state(node);
        Optional<DescribeTopic.Follower> seen = follower(node);
        String lag =
                seen.map(follower ->
                                ", is %s behind and was last caught up %s ago"
                                        .formatted(
                                                Plural.of(follower.lag(), "record"),
                                                Elapsed.of(follower.sinceCurrentMs())))
                        .orElse("");
        return state.equals("up")
                ? "the broker is up" + lag + "; it will rejoin the ISR when it has caught up"
                : "the broker is %s%s; it will catch up when it is back online"
                        .formatted(state, lag);
    }

    private int minInSync() {
        return Math.min(Integer.parseInt(configs.getOrDefault(MIN_ISR, "1")), replicationFactor);
    }

    private void minIsr() {
        if (configs.isEmpty()) {
            return; // The caller may not see them.
        }
        int min = minInSync();
        if (partition.isr().size() < min) {
            say(
                    "%s is %s but only %s in sync, so produce requests with acks=all are rejected (NOT_ENOUGH_REPLICAS) until %s caught up. Requests with acks=1 are still accepted."
                            .formatted(
                                    MIN_ISR,
                                    min,
                                    Plural.of(partition.isr().size(), "replica is", "replicas are"),
                                    Plural.of(
                                            min - partition.isr().size(),
                                            "more has",
                                            "more have")));
        }
    }

    private void log(DescribeTopic.Log log) {
        if (log.online()) {
            DamagedLeader.sentences(partition).forEach(this::say);
            highWatermark(log);
            log.remote().ifPresent(remote -> remote(log, remote));
        } else {
            say(
                    "The partition's log is offline: %s."
                            .formatted(log.problem().orElse("unknown problem")));
        }
        log.refusals().stream()
                .filter(each -> nowMs - each.lastMs() < RECENT_MS)
                .forEach(each -> say(rejected(each, "", nowMs)));
    }

    private void remote(DescribeTopic.Log log, DescribeTopic.Remote remote) {
        say(
                remote.sizeBytes() == 0
                        ? "The remote store has no records of this partition."
                        : "The remote store has the records below offset %s, and the leader's disk has those from offset %s."
                                .formatted(
                                        remote.endOffset(),
                                        Math.max(log.logStartOffset(), remote.localStartOffset())));
    }

    private void highWatermark(DescribeTopic.Log log) {
        long waiting = OffsetGap.records(partition.gaps(), log.highWatermark(), log.logEndOffset());
        if (waiting <= 0 && log.isHeldBack()) {
            return;
        }
        if (waiting <= 0 && log.lastStableOffset().isPresent()) {
            say(
                    "No transaction is open. All committed records up to offset %s can be read."
                            .formatted(log.highWatermark()));
            return;
        }
        if (waiting <= 0) {
            long records =
                    OffsetGap.records(partition.gaps(), log.logStartOffset(), log.logEndOffset());
            say(
                    "The log has %s, committed and readable up to offset %s."
                            .formatted(Plural.of(records, "record"), log.highWatermark()));
            return;
        }
        say(
                "Consumers can read up to offset %s (the high watermark); %s not committed yet."
                        .formatted(
                                log.highWatermark(),
                                Plural.of(waiting, "record above it is", "records above it are")));
        List<DescribeTopic.Follower> holding =
                log.followers().stream()
                        .filter(each -> partition.isr().contains(each.nodeId()) && each.lag() > 0)
                        .sorted(Comparator.comparingLong(DescribeTopic.Follower::lag).reversed())
                        .toList();
        holding.forEach(this::holds);
        if (log.flushedOffset() < log.logEndOffset() && holding.isEmpty()) {
            say(
                    "The high watermark is waiting for the leader's disk, which has flushed up to offset %s."
                            .formatted(log.flushedOffset()));
        } else if (holding.isEmpty() && partition.isr().size() >= minInSync()) {
            say(
                    "No cause for the delay was found: the in-sync replicas already have these records.");
        }
    }

    private void holds(DescribeTopic.Follower follower) {
        say(
                "%s is holding back the high watermark: it is in the ISR, but is %s behind and was last caught up %s ago. The broker is %s. %s"
                        .formatted(
                                follower.nodeId(),
                                Plural.of(follower.lag(), "record"),
                                Elapsed.of(follower.sinceCurrentMs()),
                                state(follower.nodeId()),
                                "If it does not catch up, it will be removed from the ISR and the other replicas will continue without it."));
    }

    /** The recent rejection of invalid records, which an otherwise healthy partition can have. */
    static Optional<String> invalidRecords(DescribeTopic.Partition partition, long nowMs) {
        return partition.log().stream()
                .flatMap(log -> log.refusals().stream())
                .filter(each -> each.code().equals(ErrorCode.INVALID_RECORD.name()))
                .filter(each -> nowMs - each.lastMs() < RECENT_MS)
                .findFirst()
                .map(each -> rejected(each, " for partition " + partition.partition(), nowMs));
    }

    private static String rejected(DescribeTopic.Refusals refusals, String where, long nowMs) {
        return "Rejected %s%s with %s, most recently %s ago: %s"
                .formatted(
                        Plural.of(refusals.count(), "request"),
                        where,
                        refusals.code(),
                        Elapsed.of(nowMs - refusals.lastMs()),
                        refusals.message());
    }

    private Optional<DescribeTopic.Follower> follower(String node) {
        return partition
                .log()
                .flatMap(log ->
                        log.followers().stream()
                                .filter(each -> each.nodeId().equals(node))
                                .findFirst());
    }

    private String withState(String node) {
        return "%s (%s)".formatted(node, state(node));
    }

    private String state(String node) {
        DescribeCluster.Node known = nodes.get(node);
        return known == null ? "no longer in the cluster" : known.state();
    }

    private void say(String sentence) {
        sentences.add(sentence);
    }
}
