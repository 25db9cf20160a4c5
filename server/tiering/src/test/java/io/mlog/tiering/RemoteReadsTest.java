package io.mlog.tiering;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.core.metadata.command.MetadataCommand.CommitRemote;
import io.mlog.core.metadata.command.MetadataCommand.RemoteChange;
import io.mlog.core.replication.PartitionView;
import io.mlog.model.ErrorCode;
import io.mlog.model.TopicIdPartition;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.records.OffsetWanted;
import io.mlog.services.records.PartitionFetched;
import io.mlog.storage.remote.CorruptObjectException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class RemoteReadsTest {
    private final List<byte[]> batches = new ArrayList<>();

    private TieredPartition remoteLogOf(int count, int valueBytes) throws IOException {
        TieredPartition log = new TieredPartition(Map.of());
        for (int i = 0; i < count; i++) {
            batches.add(log.produce(valueBytes));
        }
        log.pass(TieredPartition.UPLOAD_MS);
        log.uploadAndDropLocally();
        assertThat(log.partition.log().sizeBytes()).isZero();
        log.gets.clear();
        return log;
    }

    @Test
    void aReadReturnsTheWholeBatchesThatFitAndAtLeastOne() throws IOException {
        TieredPartition log = remoteLogOf(2000, 100);
        int size = batches.getFirst().length;
        Random random = new Random(3);
        for (int i = 0; i < 300; i++) {
            int offset = random.nextInt(batches.size());
            int maxBytes = 1 + random.nextInt(i % 2 == 0 ? 600 : 60_000);
            ByteArrayOutputStream expected = new ByteArrayOutputStream();
            batches.stream()
                    .skip(offset)
                    .limit(Math.max(1, maxBytes / size))
                    .forEach(expected::writeBytes);

            assertThat(log.read(offset, maxBytes)).isEqualTo(expected.toByteArray());
        }
    }

    @Test
    void aReaderThatFollowsTheUploadsLeavesNoOldManifestsInMemory() throws IOException {
        TieredPartition log = remoteLogOf(1, 100);
        int uploads = 60;
        for (int offset = 1; offset <= uploads; offset++) {
            byte[] batch = log.produce(100);
            log.pass(TieredPartition.UPLOAD_MS);
            log.uploadAndDropLocally();
            assertThat(log.read(offset, 1)).isEqualTo(batch);
        }
        assertThat(log.memory.usedBytes(MemoryKind.REMOTE_INDEXES))
                .as("an extent, a footer and a chunk for each upload")
                .isBetween(uploads * 1000L, uploads * 2000L);
    }

    @Test
    void aFetchOutwaitsItsLimitForADownloadAndReadersShareIt() throws IOException {
        TieredPartition log = remoteLogOf(3, 100);
        log.holdsDownloads = true;
        List<CompletableFuture<PartitionFetched>> fetches =
                List.of(log.fetch(0, 1, 0), log.fetch(0, 1, 500), log.fetch(2, 1, 500));
        log.pass(2000);
        assertThat(fetches).noneMatch(CompletableFuture::isDone);

        log.holdsDownloads = false;
        log.settle();
        assertThat(fetches)
                .allMatch(fetch -> fetch.join().records().sizeBytes() == batches.getFirst().length);
        assertThat(log.gets)
                .filteredOn(key -> key.endsWith(".data"))
                .as("the footer and the chunk")
                .hasSize(2);
    }

    @Test
    void aStalledDownloadGivesARetriableErrorAndStillFillsTheCache() throws IOException {
        TieredPartition log = remoteLogOf(3, 100);
        log.holdsDownloads = true;
        CompletableFuture<PartitionFetched> fetch = log.fetch(0, 1, 500);
        log.pass(6000);
        assertThat(fetch.join().error()).isEqualTo(ErrorCode.STORAGE_ERROR);

        log.holdsDownloads = false;
        log.settle();
        log.storeIsDown = true;
        assertThat(log.read(0, 1)).isEqualTo(batches.getFirst());
    }

    @Test
    void aFailingStoreIsReportedOnlyAfterTheClientsWait() throws IOException {
        TieredPartition log = remoteLogOf(3, 100);
        log.storeIsDown = true;
        CompletableFuture<PartitionFetched> fetch = log.fetch(0, 1, 500);
        assertThat(fetch).isNotDone();

        log.pass(500);
        assertThat(fetch.join().error()).isEqualTo(ErrorCode.STORAGE_ERROR);
        assertThat(fetch.join().message()).contains("offset 0 of orders-0", "connection refused");
    }

    @Test
    void aFailedTimeLookupIsReportedInThePartitionsStatus() throws IOException {
        TieredPartition log = remoteLogOf(3, 100);
        log.storeIsDown = true;

        assertThat(log.records.findOffset(TieredPartition.NAME, new OffsetWanted.AtOrAfter(0)))
                .isCompletedExceptionally();
        assertThat(log.partition.tiered().status().orElseThrow().readProblem())
                .isEqualTo("connection refused");
    }

    @Test
    void newReplicasDoNotEachWaitForAStoreThatHangs() throws IOException {
        TieredPartition log = remoteLogOf(3, 100);
        ThrowingCallable restart =
                () -> log.tiering.producers(log.partition.tiered().id(), log.remote());
        log.storeIsDown = true;
        log.gets.clear();
        assertThatThrownBy(restart).hasMessage("connection refused");
        assertThatThrownBy(restart).hasMessage("connection refused");
        assertThat(log.gets).as("a quick failure affects no other replica").hasSize(2);

        log.failureMs = 30_000;
        for (int replica = 0; replica < 100; replica++) {
            assertThatThrownBy(restart).hasMessage("connection refused");
        }
        assertThat(log.gets).hasSize(3);

        log.storeIsDown = false;
        log.pass(5000);
        assertThatCode(restart).doesNotThrowAnyException();
    }

    @Test
    void theLeaderEpochOfAnOffsetComesFromItsIntactBatch() throws IOException {
        try (TieredPartition log = new TieredPartition(Map.of())) {
            TopicIdPartition id = new TopicIdPartition(TieredPartition.TOPIC, 0);
            for (int epoch = 1; epoch <= 20; epoch++) {
                log.produce(200_000);
                log.produce(200_000);
                log.apply(new CommitRemote(List.of(new RemoteChange.Rebuilt(id, epoch - 1))));
                log.partition.apply(
                        new PartitionView(
                                1, epoch, epoch, List.of(1), List.of(1), 1, Map.of(1, 10L)));
            }
            log.pass(3 * TieredPartition.UPLOAD_MS);

            for (int offset = 0; offset < 40; offset++) {
                assertThat(log.tiering.epochAt(id, log.remote(), offset)).isEqualTo(offset / 2);
            }
            for (Path data : log.objects(".data")) {
                log.files.flipBit(data, 15, 0);
            }
            assertThatThrownBy(() -> log.tiering.epochAt(id, log.remote(), 0))
                    .isInstanceOf(CorruptObjectException.class);
        }
    }

    @Test
    void noFlippedBitOfAnObjectIsServed() throws IOException {
        TieredPartition log = remoteLogOf(3, 100);
        Path data = log.objects(".data").getFirst();
        // In the base offset, the length, the leader epoch and a record of the first batch.
        for (int position : new int[] {7, 8, 11, 15, 100}) {
            log.files.flipBit(data, position, 6);
            assertThatThrownBy(() -> log.read(0, 1))
                    .hasMessageContaining("corrupt data for bytes 0 to")
                    .hasMessageContaining(String.valueOf(data.getFileName()));
            assertThat(log.cachedBytes()).isZero();
            log.files.flipBit(data, position, 6);
            log.pass(1000);
        }

        assertThat(log.read(0, 1)).isEqualTo(batches.getFirst());
    }

    @Test
    void onlyASequentialReaderGetsReadAheadAndTheCacheStaysWithinItsSize() throws IOException {
        TieredPartition log = remoteLogOf(400, 200_000);
        log.read(0, 1);
        long oneChunk = log.cachedBytes();
        assertThat(oneChunk).isLessThan(5 << 20);

        for (int offset = 1; offset < 400; offset++) {
            assertThat(log.read(offset, 1)).isEqualTo(batches.get(offset));
            assertThat(log.cachedBytes()).isLessThanOrEqualTo(TieredPartition.CACHE_BYTES);
            if (offset == 15) {
                assertThat(log.cachedBytes()).isGreaterThan(oneChunk);
            }
        }
        assertThat(log.gets)
                .filteredOn(key -> key.endsWith(".data"))
                .as("each footer and chunk once")
                .hasSize(22);
    }

    @Test
    void moreReadersThanTheCacheHoldsTakeTurns() throws IOException {
        TieredPartition log = remoteLogOf(400, 200_000);
        List<CompletableFuture<Void>> fetches = new ArrayList<>();
        for (int offset = 0; offset < 400; offset += 42) {
            fetches.add(
                    log.fetch(offset, 1, 500)
                            .thenAccept(found -> {
                                assertThat(found.records().sizeBytes()).isPositive();
                                found.records().release();
                            }));
        }
        assertThat(fetches).filteredOn(CompletableFuture::isDone).hasSize(5);

        log.pass(2500);
        assertThat(fetches).allSatisfy(fetch -> assertThat(fetch).isCompleted());
        assertThat(log.cachedBytes()).isLessThanOrEqualTo(TieredPartition.CACHE_BYTES);
    }

    @Test
    void smallChunksDoNotKeepOvertakingALargeOneThatWaitsForRoom() throws IOException {
        TieredPartition log = remoteLogOf(1, 100_000);
        for (int object = 0; object < 40; object++) {
            log.produce(100);
            log.produce(100);
            log.uploadAndDropLocally();
        }
        log.freeBytes = 50_000;
        // Each of these readers leaves its chunk unfinished, so the cache keeps it for a while.
        log.read(1, 1);
        CompletableFuture<PartitionFetched> large = log.fetch(0, 1, 30_000);
        assertThat(large).isNotDone();

        for (int offset = 3; offset < 80 && !large.isDone(); offset += 2) {
            var _ = log.fetch(offset, 1, 30_000).thenAccept(small -> small.records().release());
            log.pass(500);
        }

        assertThat(large)
                .isCompletedWithValueMatching(found -> found.records().sizeBytes() > 100_000);
    }

    @Test
    void theCacheGivesItsSpaceToProducers() throws IOException {
        TieredPartition log = remoteLogOf(3, 100);
        log.read(0, 1);
        log.freeBytes = 0;
        log.pass(1000);

        assertThat(log.cachedBytes()).isZero();
        assertThatThrownBy(() -> log.read(0, 1)).hasMessageContaining("the local disk is full");
    }
}
