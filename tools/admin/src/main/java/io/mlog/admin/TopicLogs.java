package io.mlog.admin;

import io.mlog.client.LiveNodes;
import io.mlog.protocol.DescribeVolume;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The logs of a topic at given times, from all leaders.
 *
 * @param partitions number of all partitions
 * @param logs by partition, without those that no leader told of
 */
record TopicLogs(int partitions, SortedMap<Integer, DescribeVolume.Log> logs) {
    static TopicLogs of(LiveNodes nodes, String topic, List<Long> timesMs, boolean stamps) {
        SortedMap<Integer, DescribeVolume.Log> logs = new TreeMap<>();
        int partitions = 0;
        for (var first :
                nodes.ask(new DescribeVolume.Request(topic, timesMs, stamps, 0)).entrySet()) {
            DescribeVolume.Response answer = first.getValue();
            answer.logs().forEach(log -> logs.put(log.partition(), log));
            while (answer.nextPartition().isPresent()) {
                answer =
                        nodes.ask(
                                first.getKey(),
                                new DescribeVolume.Request(
                                        topic, timesMs, stamps, answer.nextPartition().getAsInt()));
                answer.logs().forEach(log -> logs.put(log.partition(), log));
            }
            partitions = Math.max(partitions, answer.partitions());
        }
        return new TopicLogs(partitions, logs);
    }
}
