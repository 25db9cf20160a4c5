package io.mlog.cluster.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.HostPort;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class JoinScheduleTest {
    private static final HostPort PEER = new HostPort("peer", 1);
    private static final HostPort OTHER = new HostPort("other", 2);
    private static final List<HostPort> NOBODY = List.of();

    private final JoinSchedule schedule = new JoinSchedule(List.of(PEER));
    private long nowMs;

    @Test
    void peerIsTriedAtOnceAndThenAtGrowingIntervals() {
        assertThat(timesDue(PEER, 20_000, NOBODY))
                .startsWith(0L, 100L, 300L, 700L, 1500L, 3100L, 5100L, 7100L);
    }

    @Test
    void peerIsTriedLessOftenWhileSomebodyElseIsThere() {
        assertThat(timesDue(PEER, 60_000, List.of(OTHER)))
                .startsWith(0L, 100L, 300L, 700L, 1500L, 3100L, 6300L, 11300L, 16300L);
    }

    @Test
    void peerThatIsThereIsAskedAFewTimesAtFirst() {
        assertThat(timesDue(PEER, 60_000, List.of(PEER)))
                .containsExactly(0L, 100L, 300L, 700L, 1500L);
    }

    @Test
    void onlyAFewOfManyPeersAreAskedAgainWithoutAFailure() {
        List<HostPort> peers =
                IntStream.rangeClosed(1, 20).mapToObj(port -> new HostPort("peer", port)).toList();
        JoinSchedule many = new JoinSchedule(peers);

        assertThat(many.due(0, NOBODY)).isEqualTo(peers);
        many.undelivered(peers.get(19));
        assertThat(many.due(100, NOBODY))
                .containsExactlyInAnyOrder(peers.get(0), peers.get(1), peers.get(19));
    }

    @Test
    void peerThatIsThereIsLeftAloneAndTriedAgainSoonAfterItWentAway() {
        nowMs = JoinSchedule.EAGER_MS;
        assertThat(timesDue(PEER, 30_000, List.of(PEER))).isEmpty();
        schedule.wentAway("node-2", PEER, nowMs);
        long wentAway = nowMs;
        assertThat(timesDue(PEER, 1_000, NOBODY)).startsWith(wentAway + 100, wentAway + 300);
    }

    @Test
    void memberThatWentAwayIsTriedForADay() {
        schedule.isSelf(PEER);
        schedule.wentAway("node-2", OTHER, nowMs);
        assertThat(timesDue(OTHER, 1_000, NOBODY)).startsWith(100L, 300L, 700L);
        nowMs = JoinSchedule.FORGOTTEN_MS - 1;
        assertThat(schedule.due(nowMs, NOBODY)).containsExactly(OTHER);
        nowMs = JoinSchedule.FORGOTTEN_MS + 60_000;
        assertThat(schedule.due(nowMs, NOBODY)).isEmpty();
    }

    @Test
    void formerAddressOfANodeThatIsThereIsForgottenAndThePeersIsNot() {
        schedule.wentAway("node-2", OTHER, nowMs);
        schedule.wentAway("node-3", PEER, nowMs);
        schedule.isThere("node-2");
        schedule.isThere("node-3");
        nowMs = 100;
        assertThat(schedule.due(nowMs, NOBODY)).containsExactly(PEER);
        assertThat(schedule.isPeer(PEER)).isTrue();
    }

    @Test
    void formerMembersAreNotRememberedWithoutEnd() {
        for (int i = 0; i < 2 * JoinSchedule.MOST_FORMER; i++) {
            schedule.wentAway("node-" + i, new HostPort("host", 1000 + i), nowMs);
        }
        nowMs = 100;
        assertThat(schedule.due(nowMs, NOBODY))
                .hasSize(1 + JoinSchedule.MOST_FORMER)
                .contains(PEER, new HostPort("host", 999 + 2 * JoinSchedule.MOST_FORMER));
    }

    @Test
    void nodeThatWasGivenOnlyItselfHasNoPeers() {
        assertThat(schedule.hasNoPeers()).isFalse();
        schedule.isSelf(PEER);
        assertThat(schedule.hasNoPeers()).isTrue();
        assertThat(new JoinSchedule(List.of()).hasNoPeers()).isTrue();
    }

    @Test
    void peerThatTakesIntroductionsAndNeverAnswersIsSilent() {
        schedule.delivered(PEER, 0);
        schedule.delivered(PEER, JoinSchedule.SILENCE_MS - 1);
        assertThat(schedule.silent(JoinSchedule.SILENCE_MS - 1)).isEmpty();
        assertThat(schedule.silent(JoinSchedule.SILENCE_MS)).containsExactly(PEER);
        schedule.answered();
        assertThat(schedule.silent(2 * JoinSchedule.SILENCE_MS)).isEmpty();

        schedule.delivered(PEER, 0);
        schedule.refused(PEER);
        assertThat(schedule.silent(JoinSchedule.SILENCE_MS)).as("it said why").isEmpty();
        schedule.delivered(PEER, 0);
        schedule.undelivered(PEER);
        assertThat(schedule.silent(JoinSchedule.SILENCE_MS)).as("it is away").isEmpty();
    }

    @Test
    void failuresAreCountedUntilAnIntroductionArrives() {
        schedule.undelivered(PEER);
        schedule.undelivered(PEER);
        assertThat(schedule.failures(PEER)).isEqualTo(2);
        schedule.delivered(PEER, 0);
        assertThat(schedule.failures(PEER)).isZero();
        schedule.undelivered(OTHER);
        assertThat(schedule.failures(OTHER)).as("of someone unknown").isZero();
    }

    @Test
    void waitsEndWhenSomethingIsDue() {
        assertThat(schedule.due(nowMs, NOBODY)).containsExactly(PEER);
        assertThat(schedule.waitMs(nowMs)).isEqualTo(100);
        assertThat(schedule.waitMs(95)).as("never a busy loop").isEqualTo(10);
        schedule.isSelf(PEER);
        assertThat(schedule.waitMs(nowMs)).isEqualTo(JoinSchedule.LONGEST_MS);
    }

    /** Lets that time pass in small steps. */
    private List<Long> timesDue(HostPort address, long ms, List<HostPort> present) {
        List<Long> times = new ArrayList<>();
        for (long endMs = nowMs + ms; nowMs < endMs; nowMs += 20) {
            if (schedule.due(nowMs, present).contains(address)) {
                times.add(nowMs);
            }
        }
        return times;
    }
}
