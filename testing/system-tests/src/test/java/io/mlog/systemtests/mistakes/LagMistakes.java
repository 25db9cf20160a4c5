package io.mlog.systemtests.mistakes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.admin.Inspector;
import io.mlog.admin.LagEstimate;
import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.protocol.DescribeHistory;
import io.mlog.protocol.DescribeLoad;
import io.mlog.protocol.PartitionOffset;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.restore.BackupStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator trusts the lags and record counts of a restored or degraded cluster. */
abstract class LagMistakes {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final List<String> TOPICS = List.of("orders", "prices", "scratch");

    @TempDir private Path directory;

    @Test
    void lagsAndRecordCountsLeaveOutTheGapsOfAllRestores() throws Exception {
        BackupStore backups = BackupStore.in(directory);
        String store = backups.url();
        String from;
        try (TestBroker source = broker("source", store)) {
            source.flag("--remote-upload-ms", "200").start();
            fill(source);
            from = store + "/" + backups.awaitBackup(source.address(), Set.of("scratch"));
        }

        try (TestBroker first = broker("first", store)) {
            first.start();
            BackupStore.restore(first.address(), from, "--yes").ok();
            produce(first);
            first.stop();
            first.start();
            awaitLagMetrics(first, 16);
            assertCounts(first, 20);
            from = store + "/" + backUp(first);
        }

        try (TestBroker second = broker("second", store)) {
            second.start();
            BackupStore.restore(second.address(), from, "--yes").ok();
            produce(second);
            assertCounts(second, 30);
            awaitLagMetrics(second, 26);
        }
    }

    @Test
    void metricsAndChartsMarkALagThatLeavesOutPartitions() throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.in(directory, 3).inJvm();
                AdminClient admin = AdminClient.connect(cluster.addresses())) {
            cluster.start();
            admin.createTopic("orders", 3, 1, Map.of());
            try (var producer = KafkaClients.producer(cluster.addresses(), Map.of())) {
                for (int partition = 0; partition < 3; partition++) {
                    producer.send(new ProducerRecord<>("orders", partition, null, new byte[1]))
                            .get();
                    admin.setOffsets("job", List.of(new PartitionOffset("orders", partition, 0)));
                }
            }
            String id = admin.describeGroup("job").group().coordinatorNodeId();
            int coordinator = Integer.parseInt(id.substring("node-".length()));

            BrokerProcess other = cluster.node(coordinator % 3 + 1).asProcess();
            cluster.awaitConverged();
            awaitSample(
                    cluster.node(coordinator),
                    "mlog_group_lag_unknown_partitions{group=\"job\",topic=\"orders\"} 2.0\n");
            Await.until(LIMIT, "the whole lag", () -> charted(admin, "lag").equals(List.of(3L)));

            other.kill9();
            Await.until(LIMIT, "a partial lag", () -> charted(admin, "partialLag").contains(2L));
        }
    }

    /** The groups are at offset 4, and the untiered topic has only its 10 new records. */
    private static void assertCounts(TestBroker broker, long records) throws Exception {
        long lag = records - 4;
        long total = 2 * lag + 10;
        try (AdminClient admin = AdminClient.connect(broker.address());
                Admin kafka = KafkaClients.admin(broker.address())) {
            assertThat(admin.describeGroup("job").places())
                    .extracting(place -> place.lag().orElseThrow())
                    .containsExactly(lag, lag, 10L);
            assertThat(new Inspector(admin).lag("job").records()).isEqualTo(total);
            var queue =
                    kafka.listShareGroupOffsets(Map.of("queue", new ListShareGroupOffsetsSpec()));
            assertThat(queue.partitionsToOffsetInfo("queue").get())
                    .hasEntrySatisfying(ORDERS, info -> assertThat(info.lag()).contains(lag));
            assertThat(new Inspector(admin).lag("queue").records()).isEqualTo(lag);
            assertThat(new Inspector(admin).estimateLags(Optional.empty(), false).groups())
                    .extracting(LagEstimate::records)
                    .containsExactly(total, lag);
            assertThat(charted(admin, "lag")).containsExactly(total);
            assertThat(new Inspector(admin).topics())
                    .filteredOn(topic -> TOPICS.contains(topic.name()))
                    .extracting(DescribeLoad.Topic::records)
                    .containsExactlyInAnyOrder(records, records, 10L);
            assertThat(new Inspector(admin).volume("orders", 1).bars()).containsExactly(records);
            assertThat(mlog(broker, "why", "partition", "orders-0"))
                    .contains("has " + records + " records");
        }
        // The group's offsets in other topics do not make its lag in this topic partial.
        assertThat(broker.http("/api/partitions?topic=orders").body())
                .contains("\"partial\":false,\"records\":" + lag)
                .doesNotContain("\"partial\":true");
        assertThat(mlog(broker, "consume", "orders", "--offset=-12", "--max", "1"))
                .endsWith("record 8\n");
    }

    private static List<Long> charted(AdminClient admin, String metric) {
        var request = new DescribeHistory.Request(false, false, List.of(), List.of("job"));
        return new Inspector(admin)
                .history(request).values().stream()
                        .flatMap(history -> history.series().stream())
                        .filter(series -> series.metric().equals(metric))
                        .map(series -> series.values().getLast())
                        .filter(value -> value != DescribeHistory.NONE)
                        .toList();
    }

    private static void awaitLagMetrics(TestBroker broker, long lag) {
        for (String topic : TOPICS) {
            String sample =
                    "mlog_group_lag_records{group=\"job\",partition=\"0\",topic=\"%s\"} %d.0\n"
                            .formatted(topic, topic.equals("scratch") ? 10 : lag);
            awaitSample(broker, sample);
        }
    }

    private static void awaitSample(TestBroker broker, String sample) {
        Await.until(LIMIT, sample, () -> broker.http("/metrics").body().contains(sample));
    }

    private static void fill(TestBroker broker) throws Exception {
        try (AdminClient admin = AdminClient.connect(broker.address());
                Admin kafka = KafkaClients.admin(broker.address())) {
            admin.createTopic("orders", 1, 1, Map.of("remote.storage.enable", "true"));
            admin.createTopic(
                    "prices",
                    1,
                    1,
                    Map.of("remote.storage.enable", "true", "cleanup.policy", "compact"));
            admin.createTopic("scratch", 1, 1, Map.of("remote.backup.enable", "false"));
            produce(broker);
            admin.setOffsets(
                    "job", TOPICS.stream().map(topic -> new PartitionOffset(topic, 0, 4)).toList());
            kafka.alterShareGroupOffsets("queue", Map.of(ORDERS, 4L)).all().get();
        }
    }

    private static void produce(TestBroker broker) throws Exception {
        try (var producer = KafkaClients.producer(broker.address(), Map.of())) {
            for (String topic : TOPICS) {
                for (int i = 0; i < 10; i++) {
                    byte[] key = (broker.address() + i).getBytes(UTF_8);
                    producer.send(new ProducerRecord<>(topic, key, ("record " + i).getBytes(UTF_8)))
                            .get();
                }
            }
        }
    }

    /** Returns the cluster ID. */
    private static String backUp(TestBroker broker) throws Exception {
        mlog(broker, "cluster", "backup");
        try (AdminClient admin = AdminClient.connect(broker.address())) {
            return admin.describeCluster().clusterId();
        }
    }

    private TestBroker broker(String name, String store) throws Exception {
        return TestBroker.in(directory.resolve(name)).flag("--remote-store", store);
    }

    private static String mlog(TestBroker broker, String... arguments) throws Exception {
        return Commands.run(LIMIT, Launch.bin("mlog", arguments).with("-b", broker.address()))
                .ok()
                .out();
    }
}
