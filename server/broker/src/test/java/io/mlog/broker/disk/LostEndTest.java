package io.mlog.broker.disk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.InternalTopics;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.records.Codec;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A partition's only replica has lost the end of its log, and uses no offset twice. */
final class LostEndTest extends OneOfThreeBrokers {
    private static final Path DIRECTORY = Path.of("/data/orders-0");
    private static final Path NOTES = Path.of("/data/lost-records.txt");
    private static final TopicPartition OFFSETS =
            new TopicPartition(InternalTopics.CONSUMER_OFFSETS, 0);

    private long incarnation = 10;

    enum Loss {
        DIRECTORY,
        ALL_FILES,
        LAST_SEGMENT
    }

    /** The recovery point is at offset 3, and only the high watermark has the end. */
    @ParameterizedTest
    @CsvSource({"DIRECTORY,0 to 4", "ALL_FILES,3 to 4", "LAST_SEGMENT,3 to 4"})
    void theLogContinuesAtItsFormerEnd(Loss loss, String range) throws IOException {
        fill(List.of(1));
        directory.writeCheckpoints(Map.of(ORDERS, 5L));

        restartAfter(loss);
        serve();

        assertThat(log().logEndOffset()).isEqualTo(5);
        assertThat(notes()).contains("orders-0", "has lost offsets " + range);
    }

    @Test
    void theFormerEndSurvivesARestartBeforeTheReplicaLeads() throws IOException {
        fill(List.of(1));
        directory.writeCheckpoints(Map.of(ORDERS, 5L));
        restartAfter(Loss.DIRECTORY);
        directory.writeCheckpoints(Map.of(ORDERS, 0L));

        register(1, ++incarnation);
        restart(Crash.POWER, incarnation);
        serve();

        assertThat(log().logEndOffset()).isEqualTo(5);
        log().flush();
        directory.writeCheckpoints(Map.of(ORDERS, 5L));
        assertThat(disk.exists(Path.of("/data/former-ends"))).isFalse();
    }

    @Test
    void aCommittedOffsetShowsAnEndThatNoCheckpointHas() throws IOException {
        fill(List.of(1));
        create(OFFSETS.topic(), new TopicId(1, 1), List.of(List.of(1)));
        commit("slow", 1L);
        commit("fast", 5L);
        commit("deleted", 9L);
        commit("deleted", null);
        commit("absurd", Long.MAX_VALUE);

        restartAfter(Loss.DIRECTORY);
        serve();

        assertThat(log().logEndOffset()).isEqualTo(5);
        assertThat(notes()).contains("lost offsets 0 to 4");
    }

    @Test
    void aCommittedOffsetAfterTheEndOfAnIntactLogIsNoLoss() throws IOException {
        fill(List.of(1));
        create(OFFSETS.topic(), new TopicId(1, 1), List.of(List.of(1)));
        commit("early", 9L);

        register(1, ++incarnation);
        restart(Crash.PROCESS, incarnation);
        serve();

        assertThat(log().logEndOffset()).isEqualTo(5);
        assertThat(disk.exists(NOTES)).isFalse();
    }

    @Test
    void aReplicaThatCanFetchTheRecordsSkipsNothing() throws IOException {
        fill(List.of(1, 2, 3));
        directory.writeCheckpoints(Map.of(ORDERS, 5L));

        restartAfter(Loss.DIRECTORY);
        serve();

        assertThat(decided().leader()).isNotEqualTo(1);
        assertThat(log().logEndOffset()).isZero();
        assertThat(disk.exists(NOTES)).isFalse();
    }

    /** Three flushed records, and two more in a second segment. */
    private void fill(List<Integer> replicas) {
        create("orders", ORDERS_ID, List.of(replicas));
        for (int offset = 0; offset < 5; offset++) {
            if (offset == 3) {
                log().flush();
                log().roll();
            }
            append(0);
        }
    }

    private void commit(String group, @Nullable Long offset) {
        ByteBuffer key = ByteBuffer.allocate(16 + group.length()).putShort((short) 1);
        for (String text : List.of(group, ORDERS.topic())) {
            key.putShort((short) text.length()).put(text.getBytes(UTF_8));
        }
        ByteBuffer value =
                offset == null
                        ? null
                        : ByteBuffer.allocate(10).putShort((short) 3).putLong(offset).flip();
        RecordBatchBuilder builder = new RecordBatchBuilder(200, 1000);
        builder.reset(Codec.NONE);
        builder.append(1, key.putInt(0).flip(), value, List.of());
        hosted(OFFSETS).log().append(builder.build(), 0, time.millis());
    }

    private void restartAfter(Loss loss) throws IOException {
        register(1, ++incarnation);
        reconciler.close();
        disk = disk.crash(Crash.PROCESS, new Random(1));
        switch (loss) {
            case DIRECTORY -> disk.deleteTree(DIRECTORY);
            case ALL_FILES -> {
                disk.deleteTree(DIRECTORY);
                disk.createDirectories(DIRECTORY);
            }
            case LAST_SEGMENT -> disk.delete(new SegmentFiles(DIRECTORY, 3).log());
        }
        open(incarnation);
    }

    private void serve() {
        unfence(1, incarnation, reconciler.suspects().join());
        act();
    }

    private PartitionLog log() {
        return hosted(ORDERS).log();
    }

    private String notes() throws IOException {
        return UTF_8.decode(disk.readFirst(NOTES, 1000)).toString();
    }
}
