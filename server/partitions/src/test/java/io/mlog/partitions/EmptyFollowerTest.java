package io.mlog.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

/** R5 for a follower whose records have all left its log, which still has their leader epoch. */
class EmptyFollowerTest extends ThreeReplicas {
    @Test
    void copiesWhatAnUncleanLeaderWroteBelowItsLogEnd() {
        all(1, 1, 1, 1, 2);
        produce(leader, "a", "b");
        third.catchUpWith(leader);
        produce(leader, "lost", "lost too");
        second.catchUpWith(leader);
        tier.upload(leader, 2);
        expireAllRecords(second);

        lead(3, 2);
        produce(third, "x", "y", "z");
        catchUp(second, third);

        assertThat(second.log()).containsExactly("2=x", "3=y", "4=z");
    }

    @Test
    void skipsNoRecordsIfTheLeadersEpochEndedAfterItsLogEnd() {
        lead(1, 1);
        produce(leader, "a");
        second.catchUpWith(leader);
        tier.upload(leader, 1);
        produce(leader, "b", "c", "d");
        second.image(2, 2, 2, 1, 2);
        produce(second, "lost");
        expireAllRecords(second);

        lead(1, 3);
        produce(leader, "e");
        catchUp(second, leader);

        assertThat(second.log()).endsWith("2=c", "3=d", "4=e");
    }

    @Test
    void skipsRecordsThatTheLeaderHasOnlyIfTheStoreHasThemToo() {
        all(1, 1, 1, 1);
        produce(leader, "a", "b", "c", "d");
        tier.upload(leader, 3);
        leader.partition.log().advanceLogStart(1);
        tier.missingFrom = 2;

        second.fetchFrom(leader);
        tier.work();
        assertThat(second.logEnd()).isZero();

        tier.missingFrom = Long.MAX_VALUE;
        time.pass(1000);
        catchUp(second, leader);
        assertThat(second.log()).containsExactly("3=d");
    }

    @Test
    void reportsItsFinalStartOffsetInTheEpochAfterTieringIsDisabled() {
        lead(1, 1);
        produce(leader, "a", "b");
        second.catchUpWith(leader);
        third.catchUpWith(leader);
        tier.upload(leader, 2);
        expireAllRecords(second);

        lead(1, 2);
        third.fetchFrom(leader);
        assertThat(second.partition.position()).isEmpty();
        assertThat(leader.partition.maintenance().localStarts()).isEmpty();

        catchUp(second, leader);
        assertThat(leader.partition.maintenance().localStarts())
                .isEqualTo(Map.of(1, 0L, 2, 2L, 3, 0L));
    }

    private static void expireAllRecords(Node node) {
        node.partition.log().advanceLogStart(node.logEnd());
    }

    private void catchUp(Node follower, Node from) {
        follower.flush();
        for (int rounds = 0; rounds < 10; rounds++) {
            follower.fetchFrom(from);
            tier.work();
            follower.flush();
        }
    }
}
