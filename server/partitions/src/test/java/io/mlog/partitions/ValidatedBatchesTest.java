package io.mlog.partitions;

import static io.mlog.partitions.PartitionFixture.FIRST;
import static io.mlog.partitions.PartitionFixture.batch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.core.replication.HighWatermark.Durability;
import io.mlog.fixtures.TestSettings;
import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.records.BadRecords;
import io.mlog.records.Room;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.records.PartitionProduced;
import io.mlog.services.records.ValueValidation;
import io.mlog.storage.segment.LogConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ValidatedBatchesTest implements ValueValidation {
    private final List<CompletableFuture<Optional<BadRecords>>> later = new ArrayList<>();
    private Verdict now = Verdict.LATER;
    private PartitionFixture fixture;

    @BeforeEach
    void open(@TempDir Path folder) throws IOException {
        fixture = new PartitionFixture(folder, Durability.OS);
        fixture.records.validateBy(this);
        fixture.partition(FIRST)
                .update(
                        new PartitionSettings(
                                TestSettings.of(
                                        Map.of("schema.validation", "full", "flush", "os"))),
                        LogConfig.DEFAULT);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    @Override
    public Verdict validateNow(String topic, boolean full, ByteBuffer batches, Room room) {
        return now;
    }

    @Override
    public CompletableFuture<Optional<BadRecords>> validateLater(
            String principal, String topic, boolean full, ByteBuffer batches) {
        later.add(new CompletableFuture<>());
        return later.getLast();
    }

    @Test
    void aProducersBatchesKeepTheirOrderWhileOthersPass() {
        ByteBuffer first = batch(7, 0, 0, "a");
        fixture.produce(Acks.ALL, 5000, FIRST, first);
        first.put(0, new byte[first.limit()]);
        now = Verdict.VALID;
        fixture.produce(Acks.ALL, 5000, FIRST, batch(7, 0, 1, "b", "c"));
        fixture.produce(Acks.ALL, 5000, FIRST, batch(8, 0, 0, "d"));
        assertThat(fixture.produced).hasSize(1);
        assertThat(fixture.memory.usedBytes(MemoryKind.WAITING_REQUESTS)).isPositive();

        later.getFirst().complete(Optional.empty());

        assertThat(fixture.produced)
                .extracting(PartitionProduced::lastOffset)
                .containsExactly(0L, 1L, 3L);
        assertThat(fixture.memory.usedBytes(MemoryKind.WAITING_REQUESTS)).isZero();
    }

    @Test
    void aRejectedBatchIsNotAppendedAndAnUnavailableRegistryIsRetriable() {
        fixture.produce(Acks.ALL, FIRST, "a");
        fixture.produce(Acks.ALL, FIRST, "b");

        later.get(0)
                .complete(
                        Optional.of(
                                new BadRecords(
                                        ErrorCode.INVALID_RECORD,
                                        "bad",
                                        List.of(new BadRecords.BadRecord(0, "bad")))));
        later.get(1)
                .completeExceptionally(new MlogException(ErrorCode.REQUEST_TIMED_OUT, "no leader"));

        assertThat(fixture.produced)
                .extracting(PartitionProduced::error)
                .containsExactly(ErrorCode.INVALID_RECORD, ErrorCode.NOT_ENOUGH_REPLICAS);
        assertThat(fixture.partition(FIRST).log().logEndOffset()).isZero();
    }

    @Test
    void aRetriableFailureEndsTheLineOfAnIdempotentProducerButNotOfOthers() {
        fixture.produce(Acks.ALL, 5000, FIRST, batch(7, 0, 0, "a"));
        fixture.produce(Acks.ALL, FIRST, "b");
        now = Verdict.VALID;
        fixture.produce(Acks.ALL, 5000, FIRST, batch(7, 0, 1, "c"));
        fixture.produce(Acks.ALL, FIRST, "d");

        later.forEach(each ->
                each.completeExceptionally(
                        new MlogException(ErrorCode.REQUEST_TIMED_OUT, "no leader")));

        assertThat(fixture.produced)
                .extracting(PartitionProduced::error)
                .containsExactly(
                        ErrorCode.NOT_ENOUGH_REPLICAS,
                        ErrorCode.NOT_ENOUGH_REPLICAS,
                        ErrorCode.NOT_ENOUGH_REPLICAS,
                        ErrorCode.NONE);
    }

    @Test
    void aNewProducersSecondBatchNeverOvertakesAFirstThatKeepsFailing() {
        for (int round = 0; round < 3; round++) {
            now = Verdict.LATER;
            fixture.produce(Acks.ALL, 5000, FIRST, batch(7, 0, 0, "a"));
            later.getLast()
                    .completeExceptionally(
                            new MlogException(ErrorCode.REQUEST_TIMED_OUT, "no leader"));
            now = Verdict.VALID;
            fixture.produce(Acks.ALL, 5000, FIRST, batch(7, 0, 1, "b"));
        }

        assertThat(fixture.produced)
                .hasSize(6)
                .allMatch(each -> each.error() == ErrorCode.NOT_ENOUGH_REPLICAS);
    }

    @Test
    void waitingBatchesAreBounded() {
        String large = "x".repeat(1_000_000);
        for (int i = 0; i < 1000 && fixture.produced.isEmpty(); i++) {
            fixture.produce(Acks.ALL, FIRST, large);
        }

        assertThat(fixture.produced)
                .extracting(PartitionProduced::error)
                .containsExactly(ErrorCode.NOT_ENOUGH_REPLICAS);
        assertThat(fixture.memory.usedBytes(MemoryKind.WAITING_REQUESTS))
                .isLessThanOrEqualTo(fixture.memory.totalBytes() / 20);
    }

    @Test
    void theRegistryAppendsOnlyAtTheOffsetOnWhichItDecided() {
        PartitionWriter writer = fixture.partition(FIRST).writer();
        assertThat(writer.appendAt(0, batch("a"), 5000)).isCompleted();

        assertThatThrownBy(() -> writer.appendAt(0, batch("b"), 5000))
                .isInstanceOfSatisfying(
                        MlogException.class,
                        failure -> assertThat(failure.code().retriable()).isTrue());
        assertThat(writer.endOffset()).isEqualTo(1);
    }
}
