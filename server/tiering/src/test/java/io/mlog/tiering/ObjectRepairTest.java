package io.mlog.tiering;

import static io.mlog.tiering.MissingObjectsTest.findings;
import static io.mlog.tiering.TieredPartition.DELETE_DELAY_MS;
import static io.mlog.tiering.TieredPartition.UPLOAD_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.command.MetadataCommand.RemoteChange;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.model.OffsetGap;
import io.mlog.partitions.RemoteTier;
import io.mlog.records.AbortedTransaction;
import io.mlog.records.BatchHeader;
import io.mlog.records.Codec;
import io.mlog.records.MarkerBatch;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.services.records.ProduceCommand.InTransaction;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.log.BatchSource;
import io.mlog.storage.log.BatchSource.Kind;
import io.mlog.storage.log.LogRepair.Loss;
import io.mlog.storage.log.RepairResult;
import io.mlog.storage.remote.Extent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Data objects that are corrupted after their records have left the leader's disk. */
class ObjectRepairTest {
    private static final int BODY = 70;
    private static final int EPOCH = 13;

    private final List<byte[]> batches = new ArrayList<>();
    private TieredPartition log;

    ObjectRepairTest() throws IOException {
        log = new TieredPartition(Map.of());
    }

    @Test
    void aReaderReportsACorruptChunkAndOnlyItsCorruptBatchIsGivenUp() throws IOException {
        Path object = uploaded(8);
        log.files.flipBit(object, position(3) + BODY, 3);
        ByteBuffer corrupt =
                log.files.readFirst(object, 10_000).slice(position(3), batches.get(3).length);

        var _ = log.fetch(0, 1 << 20, 0);
        log.pass(10 * DELETE_DELAY_MS);

        assertThat(findings(log))
                .contains(
                        "REMOTE_OBJECT_MISSING",
                        "corrupt object",
                        "mlog topic accept-loss orders --partition 0")
                .doesNotContain("delete-records");
        RemoteLog before = log.remote();
        assertThat(repair(0, Loss.REPORT).missing()).containsExactly(new OffsetGap(3, 4));
        assertThat(log.remote()).isEqualTo(before);

        assertThat(repair(0, Loss.ACCEPT).accepted()).containsExactly(new OffsetGap(3, 4));

        log.pass(10 * DELETE_DELAY_MS);
        assertThat(findings(log)).isEmpty();
        assertServed(3);
        assertThat(
                        log.files.readFirst(
                                log.partition
                                        .log()
                                        .directory()
                                        .resolve("%020d-cut-1.log".formatted(3)),
                                10_000))
                .isEqualTo(corrupt);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 4, 7})
    void aCorruptLeaderEpochCostsNoRecord(int batch) throws IOException {
        log.files.flipBit(uploaded(8), position(batch) + EPOCH, 3);

        assertThat(repair(0, Loss.REPORT).missing()).isEmpty();

        assertServed();
    }

    @Test
    void aCorruptFooterCostsNoRecord() throws IOException {
        log.files.flipBit(uploaded(8), position(8) + 20, 3);

        assertThat(repair(0, Loss.REPORT).missing()).isEmpty();

        assertServed();
    }

    @ParameterizedTest
    @CsvSource({
        "flipped, IN_SYNC",
        "flipped, OUT_OF_SYNC",
        "flipped, SET_ASIDE",
        "truncated, IN_SYNC",
        "deleted, IN_SYNC"
    })
    void aCopyOnAnotherReplicaRepairsTheObject(String fault, Kind kind) throws IOException {
        Path object = uploaded(8);
        switch (fault) {
            case "flipped" -> log.files.flipBit(object, position(3) + BODY, 3);
            case "truncated" -> truncate(object, position(3) + BODY);
            default -> log.files.delete(object);
        }

        assertThat(repair(0, Loss.REPORT, replica(kind, 0)).missing()).isEmpty();

        assertServed();
    }

    @Test
    void aDivergedCopyIsNotUsed() throws IOException {
        log.files.flipBit(uploaded(8), position(3) + BODY, 3);

        assertThat(repair(0, Loss.REPORT, replica(Kind.OUT_OF_SYNC, 7)).isLoss()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"unreachable", "cannot be verified"})
    void aLossIsOnlyForcedWhileAReplicaMayHaveTheRecords(String doubt) throws IOException {
        truncate(uploaded(8), position(6));
        BatchSource peer =
                doubt.equals("unreachable")
                        ? new BatchSource(
                                "node-2",
                                Kind.IN_SYNC,
                                (_, _) -> {
                                    throw new IOException(doubt);
                                })
                        : replica(Kind.OUT_OF_SYNC, 0);

        RepairResult rejected = repair(0, Loss.ACCEPT, peer);

        assertThat(rejected.accepted()).isEmpty();
        assertThat(rejected.unreachable()).singleElement().asString().contains("node-2", doubt);
        assertThat(repair(0, Loss.FORCE, peer).accepted()).containsExactly(new OffsetGap(6, 8));
        assertServed(6, 7);
    }

    @Test
    void anObjectInAPageIsReplacedAndUploadsContinue() throws IOException {
        log = new TieredPartition(Map.of(), 1L << 40, 100, 0);
        uploaded(300);
        log.files.delete(log.objects("0007.data").getFirst());

        assertThat(repair(7, Loss.ACCEPT).accepted()).containsExactly(new OffsetGap(7, 8));

        uploaded(1);
        log.pass(10 * DELETE_DELAY_MS);
        assertServed(7);
        assertThat(findings(log)).isEmpty();
        assertThat(log.remote().bytes()).isEqualTo(log.readAll().length);
    }

    @ParameterizedTest
    @CsvSource({
        "false, false, true",
        "true, false, false",
        "false, true, true",
        "true, true, true"
    })
    void aLostMarkerNeverExposesAbortedRecords(boolean commit, boolean footerLost, boolean aborted)
            throws IOException {
        Path object = uploaded(List.of(data(0), data(1), marker(commit), data(2), marker(true)));
        log.files.flipBit(object, position(2) + BODY, 3);
        if (footerLost) {
            truncate(object, position(batches.size()));
        }

        assertThat(repair(0, Loss.ACCEPT).accepted()).containsExactly(new OffsetGap(2, 3));

        assertThat(abortedIn(0))
                .isEqualTo(aborted ? List.of(new AbortedTransaction(5, 0, 2)) : List.of());
        assertThat(
                        MarkerBatch.read(ByteBuffer.wrap(log.read(2, 1)), 0)
                                .map(MarkerBatch::commit)
                                .stream())
                .as("the marker that ends the aborted transaction for consumers")
                .isEqualTo(aborted ? List.of(false) : List.of());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void withoutAFooterTheOutcomeOfATransactionComesFromALaterObject(boolean commit)
            throws IOException {
        log = new TieredPartition(Map.of(), 1L << 40, 1, 0);
        truncate(uploaded(List.of(data(0), data(1), marker(commit))), position(1));

        assertThat(repair(0, Loss.REPORT).missing()).isEmpty();

        assertThat(abortedIn(0))
                .isEqualTo(commit ? List.of() : List.of(new AbortedTransaction(5, 0, 2)));
    }

    @Test
    void aTransactionWhoseLaterMarkerIsLostIsOnlyAbortedOnRequest() throws IOException {
        log = new TieredPartition(Map.of(), 1L << 40, 1, 0);
        truncate(uploaded(List.of(data(0), marker(true))), position(1));
        log.files.delete(log.objects("01.data").getFirst());

        assertThat(repair(0, Loss.REPORT).missing()).containsExactly(new OffsetGap(1, 2));
        repair(0, Loss.ACCEPT);

        assertThat(abortedIn(0)).containsExactly(new AbortedTransaction(5, 0, 1));
    }

    /** Returns the first data object. */
    private Path uploaded(int records) throws IOException {
        for (int i = 0; i < records; i++) {
            batches.add(log.produce(100));
        }
        return uploaded();
    }

    private Path uploaded(List<ByteBuffer> transactional) throws IOException {
        for (ByteBuffer batch : transactional) {
            batches.add(new byte[batch.remaining()]);
            log.partition.writer().enlist(new InTransaction("payments", true), 5, (short) 0).join();
            var _ = log.partition.writer().append(0, batch);
        }
        return uploaded();
    }

    private Path uploaded() throws IOException {
        log.pass(UPLOAD_MS + batches.size() * 200L);
        log.uploadAndDropLocally();
        log.uploadAndDropLocally();
        assertThat(log.partition.log().logStartOffset()).isEqualTo(batches.size());
        return log.objects("%020d.data".formatted(0)).getFirst();
    }

    private ByteBuffer data(int sequence) {
        RecordBatchBuilder builder = new RecordBatchBuilder(1024, 1024);
        builder.reset(Codec.NONE);
        builder.producer(5, (short) 0, sequence);
        builder.transactional();
        builder.appendValue(log.timer.millis(), new byte[100], 0, 100);
        return builder.build();
    }

    private ByteBuffer marker(boolean commit) {
        return new MarkerBatch(5, (short) 0, commit, 0).encode(log.timer.millis());
    }

    private int position(int batch) {
        return batches.stream().limit(batch).mapToInt(each -> each.length).sum();
    }

    private void truncate(Path object, int size) throws IOException {
        try (StoreFile file = log.files.open(object, FileStore.Open.WRITE)) {
            file.truncate(size);
        }
    }

    private BatchSource replica(Kind kind, int leaderEpoch) {
        return new BatchSource(
                "node-2",
                kind,
                (offset, _) -> {
                    ByteBuffer batch = ByteBuffer.wrap(batches.get((int) offset).clone());
                    BatchHeader.assign(batch, 0, offset, leaderEpoch);
                    return batch;
                });
    }

    private RepairResult repair(long offset, Loss loss, BatchSource... peers) throws IOException {
        List<BatchSource> sources = new ArrayList<>(List.of(peers));
        sources.add(
                new BatchSource(
                        "the remote store",
                        Kind.STORE,
                        (from, _) -> {
                            ByteBuffer rest = ByteBuffer.allocate(10_000);
                            log.tiering.download(
                                    log.partition.tiered().id(),
                                    log.remote().startingAt(from),
                                    rest::put);
                            return rest.flip();
                        }));
        RemoteTier.Repaired repaired =
                log.tiering.repair(
                        log.partition.tiered(),
                        offset,
                        new RemoteTier.Repair(0, log.partition.log().repair(), sources, loss));
        RemoteLog next = repaired.log();
        if (next != null) {
            var _ =
                    log.tiering.commit(
                            new RemoteChange.Uploaded(log.partition.tiered().id(), next));
            log.pass(2000);
            assertThat(log.remote().version()).isEqualTo(next.version());
        }
        return repaired.result();
    }

    private List<AbortedTransaction> abortedIn(long offset) throws IOException {
        var id = log.partition.tiered().id();
        Extent object =
                log.tiering.findObject(id, log.remote(), offset, Long.MIN_VALUE).orElseThrow();
        return log.tiering.objects().footer(id, object).aborted();
    }

    /** Every batch is served as it was produced, except those at the lost offsets. */
    private void assertServed(long... lost) throws IOException {
        for (int offset = 0; offset < batches.size(); offset++) {
            byte[] served = log.read(offset, 1);
            if (Arrays.binarySearch(lost, offset) >= 0) {
                assertThat(BatchHeader.recordCount(ByteBuffer.wrap(served), 0)).isZero();
            } else {
                assertThat(served).as("offset %d", offset).isEqualTo(batches.get(offset));
            }
        }
    }
}
