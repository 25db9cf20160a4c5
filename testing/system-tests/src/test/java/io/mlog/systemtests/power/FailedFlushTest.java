package io.mlog.systemtests.power;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.faults.FaultyDisk;
import io.mlog.systemtests.faults.FaultyDisk.Manner;
import io.mlog.systemtests.faults.FileSystem;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.history.DatedHistory;
import io.mlog.systemtests.history.RecordId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The disk drops writes and reports errors while a producer is writing. The page cache still has
 * the dropped data, so the records are checked on the disk's image afterwards.
 */
@Timeout(420)
class FailedFlushTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String TOPIC = "orders";
    private static final String JOURNAL_FAILED = "cannot write the journal";
    private static final int PARTITIONS = 3;
    private static final int MOST_UNANSWERED = 20;
    private static final int ATTEMPTS = 5;

    @TempDir Path temporary;

    @BeforeEach
    void requireFaultyDisk() throws IOException {
        FaultyDisk.requireOrSkip();
    }

    @ParameterizedTest
    @MethodSource("io.mlog.systemtests.faults.FileSystem#atScale()")
    @Tag("scaled")
    void nothingThatWasAcknowledgedIsLost(FileSystem fileSystem) throws Exception {
        fileSystem.requireOrSkip();
        repeatUntilTheJournalFails(attempt -> attempt.runOn(fileSystem));
    }

    /** Here {@code syncfs} reports success after a failed write. */
    @Test
    void nothingThatWasAcknowledgedIsLostOnOverlayfs() throws Exception {
        repeatUntilTheJournalFails(Attempt::runOnOverlayfs);
    }

    /**
     * If another write fails first, such as that of a checkpoint, the file system becomes read-only
     * and no record reaches the journal. Such an attempt must lose nothing either, but it does not
     * count.
     */
    private void repeatUntilTheJournalFails(ThrowingConsumer<Attempt> scenario) throws IOException {
        Attempt attempt;
        int count = 0;
        do {
            attempt = new Attempt(Files.createTempDirectory(temporary, "attempt"));
            scenario.accept(attempt);
        } while (!attempt.output.contains(JOURNAL_FAILED) && ++count < ATTEMPTS);
        assertThat(attempt.output).contains(JOURNAL_FAILED);
    }

    /** One broker on one disk. */
    private static final class Attempt {
        private final Path folder;
        private final List<DatedHistory> histories =
                List.of(new DatedHistory("0"), new DatedHistory("1"), new DatedHistory("2"));
        private final AtomicInteger acknowledged = new AtomicInteger();
        private final AtomicInteger failed = new AtomicInteger();
        private final Semaphore room = new Semaphore(MOST_UNANSWERED);
        private int number;
        private String output = "";

        Attempt(Path folder) {
            this.folder = folder;
        }

        void runOn(FileSystem fileSystem) throws Exception {
            try (FaultyDisk disk = mount(fileSystem)) {
                produceUntilAFlushFails(disk, disk.dataDir());
            }

            assertNothingIsLost(fileSystem, "data");
        }

        void runOnOverlayfs() throws Exception {
            Path merged = Files.createDirectory(folder.resolve("merged"));
            try (FaultyDisk disk = mount(FileSystem.EXT4)) {
                String layers =
                        "lowerdir=%s,upperdir=%s,workdir=%s"
                                .formatted(
                                        Files.createDirectory(folder.resolve("lower")),
                                        Files.createDirectory(disk.root().resolve("upper")),
                                        Files.createDirectory(disk.root().resolve("work")));
                Launch mount = Launch.of("mount", "-n", "-t", "overlay", "overlay", "-o", layers);
                Commands.run(LIMIT, mount.with(merged.toString())).ok();
                try {
                    produceUntilAFlushFails(disk, merged.resolve("data"));
                } finally {
                    Commands.run(LIMIT, Launch.of("umount", merged.toString())).ok();
                }
            }

            assertNothingIsLost(FileSystem.EXT4, "upper/data");
        }

        private FaultyDisk mount(FileSystem fileSystem) throws Exception {
            return FaultyDisk.mountAs(folder.resolve("disk"), RecordedLoad.DISK_BYTES, fileSystem);
        }

        private void produceUntilAFlushFails(FaultyDisk disk, Path dataDir) throws Exception {
            try (BrokerProcess broker = BrokerProcess.in(dataDir)) {
                broker.start();
                try (Admin admin = KafkaClients.admin(broker.address())) {
                    admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 1)))
                            .all()
                            .get();
                }
                Map<String, Object> impatient =
                        Map.of(
                                "delivery.timeout.ms",
                                3000,
                                "request.timeout.ms",
                                2000,
                                "max.block.ms",
                                3000,
                                "linger.ms",
                                0);
                KafkaProducer<byte[], byte[]> producer =
                        KafkaClients.producer(broker.address(), impatient);
                try {
                    Await.until(
                            LIMIT,
                            "the journal is in use",
                            () ->
                                    send(producer, 300)
                                            && acknowledged.get() > 200
                                            && isJournaled(broker));
                    int failedBefore = failed.get();
                    disk.behave(Manner.FAILING, Manner.FAILING);
                    Await.until(
                            LIMIT,
                            "a write and a record fail",
                            () ->
                                    send(producer, 1)
                                            && failed.get() > failedBefore
                                            && hasFailedWrite(broker));
                } finally {
                    producer.close(Duration.ZERO);
                }
            }
        }

        private boolean hasFailedWrite(BrokerProcess broker) {
            output = broker.process().output();
            return output.contains(" ERROR ");
        }

        private static boolean isJournaled(BrokerProcess broker) throws Exception {
            return !broker.http("/metrics")
                    .body()
                    .contains("\nmlog_journal_written_bytes_total 0.0");
        }

        private boolean send(KafkaProducer<byte[], byte[]> producer, int count) {
            for (int i = 0; i < count; i++) {
                int partition = number % PARTITIONS;
                RecordId record = new RecordId(0, number++);
                room.acquireUninterruptibly();
                histories.get(partition).sent(record);
                producer.send(
                        new ProducerRecord<>(TOPIC, partition, null, record.bytes()),
                        (metadata, e) -> {
                            if (e == null) {
                                histories
                                        .get(partition)
                                        .acknowledged(record, metadata.offset(), System.nanoTime());
                            }
                            (e == null ? acknowledged : failed).incrementAndGet();
                            room.release();
                        });
            }
            return true;
        }

        private void assertNothingIsLost(FileSystem fileSystem, String dataInImage)
                throws Exception {
            Map<TopicPartition, List<byte[]>> values;
            try (Reboots reboots =
                    new Reboots(
                            fileSystem,
                            Files.createDirectory(folder.resolve("boot")),
                            dataInImage)) {
                values = reboots.boot(folder.resolve("disk/image")).values();
            }
            assertThat(acknowledged).hasValueGreaterThan(200);
            for (int partition = 0; partition < PARTITIONS; partition++) {
                List<RecordId> log =
                        values
                                .getOrDefault(new TopicPartition(TOPIC, partition), List.of())
                                .stream()
                                .map(RecordId::of)
                                .toList();
                assertThat(histories.get(partition).against(log, System.nanoTime())).isEmpty();
            }
        }
    }
}
