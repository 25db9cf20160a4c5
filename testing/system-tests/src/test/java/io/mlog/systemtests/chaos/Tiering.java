package io.mlog.systemtests.chaos;

import io.mlog.fixtures.Await;
import io.mlog.scale.Scale;
import io.mlog.systemtests.faults.FaultyCluster;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.KafkaClients;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/**
 * The settings that move records to the remote store within seconds, and the proof that they did.
 */
final class Tiering {
    /** The time between uploads, segment rolls and compactions. */
    static final String INTERVAL_MS = Integer.toString(Scale.of(15_000, 10_000));

    static final int RETENTION_CHECK_MS = 1000;

    private Tiering() {}

    static void configure(BrokerProcess broker, Path store) throws IOException {
        broker.flag("--remote-store", "file://" + Files.createDirectories(store))
                .flag("--remote-upload-ms", INTERVAL_MS)
                .flag("--remote-delete-delay-ms", "30000")
                .flag("--local-retention-ms", "1000")
                .flag("--retention-check-interval-ms", Integer.toString(RETENTION_CHECK_MS))
                .flag("--compaction-check-interval-ms", INTERVAL_MS);
    }

    /**
     * Waits until every leader has deleted its first segment, so that a consumer which starts at
     * offset 0 reads from the remote store.
     *
     * @return the number of offsets that the leaders have only in the store
     */
    static long awaitRemoteOffsets(
            FaultyCluster cluster, String topic, int partitions, Duration limit) {
        Map<TopicPartition, OffsetSpec> request = new HashMap<>();
        for (int partition = 0; partition < partitions; partition++) {
            request.put(new TopicPartition(topic, partition), OffsetSpec.earliestLocal());
        }
        AtomicLong offsets = new AtomicLong();
        try (Admin admin = KafkaClients.admin(cluster.addresses())) {
            Await.until(
                    limit,
                    "local retention in each partition of " + topic,
                    () -> {
                        var starts =
                                admin.listOffsets(request).all().get().values().stream()
                                        .mapToLong(start -> start.offset())
                                        .summaryStatistics();
                        offsets.set(starts.getSum());
                        return starts.getMin() > 0;
                    });
        }
        return offsets.get();
    }
}
