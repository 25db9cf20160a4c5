package io.mlog.core.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Who left the in-sync set by dying might lead again: what a leader does about it. */
class EligibleReplicasTest {
    @Test
    void nothingIsCommittedWithoutOneThatMayLeadAgain() {
        Leader leader = new Leader(100, 2, 1, 2, 3).left(3).appended(110);
        leader.fetched(2, 110);
        assertThat(leader.hw()).isEqualTo(100);

        leader.eligible = List.of();
        leader.committed(1, 2);

        assertThat(leader.hw()).isEqualTo(110);
    }

    @Test
    void theLeaderAsksAtOnceToLetItGoWhereEnoughOthersAreInSync() {
        Leader leader = new Leader(100, 2, 1, 2, 3).left(3);

        assertThat(leader.proposed()).containsExactly(1, 2);
    }

    @Test
    void whereTooFewAreInSyncItStaysEligible() {
        Leader leader = new Leader(100, 2, 1, 3).left(3);

        leader.passes(5000);

        assertThat(leader.proposed()).isEmpty();
    }

    @Test
    void itJoinsAgainOnceItHasEverything() {
        Leader leader = new Leader(100, 2, 1, 3).left(3);
        leader.boots.put(3, 31L);
        leader.sameEpochImage();
        leader.fetched(3, 31, 99);
        assertThat(leader.proposed()).isEmpty();

        leader.fetched(3, 31, 100);

        assertThat(leader.proposed()).containsExactly(1, 3);
    }
}
