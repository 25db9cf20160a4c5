package io.mlog.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.TestSettings;
import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.records.Codec;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.records.Room;
import io.mlog.storage.compaction.CompactionMemory;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import io.mlog.storage.segment.LogConfig;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A leader whose clock differs from the clocks of the other brokers. */
final class DeletionTimeTest extends ThreeReplicas {
    private static final long DAY_MS = 86_400_000;

    @BeforeEach
    void leadAlone() {
        leader.image(1, 1, 1, 1, 1);
    }

    @Test
    void recordsExpireByTheConfirmedTime() {
        configure(Map.of("retention.ms", "60000"));
        produce(leader, "a");
        leader.confirmedMs = time.millis() + 60_000;
        time.pass(900_000);

        assertThat(leader.partition.maintenance().clean()).isZero();

        leader.confirmedMs++;
        assertThat(leader.partition.maintenance().clean()).isOne();
    }

    @Test
    void recordsThatASlowClockHasAppendedStayForTheirRetentionAfterItsCorrection() {
        long errorMs = appendWhileAPeerIsAhead();

        time.pass(errorMs + 60_000);
        assertThat(leader.partition.maintenance().clean()).isZero();

        time.pass(1);
        assertThat(leader.partition.maintenance().clean()).isOne();
    }

    @Test
    void aTimestampFromTheFastClockOfAPeerDoesNotDelayRetention() {
        appendWhileAPeerIsAhead();

        time.pass(60_001);
        assertThat(leader.partition.maintenance().clean()).isOne();
    }

    /** The timestamp is before the year 2000, or 30 minutes ahead of the true time. */
    @ParameterizedTest
    @CsvSource({"77, false", "77, true", "1800088200000, false", "1800088200000, true"})
    void aSlowClockDoesNotAgeASegmentWithoutUsableTimestamps(long timestampMs, boolean restarts) {
        time.pass(1_800_000_000_000L - time.millis());
        leader.peerAheadMs = DAY_MS;
        assertThat(produceWithTimestamp(timestampMs)).isEqualTo(ErrorCode.NONE);
        leader.partition.log().flush();

        time.pass(DAY_MS);
        leader.peerAheadMs = 0;
        if (restarts) {
            leader.crash(Crash.PROCESS);
            leader.image(1, 2, 2, 1, 1);
        }
        configure(Map.of("retention.ms", "60000"));

        time.pass(60_000);
        assertThat(leader.partition.maintenance().clean()).isZero();

        time.pass(1);
        assertThat(leader.partition.maintenance().clean()).isOne();
    }

    @Test
    void recordsOfAFastClockExpireAfterItsCorrectionAlthoughTheBrokerRestarts() {
        long nowMs = 1_800_000_000_000L;
        time.pass(nowMs + 365 * DAY_MS - time.millis());
        configure(Map.of("retention.ms", "60000"));
        assertThat(produceWithTimestamp(time.millis())).isEqualTo(ErrorCode.NONE);
        leader.partition.log().flush();
        time.pass(-365 * DAY_MS);
        assertThat(leader.partition.maintenance().clean()).isZero();
        leader.partition.log().flush();

        time.pass(60_000);
        leader.crash(Crash.PROCESS);
        leader.image(1, 2, 2, 1, 1);
        configure(Map.of("retention.ms", "60000"));
        assertThat(leader.partition.maintenance().clean()).isZero();

        time.pass(1);
        assertThat(leader.partition.maintenance().clean()).isOne();
    }

    @Test
    void aSlowFollowerKeepsTheLaterTimeAcrossATruncationAndARestart() {
        second.peerAheadMs = DAY_MS;
        lead(1, 2);
        produce(leader, "a", "b");
        second.catchUpWith(leader);
        assertThat(second.partition.log().lastAppendMs(0, 1)).isEqualTo(time.millis() + DAY_MS);

        second.partition.log().truncateTo(1);
        second.crash(Crash.PROCESS);

        assertThat(second.partition.log().lastAppendMs(0, 1)).isEqualTo(time.millis() + DAY_MS);
    }

    @Test
    void aTimestampMustBeValidByTheOwnClockOrByTheLaterOne() {
        time.pass(1_800_000_000_000L);
        configure(Map.of("message.timestamp.before.max.ms", "60000"));
        long nowMs = time.millis();
        assertThat(produceWithTimestamp(nowMs + DAY_MS)).isEqualTo(ErrorCode.INVALID_TIMESTAMP);

        leader.peerAheadMs = DAY_MS;

        assertThat(produceWithTimestamp(nowMs)).isEqualTo(ErrorCode.NONE);
        assertThat(produceWithTimestamp(nowMs + DAY_MS)).isEqualTo(ErrorCode.NONE);
        assertThat(produceWithTimestamp(nowMs + 2 * DAY_MS)).isEqualTo(ErrorCode.INVALID_TIMESTAMP);
    }

    private ErrorCode produceWithTimestamp(long timestampMs) {
        RecordBatchBuilder batch = new RecordBatchBuilder(1024, 1024);
        batch.reset(Codec.NONE);
        batch.appendValue(timestampMs, new byte[1], 0, 1);
        leader.produce(Acks.LEADER, batch.build());
        leader.flush();
        return leader.answer().error();
    }

    /** Returns the difference between the clocks. */
    private long appendWhileAPeerIsAhead() {
        time.pass(1_800_000_000_000L); // Retention ignores timestamps from before the year 2000.
        configure(Map.of("retention.ms", "60000", "message.timestamp.type", "LogAppendTime"));
        leader.peerAheadMs = DAY_MS;
        leader.produce(Acks.LEADER, "a");
        leader.flush();
        assertThat(leader.answer().logAppendTimeMs()).isEqualTo(time.millis() + leader.peerAheadMs);
        return leader.peerAheadMs;
    }

    @Test
    void localRetentionUsesTheConfirmedTime() {
        configure(Map.of("remote.storage.enable", "true", "local.retention.ms", "60000"));
        produce(leader, "a");
        tier.upload(leader, 1);
        leader.confirmedMs = time.millis() + 60_000;
        time.pass(900_000);

        cleanUploaded();
        assertThat(leader.log()).containsExactly("0=a");

        leader.confirmedMs++;
        cleanUploaded();
        assertThat(leader.log()).isEmpty();
    }

    @Test
    void withoutAConfirmedTimeRecordsAgeFromTheLastAppendOnTheMonotonicClock() {
        configure(Map.of("retention.ms", "60000"));
        leader.confirmedMs = 0;
        for (String value : List.of("a", "b", "c")) {
            produce(leader, value);
            assertThat(leader.partition.maintenance().clean()).isZero();
            time.pass(40_000);
        }

        time.pass(20_001);
        assertThat(leader.partition.maintenance().clean()).isOne();
    }

    @Test
    void retentionBySizeNeedsNoConfirmedTime() {
        configure(Map.of("retention.bytes", "1"));
        leader.confirmedMs = 0;
        produce(leader, "a");
        leader.partition.log().roll();
        produce(leader, "b");

        leader.partition.maintenance().clean();

        assertThat(leader.log()).containsExactly("1=b");
    }

    @Test
    void aTombstoneStaysForItsWholeRetentionWhileTheConfirmedTimeLags() {
        appendTombstone();
        leader.confirmedMs = 0;
        compact();

        leader.confirmedMs = time.millis() + 59_999;
        time.pass(900_000);
        assertThat(leader.partition.maintenance().wantsCompaction()).isFalse();
        compact();
        assertThat(leader.log()).hasSize(1);

        leader.confirmedMs++;
        assertThat(leader.partition.maintenance().wantsCompaction()).isTrue();
        compact();
        assertThat(leader.log()).isEmpty();
    }

    @Test
    void aTombstoneThatASlowClockHasCompactedStaysForItsRetentionAfterTheCorrection() {
        appendTombstone();
        leader.peerAheadMs = DAY_MS;
        compact();

        leader.peerAheadMs = 0;
        time.pass(DAY_MS + 59_999);
        compact();
        assertThat(leader.log()).hasSize(1);

        time.pass(1);
        compact();
        assertThat(leader.log()).isEmpty();
    }

    private void appendTombstone() {
        configure(Map.of("cleanup.policy", "compact", "delete.retention.ms", "60000"));
        RecordBatchBuilder tombstone = new RecordBatchBuilder(1024, 1024);
        tombstone.reset(Codec.NONE);
        tombstone.append(77, ByteBuffer.allocate(1), null, List.of());
        leader.produce(Acks.LEADER, tombstone.build());
        leader.flush();
        leader.partition.log().roll();
        leader.partition.log().flush();
    }

    private void configure(Map<String, String> configs) {
        leader.partition.update(new PartitionSettings(TestSettings.of(configs)), LogConfig.DEFAULT);
    }

    private void cleanUploaded() {
        for (int round = 0; round < 2; round++) {
            leader.partition.maintenance().clean();
            leader.flush();
            tier.work();
        }
    }

    private void compact() {
        leader.partition
                .maintenance()
                .compaction()
                .orElseThrow()
                .run(new CompactionMemory(1 << 20, Room.UNSHARED), bytes -> true);
    }
}
