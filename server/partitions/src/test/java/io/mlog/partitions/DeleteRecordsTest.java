package io.mlog.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.replication.HighWatermark.Durability;
import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** R13: an acknowledged log start offset is durable on every replica that may lead. */
class DeleteRecordsTest extends ThreeReplicas {
    @ParameterizedTest
    @EnumSource(Durability.class)
    void theResponseWaitsForTheDiskOfEveryInSyncReplica(Durability durability) {
        List.of(leader, second, third).forEach(each -> each.durability(durability));
        threeRecordsEverywhere();

        CompletableFuture<Long> deleted = leader.deleteBefore(2);
        second.catchUpWith(leader);
        third.fetchFrom(leader);
        assertThat(third.partition.position()).as("not saved yet").isEmpty();
        leader.flush();
        assertThat(deleted).isNotDone();
        third.flush();
        third.fetchFrom(leader);

        assertThat(deleted).isCompletedWithValue(2L);
        for (Node each : List.of(leader, second, third)) {
            each.crash(Crash.POWER);
            assertThat(each.partition.log().logStartOffset()).isEqualTo(2);
        }
    }

    @Test
    void aLeaderWithoutFollowersWaitsForItsDiskAlsoWhenTheRequestIsRepeated() {
        all(1, 1, 1, 1);
        produce(leader, "a", "b");

        List<CompletableFuture<Long>> deleted =
                List.of(leader.deleteBefore(-1), leader.deleteBefore(1));
        assertThat(deleted).noneMatch(CompletableFuture::isDone);
        leader.flush();

        assertThat(deleted).allSatisfy(each -> assertThat(each).isCompletedWithValue(2L));
    }

    @Test
    void aFullDiskDelaysTheResponseUntilThereIsSpace() {
        all(1, 1, 1, 1);
        produce(leader, "a", "b");
        leader.disk.faults().capacityBytes(leader.disk.usedBytes());

        CompletableFuture<Long> deleted = leader.deleteBefore(1);
        leader.flush();
        assertThat(deleted).isNotDone();
        leader.disk.faults().capacityBytes(Long.MAX_VALUE);
        time.pass(1000);
        leader.flush();

        assertThat(deleted).isCompletedWithValue(1L);
    }

    @Test
    void aTimeoutNamesTheMissingReplica() {
        threeRecordsEverywhere();
        CompletableFuture<Long> deleted = leader.deleteBefore(2);
        leader.flush();
        second.catchUpWith(leader);

        time.pass(5000);

        assertThat(error(deleted).code()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
        assertThat(error(deleted).reason()).contains("brokers [3]");
    }

    @Test
    void aReplicaThatLeavesTheIsrIsNotWaitedForAndServesNoConsumer() {
        threeRecordsEverywhere();
        CompletableFuture<Long> deleted = leader.deleteBefore(2);
        leader.flush();
        second.catchUpWith(leader);

        all(1, 2, 1, 1, 2);

        assertThat(deleted).isCompletedWithValue(2L);
        assertThat(third.consume(0, true).error()).isEqualTo(ErrorCode.NOT_LEADER);
    }

    @Test
    void aReplicaRejoinsTheIsrOfALaterLeaderOnlyWithTheNewLogStart() {
        threeRecordsEverywhere();
        all(1, 2, 1, 1, 2);
        leader.deleteBefore(2);
        second.catchUpWith(leader);
        second.image(2, 2, 3, 1, 2);
        third.image(2, 2, 3, 1, 2);

        third.fetchFrom(second);
        assertThat(second.proposals).isEmpty();
        third.flush();
        third.fetchFrom(second);

        assertThat(second.proposals).hasSize(1);
    }

    /** The third has reset its log to offset 2, and will move back to copy the whole batch. */
    @Test
    void aLogStartOffsetInsideABatchCountsOnlyWhenTheFollowerHasThatBatch() {
        all(1, 1, 1, 1, 2);
        leader.produce(Acks.LEADER, "a", "b", "c");
        leader.flush();
        second.catchUpWith(leader);
        leader.deleteBefore(2);
        leader.flush();
        second.catchUpWith(leader);
        all(1, 2, 1, 1, 2, 3); // As if its disk had lost the records.
        CompletableFuture<Long> deleted = leader.deleteBefore(2);

        third.fetchFrom(leader);
        third.flush();
        assertThat(third.position().logStartOffset()).isEqualTo(2);
        third.fetchFrom(leader);
        assertThat(deleted).isNotDone();

        third.flush();
        third.catchUpWith(leader);
        assertThat(deleted).isCompletedWithValue(2L);
        third.crash(Crash.POWER);
        assertThat(third.partition.log().logStartOffset()).isEqualTo(2);
    }

    @Test
    void aLeaderChangeGivesErrorsThatClientsRetry() {
        lead(1, 1);
        produce(leader, "a");
        second.catchUpWith(leader);
        third.catchUpWith(leader);
        CompletableFuture<Long> deleted = leader.deleteBefore(1);

        lead(2, 2);

        assertThat(error(deleted).code()).isEqualTo(ErrorCode.NOT_LEADER);
        assertThat(error(second.deleteBefore(1)).code()).isEqualTo(ErrorCode.OFFSET_NOT_AVAILABLE);
        assertThat(error(second.deleteBefore(-1)).code()).isEqualTo(ErrorCode.OFFSET_NOT_AVAILABLE);
        assertThat(error(second.deleteBefore(2)).code()).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
    }

    private void threeRecordsEverywhere() {
        lead(1, 1);
        produce(leader, "a", "b", "c");
        second.catchUpWith(leader);
        third.catchUpWith(leader);
        second.catchUpWith(leader);
    }

    private static MlogException error(CompletableFuture<Long> deleted) {
        return (MlogException) deleted.exceptionNow();
    }
}
