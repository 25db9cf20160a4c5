package io.mlog.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.replication.HighWatermark.Durability;
import io.mlog.fixtures.ManualTimer;
import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A replica promises no record that is only in the memory of its process. */
class BufferedRecordsTest {
    private final ManualTimer time = new ManualTimer();
    private final Node leader = new Node(1, time).image(1, 1, 0, 1, 1);
    private final Node follower = new Node(2, time).image(1, 1, 0, 1, 1);

    @AfterEach
    void close() {
        leader.close();
        follower.close();
    }

    @Test
    void aChangeToFlushOsDoesNotCommitBufferedRecords() {
        leader.bufferAppends();
        leader.produce(Acks.ALL, "a");
        assertThat(leader.partition.log().hasBufferedAppends()).isTrue();

        leader.durability(Durability.OS);

        assertThat(leader.produced).isEmpty();
        assertThat(leader.hw()).isZero();
        leader.flush();
        assertThat(leader.answer().error()).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void aDuplicateThatIsAcknowledgedWithAcksOneSurvivesAKill() {
        leader.bufferAppends();
        leader.produce(Acks.ALL, PartitionFixture.batch(7, 0, 0, "a"));
        assertThat(leader.partition.log().hasBufferedAppends()).isTrue();

        leader.produce(Acks.LEADER, PartitionFixture.batch(7, 0, 0, "a"));

        assertThat(leader.answer().error()).isEqualTo(ErrorCode.NONE);
        leader.crash(Crash.PROCESS);
        assertThat(leader.logEnd()).isEqualTo(1);
    }

    @Test
    void aFollowerThatIsKilledWhileItCatchesUpHasLostNothingThatItPromised() {
        leader.produce(Acks.ALL, "a");
        leader.flush();
        follower.bufferAppends();
        follower.fetchFrom(leader);
        assertThat(follower.partition.log().hasBufferedAppends()).isTrue();
        assertThat(follower.hw()).isEqualTo(1);

        follower.checkpoint();
        follower.crash(Crash.PROCESS);

        assertThat(follower.promised()).isLessThanOrEqualTo(follower.logEnd());
    }
}
