package io.mlog.shares.feature;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.shares.feature.BackedUpPruning.Request;
import org.junit.jupiter.api.Test;

final class BackedUpPruningTest {
    private final BackedUpPruning pruning = new BackedUpPruning();

    @Test
    void aBusyPartitionIsPrunedAsFarAsTheBackupHasTheReplacements() {
        assertThat(pruning.deletable(0, new Request(1, 10, 20), 15)).isZero();
        assertThat(pruning.deletable(0, new Request(1, 30, 40), 19)).isZero();
        assertThat(pruning.deletable(0, new Request(1, 50, 60), 20)).isEqualTo(10);
        assertThat(pruning.deletable(0, new Request(1, 70, 80), 80)).isEqualTo(70);
    }

    @Test
    void aRequestOfAnEarlierLeaderEpochIsDropped() {
        assertThat(pruning.deletable(0, new Request(1, 10, 20), 0)).isZero();
        assertThat(pruning.deletable(0, new Request(2, 30, 40), 25)).isZero();
    }
}
