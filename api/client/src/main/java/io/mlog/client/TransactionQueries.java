package io.mlog.client;

import io.mlog.client.why.HoldingTransaction;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.AbortInPartition;
import io.mlog.protocol.DescribeCluster;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.ListTransactions;
import io.mlog.protocol.TransactionStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Joins what coordinators and the leaders of partitions know about transactions. Holds no state;
 * any thread but the event loop's, since it blocks.
 *
 * @hidden For mlog's own modules.
 */
public final class TransactionQueries {
    private static final String STATE_TOPIC = InternalTopics.TRANSACTION_STATE;

    private final ClusterCaller caller;
    private final ClusterQueries cluster;

    public TransactionQueries(ClusterCaller caller) {
        this.caller = caller;
        this.cluster = new ClusterQueries(caller);
    }

    TransactionList list(boolean all) {
        List<HostPort> leaders;
        Set<Integer> silent = new TreeSet<>();
        List<String> gaps = new ArrayList<>();
        try {
            List<DescribeTopic.Partition> partitions = statePartitions();
            leaders =
                    partitions.stream()
                            .flatMap(each -> each.leaderAddr().stream())
                            .distinct()
                            .toList();
            partitions.forEach(each -> silent.add(each.partition()));
        } catch (MlogException refusal) {
            if (refusal.code() != ErrorCode.TOPIC_AUTHORIZATION_FAILED) {
                throw refusal;
            }
            leaders =
                    caller.await(cluster.cluster()).nodes().stream()
                            .map(DescribeCluster.Node::addr)
                            .toList();
            gaps.add(
                    "checking that every coordinator responded requires DESCRIBE on %s"
                            .formatted(STATE_TOPIC));
        }
        Map<String, TransactionStatus> byId = new TreeMap<>();
        caller.await(cluster.ask(leaders, new ListTransactions.Request(all)))
                .forEach((address, answer) -> {
                    answer.transactions().forEach(each -> byId.put(each.transactionalId(), each));
                    answer.coordinated().forEach(each -> silent.remove(each.partition()));
                    if (answer.omitted() > 0) {
                        gaps.add(
                                "%s omitted %s because of the response size limit or missing permissions"
                                        .formatted(
                                                address,
                                                Plural.of(answer.omitted(), "transaction")));
                    }
                });
        if (!silent.isEmpty()) {
            gaps.add(
                    "no coordinator responded for %s %s of %s (see mlog why topic %s)"
                            .formatted(
                                    silent.size() == 1 ? "partition" : "partitions",
                                    silent,
                                    STATE_TOPIC,
                                    STATE_TOPIC));
        }
        return new TransactionList(List.copyOf(byId.values()), gaps);
    }

    private List<DescribeTopic.Partition> statePartitions() {
        try {
            return caller.await(caller.topic(STATE_TOPIC, false, caller.requestDeadline()))
                    .partitions();
        } catch (MlogException refusal) {
            if (refusal.code() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
                throw refusal;
            }
            return List.of();
        }
    }

    /**
     * The open transactions of a topic as its leaders have just described it. One that no
     * coordinator knows may have ended since, so it counts only when its leader tells of it again.
     */
    public List<HoldingTransaction> holding(DescribeTopic.Response topic) {
        if (topic.partitions().stream().allMatch(each -> open(each).isEmpty())) {
            return List.of();
        }
        TransactionList known = list(false);
        List<HoldingTransaction> found = joined(topic, known);
        if (found.stream().anyMatch(each -> each.status().isEmpty())) {
            Set<HoldingTransaction> still =
                    Set.copyOf(joined(caller.await(cluster.topicAsLed(topic.topic())), known));
            found.removeIf(each -> each.status().isEmpty() && !still.contains(each));
        }
        return found;
    }

    private static List<HoldingTransaction> joined(
            DescribeTopic.Response topic, TransactionList known) {
        Map<Long, TransactionStatus> byProducer = new HashMap<>();
        known.transactions().forEach(each -> byProducer.put(each.producerId(), each));
        List<HoldingTransaction> found = new ArrayList<>();
        for (DescribeTopic.Partition partition : topic.partitions()) {
            TopicPartition name = new TopicPartition(topic.topic(), partition.partition());
            for (DescribeTopic.OpenTransaction open : open(partition)) {
                Optional<TransactionStatus> status =
                        Optional.ofNullable(byProducer.get(open.producerId()))
                                .filter(each -> each.partitions().contains(name));
                found.add(new HoldingTransaction(name, open, status, known.gaps()));
            }
        }
        return found;
    }

    private static List<DescribeTopic.OpenTransaction> open(DescribeTopic.Partition partition) {
        return partition.log().map(DescribeTopic.Log::openTransactions).orElse(List.of());
    }

    /** Refuses unless it hangs: its coordinator could still commit it in the other partitions. */
    void abortHanging(TopicPartition partition, long firstOffset) {
        for (HoldingTransaction each :
                holding(caller.await(cluster.topicAsLed(partition.topic())))) {
            if (each.partition().equals(partition) && each.open().firstOffset() == firstOffset) {
                if (!each.hangs()) {
                    throw new MlogException(
                            ErrorCode.INVALID_TXN_STATE,
                            "the transaction was not aborted, because aborting it in one partition could break its atomicity. "
                                    + each.explain(System.currentTimeMillis()));
                }
                caller.await(
                        caller.call(
                                new AbortInPartition.Request(
                                        partition.topic(), partition.partition(), firstOffset)));
                return;
            }
        }
        throw new MlogException(
                ErrorCode.INVALID_TXN_STATE,
                "no open transaction was found at offset %s of %s: see mlog why partition %s"
                        .formatted(firstOffset, partition, partition));
    }
}
