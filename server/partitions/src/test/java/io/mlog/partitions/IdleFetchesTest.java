package io.mlog.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.replication.FetchHeartbeat;
import io.mlog.core.replication.HighWatermark;
import io.mlog.core.replication.IsrLimits;
import io.mlog.core.replication.IsrMember;
import io.mlog.core.replication.IsrProposal;
import io.mlog.core.replication.LeaderState;
import io.mlog.core.replication.PartitionView;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * A session renews the fetches of idle partitions without visiting them, and the ISR rules hold.
 */
class IdleFetchesTest extends ReplicaSessionScene {
    private static final IsrMember SELF = new IsrMember(1, 1);
    private static final IsrMember OTHER = new IsrMember(FOLLOWER.brokerId(), FOLLOWER.bootEpoch());
    private static final int LAG_MS = 6 * WAIT_MS;

    private final LeaderState leader =
            new LeaderState(
                    SELF,
                    view(0, List.of(1, 3)),
                    0,
                    new HighWatermark(0),
                    new IsrLimits(0, LAG_MS),
                    timer.millis());

    private static PartitionView view(int partitionEpoch, List<Integer> isr) {
        return new PartitionView(
                1, 5, partitionEpoch, List.of(1, 3), isr, 1, Map.of(1, 1L, 3, OTHER.bootEpoch()));
    }

    private void becomeIdle() {
        open(ask(0, 0));
        leader.fetched(OTHER, 0, 0, timer.millis());
        first.idle = heartbeat -> leader.idleFetch(OTHER, 0, heartbeat, () -> {});
        renew(2);
        first.acknowledged.clear();
    }

    private void renew(int times) {
        for (int i = 0; i < times; i++) {
            pass(WAIT_MS);
            request();
        }
    }

    private void pass(int ms) {
        for (int left = ms; left > 0; left -= WAIT_MS) {
            timer.pass(Math.min(left, WAIT_MS));
            leader.tick(0, timer.millis());
        }
    }

    @Test
    void aFollowerStaysInSyncWithoutVisitsAndLeavesOnTimeWhenItStops() {
        becomeIdle();
        renew(50);
        assertThat(first.acknowledged).isEmpty();

        pass(LAG_MS);
        assertThat(leader.proposal()).isEmpty();
        pass(1);
        assertThat(leader.proposal()).contains(new IsrProposal(5, 0, List.of(SELF)));
    }

    @Test
    void aPauseOfTheLeaderDoesNotCountAgainstTheFollower() {
        becomeIdle();
        timer.pass(60_000);

        pass(WAIT_MS);

        assertThat(leader.proposal()).isEmpty();
    }

    @Test
    void aChangeOfTheIsrMakesTheSessionReportAgain() {
        becomeIdle();

        leader.changed(view(1, List.of(1)), timer.millis());
        renew(1);

        assertThat(first.acknowledged).hasSize(1);
        assertThat(leader.idleFetch(OTHER, 0, new FetchHeartbeat(0), () -> {})).isNull();
    }

    @Test
    void aFetchWithRecordsToReadIsNotIdle() {
        becomeIdle();
        pass(WAIT_MS);

        first.append(1);
        request();

        assertThat(first.acknowledged).hasSize(1);
        assertThat(leader.idleFetch(OTHER, 1, new FetchHeartbeat(0), () -> {})).isNull();
    }
}
