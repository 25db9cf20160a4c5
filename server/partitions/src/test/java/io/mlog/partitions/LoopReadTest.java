package io.mlog.partitions;

import static io.mlog.partitions.PartitionFixture.FIRST;
import static io.mlog.partitions.PartitionFixture.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.core.replication.HighWatermark.Durability;
import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.model.TopicPartition;
import io.mlog.records.BatchHeader;
import io.mlog.records.Codec;
import io.mlog.records.HandOffException;
import io.mlog.records.LoopBudget;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.services.records.FetchCommand;
import io.mlog.services.records.Isolation;
import io.mlog.services.records.OffsetFound;
import io.mlog.services.records.OffsetWanted;
import io.mlog.services.records.PartitionFetch;
import io.mlog.services.records.PartitionFetched;
import io.mlog.storage.memory.MemoryFileStore;
import io.mlog.storage.segment.LogConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Counts the hand-offs of fetches and time lookups whose batches must be verified again. */
class LoopReadTest {
    private static final Path ROOT = Path.of("/data");
    private static final Path FIRST_FILE = ROOT.resolve("orders-0/00000000000000000000.log");
    private static final Path SECOND_FILE = ROOT.resolve("orders-1/00000000000000000000.log");
    private static final int BATCHES = 40;
    private static final int RECORDS = 10;
    private static final int RECORD_BYTES = 1000;

    private final AtomicLong uptimeMs = new AtomicLong(1000);
    private final MemoryFileStore disk = new MemoryFileStore(uptimeMs::get);
    private PartitionFixture broker;
    private int batchBytes;

    /** The timestamp of each record is its offset. */
    @BeforeEach
    void startWithOldRecords() throws IOException {
        broker = new PartitionFixture(ROOT, Durability.OS, disk, LogConfig.DEFAULT);
        broker.holdsReads = true;
        for (int i = 0; i < BATCHES; i++) {
            batchBytes = produce(FIRST, Codec.NONE, RECORDS, RECORD_BYTES);
        }
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @ParameterizedTest
    @EnumSource(Isolation.class)
    void aSmallFetchOfCachedRecordsNeedsNoHandOff(Isolation isolation) throws IOException {
        long before = disk.readBytes();

        fetch(isolation, small(FIRST, 55));

        assertThat(broker.elsewhere).isEmpty();
        assertThat(disk.readBytes() - before).isBetween((long) batchBytes, 2L * batchBytes);
        ByteBuffer served = ByteBuffer.allocate(batchBytes);
        assertThat(result().records().sizeBytes()).isEqualTo(batchBytes);
        result().records().read(0, served);
        assertThat(BatchHeader.baseOffset(served, 0)).isEqualTo(50);
    }

    @Test
    void aLargeFetchIsHandedOffBeforeItReads() {
        long before = disk.readBytes();

        broker.fetch(0, 1, FIRST, 0);

        assertThat(disk.readBytes()).isEqualTo(before);
        runTheOnlyHandOff();
        assertThat(result().records().sizeBytes()).isEqualTo(BATCHES * batchBytes);
    }

    @Test
    void aFetchWithALargeLimitNeedsNoHandOffNearTheLogEnd() {
        broker.fetch(0, 1, FIRST, (BATCHES - 2) * RECORDS);

        assertThat(broker.elsewhere).isEmpty();
        assertThat(result().records().sizeBytes()).isEqualTo(2 * batchBytes);
    }

    @Test
    void aReadOfALargeBatchEndsWithTheBudget() {
        int each = produce(SECOND, Codec.NONE, 1, 800_000);
        long before = disk.readBytes();
        LoopBudget almostSpent = new LoopBudget();
        almostSpent.spend(LoopBudget.BYTES - each / 2);

        assertThatThrownBy(() ->
                        broker.partition(SECOND).log().reader(almostSpent).read(0, 1, 1, true))
                .isInstanceOf(HandOffException.class);

        assertThat(disk.readBytes() - before).isLessThanOrEqualTo(each / 2);
    }

    @Test
    void oneUncachedPartitionHandsTheWholeFetchOffOnce() throws IOException {
        int secondBytes = produce(SECOND, Codec.NONE, 1, 10);
        disk.evict(SECOND_FILE);

        fetch(Isolation.READ_UNCOMMITTED, small(FIRST, 55), small(SECOND, 0));

        assertThat(broker.fetched).isEmpty();
        assertThat(broker.partition(SECOND).log().canReadWithoutBlocking(0, 1)).isFalse();
        runTheOnlyHandOff();
        assertThat(broker.fetched.getFirst())
                .extracting(each -> each.records().sizeBytes())
                .containsExactly(batchBytes, secondBytes);
    }

    @Test
    void aScanThreadReportsACorruptBatchAndServesNothingOfIt() throws IOException {
        disk.flipBit(FIRST_FILE, 5L * batchBytes + 500, 0);

        fetch(Isolation.READ_UNCOMMITTED, small(FIRST, 55));

        assertThat(broker.fetched).isEmpty();
        assertThat(broker.partition(FIRST).log().isCorrupt()).isFalse();
        runTheOnlyHandOff();
        assertThat(broker.partition(FIRST).log().isCorrupt()).isTrue();
        assertThat(result().error()).isNotEqualTo(ErrorCode.NONE);
        assertThat(result().records().sizeBytes()).isZero();
    }

    @Test
    void aScanThreadServesTheBatchesBeforeACorruptOne() throws IOException {
        disk.flipBit(FIRST_FILE, 6L * batchBytes + 500, 0);

        fetch(
                Isolation.READ_UNCOMMITTED,
                PartitionFetch.ofConsumer(FIRST, 55, 3 * batchBytes, PartitionFetch.NO_EPOCH));

        runTheOnlyHandOff();
        assertThat(broker.partition(FIRST).log().isCorrupt()).isTrue();
        assertThat(result().records().sizeBytes()).isEqualTo(batchBytes);
    }

    @Test
    void aScanThreadReportsAReadError() {
        disk.faults().failReads(FIRST_FILE::equals);

        fetch(Isolation.READ_UNCOMMITTED, small(FIRST, 55));

        assertThat(broker.partition(FIRST).log().isCorrupt()).isFalse();
        runTheOnlyHandOff();
        assertThat(result().error()).isNotEqualTo(ErrorCode.NONE);
    }

    @ParameterizedTest
    @EnumSource(Codec.class)
    void twelveTimeLookupsOfCachedBatchesNeedNoHandOff(Codec codec) {
        produce(SECOND, codec, 100, RECORD_BYTES);
        LoopBudget budget = new LoopBudget();

        for (int timeMs = 0; timeMs < 96; timeMs += 8) {
            assertThat(lookUp(SECOND, timeMs, budget).resultNow().offset()).isEqualTo(timeMs);
        }

        assertThat(broker.elsewhere).isEmpty();
    }

    @Test
    void aTimeLookupReadsItsBatchOnce() {
        long before = disk.readBytes();
        int bytes = produce(SECOND, Codec.NONE, 100, RECORD_BYTES);

        assertThat(lookUp(SECOND, 99, new LoopBudget())).isCompleted();

        assertThat(disk.readBytes() - before).isBetween((long) bytes, bytes * 5L / 4);
    }

    @Test
    void theLookupsBeyondTheBudgetOfTheirRequestAreHandedOff() {
        LoopBudget budget = new LoopBudget();
        long before = disk.readBytes();

        List<CompletableFuture<OffsetFound>> found =
                IntStream.range(0, BATCHES * RECORDS)
                        .mapToObj(timeMs -> lookUp(FIRST, timeMs, budget))
                        .toList();

        assertThat(disk.readBytes() - before).isLessThanOrEqualTo(LoopBudget.BYTES);
        assertThat(broker.elsewhere).hasSizeBetween(1, found.size() - 12);
        broker.elsewhere.forEach(Runnable::run);
        for (int i = 0; i < found.size(); i++) {
            assertThat(found.get(i).resultNow().offset()).isEqualTo(i);
        }
    }

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void aLookupThatDecompressesMoreThanTheBudgetIsHandedOff(Codec codec) {
        int records = 2 * LoopBudget.BYTES / RECORD_BYTES;
        produce(SECOND, codec, records, RECORD_BYTES);

        CompletableFuture<OffsetFound> found = lookUp(SECOND, records - 1, new LoopBudget());

        runTheOnlyHandOff();
        assertThat(found.resultNow().offset()).isEqualTo(records - 1);
    }

    @Test
    void aLookupOfUncachedBatchesIsHandedOff() throws IOException {
        disk.evict(FIRST_FILE);
        long before = disk.readBytes();

        CompletableFuture<OffsetFound> found = lookUp(FIRST, 55, new LoopBudget());

        assertThat(disk.readBytes()).isEqualTo(before);
        runTheOnlyHandOff();
        assertThat(found.resultNow().offset()).isEqualTo(55);
    }

    @Test
    void aScanThreadReportsTheCorruptBatchOfALookup() throws IOException {
        disk.flipBit(FIRST_FILE, 5L * batchBytes + 500, 0);

        CompletableFuture<OffsetFound> found = lookUp(FIRST, 55, new LoopBudget());

        assertThat(broker.partition(FIRST).log().isCorrupt()).isFalse();
        runTheOnlyHandOff();
        assertThat(found).isCompletedExceptionally();
        assertThat(broker.partition(FIRST).log().isCorrupt()).isTrue();
    }

    @Test
    void aLookupWithoutABudgetIsHandedOff() {
        var found = broker.records.findOffset(FIRST, new OffsetWanted.AtOrAfter(55));

        runTheOnlyHandOff();
        assertThat(found.resultNow().offset()).isEqualTo(55);
    }

    private void runTheOnlyHandOff() {
        assertThat(broker.elsewhere).hasSize(1);
        broker.elsewhere.removeFirst().run();
        assertThat(broker.elsewhere).isEmpty();
    }

    private CompletableFuture<OffsetFound> lookUp(
            TopicPartition name, long timeMs, LoopBudget budget) {
        return broker.records.findOffset(name, new OffsetWanted.AtOrAfter(timeMs), budget);
    }

    private PartitionFetch small(TopicPartition name, long offset) {
        return PartitionFetch.ofConsumer(name, offset, batchBytes * 3 / 2, PartitionFetch.NO_EPOCH);
    }

    private void fetch(Isolation isolation, PartitionFetch... wanted) {
        broker.records.fetch(
                new FetchCommand(isolation, false, 0, 1, 1 << 20, List.of(wanted)),
                broker.fetched::add);
    }

    private PartitionFetched result() {
        return broker.fetched.getFirst().getFirst();
    }

    /** Appends one batch, lets its verification expire, and returns its size. */
    private int produce(TopicPartition name, Codec codec, int records, int valueBytes) {
        RecordBatchBuilder builder = new RecordBatchBuilder(1024, 1 << 24);
        builder.reset(codec);
        long offset = broker.partition(name).log().logEndOffset();
        for (int i = 0; i < records; i++) {
            builder.appendValue(offset + i, new byte[valueBytes], 0, valueBytes);
        }
        ByteBuffer batch = builder.build();
        int bytes = batch.remaining();
        broker.produce(Acks.LEADER, 5000, name, batch);
        assertThat(broker.produced.getLast().error()).isEqualTo(ErrorCode.NONE);
        uptimeMs.addAndGet(60_000);
        return bytes;
    }
}
