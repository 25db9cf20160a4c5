package io.mlog.tiering;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.TopicPartition;
import io.mlog.partitions.Partition;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.tiering.write.UploadSchedule;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Group state whose upload waits for another partition. */
class HeldGroupStateTest implements UploadSchedule {
    private static final int SEGMENT_BYTES = 70_000;

    private long released;

    @Override
    public long limit(Partition partition, int leaderEpoch) {
        return released;
    }

    @ParameterizedTest
    @CsvSource({"__consumer_offsets, compact", "__share_group_state, delete"})
    void theLogStaysSmallAndTheBackupKeepsAReleasedState(String topic, String policy)
            throws IOException {
        Map<String, String> configs =
                Map.of(
                        "cleanup.policy",
                        policy,
                        "segment.bytes",
                        "" + SEGMENT_BYTES,
                        "local.retention.ms",
                        "-2");
        try (TieredPartition log =
                new TieredPartition(
                        new TopicPartition(topic, 0), this, configs, 1L << 40, 1 << 20, 0)) {
            commit(log);
            assertThat(release(log, 2)).isEqualTo(Map.of("a", 0L, "b", 1L));

            for (int i = 1; i < 100; i++) {
                commit(log);
                assertThat(log.partition.log().sizeBytes()).isLessThan(11 * SEGMENT_BYTES);
            }

            assertThat(release(log, log.partition.tiered().cleanedEnd() - 1))
                    .isEqualTo(Map.of("a", 0L, "b", 1L));
            assertThat(release(log, 200)).isEqualTo(Map.of("a", 198L, "b", 199L));
        }
    }

    private Map<String, Long> release(TieredPartition log, long offset) throws IOException {
        released = offset;
        log.pass(5000);
        return log.restoredOffsets(log.remote());
    }

    /** Writes the state of two groups, and removes their older states if that is allowed. */
    private static void commit(TieredPartition log) {
        long first = log.partition.log().logEndOffset();
        for (String group : List.of("a", "b")) {
            RecordBatchBuilder batch = new RecordBatchBuilder(1024, SEGMENT_BYTES);
            batch.append(
                    log.timer.millis(),
                    UTF_8.encode(group),
                    ByteBuffer.allocate(10_000),
                    List.of());
            var _ =
                    log.partition
                            .writer()
                            .appendAt(log.partition.log().logEndOffset(), batch.build(), 1000);
        }
        if (log.partition.tiered().policy().topic().compact()) {
            log.compact();
        } else if (log.partition.tiered().beginPruningBeyondBackup()) {
            var _ = log.partition.writer().deleteBefore(first, 1000);
            log.partition.maintenance().flush();
            log.partition.maintenance().clean();
        }
        log.pass(100);
    }
}
