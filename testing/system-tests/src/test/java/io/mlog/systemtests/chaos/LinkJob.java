package io.mlog.systemtests.chaos;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.faults.FaultyCluster;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.history.Violation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;

/**
 * Two links: the standby copies the topics of all jobs, and the main cluster copies one topic from
 * the standby. The faults therefore affect both a source and a target. One thread.
 */
final class LinkJob implements Job {
    private static final String OUT = "from-main";
    private static final String IN = "from-standby";

    private final FaultyCluster main;
    private final FaultyCluster standby;
    private final List<String> copied;
    private long offsetsOut;
    private long offsetsIn;

    LinkJob(Clusters clusters, String input, Duration limit) throws Exception {
        main = clusters.main();
        standby = clusters.standby();
        copied =
                List.of(
                        input,
                        CopyJob.OUTPUT,
                        CompactedOutput.TOPIC,
                        QueueJob.TOPIC,
                        QueueJob.DEAD_LETTERS,
                        BalancedJob.DIRECT,
                        SchemaJob.TOPIC);
        create(IN, standby, main, BalancedJob.LINKED, limit);
        create(OUT, main, standby, String.join("|", copied), limit);
        Clusters.retry(
                main,
                limit,
                "topic",
                "alter",
                BalancedJob.LINKED,
                "--config",
                "remote.storage.enable=true");
    }

    private static void create(
            String name, FaultyCluster source, FaultyCluster target, String topics, Duration limit)
            throws Exception {
        List<String> words =
                new ArrayList<>(
                        List.of(
                                "link",
                                "create",
                                name,
                                "--from",
                                source.addresses(),
                                "--topics",
                                topics));
        source.adminConfig().ifPresent(file -> words.add("--source-config=" + file));
        target.mlog(limit, words.toArray(String[]::new)).ok();
    }

    /**
     * Waits until the target has committed all that the source has now, and returns the number of
     * offsets.
     */
    static long awaitCopy(
            FaultyCluster source, FaultyCluster target, List<String> topics, Duration limit) {
        try (var from =
                        KafkaClients.consumer(
                                source.addresses(), Map.of("allow.auto.create.topics", false));
                var to =
                        KafkaClients.consumer(
                                target.addresses(),
                                Map.of(
                                        "allow.auto.create.topics",
                                        false,
                                        "isolation.level",
                                        "read_committed"))) {
            List<TopicPartition> partitions =
                    topics.stream()
                            .flatMap(topic -> from.partitionsFor(topic).stream())
                            .map(info -> new TopicPartition(info.topic(), info.partition()))
                            .toList();
            Map<TopicPartition, Long> ends = from.endOffsets(partitions);
            Await.until(
                    limit,
                    "a link to copy " + ends,
                    () -> {
                        Map<TopicPartition, Long> reached = to.endOffsets(partitions);
                        if (partitions.stream()
                                .anyMatch(each -> reached.get(each) < ends.get(each))) {
                            throw new IllegalStateException("the target is at " + reached);
                        }
                        return true;
                    });
            return ends.values().stream().mapToLong(end -> end).sum();
        }
    }

    @Override
    public void check(Duration limit) {
        offsetsOut = awaitCopy(main, standby, copied, limit);
        offsetsIn = awaitCopy(standby, main, List.of(BalancedJob.LINKED), limit);
    }

    /** The other jobs must have finished. */
    @Override
    public List<Violation> judge(Duration limit) throws Exception {
        check(limit);
        try (Admin source = KafkaClients.admin(main.addresses());
                Admin target = KafkaClients.admin(standby.addresses())) {
            Map<TopicPartition, Long> expected = groupOffsets(source);
            Await.until(
                    limit,
                    "the link to copy the group offsets " + expected,
                    () -> groupOffsets(target).equals(expected));
        }
        System.out.print(standby.mlog(limit, "link", "verify", OUT).ok().out());
        System.out.print(main.mlog(limit, "link", "verify", IN).ok().out());
        return List.of();
    }

    private static Map<TopicPartition, Long> groupOffsets(Admin admin) throws Exception {
        return admin
                .listConsumerGroupOffsets(CopyJob.GROUP)
                .partitionsToOffsetAndMetadata()
                .get()
                .entrySet()
                .stream()
                .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().offset()));
    }

    @Override
    public String toString() {
        return "links copied %,d offsets to the standby and %,d from it"
                .formatted(offsetsOut, offsetsIn);
    }

    @Override
    public void close() {
        // The links end with their brokers.
    }
}
