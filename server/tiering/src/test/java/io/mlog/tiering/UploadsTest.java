package io.mlog.tiering;

import static io.mlog.tiering.TieredPartition.DELETE_DELAY_MS;
import static io.mlog.tiering.TieredPartition.UPLOAD_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.command.MetadataCommand.DeleteTopic;
import io.mlog.core.tiering.TierPolicy;
import io.mlog.model.ErrorCode;
import io.mlog.model.TopicId;
import io.mlog.partitions.Partition;
import io.mlog.records.BatchHeader;
import io.mlog.services.records.OffsetFound;
import io.mlog.services.records.OffsetWanted;
import io.mlog.services.records.PartitionStatus;
import io.mlog.tiering.objects.Keys;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class UploadsTest {
    private final ByteArrayOutputStream produced = new ByteArrayOutputStream();

    @Test
    void aQuietPartitionIsUploadedWithinTheLimitAndThenCostsNothing() throws IOException {
        TieredPartition log = new TieredPartition(Map.of());
        log.pass(UPLOAD_MS);
        log.produce(10);
        log.pass(UPLOAD_MS / 2);
        assertThat(log.remote().end()).isZero();

        log.pass(UPLOAD_MS / 2);
        assertThat(log.remote().end()).isEqualTo(1);

        log.pass(20 * UPLOAD_MS);
        assertThat(log.remote().version().sequence()).isEqualTo(1);
    }

    @Test
    void aFullObjectIsUploadedAtOnce() throws IOException {
        TieredPartition log = new TieredPartition(Map.of());
        for (int i = 0; i < 70; i++) {
            log.produce(1_000_000);
        }
        log.pass(100);

        assertThat(log.remote().end()).isEqualTo(68);
    }

    @Test
    void mergedObjectsCountForTheRateLimit() throws IOException {
        TieredPartition log = new TieredPartition(Map.of(), 2000, TierPolicy.OBJECT_BYTES, 0);
        for (int second = 0; second < 100; second++) {
            log.produce(1000);
            log.pass(1000);
        }

        // The last upload is not paid for yet, and has at most all records.
        assertThat(log.putBytes).isBetween(100_000L, 100L * 2000 + log.remote().bytes());
    }

    @Test
    void partitionsWithABacklogTakeTurns() throws IOException {
        TieredPartition log = new TieredPartition(Map.of(), 1000, 1000, 3);
        List<Partition> all = new ArrayList<>(log.others);
        all.add(log.partition);
        for (int i = 0; i < 10; i++) {
            all.forEach(each -> log.produce(each, 1000));
        }

        log.pass(8000);

        assertThat(all).extracting(each -> each.tiered().remote().end()).containsOnly(2L);
    }

    @Test
    void partitionsThatKeepFailingDoNotSlowDownTheOthers() throws IOException {
        TieredPartition log = new TieredPartition(Map.of(), 1L << 40, 1000, 9);
        String healthy = Keys.directory("cluster", log.partition.tiered().id());
        log.denied = key -> key.contains("/logs/") && !key.startsWith(healthy);
        log.others.forEach(each -> log.produce(each, 1000));
        log.produce(1000);
        log.pass(30_000);
        log.produce(1000);
        log.pass(5000);

        for (int i = 0; i < 100; i++) {
            log.produce(1000);
            log.pass(200);
            assertThat(log.remote().end()).isEqualTo(log.partition.highWatermark());
        }
        assertThat(log.others)
                .allMatch(each ->
                        each.tiered().status().orElseThrow().problem().equals("access denied"));
    }

    @Test
    void aCopyLagDelaysUploads() throws IOException {
        TieredPartition log =
                new TieredPartition(
                        Map.of("remote.copy.lag.ms", "5000", "local.retention.ms", "60000"));
        log.produce(10);
        log.pass(4000);
        assertThat(log.remote().end()).isZero();
        assertThat(log.partition.tiered().status().orElseThrow().overdue()).isFalse();

        log.pass(1500);
        assertThat(log.remote().end()).isEqualTo(1);
    }

    @Test
    void smallUploadsAreMergedAndTheReplacedObjectsAreCollected() throws IOException {
        TieredPartition log = new TieredPartition(Map.of());
        for (int i = 0; i < 200; i++) {
            produced.writeBytes(log.produce(1000));
            log.pass(UPLOAD_MS);
        }
        log.pass(3 * DELETE_DELAY_MS);
        log.partition.maintenance().clean();
        log.settle();

        assertThat(log.objects(".data")).hasSizeBetween(1, 8);
        assertThat(log.objects(".manifest")).hasSize(1);
        assertThat(log.putBytes).isLessThan(12L * produced.size());
        assertThat(log.partition.log().sizeBytes()).isZero();
        assertThat(log.readAll()).isEqualTo(produced.toByteArray());
    }

    @Test
    void oldObjectsMoveToPagesAndRetentionRemovesThemFromThere() throws IOException {
        TieredPartition log = new TieredPartition(Map.of("retention.ms", "1000000"));
        for (int i = 0; i < 600; i++) {
            produced.writeBytes(log.produce(10));
            log.uploadAndDropLocally();
        }
        int batchBytes = produced.size() / 600;
        assertThat(log.objects(".page")).hasSize(2);
        assertThat(log.readAll()).isEqualTo(produced.toByteArray());

        log.pass(700_500);
        long start = log.partition.tiered().startOffset();
        assertThat(start).isEqualTo(301);
        assertThat(log.remote().bytes()).isEqualTo((600 - start) * batchBytes);
        assertThat(log.readAll())
                .isEqualTo(
                        Arrays.copyOfRange(
                                produced.toByteArray(), (int) start * batchBytes, produced.size()));
        assertThat(log.objects(".page")).hasSize(1);

        log.pass(300_000 + 3 * DELETE_DELAY_MS);
        assertThat(log.objects(".data")).isEmpty();
        assertThat(log.objects(".page")).isEmpty();
    }

    @Test
    void retentionBySizeCountsRemoteBytesOnce() throws IOException {
        TieredPartition log = new TieredPartition(Map.of("retention.bytes", "5000"));
        for (int i = 0; i < 20; i++) {
            log.produce(1000);
            log.uploadAndDropLocally();
        }

        assertThat(log.partition.tiered().startOffset()).isEqualTo(15);
    }

    @Test
    void whileTheStoreIsDownNothingLeavesTheDiskAndTheLagIsReported() throws IOException {
        TieredPartition log = new TieredPartition(Map.of());
        log.produce(10);
        log.uploadAndDropLocally();
        log.storeIsDown = true;
        log.produce(10);
        log.pass(30_000);
        log.partition.maintenance().clean();

        PartitionStatus.Remote status = log.partition.tiered().status().orElseThrow();
        assertThat(status.localStartOffset()).isEqualTo(1);
        assertThat(status.waitingMs()).isBetween(29_000L, 30_000L);
        assertThat(status.overdue()).isTrue();
        assertThat(status.problem()).isEqualTo("connection refused");

        log.storeIsDown = false;
        log.pass(15_000);
        assertThat(log.partition.tiered().status().orElseThrow())
                .extracting("endOffset", "waitingMs", "problem")
                .containsExactly(2L, 0L, "");
    }

    @Test
    void deleteRecordsAndTotalRetentionApplyWhileTheStoreIsDown() throws IOException {
        TieredPartition log = new TieredPartition(Map.of("retention.ms", "60000"));
        for (int i = 0; i < 5; i++) {
            log.produce(10);
        }
        log.uploadAndDropLocally();
        log.partition.log().lifecycle().saveLogStart();
        log.storeIsDown = true;

        CompletableFuture<Long> deleted = log.records.deleteRecords(TieredPartition.NAME, 3, 1000);
        log.pass(200);
        assertThat(deleted).isCompletedWithValue(3L);
        assertThat(log.fetch(2, 100, 0).join().error()).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);

        log.pass(75_000);
        assertThat(log.partition.tiered().startOffset()).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theLastUploadedOffsetOutlivesTheObjects(boolean byRetention) throws IOException {
        TieredPartition log =
                new TieredPartition(byRetention ? Map.of("retention.ms", "60000") : Map.of());
        for (int i = 0; i < 5; i++) {
            log.produce(10);
        }
        log.uploadAndDropLocally();

        if (!byRetention) {
            var _ = log.records.deleteRecords(TieredPartition.NAME, 5, 1000);
        }
        log.pass(75_000 + 3 * DELETE_DELAY_MS);

        assertThat(log.objects(".data")).isEmpty();
        assertThat(log.records.findOffset(TieredPartition.NAME, new OffsetWanted.LatestUploaded()))
                .isCompletedWithValue(new OffsetFound(4, -1, -1));

        byte[] next = log.produce(10);
        log.uploadAndDropLocally();
        assertThat(log.readAll()).isEqualTo(next);
    }

    @Test
    void recordsThatAreLostBeforeTheirUploadDoNotTakeTheOlderOnesWithThem() throws IOException {
        TieredPartition log = new TieredPartition(Map.of());
        byte[] first = log.produce(10);
        log.uploadAndDropLocally();
        log.produce(10);
        log.produce(10);
        log.partition.log().advanceLogStart(3);
        byte[] last = log.produce(10);
        log.pass(UPLOAD_MS);
        log.uploadAndDropLocally();

        assertThat(log.readAll())
                .startsWith(first)
                .endsWith(last)
                .hasSize(first.length + BatchHeader.SIZE + last.length);
    }

    @Test
    void theObjectsOfAnExpiredTopicStayForTheDelayAndAreThenCollected() throws IOException {
        TieredPartition log = new TieredPartition(Map.of());
        log.produce(10);
        log.pass(2 * DELETE_DELAY_MS);
        log.apply(new DeleteTopic("orders", TopicId.ZERO));
        log.apply(StoredCluster.expiryOf(TieredPartition.TOPIC));
        log.partition.stop(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "deleted");

        log.pass(DELETE_DELAY_MS - 100);
        assertThat(log.objects("")).hasSize(2);

        log.pass(2 * DELETE_DELAY_MS);
        assertThat(log.objects("")).isEmpty();
    }
}
