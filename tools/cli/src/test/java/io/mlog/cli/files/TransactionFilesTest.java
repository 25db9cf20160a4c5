package io.mlog.cli.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.cli.InProcess;
import io.mlog.core.producer.ProducerStates;
import io.mlog.core.transaction.Transaction;
import io.mlog.core.transaction.TransactionRecords;
import io.mlog.core.transaction.TransactionState;
import io.mlog.core.transaction.TransactionVersion;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.ReplayedProducers;
import io.mlog.records.BatchHeader;
import io.mlog.records.MarkerBatch;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.FileKind;
import io.mlog.storage.file.RealFileStore;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.segment.LogConfig;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TransactionFilesTest {
    @TempDir Path data;
    private final ProducerStates states = new ProducerStates(10, Long.MAX_VALUE);
    private long logStartOffset;

    /** Producer 1 commits, 2 aborts, and 3 is left open at offset 4. */
    private static List<ByteBuffer> history() {
        return List.of(records(1), records(2), marker(1, true), marker(2, false), records(3));
    }

    @Test
    void anOpenTransactionIsToldAndIsNoDamage() throws IOException {
        write("orders", history(), () -> {});

        assertThat(run(0, "verify", data).lines())
                .hasSize(2)
                .startsWith("openTransaction partition=\"orders-0\" producerId=3 firstOffset=4");
    }

    @Test
    void markersSnapshotsAndIndexesAreDumped() throws IOException {
        write("orders", history(), () -> {});

        assertThat(run(0, "dump", file("orders", ".log"), "--records"))
                .contains(
                        "marker offset=2 result=\"commit\" producerId=1 producerEpoch=0 coordinatorEpoch=6",
                        "marker offset=3 result=\"abort\"")
                .doesNotContain("record offset=2");
        assertThat(run(0, "dump", data.resolve("orders-0/producers-00000000000000000005.snapshot")))
                .contains("coordinatorEpoch=6", "openTransaction={\"firstOffset\":4,");
        assertThat(run(0, "dump", index(2, 0)))
                .contains(
                        "indexed endOffset=4",
                        "aborted producerId=2 firstOffset=1 markerOffset=3",
                        "firstMarker producerId=1 abortOffset=-1");
    }

    @Test
    void anIndexMayBePartialOrStaleButNotWrong() throws IOException {
        write("orders", history(), () -> {});

        index(2, 0);
        assertThat(run(0, "verify", data)).contains("0 findings, 0 notes");
        index(1, 9);
        assertThat(run(0, "verify", data)).contains("0 findings, 0 notes");
        Path wrong = index(1, 0);
        assertThat(run(1, "verify", data)).contains(wrong.toString(), "delete this file");
        Files.write(wrong, new byte[3]);
        assertThat(run(1, "verify", data)).contains(wrong.toString());
    }

    @Test
    void aSnapshotThatForgetsATransactionOrAMarkerIsAFinding() throws IOException {
        write(
                "orders",
                history(),
                () -> {
                    states.forgetOpenTransactions();
                    states.joined(2, 1);
                });

        assertThat(run(1, "verify", data))
                .contains(
                        "an open transaction of producer 3, found none",
                        "producer 2 that ended at offset 3, found an open transaction",
                        "2 findings");
    }

    /** A start replays from the log's start only, and indexes from what it finds there. */
    @Test
    void snapshotsAndIndexesNeedNotKnowDeletedRecords() throws IOException {
        logStartOffset = 5;
        write("orders", history(), states::forgetOpenTransactions);
        index(1, 0);

        assertThat(run(0, "verify", data)).doesNotContain("openTransaction");
    }

    @Test
    void aDamagedMarkerIsOneFindingAndLeavesNothingOpen() throws IOException {
        write("orders", history(), () -> {});
        byte[] bytes = Files.readAllBytes(file("orders", ".log"));
        bytes[2 * records(1).remaining() + 70] ^= 1;
        Files.write(file("orders", ".log"), bytes);

        assertThat(run(1, "verify", data))
                .contains("; 1 finding,")
                .doesNotContain("openTransaction");
    }

    @Test
    void aControlBatchThatIsNoMarkerIsDamage() throws IOException {
        ByteBuffer other = marker(1, true).put(69, (byte) 9);
        CRC32C crc = new CRC32C();
        crc.update(other.duplicate().position(BatchHeader.CRC_START));
        other.putInt(BatchHeader.CRC_START - Integer.BYTES, (int) crc.getValue());
        write("orders", List.of(other), () -> {});

        assertThat(run(1, "verify", data)).contains("another type of control batch");
        assertThat(run(1, "dump", file("orders", ".log")))
                .contains("another type of control batch");
    }

    @Test
    void theCoordinatorsRecordsAreReadAndOthersThereAreDamage() throws IOException {
        Transaction ongoing =
                new Transaction(
                        "till",
                        7,
                        (short) 1,
                        60_000,
                        TransactionState.ONGOING,
                        List.of(new TopicPartition("orders", 2)),
                        5,
                        6,
                        TransactionVersion.V2,
                        7,
                        (short) -1,
                        -1);
        RecordBatchBuilder builder = new RecordBatchBuilder(1024, 1024);
        for (ByteBuffer value :
                Arrays.asList(TransactionRecords.value(ongoing), null, ByteBuffer.allocate(3))) {
            builder.append(7, TransactionRecords.key("till"), value, List.of());
        }
        write("__transaction_state", List.of(builder.build()), () -> {});

        assertThat(run(1, "dump", file("__transaction_state", ".log"), "--records"))
                .contains(
                        "transaction offset=0 id=\"till\" producerId=7",
                        "state=\"ONGOING\" partitions=[\"orders-2\"]",
                        "transactionalIdExpired offset=1",
                        "damage ",
                        "record offset=2");
        assertThat(run(1, "verify", data)).contains("records in the topic's format");
    }

    private void write(String topic, List<ByteBuffer> batches, Runnable beforeTheStop)
            throws IOException {
        DataDirectory directory =
                DataDirectory.open(new RealFileStore(), data, 0, Clock.systemUTC(), new Random(1));
        directory.claim("cluster", "node-1");
        ReplayedProducers producers = new ReplayedProducers(states, Clock.systemUTC());
        TopicPartition name = new TopicPartition(topic, 0);
        PartitionLog log =
                directory.createLog(name, new TopicId(1, 2), LogConfig.DEFAULT, producers);
        for (ByteBuffer batch : batches) {
            log.append(batch.duplicate(), 0, 5);
            producers.replay(batch, 0);
        }
        log.advanceLogStart(logStartOffset);
        beforeTheStop.run();
        directory.closeCleanly(Map.of(name, log.logEndOffset()));
        Files.createDirectories(data.resolve("raft/group/current"));
    }

    /** An index of the history's first four batches, had they that leader epoch. */
    private Path index(long abortedProducer, int leaderEpoch) throws IOException {
        ByteBuffer last = marker(2, false);
        int end = 2 * (records(1).remaining() + last.remaining());
        ByteBuffer body =
                ByteBuffer.allocate(100).putLong(4).putInt(end).putInt(end - last.remaining());
        body.putInt(leaderEpoch).putInt((int) BatchHeader.crc(last, 0));
        body.putInt(1).putLong(abortedProducer).putLong(1).putLong(3).putInt(0);
        body.putInt(2).putLong(1).putLong(-1).putLong(2).putLong(3);
        Path file = file("orders", ".txnidx");
        CheckedFile.replaceLazily(
                new RealFileStore(), file, FileKind.TRANSACTION_INDEX, body.flip());
        return file;
    }

    private Path file(String topic, String ending) {
        return data.resolve(topic + "-0").resolve("0".repeat(20) + ending);
    }

    private static ByteBuffer records(long producerId) {
        RecordBatchBuilder builder = new RecordBatchBuilder(128, 128);
        builder.producer(producerId, (short) 0, 0);
        builder.transactional();
        builder.appendValue(7, new byte[1], 0, 1);
        return builder.build();
    }

    private static ByteBuffer marker(long producerId, boolean commit) {
        return new MarkerBatch(producerId, (short) 0, commit, 6).encode(7);
    }

    private static String run(int exit, Object... words) {
        StringWriter out = new StringWriter();
        int found =
                InProcess.run(
                        out,
                        new StringWriter(),
                        Stream.of(words).map(Object::toString).toArray(String[]::new));
        assertThat(found).as(out.toString()).isEqualTo(exit);
        return out.toString();
    }
}
