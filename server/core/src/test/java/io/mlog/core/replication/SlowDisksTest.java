package io.mlog.core.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.replication.DiskPace.Speed;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Which brokers are avoided because of their disks, and what leaders then propose. */
class SlowDisksTest {
    private final DiskComparison comparison = new DiskComparison(1);

    @Test
    void aSlowBrokerHasHeirsOnlyAfterHealthyBrokersHaveLearnedToAvoidIt() {
        comparison.measured(Speed.HEALTHY);
        assertThat(comparison.reports()).isFalse();
        comparison.measured(Speed.SLOW);
        assertThat(comparison.reports()).isTrue();

        comparison.responded(2, true, false, 0);
        assertThat(comparison.disks(0)).isEqualTo(new SlowDisks(Set.of(1), Set.of()));

        comparison.responded(2, true, true, 1000);
        comparison.responded(3, false, true, 1000);
        assertThat(comparison.disks(1000).heirs()).containsExactly(2);
        assertThat(comparison.disks(4000).heirs()).as("after silence").isEmpty();
    }

    @Test
    void nothingMovesIfAllDisksAreSlowAndOneRecoversFirst() {
        comparison.measured(Speed.SLOW);
        comparison.responded(2, false, false, 0);
        assertThat(comparison.disks(0)).isEqualTo(SlowDisks.NONE);

        comparison.measured(Speed.RECOVERING);
        comparison.responded(2, true, false, 0);
        assertThat(comparison.disks(0)).isEqualTo(SlowDisks.NONE);
    }

    @Test
    void aBrokerIsAvoidedUntilItsDiskHasRecovered() {
        comparison.measured(Speed.SLOW);
        comparison.responded(2, true, false, 0);
        comparison.responded(2, false, true, 0);
        comparison.measured(Speed.RECOVERING);
        assertThat(comparison.reports()).isTrue();
        assertThat(comparison.disks(0).avoided()).containsExactly(1);

        comparison.measured(Speed.HEALTHY);
        assertThat(comparison.reports()).isFalse();
        assertThat(comparison.disks(0)).isEqualTo(SlowDisks.NONE);
    }

    @Test
    void anotherBrokerIsAvoidedOnlyWhileItKeepsRequestingIt() {
        comparison.avoid(2, 0);

        assertThat(comparison.disks(9999).avoided()).containsExactly(2);
        assertThat(comparison.disks(10_000)).isEqualTo(SlowDisks.NONE);
    }

    @Test
    void aSlowLeaderResignsOnlyToAMinimumIsrOfHeirs() {
        assertThat(heirs(Set.of(1), Set.of(2, 3), 2, 1, 2, 3)).containsExactly(2, 3);
        assertThat(heirs(Set.of(1, 2), Set.of(3), 1, 1, 2, 3)).containsExactly(3);

        assertThat(heirs(Set.of(1), Set.of(2, 3), 2, 1, 2)).isEmpty();
        assertThat(heirs(Set.of(1), Set.of(2, 3), 3, 1, 2, 3)).isEmpty();
        assertThat(heirs(Set.of(1, 2), Set.of(3), 2, 1, 2, 3)).isEmpty();
        assertThat(heirs(Set.of(1), Set.of(3), 1, 1, 2, 3)).as("2 may run 0.3.0").isEmpty();
        assertThat(heirs(Set.of(2), Set.of(3), 1, 1, 2, 3)).as("a healthy leader").isEmpty();
    }

    private static List<Integer> heirs(
            Set<Integer> avoided, Set<Integer> heirs, int minIsr, Integer... isr) {
        return new SlowDisks(avoided, heirs)
                .resignation(new Leader(100, minIsr, isr).leadership.view()).stream()
                        .flatMap(proposal -> proposal.isr().stream())
                        .map(IsrMember::brokerId)
                        .toList();
    }

    @Test
    void aSlowFollowerLeavesTheIsrAndStaysOutThoughItKeepsUp() {
        Leader leader = avoiding(Set.of(3), 2);
        assertThat(leader.proposed()).containsExactly(1, 2);

        leader.committed(1, 2).passesWhile(10_000, () -> bothFetch(leader));
        assertThat(leader.proposed()).isEmpty();

        leader.leadership.avoid(Set.of());
        bothFetch(leader);
        assertThat(leader.proposed()).containsExactly(1, 2, 3);
    }

    @Test
    void slowFollowersStayIfTheOtherMembersAreTooFew() {
        assertThat(avoiding(Set.of(3), 3).proposed()).isEmpty();
        assertThat(avoiding(Set.of(2, 3), 2).proposed()).isEmpty();
        assertThat(avoiding(Set.of(1, 3), 2).proposed()).isEmpty();
    }

    @Test
    void aSlowFollowerJoinsWhenAnotherMemberFails() {
        Leader leader = avoiding(Set.of(3), 2).committed(1, 2).left(2);

        leader.fetched(3, 100);

        assertThat(leader.proposed()).containsExactly(1, 3);
    }

    private static Leader avoiding(Set<Integer> brokers, int minIsr) {
        Leader leader = new Leader(100, minIsr, 1, 2, 3);
        leader.leadership.avoid(brokers);
        bothFetch(leader);
        leader.passes(500);
        return leader;
    }

    private static void bothFetch(Leader leader) {
        leader.fetched(2, 100);
        leader.fetched(3, 100);
    }
}
