package io.mlog.broker.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.image.MetadataLevel;
import org.junit.jupiter.api.Test;

class EarlierBuildsTest {
    private final EarlierBuilds builds = new EarlierBuilds();

    @Test
    void aNodeThatReplaysOldLevelsAmongNewBuildsTakesNothingInClear() {
        builds.stored(0);
        builds.heard(MetadataLevel.told("0.2.0", ""));
        builds.applied(2);
        assertThat(builds.mayBeThere()).isFalse();
    }

    @Test
    void aSnapshotOfAnEarlierLevelCountsUntilTheLevelRises() {
        builds.stored(MetadataLevel.SECURITY - 1);
        assertThat(builds.mayBeThere()).isTrue();
        builds.applied(MetadataLevel.SECURITY);
        assertThat(builds.mayBeThere()).isFalse();
    }

    @Test
    void gossipOfAnEarlierBuildCountsUntilTheLevelRisesAndNeverAgain() {
        builds.heard("0.1.0");
        assertThat(builds.mayBeThere()).isTrue();
        builds.applied(MetadataLevel.SECURITY);
        builds.heard("0.1.0");
        builds.applied(2);
        assertThat(builds.mayBeThere()).isFalse();
    }
}
