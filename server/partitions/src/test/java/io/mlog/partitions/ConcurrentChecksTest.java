package io.mlog.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.ErrorCode;
import io.mlog.records.BadRecords;
import io.mlog.records.Room;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.records.PartitionProduced;
import io.mlog.services.records.ValueValidation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What happens while a batch with conditions or IDs searches or waits. Key ann is at offset 0. */
final class ConcurrentChecksTest extends CheckedTopic implements ValueValidation {
    private static final Path SEGMENT = Path.of("/data/orders-0/00000000000000000000.log");

    private final Deque<Runnable> scans = new ArrayDeque<>();
    private final CompletableFuture<Optional<BadRecords>> validated = new CompletableFuture<>();

    @BeforeEach
    void writeAnn() {
        write(put("ann", "a").ifAbsent());
        leader.scans = scans::add;
    }

    @Override
    public Verdict validateNow(String topic, boolean full, ByteBuffer batches, Room room) {
        return Verdict.LATER;
    }

    @Override
    public CompletableFuture<Optional<BadRecords>> validateLater(
            String principal, String topic, boolean full, ByteBuffer batches) {
        return validated;
    }

    private void runScans() {
        while (!scans.isEmpty()) {
            scans.remove().run();
        }
        leader.flush();
    }

    /** Appends the record during each of the next reads from the log, as another thread could. */
    private void appendDuringSearch(int times, Put record) {
        PartitionWriter writer = leader.partition.writer();
        duringSearch(times, () -> writer.append(writer.leaderEpoch(), batch(record), false));
    }

    private void duringSearch(int times, Runnable action) {
        AtomicInteger left = new AtomicInteger(times);
        leader.disk
                .faults()
                .failReads(file -> {
                    if (file.equals(SEGMENT) && left.getAndDecrement() > 0) {
                        action.run();
                    }
                    return false;
                });
    }

    @Test
    void aWriteToTheKeyDuringTheSearchFailsTheCondition() {
        appendDuringSearch(1, put("ann", "b"));

        PartitionProduced outcome = write(put("ann", "x").ifOffset(0));

        assertThat(outcome.error()).isEqualTo(ErrorCode.CONDITION_FAILED);
        assertThat(outcome.currentOffset()).hasValue(1);
    }

    @Test
    void anotherAttemptDuringTheSearchMakesTheRecordADuplicate() {
        Put record = put("ann", "b").ifOffset(0).id("1");
        appendDuringSearch(1, record);

        assertThat(offsetOf(write(record))).isOne();
        assertThat(leader.log()).containsExactly("0=a", "1=b");
    }

    @Test
    void writesToOtherKeysDuringEverySearchDoNotStarveACondition() {
        appendDuringSearch(100, put("bob", "b"));

        assertThat(offsetOf(write(put("ann", "c").ifOffset(0)))).isPositive();
    }

    @Test
    void writesToTheKeyDuringEverySearchDoNotStarveAConflict() {
        appendDuringSearch(100, put("ann", "b"));

        assertThat(write(put("ann", "x").ifAbsent()).error()).isEqualTo(ErrorCode.CONDITION_FAILED);
    }

    @Test
    void aConditionOnTheOffsetOfAnEarlierRecordOfTheBatchNoticesThatTheBatchHasMoved() {
        appendDuringSearch(1, put("bob", "b"));

        assertThat(write(put("ann", "x").ifOffset(0), put("ann", "x").ifOffset(1)).error())
                .isEqualTo(ErrorCode.CONDITION_FAILED);
    }

    @Test
    void aDeletionDuringTheSearchMakesTheKeyAbsentWithoutARetryOfTheProducer() {
        duringSearch(1, () -> leader.partition.log().advanceLogStart(1));

        assertThat(write(put("ann", "x").ifOffset(0)).error())
                .isEqualTo(ErrorCode.CONDITION_FAILED);
    }

    @Test
    void aSearchInThePageCacheStaysOnTheEventLoop() {
        assertThat(offsetOf(write(put("ann", "b").ifOffset(0).id("1")))).isOne();
        assertThat(scans).isEmpty();
    }

    @Test
    void theProducersNextBatchesWaitForASearchOnTheDiskWhileOtherProducersPass()
            throws IOException {
        leader.disk.evict(SEGMENT);
        send(leader, batch(7, 0, put("ann", "b").ifOffset(0)));
        send(leader, batch(7, 1, put("bob", "c")));
        send(leader, batch(7, 2, put("bob", "d").ifOffset(3)));
        assertThat(offsetOf(write(leader, batch(8, 0, put("cid", "other"))))).isOne();
        assertThat(leader.memory.usedBytes(MemoryKind.WAITING_REQUESTS)).isPositive();
        assertThat(scans).hasSize(1);

        runScans();

        assertThat(leader.produced).extracting(CheckedTopic::offsetOf).containsExactly(2L, 3L, 4L);
        assertThat(leader.log()).containsExactly("0=a", "1=other", "2=b", "3=c", "4=d");
        assertThat(leader.memory.usedBytes(MemoryKind.WAITING_REQUESTS)).isZero();
        assertThat(leader.memory.usedBytes(MemoryKind.WORK)).isZero();
    }

    @Test
    void aConditionAndTheBatchesAfterItWaitUntilTheTopicIsKnownToHaveNoMisplacedRecords() {
        CompletableFuture<Void> placed = new CompletableFuture<>();
        leader.records.placeBy(_ -> placed);
        send(leader, batch(7, 0, put("bob", "b").ifAbsent()));
        send(leader, batch(7, 1, put("bob", "c")));
        runScans();
        assertThat(leader.logEnd()).isOne();

        placed.complete(null);
        runScans();

        assertThat(leader.log()).containsExactly("0=a", "1=b", "2=c");
    }

    @Test
    void aLongLineLetsOtherWorkUseItsScanThread() throws IOException {
        leader.disk.evict(SEGMENT);
        for (int offset = 0; offset < 100; offset++) {
            send(leader, batch(put("ann", "b").ifOffset(offset)));
        }

        scans.remove().run();
        assertThat(leader.logEnd()).isBetween(2L, 100L);

        runScans();
        assertThat(leader.logEnd()).isEqualTo(101);
    }

    @Test
    void aFullQueueOfScansIsRetriable() throws IOException {
        leader.disk.evict(SEGMENT);
        leader.scans =
                _ -> {
                    throw new RejectedExecutionException();
                };

        assertThat(write(put("ann", "b").ifOffset(0)).error())
                .isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
        assertThat(leader.memory.usedBytes(MemoryKind.WAITING_REQUESTS)).isZero();
        assertThat(offsetOf(write(put("bob", "c")))).isOne();
    }

    @Test
    void aConditionIsCheckedAfterTheWaitForTheSchemaRegistry() {
        configure(Map.of("schema.validation", "full"));
        leader.records.validateBy(this);
        send(leader, batch(7, 0, put("ann", "b").ifOffset(0)));
        send(leader, batch(8, 0, put("ann", "b").ifOffset(0)));

        validated.complete(Optional.empty());
        runScans();

        assertThat(leader.produced)
                .extracting(PartitionProduced::error)
                .containsExactlyInAnyOrder(ErrorCode.NONE, ErrorCode.CONDITION_FAILED);
        assertThat(leader.log()).containsExactly("0=a", "1=b");
    }

    @Test
    void aRecordThatFailsValidationDoesNotUseUpItsId() {
        configure(Map.of("schema.validation", "full"));
        leader.records.validateBy(this);
        validated.complete(Optional.of(new BadRecords(ErrorCode.INVALID_RECORD, "bad", List.of())));
        send(leader, batch(put("ann", "x").id("1")));
        runScans();
        assertThat(leader.answer().error()).isEqualTo(ErrorCode.INVALID_RECORD);

        configure(Map.of());

        assertThat(offsetOf(write(put("ann", "b").id("1")))).isOne();
    }
}
