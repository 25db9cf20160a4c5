package io.mlog.tiering;

import static io.mlog.tiering.MissingObjectsTest.findings;
import static io.mlog.tiering.TieredPartition.DELETE_DELAY_MS;
import static io.mlog.tiering.TieredPartition.NAME;
import static io.mlog.tiering.TieredPartition.UPLOAD_MS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.command.MetadataCommand.CommitRemote;
import io.mlog.core.metadata.command.MetadataCommand.RemoteChange;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.RemoteLog.Version;
import io.mlog.core.producer.ProducerStates;
import io.mlog.core.producer.SavedProducer;
import io.mlog.core.replication.PartitionView;
import io.mlog.fixtures.LogLines;
import io.mlog.model.TopicIdPartition;
import io.mlog.records.AbortedTransaction;
import io.mlog.records.BatchHeader;
import io.mlog.records.Codec;
import io.mlog.records.MarkerBatch;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.metrics.Metrics;
import io.mlog.services.records.ProduceCommand.InTransaction;
import io.mlog.storage.remote.Extent;
import io.mlog.storage.remote.Manifest;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.storage.remote.Page;
import io.mlog.tiering.objects.DataObject;
import io.mlog.tiering.objects.Keys;
import io.mlog.tiering.write.IndexRepairs;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Manifests and pages that are lost when no broker has a copy of them or of their records. */
@Tag("long")
class IndexRebuildTest {
    private static final long REPAIR_MS = 8 * DELETE_DELAY_MS;
    private static final long RETRY_MS = 300_000;

    private final List<byte[]> batches = new ArrayList<>();

    /** Each batch gets an object of its own. */
    private TieredPartition log = new TieredPartition(Map.of(), 1L << 40, 1, 0);

    private final TopicIdPartition id = log.partition.tiered().id();

    IndexRebuildTest() throws IOException {}

    @ParameterizedTest
    @CsvSource({
        ".manifest, flipped, 3",
        ".manifest, deleted, 300",
        ".page, flipped, 300",
        ".page, deleted, 600"
    })
    void theLeaderRebuildsAnIndexFromTheDataObjects(String kind, String fault, int records)
            throws IOException {
        upload(records);
        List<Path> data = log.objects(".data");
        int lost = kind.equals(".page") ? log.objects(kind).size() : 1;
        if (fault.equals("flipped")) {
            forgetCopies();
            log.files.flipBit(log.objects(kind).getLast(), 100, 3);
        } else {
            lose(kind);
        }

        try (LogLines lines = LogLines.of(IndexRepairs.class)) {
            log.pass(2 * REPAIR_MS);
            assertThat(lines.has(kind + " of orders-0 was rebuilt")).isTrue();
        }

        assertThat(log.objects(".data")).isEqualTo(data);
        Metrics metrics = new Metrics();
        metrics.add(log.tiering);
        assertThat(new String(metrics.scrape(), UTF_8).lines())
                .contains("mlog_remote_repairs_total " + lost + ".0");
        upload(1);
        assertHealthyFrom(0);
    }

    @ParameterizedTest
    @CsvSource({".manifest, true", ".manifest, false", ".page, true", ".page, false"})
    void deletedRecordsStayDeleted(String kind, boolean beforeTheLoss) throws IOException {
        upload(300);
        if (beforeTheLoss) {
            deleteBefore(40);
            log.pass(UPLOAD_MS); // Their objects have left the manifest, but not the store.
            lose(kind);
        } else {
            lose(kind);
            deleteBefore(40);
        }

        log.pass(2 * REPAIR_MS);

        assertHealthyFrom(40);
        assertThat(log.objects(".data")).hasSize(260);
    }

    @Test
    void mergedObjectsAndLeaderChangesAreNoObstacle() throws IOException {
        log = new TieredPartition(Map.of("local.retention.ms", "-2"));
        for (int round = 0; round < 11; round++) {
            batches.add(log.produce(100));
            log.pass(UPLOAD_MS);
            if (round % 4 == 3) {
                nextEpoch();
            }
        }
        log.reconfigure(Map.of("local.retention.ms", "0"));
        dropLocally();
        assertThat(log.objects(".data")).hasSizeGreaterThan(manifest().objects().size());
        lose(".manifest");

        log.pass(REPAIR_MS);

        assertHealthyFrom(0);
    }

    @Test
    void anUploadThatWasNeverCommittedIsNotServed() throws IOException {
        upload(3);
        orphan(new Version(log.remote().version().sequence() + 1, 0, 7), otherBatch(3, 100));
        lose(".manifest");

        log.pass(REPAIR_MS);

        assertThat(log.remote().end()).isEqualTo(3);
        upload(1);
        assertHealthyFrom(0);
    }

    @Test
    void theCollectorKeepsTheRecordsOfAnObjectThatHasAnEqualOrphan() throws IOException {
        upload(3);
        log.pass(3 * DELETE_DELAY_MS);
        String orphan = orphan(new Version(3, 0, 7), batches.get(1));
        lose(".manifest");

        log.pass(REPAIR_MS);

        // The collector may have judged the orphan by an earlier manifest, and delete it any time.
        assertThat(manifest().objects()).extracting(Extent::name).doesNotContain(orphan);
        assertThat(log.objects(".data")).hasSize(3);
        assertHealthyFrom(0);
    }

    @Test
    void objectsThatDisagreeAreKeptAndReportedUntilOneIsRemoved() throws IOException {
        upload(3);
        log.pass(3 * DELETE_DELAY_MS);
        String diverged = orphan(new Version(2, 0, 7), otherBatch(1, 100));

        assertNotRebuilt("different records for offsets 1 to 1");

        log.files.delete(log.objects(diverged).getFirst());
        log.pass(RETRY_MS + REPAIR_MS);
        assertHealthyFrom(0);
    }

    @Test
    void objectsThatDisagreeAboutATransactionAreReported() throws IOException {
        uploadTransactional(data(5, 0), data(5, 1), marker(5, false));
        log.pass(3 * DELETE_DELAY_MS);
        orphan(new Version(3, 0, 7), log.read(1, 1));

        assertNotRebuilt("different records for offsets 1 to 1");
    }

    @Test
    void aDeposedLeadersObjectDoesNotReplaceALostOne() throws IOException {
        upload(1);
        nextEpoch();
        upload(2);
        log.pass(3 * DELETE_DELAY_MS);
        log.files.delete(log.objects("01.data").getFirst());
        orphan(new Version(3, 0, 7), otherBatch(1, 100));

        assertNotRebuilt("the data object with offset 1 is missing");
    }

    @Test
    void anObjectOfAnotherSizeDoesNotReplaceALostOne() throws IOException {
        upload(3);
        log.pass(3 * DELETE_DELAY_MS);
        log.files.delete(log.objects("01.data").getFirst());
        orphan(new Version(2, 0, 7), otherBatch(1, 101));

        assertNotRebuilt("were committed");
    }

    @Test
    void openTransactionsAndTheirOutcomesSurvive() throws IOException {
        append(data(5, 0), data(6, 0), marker(5, false), data(7, 0), marker(6, false));
        dropLocally(1);
        Manifest before = manifest();
        assertThat(before.aborting()).containsExactly(new AbortedTransaction(6, 1, 4));
        lose(".manifest");

        log.pass(REPAIR_MS);

        Manifest after = manifest();
        assertThat(after.name()).isNotEqualTo(before.name());
        assertThat(after.aborting()).isEqualTo(before.aborting());
        ProducerStates producers = new ProducerStates(100, 86_400_000);
        producers.restore(after.producers());
        assertThat(producers.inTransaction(10))
                .extracting(SavedProducer::producerId)
                .containsExactly(6L);
        assertThat(producers.knows(5, log.timer.millis())).isTrue();
        assertThat(log.tiering.objects().footer(id, after.objects().getFirst()).aborted())
                .containsExactly(new AbortedTransaction(5, 0, 2));
    }

    @Test
    void anInterruptedRebuildIsRepeated() throws IOException {
        upload(300);
        RemoteLog before = log.remote();
        lose(".manifest");
        lose(".page");
        String committed = Keys.manifest(before.version());
        log.denied = key -> key.endsWith(".manifest") && !key.endsWith(committed);

        log.pass(REPAIR_MS);

        assertThat(log.remote()).isEqualTo(before);
        assertThat(log.objects(".page")).as("left by the attempts").isNotEmpty();
        assertThat(findings(log)).contains("access denied").doesNotContain("delete-records");

        log.denied = key -> false;
        log.pass(REPAIR_MS);

        assertHealthyFrom(0);
        assertThat(log.objects(".page")).hasSize(1);
    }

    @Test
    void aCorruptChunkDoesNotHideTheOtherObjects() throws IOException {
        upload(3);
        log.files.flipBit(log.objects("00.data").getFirst(), 70, 3);
        var _ = log.fetch(0, 1, 0);
        log.pass(REPAIR_MS);
        assertThat(findings(log)).contains("corrupt object");
        RemoteLog before = log.remote();
        lose(".manifest");

        log.pass(REPAIR_MS);

        assertThat(log.remote().version()).isNotEqualTo(before.version());
        assertThat(log.read(1, 1)).isEqualTo(batches.get(1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete", "compact"})
    void anElectedReplicaThatIsBehindTheStoreRebuildsTheManifestFirst(String policy)
            throws IOException {
        log = new TieredPartition(Map.of("cleanup.policy", policy), 1L << 40, 1, 0);
        for (int i = 0; i < 3; i++) {
            RecordBatchBuilder builder = new RecordBatchBuilder(1024, 1024);
            builder.reset(Codec.NONE);
            builder.append(
                    log.timer.millis(), UTF_8.encode("key"), UTF_8.encode("value " + i), List.of());
            batches.add(log.append(log.partition, builder.build()));
        }
        log.pass(3 * UPLOAD_MS);
        lose(".manifest");
        log.partition.log().restartAt(0);
        nextEpoch();

        log.pass(REPAIR_MS);

        assertThat(log.partition.log().logEndOffset()).isEqualTo(3);
        nextEpoch();
        assertHealthyFrom(0);
    }

    @Test
    void aDeletionIsOfferedOnlyForAPageWhoseObjectsAreAllLost() throws IOException {
        upload(600);
        lose(".page");
        for (Path object : log.objects(".data").subList(0, 256)) {
            log.files.delete(object);
        }

        log.pass(2 * REPAIR_MS);

        assertThat(findings(log))
                .contains("delete-records orders --partition 0 --before-offset 256.");

        deleteBefore(256);
        log.pass(2 * REPAIR_MS);
        upload(1);
        assertHealthyFrom(256);
    }

    /** Loses the manifest. */
    private void assertNotRebuilt(String reason) throws IOException {
        RemoteLog before = log.remote();
        List<Path> data = log.objects(".data");
        lose(".manifest");

        log.pass(REPAIR_MS);

        assertThat(findings(log))
                .contains("REMOTE_OBJECT_MISSING", reason)
                .doesNotContain("delete-records");
        assertThat(log.remote()).isEqualTo(before);
        assertThat(log.objects(".data")).isEqualTo(data);
    }

    private void assertHealthyFrom(int start) throws IOException {
        ByteArrayOutputStream expected = new ByteArrayOutputStream();
        batches.subList(start, batches.size()).forEach(expected::writeBytes);
        assertThat(log.partition.tiered().startOffset()).isEqualTo(start);
        assertThat(log.readAll()).isEqualTo(expected.toByteArray());
        assertThat(log.remote().bytes()).isEqualTo(expected.size());
        assertThat(findings(log)).isEmpty();
    }

    private void upload(int records) {
        for (int i = 0; i < records; i++) {
            batches.add(log.produce(100));
        }
        log.pass(records * 200L);
        dropLocally();
    }

    private void uploadTransactional(ByteBuffer... transactional) {
        append(transactional);
        dropLocally();
    }

    private void append(ByteBuffer... transactional) {
        for (ByteBuffer batch : transactional) {
            long producer = BatchHeader.producerId(batch, batch.position());
            log.partition
                    .writer()
                    .enlist(new InTransaction("payments-" + producer, true), producer, (short) 0)
                    .join();
            var _ = log.partition.writer().append(0, batch);
        }
    }

    private void dropLocally() {
        dropLocally(log.partition.log().logEndOffset());
    }

    private void dropLocally(long offset) {
        log.uploadAndDropLocally();
        log.uploadAndDropLocally();
        log.partition.log().advanceLogStart(offset);
        assertThat(log.remote().end()).isGreaterThanOrEqualTo(offset);
    }

    private void deleteBefore(long offset) {
        log.apply(new CommitRemote(List.of(new RemoteChange.Deleted(id, 0, offset))));
    }

    private void nextEpoch() {
        int epoch = log.image().partition(NAME).orElseThrow().leaderEpoch();
        log.apply(new CommitRemote(List.of(new RemoteChange.Rebuilt(id, epoch))));
        log.partition.apply(
                new PartitionView(
                        1, epoch + 1, epoch + 1, List.of(1), List.of(1), 1, Map.of(1, 10L)));
    }

    private void lose(String kind) throws IOException {
        forgetCopies();
        assertThat(log.objects(kind)).isNotEmpty();
        for (Path object : log.objects(kind)) {
            log.files.delete(object);
        }
    }

    /** Other pages take the memory of the copies. */
    private void forgetCopies() {
        Extent filler = new Extent("x".repeat(50_000), "", 0, 1, 1, 1, 0, 0, 0);
        for (long at = 0; at < log.memory.limitBytes(MemoryKind.REMOTE_INDEXES); at += 50_000) {
            String name = "%d-%d.page".formatted(log.timer.millis(), at);
            log.tiering.objects().copies().keep(id, new Page(name, List.of(filler)));
        }
    }

    /** Stores a data object that no manifest lists, and returns its name. */
    private String orphan(Version version, byte[] batch) throws IOException {
        DataObject object = new DataObject(log.tiering.objects(), _ -> {});
        object.add(ObjectStore.Content.of(ByteBuffer.wrap(batch)), List.of());
        return object.upload(NAME, id, version, 0, 0).name();
    }

    /** A batch of another history, with the timestamp of the first record. */
    private byte[] otherBatch(long offset, int valueBytes) {
        RecordBatchBuilder builder = new RecordBatchBuilder(1024, 1024);
        builder.reset(Codec.NONE);
        long timestampMs = BatchHeader.maxTimestamp(ByteBuffer.wrap(batches.getFirst()), 0);
        builder.appendValue(timestampMs, new byte[valueBytes], 0, valueBytes);
        ByteBuffer batch = builder.build();
        BatchHeader.assign(batch, batch.position(), offset, 0);
        byte[] bytes = new byte[batch.remaining()];
        batch.get(bytes);
        return bytes;
    }

    private ByteBuffer data(long producer, int sequence) {
        RecordBatchBuilder builder = new RecordBatchBuilder(1024, 1024);
        builder.reset(Codec.NONE);
        builder.producer(producer, (short) 0, sequence);
        builder.transactional();
        builder.appendValue(log.timer.millis(), new byte[100], 0, 100);
        return builder.build();
    }

    private ByteBuffer marker(long producer, boolean commit) {
        return new MarkerBatch(producer, (short) 0, commit, 0).encode(log.timer.millis());
    }

    private Manifest manifest() throws IOException {
        return log.tiering.objects().manifest(id, log.remote().version());
    }
}
