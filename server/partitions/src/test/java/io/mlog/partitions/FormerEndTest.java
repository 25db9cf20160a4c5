package io.mlog.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** One of three replicas has lost its log, which ended at offset 5. */
final class FormerEndTest extends ThreeReplicas {
    @Test
    void aLeaderWithOtherReplicasSkipsTheOffsetsAtItsFirstAppend() {
        leader.partition.log().formerEndOffset(5);

        all(1, 1, 1, 1);
        assertThat(leader.logEnd()).isZero();
        produce(leader, "new");
        second.catchUpWith(leader);

        assertThat(leader.log()).containsExactly("5=new");
        assertThat(second.log()).containsExactly("5=new");
    }

    @Test
    void theRecordsOfTheBackupReturnBeforeTheRestIsSkipped() {
        second.image(2, 1, 1, 1, 2);
        produce(second, "a", "b");
        tier.upload(second, 2);
        leader.compacted(true);
        leader.partition.log().formerEndOffset(5);

        leader.image(1, 2, 2, 1, 1);
        tier.work();
        leader.image(1, 3, 3, 1, 1);
        leader.compacted(false);
        produce(leader, "new");

        assertThat(leader.log()).containsExactly("0=a", "1=b", "5=new");
    }

    @Test
    void aReplicaThatHasFollowedAnotherLeaderSkipsNothing() {
        second.partition.log().formerEndOffset(5);
        lead(1, 1);
        produce(leader, "a");
        second.catchUpWith(leader);

        lead(2, 2);
        produce(second, "b");

        assertThat(second.log()).containsExactly("0=a", "1=b");
    }
}
