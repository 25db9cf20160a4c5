package io.mlog.tiering;

import static io.mlog.tiering.TieredPartition.UPLOAD_MS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.records.RecordBatchBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The backup of a topic without tiering. The fixture sets {@code local.retention.ms=0}. */
class UntieredBackupTest {
    private static final int VALUE_BYTES = 2000;

    @Test
    void theLocalLogStaysCompleteUntilTheTopicIsTiered() throws IOException {
        TieredPartition log = backedUp(Map.of());
        for (int i = 0; i < 10; i++) {
            log.produce(VALUE_BYTES);
        }
        byte[] all = log.readAll();

        log.uploadAndDropLocally();

        assertThat(log.remote().end()).isEqualTo(10);
        assertThat(log.partition.log().logStartOffset()).isZero();
        assertThat(log.partition.tiered().uploadedLocalBytes())
                .as("what a new replica skips")
                .isZero();

        log.reconfigure(Map.of("remote.storage.enable", "true"));
        log.uploadAndDropLocally();
        log.uploadAndDropLocally();

        assertThat(log.partition.log().logStartOffset()).isPositive();
        assertThat(log.readAll()).isEqualTo(all);
    }

    @Test
    void theBackupFollowsRetentionWhileRecordsKeepWaiting() throws IOException {
        TieredPartition log = backedUp(Map.of("retention.bytes", "10000"));
        for (int i = 0; i < 20; i++) {
            log.produce(VALUE_BYTES);
        }
        log.pass(UPLOAD_MS);
        log.produce(VALUE_BYTES);
        log.partition.maintenance().clean();
        long start = log.partition.log().logStartOffset();

        log.pass(UPLOAD_MS / 2);

        assertThat(log.remote().end()).as("the last record is not due yet").isEqualTo(20);
        assertThat(log.remote().start()).isPositive().isEqualTo(start);
    }

    @Test
    void aTopicWithABackupCanBecomeCompacted() throws IOException {
        TieredPartition log = backedUp(Map.of());
        overwrite(log, 10);
        log.pass(UPLOAD_MS);

        log.reconfigure(Map.of("cleanup.policy", "compact"));
        log.compact();

        assertThat(log.partition.log().cleanedOffset()).isPositive();
        assertThat(log.restoredOffsets(log.remote())).isEqualTo(Map.of("key", 9L));
    }

    @Test
    void aClosedSegmentIsUploadedAtOnceForItsCompaction() throws IOException {
        TieredPartition log = backedUp(Map.of("cleanup.policy", "compact"));
        overwrite(log, 10);

        log.pass(UPLOAD_MS / 2);
        log.compact();

        assertThat(log.remote().end()).isEqualTo(10);
        assertThat(log.partition.log().cleanedOffset()).isPositive();
    }

    @Test
    void compactionContinuesWhileUploadsFailAndTheBackupCatchesUp() throws IOException {
        TieredPartition log = backedUp(Map.of("cleanup.policy", "compact"));
        log.uploadsFail = true;
        overwrite(log, 10);
        log.compact();
        assertThat(log.partition.log().cleanedOffset()).as("it first waits").isZero();

        // From the second round on, the leader also tries to rewrite the backup.
        for (int round = 0; round < 2; round++) {
            long cleaned = log.partition.log().cleanedOffset();
            overwrite(log, 10);
            log.pass(61_000);
            log.compact();
            assertThat(log.partition.log().cleanedOffset()).isGreaterThan(cleaned);
        }

        log.uploadsFail = false;
        log.pass(30_000);
        assertThat(log.restoredOffsets(log.remote())).isEqualTo(Map.of("key", 29L));
    }

    @Test
    void optingOutDeletesTheBackupAndNoRecord() throws IOException {
        TieredPartition log = backedUp(Map.of());
        byte[] batch = log.produce(VALUE_BYTES);
        log.pass(UPLOAD_MS);
        assertThat(log.objects(".data")).isNotEmpty();

        log.reconfigure(Map.of("remote.backup.enable", "false"));
        log.pass(4 * TieredPartition.DELETE_DELAY_MS);

        assertThat(log.remote()).matches(RemoteLog::isEmpty);
        assertThat(log.objects(".data")).isEmpty();
        assertThat(log.readAll()).isEqualTo(batch);
    }

    private static TieredPartition backedUp(Map<String, String> configs) throws IOException {
        Map<String, String> all = new HashMap<>(configs);
        all.put("remote.backup.enable", "true");
        all.put("segment.bytes", "5000");
        return new TieredPartition(all);
    }

    private static void overwrite(TieredPartition log, int times) {
        for (int i = 0; i < times; i++) {
            RecordBatchBuilder batch = new RecordBatchBuilder(1024, 1 << 20);
            batch.append(
                    log.timer.millis(),
                    UTF_8.encode("key"),
                    ByteBuffer.allocate(VALUE_BYTES),
                    List.of());
            log.append(log.partition, batch.build());
        }
    }
}
