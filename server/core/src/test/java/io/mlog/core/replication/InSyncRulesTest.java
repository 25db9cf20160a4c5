package io.mlog.core.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import org.junit.jupiter.api.Test;

/** R3 and R4: which in-sync set a leader wishes for. */
class InSyncRulesTest {
    @Test
    void aFollowerJoinsWhenItHasReachedTheHighWatermarkAndTheEpochsStart() {
        Leader behindEpoch = new Leader(90, 1, 1, 3);
        behindEpoch.fetched(2, 99);
        assertThat(behindEpoch.proposed()).isEmpty();
        behindEpoch.fetched(2, 100);
        assertThat(behindEpoch.proposed()).containsExactly(1, 2, 3);

        Leader behindHighWatermark = new Leader(90, 1, 1).appended(150);
        behindHighWatermark.fetched(2, 149);
        assertThat(behindHighWatermark.proposed()).isEmpty();
        behindHighWatermark.fetched(2, 150);
        assertThat(behindHighWatermark.proposed()).containsExactly(1, 2);
    }

    @Test
    void aProposalNamesTheEpochsItStartsFromAndTheBootsItSaw() {
        Leader leader = new Leader(100, 1, 1);
        leader.fetched(2, 100);

        IsrProposal proposal = leader.leadership.proposal().orElseThrow();

        assertThat(proposal.leaderEpoch()).isEqualTo(Leader.EPOCH);
        assertThat(proposal.partitionEpoch()).isEqualTo(40);
        assertThat(proposal.isr()).containsExactly(new IsrMember(1, 10), new IsrMember(2, 20));
        assertThat(leader.leadership.proposal()).isEmpty();
    }

    @Test
    void aBrokerThatMayNotBeInSyncIsNotProposed() {
        Leader leader = new Leader(100, 1, 1);
        leader.boots.remove(2);
        leader.sameEpochImage();

        leader.fetched(2, 100);
        leader.passes(500);

        assertThat(leader.proposed()).isEmpty();
    }

    @Test
    void aFollowerThatStoppedFetchingLeavesAfterTheLagTimeAndNotBefore() {
        Leader leader = new Leader(100, 1, 1, 2, 3);
        leader.fetched(2, 100);
        leader.passesWhile(3000, () -> leader.fetched(3, 100));
        assertThat(leader.proposed()).isEmpty();

        leader.passes(1);

        assertThat(leader.proposed()).containsExactly(1, 3);
    }

    @Test
    void aFollowerNeverSeenInThisEpochLeavesAfterTheLagTime() {
        Leader leader = new Leader(100, 1, 1, 2);
        leader.passesWhile(3000, () -> {});
        assertThat(leader.proposed()).isEmpty();

        leader.passes(1);

        assertThat(leader.proposed()).containsExactly(1);
    }

    @Test
    void aLeaderThatNoFollowerReachesHandsOverToThem() {
        Leader leader = new Leader(100, 2, 1, 2, 3).appended(110);
        leader.passesWhile(3000, () -> {});
        assertThat(leader.proposed()).isEmpty();

        leader.passes(1);

        assertThat(leader.proposed()).containsExactly(2, 3);
    }

    @Test
    void aLeaderStaysIfItsFollowersWereSilentOnlyDuringAnOutageOfTheController() {
        Leader leader = new Leader(100, 2, 1, 2, 3);
        leader.reachesController = false;
        leader.passesWhile(10_000, () -> assertThat(leader.proposed()).isEmpty());

        leader.reachesController = true;
        leader.passesWhile(1000, () -> assertThat(leader.proposed()).isEmpty());
        leader.fetched(2, 100);
        leader.fetched(3, 100);

        leader.passesWhile(
                5000,
                () -> {
                    leader.fetched(2, 100);
                    leader.fetched(3, 100);
                    assertThat(leader.proposed()).isEmpty();
                });
    }

    @Test
    void aLeaderResignsIfItsFollowersStaySilentForTheLagTimeAfterTheControllerReturns() {
        Leader leader = new Leader(100, 2, 1, 2, 3);
        leader.reachesController = false;
        leader.passesWhile(10_000, () -> {});

        leader.reachesController = true;
        leader.passesWhile(2999, () -> {});
        assertThat(leader.proposed()).isEmpty();
        leader.passes(1);

        assertThat(leader.proposed()).containsExactly(2, 3);
    }

    @Test
    void aShortElectionOfTheControllerDoesNotDelayAResignation() {
        Leader leader = new Leader(100, 2, 1, 2, 3);
        leader.passesWhile(1000, () -> {});
        leader.reachesController = false;
        leader.passesWhile(1500, () -> {});
        leader.reachesController = true;

        leader.passesWhile(501, () -> {});

        assertThat(leader.proposed()).containsExactly(2, 3);
    }

    /** A look between the two would else find one follower to drop, and then one too few. */
    @Test
    void aLeaderWhoseFollowersFallSilentOneAfterTheOtherHandsOverToBoth() {
        Leader leader = new Leader(100, 2, 1, 2, 3).appended(110);
        leader.passes(400);
        leader.fetched(3, 100);

        leader.passesWhile(3000, () -> {});
        assertThat(leader.proposed()).isEmpty();
        leader.passes(1);

        assertThat(leader.proposed()).containsExactly(2, 3);
    }

    @Test
    void aLeaderWhoseResponsesAreLostResignsAlthoughAFollowerReconnects() {
        Leader leader = new Leader(100, 2, 1, 2, 3).appended(105);
        leader.fetched(2, 100);
        leader.passes(700);
        leader.fetched(3, 100);

        leader.passesWhile(2800, () -> {});
        leader.fetched(2, 100);
        assertThat(leader.proposed()).isEmpty();
        leader.passes(300);

        assertThat(leader.proposed()).containsExactly(2, 3);
    }

    @Test
    void aLeaderStaysIfAFollowerKeepsFetchingAfterItHasReconnected() {
        Leader leader = new Leader(100, 2, 1, 2, 3);
        leader.fetched(2, 100);
        leader.passesWhile(1000, () -> leader.fetched(3, 100));

        leader.passesWhile(2000, () -> {});
        leader.passesWhile(1500, () -> leader.fetched(2, 100));

        assertThat(leader.proposed()).containsExactly(1, 2);
    }

    @Test
    void aLeaderThatOneFollowerReachesStays() {
        Leader leader = new Leader(100, 2, 1, 2, 3);

        leader.passesWhile(3500, () -> leader.fetched(2, 100));

        assertThat(leader.proposed()).containsExactly(1, 2);
    }

    @Test
    void aLeaderWhoseFollowersWouldBeTooFewWithoutItStays() {
        Leader leader = new Leader(100, 2, 1, 2);

        leader.passesWhile(3500, () -> {});

        assertThat(leader.proposed()).containsExactly(1);
    }

    @Test
    void withinTheLagThresholdAFollowerIsCurrent() {
        Leader leader = new Leader(100, 1, 1, 2, 3).appended(200);
        // Each time 10 (the threshold) and 11 records behind, and never at a log end seen before.
        leader.passesWhile(
                6000,
                () -> {
                    leader.appended(leader.logEnd + 20);
                    leader.fetched(2, leader.logEnd - 10);
                    leader.fetched(3, leader.logEnd - 21);
                });

        assertThat(leader.proposed()).containsExactly(1, 2);
    }

    @Test
    void steadyLoadFarAboveTheThresholdDemotesNobody() {
        Leader leader = new Leader(100, 1, 1, 2, 3);
        leader.passesWhile(
                60_000,
                () -> {
                    long seen = leader.logEnd;
                    leader.appended(leader.logEnd + 100_000);
                    leader.fetched(2, seen);
                    leader.fetched(3, seen);
                });

        assertThat(leader.proposed()).isEmpty();
    }

    @Test
    void aBurstDemotesNobodyWhoWorksItOffWithinTheLagTime() {
        Leader leader = new Leader(100, 1, 1, 2, 3);
        leader.fetched(2, 100);
        leader.fetched(3, 100);
        leader.appended(1_000_100);
        long[] copied = {100};

        leader.passesWhile(
                2500,
                () -> {
                    copied[0] += 200_000;
                    leader.fetched(2, copied[0]);
                    leader.fetched(3, copied[0]);
                });
        leader.passesWhile(
                5000,
                () -> {
                    leader.fetched(2, 1_000_100);
                    leader.fetched(3, 1_000_100);
                });

        assertThat(leader.proposed()).isEmpty();
    }

    @Test
    void aFollowerThatFetchesButFallsBehindForTheLagTimeLeaves() {
        Leader leader = new Leader(100, 1, 1, 2, 3);
        leader.fetched(2, 100);
        leader.appended(1_000_000);

        leader.passesWhile(
                4000,
                () -> {
                    leader.fetched(2, 200);
                    leader.appended(leader.logEnd + 1000);
                    leader.fetched(3, leader.logEnd);
                });

        assertThat(leader.proposed()).containsExactly(1, 3);
    }

    @Test
    void aFollowerThatLacksLittleAndDoesNotGetOnLeavesAfterFiveSecondsAndNotBefore() {
        Leader leader = new Leader(100, 2, 1, 2, 3);
        leader.fetched(2, 100);
        leader.fetched(3, 100);
        leader.appended(101);

        leader.passesWhile(5000, () -> fetches(leader, 100, 101));
        assertThat(leader.proposed()).isEmpty();

        leader.passes(1);
        assertThat(leader.proposed()).containsExactly(1, 3);
        assertThat(leader.committed(1, 3).hw()).isEqualTo(101);
    }

    private static void fetches(Leader leader, long second, long third) {
        leader.fetched(2, second);
        leader.fetched(3, third);
    }

    @Test
    void itIsTakenInAgainWhenItGetsOnAndNotForAskingTheSame() {
        Leader leader = new Leader(100, 2, 1, 2);
        leader.fetched(2, 100);
        leader.appended(101);
        leader.passesWhile(5500, () -> leader.fetched(2, 100));
        assertThat(leader.proposed()).containsExactly(1);
        leader.committed(1);

        leader.passesWhile(20_000, () -> leader.fetched(2, 100));
        assertThat(leader.hw()).isEqualTo(100);
        assertThat(leader.proposed()).isEmpty();

        leader.fetched(2, 101);
        assertThat(leader.proposed()).containsExactly(1, 2);
    }

    @Test
    void whoLacksNothingDoesNotStandStillHoweverLongNothingIsWritten() {
        Leader leader = new Leader(100, 2, 1, 2, 3);
        leader.passesWhile(60_000, () -> fetches(leader, 100, 100));
        leader.appended(101);
        leader.passesWhile(4000, () -> fetches(leader, 100, 100));

        assertThat(leader.proposed()).isEmpty();
    }

    @Test
    void aFollowerThatIsBehindButGetsOnStaysWhileTooFewWouldBeLeft() {
        Leader leader = new Leader(100, 2, 1, 2, 3);
        fetches(leader, 100, 100);
        leader.appended(1_000_000);
        long[] copied = {100};

        leader.passesWhile(
                10_000,
                () -> {
                    leader.appended(leader.logEnd + 1000);
                    copied[0] += 100;
                    fetches(leader, copied[0], copied[0]);
                });
        assertThat(leader.proposed()).isEmpty();

        leader.passesWhile(1000, () -> fetches(leader, copied[0] + 100, leader.logEnd));
        assertThat(leader.proposed()).containsExactly(1, 3);
    }

    @Test
    void aFollowerThatStandsStillLeavesThoughTooFewAreLeft() {
        Leader leader = new Leader(100, 2, 1, 2);
        leader.fetched(2, 100);
        leader.appended(1_000_000);
        leader.passesWhile(5000, () -> leader.fetched(2, 100));
        assertThat(leader.proposed()).isEmpty();

        leader.passes(1);

        assertThat(leader.proposed()).containsExactly(1);
    }

    @Test
    void aFollowerThatIsSilentLeavesAfterTheLagTimeThoughTooFewAreLeft() {
        Leader leader = new Leader(100, 2, 1, 2);
        leader.fetched(2, 100);

        leader.passesWhile(3500, () -> {});

        assertThat(leader.proposed()).containsExactly(1);
    }

    @Test
    void aJoinerHasTheLagTimeToShowThatItKeepsUp() {
        Leader leader = new Leader(100, 1, 1);
        leader.passesWhile(10_000, () -> {});

        leader.fetched(2, 100);
        assertThat(leader.proposed()).containsExactly(1, 2);
        leader.committed(1, 2);
        leader.passes(500);

        assertThat(leader.proposed()).isEmpty();
    }

    @Test
    void aJoinerThatDiesBeforeItIsCommittedIsWithdrawnByProposingTheCommittedSet() {
        Leader leader = new Leader(100, 1, 1);
        leader.fetched(2, 100);
        assertThat(leader.proposed()).containsExactly(1, 2);

        leader.passesWhile(3500, () -> {});

        assertThat(leader.proposed()).containsExactly(1);
    }

    @Test
    void aProposalOfWhichNothingIsHeardIsMadeAgain() {
        Leader leader = new Leader(100, 1, 1);
        leader.fetched(2, 100);
        assertThat(leader.proposed()).containsExactly(1, 2);
        leader.passes(500);
        leader.fetched(2, 100);
        assertThat(leader.proposed()).isEmpty();

        leader.passes(500);
        leader.fetched(2, 100);

        assertThat(leader.proposed()).containsExactly(1, 2);
    }

    @Test
    void aSecondJoinerDoesNotWaitForTheFirstsAnswer() {
        Leader leader = new Leader(100, 1, 1);
        leader.fetched(2, 100);
        assertThat(leader.proposed()).containsExactly(1, 2);

        leader.fetched(3, 100);

        assertThat(leader.proposed()).containsExactly(1, 2, 3);
    }

    @Test
    void aNewPartitionEpochMakesTheWishAnew() {
        Leader leader = new Leader(100, 1, 1);
        leader.fetched(2, 100);
        leader.proposed();

        leader.committed(1);

        IsrProposal again = leader.leadership.proposal().orElseThrow();
        assertThat(again.partitionEpoch()).isEqualTo(41);
        assertThat(again.isr()).hasSize(2);
    }

    @Test
    void aProposalThatWasOvertakenByAnImageIsNotSent() {
        Leader leader = new Leader(100, 1, 1);
        leader.fetched(2, 100);

        leader.committed(1, 2);

        assertThat(leader.proposed()).isEmpty();
    }

    @Test
    void aPauseOfTheLeaderItselfDemotesNobody() {
        Leader leader = new Leader(100, 1, 1, 2, 3);
        leader.passesWhile(
                2000,
                () -> {
                    leader.fetched(2, 100);
                    leader.fetched(3, 100);
                });

        leader.passes(60_000);

        assertThat(leader.proposed()).isEmpty();
        leader.passesWhile(2000, () -> {});
        assertThat(leader.proposed()).containsExactly(1);
    }

    @Test
    void aClockSetBackDelaysNoDemotion() {
        Leader leader = new Leader(100, 1, 1, 2, 3);
        leader.passes(-3_600_000);

        leader.passesWhile(3500, () -> leader.fetched(3, 100));

        assertThat(leader.proposed()).containsExactly(1, 3);
    }

    @Test
    void aReplicaThatIsNoneAnyMoreIsForgotten() {
        Leader leader = new Leader(100, 1, 1, 2);
        leader.leadership.changed(
                new PartitionView(
                        1,
                        Leader.EPOCH,
                        41,
                        java.util.List.of(1, 3),
                        java.util.List.of(1),
                        1,
                        leader.boots),
                leader.nowMs);

        assertThat(leader.fetched(2, 100)).isFalse();
        assertThat(leader.leadership.followers(leader.nowMs))
                .extracting(FollowerStatus::brokerId)
                .containsExactly(3);
    }

    @Test
    void aFollowersStatusTellsHowLongItHasNotKeptUp() {
        Leader leader = new Leader(100, 2, 1, 2, 3);
        leader.fetched(2, 100);
        leader.passes(700);
        leader.fetched(3, 100);
        leader.passes(100);

        assertThat(leader.leadership.followers(leader.nowMs))
                .extracting(FollowerStatus::brokerId, FollowerStatus::sinceCurrentMs)
                .containsExactly(tuple(2, 800L), tuple(3, 100L));
    }

    @Test
    void limitsThatNobodyCanKeepAreRefused() {
        assertThatThrownBy(() -> new IsrLimits(-1, 1)).hasMessageContaining("-1 records");
        assertThatThrownBy(() -> new IsrLimits(0, 0)).hasMessageContaining("0 ms");
    }
}
