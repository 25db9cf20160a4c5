package io.mlog.links.rollback;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.core.producer.ProducerStates;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.records.MarkerBatch;
import io.mlog.records.Room;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PartitionReplayTest {
    private static final List<String> COMMITTED =
            List.of("0=old", "1=a", "2=b", "3=c", "4=d", "9=e", "14=f", "15=g");

    private final MemoryLeader local = new MemoryLeader();
    private MemoryLeader kafka = kafkaAtTheCutover();
    private boolean compacted;
    private long recorded = 1;

    PartitionReplayTest() {
        local.write("old");
        local.write("a", "b", "c");
        local.transaction(true, "d");
        local.transaction(false, "x", "y");
        local.transaction(true, "e");
        local.write("compacted", "compacted", "compacted");
        local.remove(11);
        local.write("f");
        local.transaction(true, "g");
    }

    @Test
    void committedRecordsKeepTheirOffsetsAndAllOtherOffsetsAreFilled() {
        attempt(replay());
        assertThat(kafka.records()).isEqualTo(COMMITTED);
        assertThat(kafka.end).isEqualTo(17);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void continuesAfterAFailureAtAnyPoint(boolean onAnotherController) {
        for (int point = 1, points = points(); point <= points; point++) {
            kafka = kafkaAtTheCutover();
            PartitionReplay first = disconnectedAt(point);
            attempt(onAnotherController ? replay() : first);
            assertThat(kafka.records()).as("point %d", point).isEqualTo(COMMITTED);
            assertThat(kafka.end).isEqualTo(17);
            assertThat(kafka.nextSequences)
                    .as("one producer, so that Kafka discards a delayed batch")
                    .hasSize(1);
        }
    }

    /** With 0, the same job continues. The other strides are below and above the first job's. */
    @ParameterizedTest
    @ValueSource(ints = {0, 5, 20})
    void fillersThatArriveAtAnyLaterPointTakeNoOffsetOfARecord(int stride) {
        for (int lost = 1, points = points(); lost <= points; lost++) {
            for (int arrival = 1; arrival <= points; arrival++) {
                kafka = kafkaAtTheCutover();
                PartitionReplay first = disconnectedAt(lost);
                List<MarkerBatch> delayed = List.copyOf(kafka.delayed);
                at(arrival, () -> delayed.forEach(kafka::offer));
                PartitionReplay next = stride == 0 ? first : replay(stride);
                try {
                    attempt(next);
                } catch (MlogException overtaken) {
                    assertThat(overtaken.code().retriable()).isTrue();
                    attempt(next);
                }
                assertThat(kafka.records()).as("%d, %d", lost, arrival).isEqualTo(COMMITTED);
                assertThat(kafka.end).as("%d, %d", lost, arrival).isEqualTo(17);
            }
        }
    }

    @Test
    void fillsMoreOffsetsThanOneProducerCanNumber() {
        local.end = 70_000;
        local.write("far");
        attempt(replay());
        assertThat(kafka.records()).endsWith("70000=far");
    }

    @Test
    void continuesIfRetentionHasRemovedTheLastWrite() {
        for (int point = 1, points = points(); point <= points; point++) {
            kafka = kafkaAtTheCutover();
            PartitionReplay replay = disconnectedAt(point);
            kafka.start = kafka.end;
            attempt(replay);
            assertThat(kafka.records()).as("point %d", point).isEqualTo(COMMITTED);
        }
    }

    @Test
    void anotherWriterAtAnyPointFailsEveryLaterAttempt() {
        for (int point = 1, points = points(); point < points; point++) {
            kafka = kafkaAtTheCutover();
            at(point, () -> kafka.write("foreign"));
            assertThatThrownBy(() -> attempt(replay())).hasMessageContaining("instead of");
            long end = kafka.end;
            assertThatThrownBy(() -> attempt(replay()))
                    .hasMessageContaining("another write has taken offset");
            assertThat(kafka.end).isEqualTo(end);
        }
    }

    @Test
    void aMarkerAtTheOffsetOfARecordIsAConflict() {
        kafka.marker(ReplayWriter.producerIdAt(1), false);
        assertThatThrownBy(() -> attempt(replay())).hasMessageContaining("offset 1 of t-0");
    }

    /** An earlier leader had compacted the record, or a marker has taken its offset by mistake. */
    @ParameterizedTest
    @CsvSource({"true, k, true", "true, other, false", "false, k, false"})
    void aFillerMayStandOnlyForARecordThatALaterOneReplaces(
            boolean compacts, String laterKey, boolean accepted) {
        attempt(replay());
        compacted = compacts;
        local.key = "k";
        local.write("replaced");
        local.key = "between";
        Stream.of("1", "2", "3", "4").forEach(local::write);
        local.key = laterKey;
        local.write("later");
        kafka.marker(ReplayWriter.producerIdAt(17), false);

        if (accepted) {
            attempt(replay());
            assertThat(kafka.records()).endsWith("22=later").doesNotContain("17=replaced");
        } else {
            assertThatThrownBy(() -> attempt(replay())).hasMessageContaining("offset 17 of t-0");
            assertThat(kafka.end).isEqualTo(18);
        }
    }

    @Test
    void theRecordsOfAnotherClustersRollbackAreAConflict() {
        MemoryLeader clone = new MemoryLeader();
        clone.write("old", "a", "other");
        new PartitionReplay(
                        clone, new TopicPartition("t", 0), 1, 1, false, new Fillers(1), () -> {})
                .write(kafka, 3, 1000, Room.UNSHARED);
        assertThatThrownBy(() -> attempt(replay())).hasMessageContaining("offset 2 of t-0");
    }

    @Test
    void deletedRecordsAreNotReturned() {
        local.start = 3;
        attempt(replay());
        assertThat(kafka.records()).containsExactly("0=old", "3=c", "4=d", "9=e", "14=f", "15=g");
    }

    @Test
    void removedOffsetsOnKafkaAreAcceptedIfAReturnedBatchFollows() {
        attempt(replay());
        local.remove(14);
        kafka.remove(1);
        kafka.remove(9);
        compareAfterAnAbort();
        kafka.start = 5;
        compareAfterAnAbort();

        local.write("h");
        attempt(replay());
        assertThat(kafka.records()).endsWith("15=g", "17=h");
    }

    @Test
    void aLogThatKafkaHasEmptiedIsAcceptedDuringARollbackOrUpToTheRecordedOffset() {
        attempt(replay());
        kafka.start = 17;
        assertThatThrownBy(this::compareAfterAnAbort).hasMessageContaining("offset 1 of t-0 was");

        PartitionReplay aborted = replay();
        attempt(aborted);
        recorded = aborted.returnedOffset();
        compareAfterAnAbort();

        local.write("h");
        kafka.write("foreign");
        kafka.start = 18;
        assertThatThrownBy(this::compareAfterAnAbort).hasMessageContaining("offset 17 of t-0 was");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 17})
    void aForeignWriteAfterRemovedOffsetsIsAConflict(long recordedOffset) {
        attempt(replay());
        recorded = recordedOffset;
        local.write("h", "i");
        kafka.remove(1);
        kafka.write("foreign");
        kafka.marker(7, false);
        assertThatThrownBy(this::compareAfterAnAbort).hasMessageContaining("taken offset 17 ");
        PartitionReplay aborted = replay();
        assertThatThrownBy(() -> attempt(aborted)).hasMessageContaining("taken offset 17 ");
        assertThat(aborted.returnedOffset()).isEqualTo(17);

        // A marker of another producer is no evidence of a rollback.
        local.remove(17);
        local.end = 17;
        local.write("h");
        local.marker(7, false);
        kafka.remove(17);
        assertThatThrownBy(this::compareAfterAnAbort).hasMessageContaining("offset 17 of t-0 was");
    }

    @Test
    void writesAgainWhatKafkaHasLostSinceTheCutover() {
        PartitionReplay replay = replay();
        attempt(replay);
        kafka = kafkaAtTheCutover();
        attempt(replay);
        assertThat(kafka.records()).isEqualTo(COMMITTED);
        assertThatThrownBy(() -> replay.begin(0))
                .hasMessageContaining("the source has lost records");
    }

    @Test
    void theGapOfARestoreIsNotFilled() {
        local.end += ProducerStates.DISTANT_OFFSETS;
        local.write("restored");
        assertThatThrownBy(() -> attempt(replay()))
                .hasMessageContaining("Kafka cannot skip that many offsets");
        assertThat(kafka.end).isLessThan(18);
    }

    private void compareAfterAnAbort() {
        PartitionReplay replay = replay();
        replay.begin(kafka.end);
        while (replay.position() < kafka.end) {
            replay.compare(kafka, kafka.end, false, Room.UNSHARED);
        }
    }

    private static MemoryLeader kafkaAtTheCutover() {
        MemoryLeader leader = new MemoryLeader();
        leader.write("old");
        return leader;
    }

    private PartitionReplay disconnectedAt(int point) {
        at(
                point,
                () -> {
                    throw new MlogException(ErrorCode.BROKER_NOT_AVAILABLE, "disconnected");
                });
        PartitionReplay replay = replay();
        assertThatThrownBy(() -> attempt(replay)).hasMessageContaining("disconnected");
        return replay;
    }

    private int points() {
        AtomicInteger count = new AtomicInteger();
        kafka.fault = count::incrementAndGet;
        attempt(replay());
        assertThat(count).hasValueGreaterThan(15);
        return count.get();
    }

    private void at(int point, Runnable fault) {
        AtomicInteger count = new AtomicInteger();
        kafka.fault =
                () -> {
                    if (count.incrementAndGet() == point) {
                        fault.run();
                    }
                };
    }

    private PartitionReplay replay() {
        return replay(10);
    }

    private PartitionReplay replay(int stride) {
        return new PartitionReplay(
                local,
                new TopicPartition("t", 0),
                1,
                recorded,
                compacted,
                new Fillers(stride),
                () -> {});
    }

    /** A batch has room for two records. */
    private void attempt(PartitionReplay replay) {
        replay.run(kafka, Math.min(kafka.end, local.end), local.end, 125, Room.UNSHARED);
    }
}
