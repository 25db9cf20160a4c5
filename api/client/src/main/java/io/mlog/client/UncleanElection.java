package io.mlog.client;

import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.ElectLeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * An election that may lose records. A leader with a damaged log is asked itself, since only that
 * broker can give up the leadership; where there is no leader any node can make the election.
 */
final class UncleanElection {
    private final ClusterCaller caller;
    private final String topic;

    UncleanElection(ClusterCaller caller, String topic) {
        this.caller = caller;
        this.topic = topic;
    }

    /** Blocks until all nodes have answered. */
    ElectLeaders.Response elect(OptionalInt wanted) {
        Map<Integer, ElectLeaders.Elected> elected = new TreeMap<>();
        for (DescribeTopic.Partition each :
                caller.await(new ClusterQueries(caller).topic(topic)).partitions()) {
            if ((wanted.isEmpty() || wanted.getAsInt() == each.partition()) && isTroubled(each)) {
                add(elected, askLeader(each.partition()));
            }
        }
        if (wanted.isEmpty() || elected.isEmpty()) {
            List<ElectLeaders.Elected> byAnyNode =
                    caller.await(caller.call(request(wanted))).partitions();
            byAnyNode.forEach(each -> elected.putIfAbsent(each.partition(), each));
        }
        return new ElectLeaders.Response(new ArrayList<>(elected.values()));
    }

    private static boolean isTroubled(DescribeTopic.Partition partition) {
        return partition.leaderAddr().isPresent()
                && partition.log().flatMap(DescribeTopic.Log::problem).isPresent();
    }

    private List<ElectLeaders.Elected> askLeader(int partition) {
        return caller.await(
                        caller.leader(
                                new TopicPartition(topic, partition),
                                request(OptionalInt.of(partition)),
                                caller.requestDeadline()))
                .partitions();
    }

    private static void add(
            Map<Integer, ElectLeaders.Elected> all, List<ElectLeaders.Elected> more) {
        more.forEach(each -> all.put(each.partition(), each));
    }

    private ElectLeaders.Request request(OptionalInt partition) {
        return new ElectLeaders.Request(Optional.of(topic), partition, true);
    }
}
