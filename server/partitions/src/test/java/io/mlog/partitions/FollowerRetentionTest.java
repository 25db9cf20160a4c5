package io.mlog.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.TestSettings;
import io.mlog.storage.segment.LogConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Only the leader expires records by age, and its followers then delete the same ones. */
final class FollowerRetentionTest extends ThreeReplicas {
    @BeforeEach
    void replicateExpiredRecords() {
        lead(1, 1);
        produce(leader, "a", "b");
        for (Node follower : List.of(second, third, second)) {
            follower.catchUpWith(leader);
        }
        for (Node each : List.of(leader, second, third)) {
            each.partition.update(
                    new PartitionSettings(TestSettings.of(Map.of("retention.ms", "60000"))),
                    LogConfig.DEFAULT);
        }
        time.pass(61_000);
    }

    @Test
    void aFollowerExpiresNothingByItsOwnClock() {
        assertThat(second.partition.maintenance().clean()).isZero();

        lead(2, 2);

        assertThat(second.log()).containsExactly("0=a", "1=b");
    }

    @Test
    void aWaitingFollowerLearnsWhatTheLeaderHasExpiredAndFreesItsDisk() {
        List<String> wakeUps = new ArrayList<>();
        assertThat(
                        leader.partition
                                .reader()
                                .watchForReplica(() -> wakeUps.add("woken"), 1, 0, 2, 2))
                .isTrue();

        assertThat(leader.partition.maintenance().clean()).isOne();

        assertThat(wakeUps).containsExactly("woken");
        second.catchUpWith(leader);
        second.partition.maintenance().clean();
        assertThat(second.partition.log().logStartOffset()).isEqualTo(2);
        assertThat(second.partition.log().sizeBytes()).isZero();
    }
}
