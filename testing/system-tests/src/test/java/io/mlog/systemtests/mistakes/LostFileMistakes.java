package io.mlog.systemtests.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.protocol.Finding;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Folders;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.harness.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files of a data directory are emptied or deleted while the broker is down. */
abstract class LostFileMistakes {
    @TempDir private Path directory;

    @Test
    void anEmptiedJournalFileIsReportedUntilAnOperatorAcknowledgesIt() throws Exception {
        try (BrokerProcess broker =
                BrokerProcess.in(directory).flag("--create-topics", "orders,audit")) {
            broker.start();
            Workload workload = new Workload(broker.address());
            workload.write("orders", 0, 10);

            killAndEmptyTheJournal(broker, workload);

            broker.inJvm().start();
            broker.stop();
            broker.start();

            workload.assertHas("orders", 10);
            acknowledgeLoss(broker, "journal was corrupt or truncated");
        }
    }

    @Test
    void anEmptiedJournalFileIsNoLossIfOtherReplicasAreInSync() throws Exception {
        try (TestCluster cluster = TestCluster.in(directory, 3, node -> node == 3)) {
            cluster.start();
            try (Admin admin = KafkaClients.admin(cluster.addresses())) {
                admin.createTopics(
                                List.of(
                                        new NewTopic("orders", 1, (short) 3),
                                        new NewTopic("audit", 1, (short) 3)))
                        .all()
                        .get();
            }
            Workload workload = new Workload(cluster.node(1).address());
            workload.write("orders", 0, 10);
            killAndEmptyTheJournal(cluster.process(3), workload);

            cluster.process(3).inJvm().start();
            cluster.awaitConverged();

            workload.assertHas("orders", 10);
            assertThat(cluster.node(3).output()).contains("the journal is corrupt");
            assertThat(cluster.node(3).dataDir().resolve("lost-records.txt")).doesNotExist();
        }
    }

    private static void killAndEmptyTheJournal(BrokerProcess broker, Workload workload)
            throws Exception {
        // The second file is a spare, which is created once the journal is in use.
        Path journal = broker.dataDir().resolve("journal");
        Await.until(
                Duration.ofSeconds(60),
                "the journal",
                () -> {
                    workload.write("audit", 0, 1);
                    return Files.exists(journal.resolve("0000000001.journal"));
                });
        broker.awaitSegmentsWritten();
        broker.kill9();
        Files.write(journal.resolve("0000000000.journal"), new byte[0]);
    }

    @Test
    void aDeletedPartitionDirectoryIsReportedAndAGroupSkipsNothing() throws Exception {
        try (TestBroker broker = TestBroker.in(directory).flag("--create-topics", "orders,audit")) {
            broker.start();
            Workload workload = new Workload(broker.address());
            workload.write("orders", 0, 10);
            workload.write("audit", 0, 10);
            assertThat(consumeUpTo(broker, 9)).hasSize(10);
            broker.stop();
            Folders.delete(broker.dataDir().resolve("orders-0"));

            broker.start();

            workload.assertHas("audit", 10);
            workload.write("orders", 0, 15);
            workload.assertHas("orders", 15);
            assertThat(consumeUpTo(broker, 24)).hasSize(15).startsWith(10L);
            acknowledgeLoss(
                    broker,
                    "orders-0 ended at offset 0 instead of 10, so this broker has lost offsets 0 to 9");
        }
    }

    /** The offsets that a group reads and commits. */
    private static List<Long> consumeUpTo(TestBroker broker, long lastOffset) throws Exception {
        List<Long> offsets = new ArrayList<>();
        try (var consumer =
                KafkaClients.consumer(
                        broker.address(),
                        Map.of("group.id", "billing", "auto.offset.reset", "earliest"))) {
            consumer.assign(List.of(new TopicPartition("orders", 0)));
            Await.until(
                    Duration.ofSeconds(60),
                    "offset " + lastOffset,
                    () -> {
                        consumer.poll(Duration.ofMillis(100))
                                .forEach(record -> offsets.add(record.offset()));
                        return offsets.contains(lastOffset);
                    });
            consumer.commitSync();
        }
        return offsets;
    }

    @Test
    void aSegmentThatARepairEmptiedBeforeItsFirstCheckpointIsReported() throws Exception {
        try (TestBroker broker = TestBroker.in(directory).flag("--create-topics", "orders")) {
            broker.start();
            broker.stop();
            Files.createDirectory(broker.dataDir().resolve("orders-0"));
            // This is what e2fsck leaves: the file keeps its size and loses its blocks.
            Files.write(
                    broker.dataDir().resolve("orders-0/00000000000000000000.log"),
                    new byte[66_000]);

            broker.start();

            acknowledgeLoss(broker, "orders-0 had a segment of zeros at offset 0");
        }
    }

    private static void acknowledgeLoss(TestBroker broker, String cause) throws Exception {
        Why why = new Why(broker.address());
        Finding loss = why.await("RECORDS_LOST");
        assertThat(loss.sentence()).contains(cause);
        why.run(loss, "rm ").ok();
        why.awaitNo("RECORDS_LOST");
    }
}
