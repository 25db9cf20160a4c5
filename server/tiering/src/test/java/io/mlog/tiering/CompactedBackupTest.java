package io.mlog.tiering;

import static io.mlog.tiering.TieredPartition.DELETE_DELAY_MS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.command.MetadataCommand.CommitRemote;
import io.mlog.core.metadata.command.MetadataCommand.RemoteChange;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.replication.PartitionView;
import io.mlog.partitions.PartitionWriter;
import io.mlog.records.Codec;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.records.RewrittenBatch;
import io.mlog.records.Room;
import io.mlog.scale.Scale;
import io.mlog.storage.compaction.CompactionMemory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random histories of a compacted topic with a backup. Each committed remote log must have exactly
 * the keys and values that the partition had at its end offset.
 */
@Tag("scaled")
class CompactedBackupTest {
    private static final int STEPS = 250;
    private static final int KEYS = 24;
    private static final int VALUE_BYTES = 16_000;
    private static final int OBJECT_BYTES = 3 * VALUE_BYTES;

    private record Written(String key, boolean isTombstone) {}

    /** Every record, by offset. */
    private final List<Written> written = new ArrayList<>();

    private final Set<RemoteLog> unchecked = new LinkedHashSet<>();
    private final Random random = new Random(0);
    private final TieredPartition log;
    private RemoteLog committed = RemoteLog.NONE;
    private double failureRate;
    private boolean checking;

    CompactedBackupTest() throws IOException {
        log =
                new TieredPartition(
                        Map.of(
                                "cleanup.policy", "compact",
                                "segment.bytes", "70000",
                                "local.retention.ms", "-2",
                                "delete.retention.ms", "0"),
                        5 * OBJECT_BYTES,
                        OBJECT_BYTES,
                        0);
        log.denied = key -> !checking && random.nextDouble() < failureRate;
        log.afterApply = this::notePointer;
    }

    static LongStream seeds() {
        return LongStream.range(0, Scale.of(4, 16));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyCommittedBackupHasTheStateAtItsEndOffset(long seed) {
        random.setSeed(new Random(seed).nextLong());
        for (int step = 0; step < STEPS; step++) {
            if (random.nextInt(8) == 0) {
                compact();
            } else {
                step();
            }
        }

        failureRate = 0;
        pauseUploads(false);
        pass(60_000 + 3 * DELETE_DELAY_MS);

        assertThat(committed.end()).isEqualTo(written.size());
        check(committed);
    }

    @Test
    void aLeaderThatDoesNotKnowOfACompactionStillDropsTheDeletedKey() throws IOException {
        RecordBatchBuilder batch = new RecordBatchBuilder(1024, 1024);
        batch.append(
                log.timer.millis(), UTF_8.encode("erased"), ByteBuffer.allocate(900), List.of());
        log.append(log.partition, batch.build());
        log.pass(60_000);
        assertThat(log.restoredOffsets(log.remote())).containsKey("erased");
        pauseUploads(true);
        batch.reset(Codec.NONE);
        batch.append(log.timer.millis(), UTF_8.encode("erased"), null, List.of());
        log.append(log.partition, batch.build());
        batch.reset(Codec.NONE);
        batch.append(log.timer.millis(), UTF_8.encode("kept"), ByteBuffer.allocate(1), List.of());
        log.append(log.partition, batch.build());
        log.partition.log().roll();
        log.compact();
        log.pass(1_000);
        log.compact();
        forgetCompactions();

        pauseUploads(false);
        log.pass(60_000);

        assertThat(log.restoredOffsets(log.remote())).containsOnlyKeys("kept");
    }

    @Test
    void theEmptyOffsetOfADuplicateDoesNotCauseARewrite() throws IOException {
        RecordBatchBuilder batch = new RecordBatchBuilder(1024, 4 * VALUE_BYTES);
        batch.append(
                log.timer.millis(),
                UTF_8.encode("a"),
                ByteBuffer.allocate(2 * VALUE_BYTES),
                List.of());
        log.append(log.partition, batch.build());
        log.pass(60_000);
        List<Path> before = log.objects(".data");
        batch.reset(Codec.NONE);
        for (String key : List.of("a", "b")) {
            batch.append(log.timer.millis(), UTF_8.encode(key), ByteBuffer.allocate(1), List.of());
        }
        BitSet first = BitSet.valueOf(new long[] {1});
        PartitionWriter writer = log.partition.writer();

        writer.append(
                writer.leaderEpoch(),
                RewrittenBatch.withoutDuplicates(batch.build(), first, Room.UNSHARED),
                false);
        log.pass(60_000 + 3 * DELETE_DELAY_MS);

        assertThat(log.restoredOffsets(log.remote())).isEqualTo(Map.of("a", 0L, "b", 2L));
        assertThat(before).isNotEmpty().isSubsetOf(log.objects(".data"));
    }

    @Test
    void theUploadIntervalDoesNotDelayAnErasure() {
        log.reconfigure(Map.of("max.compaction.lag.ms", "100"));
        log.pass(5_000);
        RecordBatchBuilder batch = new RecordBatchBuilder(1024, 1024);
        batch.append(log.timer.millis(), UTF_8.encode("erased"), null, List.of());
        log.append(log.partition, batch.build());

        log.pass(TieredPartition.UPLOAD_MS / 2);

        assertThat(log.remote().end()).isOne();
    }

    /** The state after a crash that came before the cleaner's offsets were saved. */
    private void forgetCompactions() {
        try {
            var field = log.partition.log().getClass().getDeclaredField("compactor");
            field.setAccessible(true);
            var endAt = field.getType().getDeclaredMethod("endAt", long.class);
            endAt.setAccessible(true);
            endAt.invoke(field.get(log.partition.log()), 0L);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("LogCompactor has changed", e);
        }
    }

    private void step() {
        int choice = random.nextInt(100);
        if (choice < 50) {
            produce();
        } else if (choice < 88) {
            pass(100L * (1 + random.nextInt(10)));
        } else if (choice < 93) {
            failureRate = List.of(0.0, 0.0, 0.0, 0.2, 1.0).get(random.nextInt(5));
        } else if (choice < 98) {
            pauseUploads(random.nextInt(3) == 0);
        } else {
            beginLeaderEpoch();
        }
    }

    private void produce() {
        RecordBatchBuilder batch = new RecordBatchBuilder(1024, 4 * VALUE_BYTES);
        for (int left = 1 + random.nextInt(3); left > 0; left--) {
            Written record = new Written("key-" + random.nextInt(KEYS), random.nextInt(4) == 0);
            ByteBuffer value = record.isTombstone ? null : ByteBuffer.allocate(VALUE_BYTES);
            batch.append(log.timer.millis(), UTF_8.encode(record.key), value, List.of());
            written.add(record);
        }
        log.append(log.partition, batch.build());
    }

    /** Other steps happen while the compaction runs, and some compactions are stopped. */
    private void compact() {
        log.partition.maintenance().flush();
        log.partition
                .maintenance()
                .compaction()
                .ifPresent(run ->
                        run.run(
                                new CompactionMemory(1 << 20, Room.UNSHARED),
                                bytes -> {
                                    if (random.nextInt(3) == 0) {
                                        step();
                                    }
                                    return random.nextInt(100) > 0;
                                }));
    }

    /** While uploads are paused, compaction can remove tombstones that the backup never got. */
    private void pauseUploads(boolean paused) {
        log.reconfigure(Map.of("remote.log.copy.disable", Boolean.toString(paused)));
    }

    private void beginLeaderEpoch() {
        RemoteChange rebuilt =
                new RemoteChange.Rebuilt(
                        log.partition.tiered().id(), log.partition.writer().leaderEpoch());
        log.apply(new CommitRemote(List.of(rebuilt)));
        PartitionImage next = log.image().partition(TieredPartition.NAME).orElseThrow();
        log.partition.apply(
                new PartitionView(
                        1,
                        next.leaderEpoch(),
                        next.partitionEpoch(),
                        List.of(1),
                        List.of(1),
                        1,
                        Map.of(1, 10L)));
    }

    private void pass(long ms) {
        for (long left = ms; left > 0; left -= 100) {
            log.pass(100);
            unchecked.forEach(this::check);
            unchecked.clear();
        }
    }

    private void notePointer() {
        RemoteLog now = log.remote();
        if (!now.equals(committed)) {
            committed = now;
            unchecked.add(now);
        }
    }

    private void check(RemoteLog backup) {
        checking = true;
        try {
            assertThat(log.restoredOffsets(backup))
                    .as("the offset of each key's value in %s", backup)
                    .isEqualTo(stateAt(backup.end()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            checking = false;
        }
    }

    private Map<String, Long> stateAt(long endOffset) {
        Map<String, Long> offsets = new TreeMap<>();
        for (int offset = 0; offset < endOffset; offset++) {
            Written record = written.get(offset);
            if (record.isTombstone) {
                offsets.remove(record.key);
            } else {
                offsets.put(record.key, (long) offset);
            }
        }
        return offsets;
    }
}
