package io.mlog.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An undeleted topic that retention spares must not keep a disk full. */
final class UndeleteOnSmallDiskTest {
    private static final int DISK_BYTES = 96 << 20;
    private static final int RECORD_BYTES = 900_000;

    @Test
    void retentionAppliesAgainWhenTheSparedTopicFillsTheDisk(@TempDir Path directory)
            throws Exception {
        try (TestBroker broker =
                TestBroker.in(directory)
                        .disk("small:" + DISK_BYTES)
                        .flag("--retention-check-interval-ms", "100")) {
            broker.start();
            try (AdminClient admin = AdminClient.connect(broker.address());
                    var producer = KafkaClients.producer(broker.address(), Map.of())) {
                admin.createTopic(
                        "t",
                        1,
                        1,
                        Map.of("segment.bytes", "1048576", "retention.bytes", "1048576"));
                admin.deleteTopic("t");
                var deleted = admin.deletedTopics();
                deleted.undelete(deleted.planUndelete("t", Optional.empty(), Optional.empty()));

                for (int bytes = 0; bytes <= DISK_BYTES; bytes += RECORD_BYTES) {
                    producer.send(new ProducerRecord<>("t", new byte[RECORD_BYTES])).get();
                }
            }

            assertThat(broker.output()).contains("so retention applies again");
        }
    }
}
