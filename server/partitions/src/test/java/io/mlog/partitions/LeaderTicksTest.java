package io.mlog.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.replication.FetchHeartbeat;
import io.mlog.core.replication.IdleFetch;
import io.mlog.core.replication.IsrMember;
import io.mlog.services.replication.ReplicaIdentity;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The tick does not visit idle partitions, and the ISR rules hold nevertheless. */
class LeaderTicksTest extends ThreeReplicas {
    private final FetchHeartbeat ofSecond = new FetchHeartbeat(time.millis());
    private final FetchHeartbeat ofThird = new FetchHeartbeat(time.millis());
    private List<IdleFetch> fetches = List.of();

    @BeforeEach
    void becomeIdle() {
        all(1, 1, 2, 1, 2, 3);
        fetches = List.of(idle(second, ofSecond), idle(third, ofThird));
        assertThat(ticks(1, ofSecond, ofThird)).isEqualTo(1);
    }

    private IdleFetch idle(Node follower, FetchHeartbeat heartbeat) {
        follower.catchUpWith(leader);
        ReplicaIdentity who = new ReplicaIdentity(follower.id, follower.boot);
        return Objects.requireNonNull(leader.partition.reader().idleFetch(who, heartbeat));
    }

    /** Returns the number of visits. */
    private int ticks(int count, FetchHeartbeat... alive) {
        int visits = 0;
        for (int i = 0; i < count; i++) {
            time.pass(500);
            List.of(alive).forEach(each -> each.renew(time.millis()));
            visits += tick(leader, 0, false);
        }
        return visits;
    }

    private static int tick(Node node, long controllerSilentMs, boolean unsound) {
        return node.hosted.tick(node.id, controllerSilentMs, unsound, (_, _, _) -> {});
    }

    @Test
    void idleLeadersAndFollowersAreNotVisited() {
        assertThat(ticks(100, ofSecond, ofThird)).isZero();
        assertThat(leader.proposals).isEmpty();

        assertThat(tick(second, 0, false)).isEqualTo(1);
        assertThat(tick(second, 0, false)).isZero();
    }

    @Test
    void aFollowerWhoseSessionFallsSilentLeavesTheIsrOnTime() {
        ticks(100, ofSecond, ofThird);

        ticks(6, ofSecond);
        assertThat(leader.proposals).isEmpty();
        ticks(1, ofSecond);

        assertThirdIsRemoved();
    }

    @Test
    void aFollowerThatStopsFetchingOnePartitionLeavesItsIsrOnTime() {
        ticks(100, ofSecond, ofThird);
        fetches.getLast().end();

        ticks(6, ofSecond, ofThird);
        assertThat(leader.proposals).isEmpty();
        ticks(1, ofSecond, ofThird);

        assertThirdIsRemoved();
    }

    private void assertThirdIsRemoved() {
        assertThat(leader.proposals).hasSize(1);
        assertThat(leader.proposals.getFirst().isr())
                .containsExactly(new IsrMember(1, 10), new IsrMember(2, 20));
    }

    @Test
    void theIdleTimeDoesNotCountAsAStandstillAfterTheNextAppend() {
        for (int i = 0; i < 100; i++) {
            ticks(1, ofSecond, ofThird);
            assertThat(leader.partition.leading()).isPresent(); // advances the leader's clock
        }

        produce(leader, "a");
        fetches.forEach(IdleFetch::end);

        assertThat(ticks(2, ofSecond, ofThird)).isEqualTo(2);
        assertThat(leader.proposals).isEmpty();
    }

    @Test
    void aSilentControllerAnUnsoundLogAndNewMetadataEachCauseAVisit() {
        assertThat(tick(leader, 2000, false)).isEqualTo(1);
        assertThat(tick(leader, 0, true)).isEqualTo(1);
        assertThat(tick(leader, 0, false)).isZero();

        all(1, 2, 2, 1, 2);

        assertThat(tick(leader, 0, false)).isEqualTo(1);
    }

    @Test
    void aRemovedPartitionIsNotVisited() {
        leader.hosted.remove(leader.partition);

        assertThat(ticks(2, ofSecond, ofThird)).isZero();
    }
}
