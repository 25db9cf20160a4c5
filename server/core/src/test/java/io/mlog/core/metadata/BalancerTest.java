package io.mlog.core.metadata;

import static io.mlog.core.metadata.BalancedCluster.MINUTE_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.mlog.core.metadata.balance.BalanceMode;
import io.mlog.core.metadata.balance.BalanceSchedule;
import io.mlog.core.metadata.balance.BalanceStatus.State;
import io.mlog.core.metadata.balance.Blocker;
import io.mlog.core.metadata.balance.Blocker.Cause;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataCommand.MarkLeaving;
import io.mlog.core.metadata.command.MetadataCommand.ReassignPartitions;
import io.mlog.core.metadata.command.MetadataCommand.Reassignment;
import io.mlog.core.metadata.command.MetadataCommand.ResizePartitions;
import io.mlog.core.metadata.image.AssignmentOrigin;
import io.mlog.core.metadata.image.AssignmentOrigin.Factor;
import io.mlog.core.metadata.image.BalanceGoal;
import io.mlog.core.metadata.image.BalanceProgress;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.model.TopicPartition;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the balancer does to a cluster over time, with the default settings. */
@Tag("long")
class BalancerTest {
    private static final long HOUR_MS = 60 * MINUTE_MS;

    private static BalancedCluster withTopics(String racks) {
        return BalancedCluster.of(racks)
                .withTopic("large", 48, 3)
                .withTopic("odd", 7, 3)
                .withTopic("pair", 10, 2)
                .withTopic("one", 1, 3);
    }

    @ParameterizedTest(name = "{0} grows by {1}")
    @CsvSource({"---, -", "---, --", "---, ---", "----, -", "-----, ----", "abc, abc"})
    void newBrokersGetAnEvenShareWithFewMoves(String before, String added) {
        BalancedCluster cluster = withTopics(before);
        cluster.add(added);

        cluster.run(15 * MINUTE_MS);

        cluster.assertEven();
        int brokers = before.length() + added.length();
        int necessary = (56 * 3 + 10 * 2) / brokers * added.length();
        assertThat(cluster.copiedReplicas).isBetween(necessary, necessary * 11 / 10);

        assertThat(cluster.status().state()).isEqualTo(State.BALANCED);
        assertThat(cluster.image().balance().progress()).isEqualTo(BalanceProgress.NONE);
    }

    @Test
    void movesThatEvenOutStartOneAfterAnotherUpToTheLimit() {
        BalancedCluster cluster = withTopics("---");
        cluster.add("-");
        cluster.stuck.add(4);
        cluster.apply();

        cluster.run(500);
        assertThat(cluster.started).hasSize(2);

        cluster.run(MINUTE_MS);
        assertThat(cluster.mostIncoming).isEqualTo(BalanceSchedule.INCOMING_AT_ONCE);
    }

    @Test
    void urgentMovesStartTogether() {
        BalancedCluster cluster = withTopics("----");
        cluster.commands.done(new MarkLeaving(4, true));

        cluster.run(1);

        assertThat(cluster.mostIncoming).isEqualTo(BalanceSchedule.INCOMING_AT_ONCE);
    }

    @Test
    void nothingMovesBeforeTheBrokersHaveBeenUnchangedForFiveMinutes() {
        BalancedCluster cluster = withTopics("---");
        cluster.add("-");

        cluster.run(4 * MINUTE_MS);

        assertThat(cluster.started).isEmpty();
        assertThat(cluster.status().state()).isEqualTo(State.WAITING);
        assertThat(cluster.status().planned()).isNotEmpty();
        assertThat(cluster.blockers()).containsExactly(Cause.SETTLING);
    }

    @Test
    void smallReplicasMoveFirst() {
        BalancedCluster cluster = BalancedCluster.of("--").withTopic("t", 12, 1);
        cluster.sizes = id -> id.partition() < 6 ? 10_000 : 10;
        cluster.add("-");

        cluster.run(10 * MINUTE_MS);

        assertThat(cluster.started).hasSize(4).allMatch(move -> move.partition().partition() >= 6);
    }

    @Test
    void aDifferenceWithinTenPercentStartsNothing() {
        BalancedCluster cluster = BalancedCluster.of("--").withTopic("t", 100, 1);
        int onFirst = cluster.partitions().getFirst().leader();
        cluster.submit(new ResizePartitions(List.of(to("t", 1, onFirst), to("t", 3, onFirst))));

        cluster.run(HOUR_MS);

        assertThat(cluster.replicas().values()).containsExactlyInAnyOrder(52, 48);
        assertThat(cluster.started).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(
            value = BalanceMode.class,
            names = {"ON", "ADVISE"})
    void aNewControllerFinishesWhatItsPredecessorBegan(BalanceMode mode) {
        BalancedCluster cluster = BalancedCluster.of("---").withTopic("t", 400, 3);
        cluster.mode = mode;
        cluster.add("-");
        cluster.apply();

        for (int i = 0; i < 30; i++) {
            cluster.run(4000);
            cluster.failOver();
        }

        cluster.assertEven();
        assertThat(cluster.copiedReplicas).isEqualTo(300);
    }

    @Test
    void movesOfTieredPartitionsCountOnlyWhatIsNotUploaded() {
        BalancedCluster cluster = BalancedCluster.of("---").withTopic("t", 12, 3);
        cluster.uploadedBytes = 90;
        cluster.add("-");
        cluster.stuck.add(4);
        for (int minute = 0; minute < 60 && cluster.started.isEmpty(); minute++) {
            cluster.run(BalancedCluster.MINUTE_MS);
        }

        assertThat(cluster.status().running()).isNotEmpty();
        assertThat(cluster.status().planned()).isNotEmpty();
        assertThat(cluster.status().remainingBytes()).isEqualTo(9 * 10);
    }

    @Test
    void anUpgradedClusterOnlyShowsThePlanUntilAnOperatorAppliesIt() {
        BalancedCluster cluster =
                new BalancedCluster(Commands.clusterOf(3, 8)).withTopic("t", 12, 3);
        cluster.add("-");
        cluster.run(HOUR_MS);
        assertThat(cluster.blockers()).containsExactly(Cause.UPGRADE);
        assertThatThrownBy(cluster::apply).hasMessageContaining("metadata version 9");

        cluster.submit(new MetadataCommand.RaiseLevel(MetadataLevel.BALANCING));
        cluster.run(HOUR_MS);
        assertThat(cluster.status().mode()).isEqualTo(BalanceMode.ADVISE);
        assertThat(cluster.status().state()).isEqualTo(State.ADVISED);
        assertThat(cluster.status().remainingBytes()).isEqualTo(900);
        assertThat(cluster.started).isEmpty();

        cluster.apply();
        cluster.run(MINUTE_MS);
        cluster.assertEven();

        cluster.started.clear();
        cluster.add("-");
        cluster.run(HOUR_MS);
        assertThat(cluster.started).as("a request applies once").isEmpty();
    }

    @Test
    void turningTheBalancerOffStopsItAfterTheRunningMoves() {
        BalancedCluster cluster = withTopics("---");
        cluster.add("-");
        cluster.apply();
        cluster.run(2000);
        int started = cluster.started.size();

        cluster.mode = BalanceMode.OFF;
        cluster.run(HOUR_MS);

        assertThat(cluster.started).isNotEmpty().hasSize(started);
        assertThat(cluster.status().state()).isEqualTo(State.OFF);
        assertThat(cluster.image().balance().progress()).isEqualTo(BalanceProgress.NONE);
        assertThatThrownBy(cluster::apply).hasMessageContaining("the balancer is off");
    }

    @Test
    void anEvenClusterIsNotPlannedAgainWhileNothingChanges() {
        BalancedCluster cluster = withTopics("----");
        cluster.run(10 * MINUTE_MS);
        int surveys = cluster.fullSurveys;

        cluster.run(HOUR_MS);

        assertThat(cluster.fullSurveys).isEqualTo(surveys);
    }

    @Test
    void eveningOutWaitsWhileVersionsAreMixed() {
        BalancedCluster cluster = withTopics("---");
        cluster.mixedVersions = true;
        cluster.add("-");

        cluster.run(HOUR_MS);

        assertThat(cluster.started).isEmpty();
        assertThat(cluster.blockers()).containsExactly(Cause.UPGRADE);
    }

    // ---- racks and leaving brokers

    @ParameterizedTest(name = "alive: {0}, balance={1}")
    @CsvSource({"true, ON", "false, ON", "true, ADVISE", "false, OFF"})
    void afterAnyOneOfSixBrokersLeavesEveryPartitionSpansThreeRacks(
            boolean alive, BalanceMode mode) {
        for (int leaver = 1; leaver <= 6; leaver++) {
            BalancedCluster cluster = BalancedCluster.of("aabbcc").withTopic("t", 120, 3);
            cluster.mode = mode;
            if (!alive) {
                cluster.commands.fence(leaver);
            }
            cluster.submit(new MarkLeaving(leaver, true));

            cluster.run(MINUTE_MS);

            assertThat(cluster.replicas()).containsEntry(leaver, 0);
            assertThat(cluster.partitions()).allMatch(each -> cluster.racksOf(each) == 3);
            assertThat(cluster.copiedReplicas).isEqualTo(60);
            assertThat(cluster.blockers()).contains(Cause.DRAINED);
        }
    }

    @Test
    void aTopicThatWasCreatedWhileARackWasDownIsSpreadWhenTheRackIsBack() {
        BalancedCluster cluster = BalancedCluster.of("aabbcc");
        cluster.commands.fence(5, 6);
        cluster.withTopic("t", 120, 3);
        cluster.run(HOUR_MS);
        assertThat(cluster.partitions()).allMatch(each -> cluster.racksOf(each) == 2);

        cluster.commands.unfence(5, 6);
        cluster.run(10 * MINUTE_MS);

        assertThat(cluster.partitions()).allMatch(each -> cluster.racksOf(each) == 3);
        assertThat(cluster.started)
                .filteredOn(move -> move.goal() == BalanceGoal.RACKS)
                .hasSize(120);
        assertThat(cluster.copiedReplicas).isEqualTo(120);
        cluster.assertEven();
    }

    @Test
    void countsAreComparedOnlyAmongBrokersThatTheRacksMakeInterchangeable() {
        BalancedCluster cluster = BalancedCluster.of("abc").withTopic("t", 12, 3);
        cluster.add("a");

        cluster.run(HOUR_MS);

        assertThat(cluster.replicas().values()).containsExactly(6, 12, 12, 6);
        assertThat(cluster.status().state()).isEqualTo(State.BALANCED);
    }

    // ---- failures

    @ParameterizedTest
    @ValueSource(strings = {"----", "abc", "aabbcc"})
    void aRollingRestartMovesNothing(String racks) {
        BalancedCluster cluster = withTopics(racks);
        cluster.run(10 * MINUTE_MS);
        cluster.started.clear();

        for (int broker = 1; broker <= racks.length(); broker++) {
            cluster.commands.shutDown(broker);
            cluster.commands.fence(broker);
            cluster.run(14 * MINUTE_MS);
            assertThat(cluster.blockers()).containsExactly(Cause.BROKER_OFFLINE);
            cluster.commands.restart(broker);
            cluster.commands.unfence(broker);
            cluster.run(MINUTE_MS);
        }
        cluster.run(HOUR_MS);

        assertThat(cluster.started).isEmpty();
    }

    @Test
    void aDeadBrokersReplicasAreReplacedAfterFifteenMinutesAndItGetsItsShareWhenItReturns() {
        BalancedCluster cluster = withTopics("----");
        cluster.commands.fence(2);
        cluster.run(14 * MINUTE_MS);
        assertThat(cluster.started).isEmpty();

        cluster.run(3 * MINUTE_MS);
        assertThat(cluster.replicas()).containsEntry(2, 0);
        assertThat(cluster.partitions()).allMatch(each -> each.isr().equals(each.replicas()));
        assertThat(cluster.image().brokers()).containsKey(2);

        cluster.commands.unfence(2);
        cluster.run(10 * MINUTE_MS);
        assertThat(cluster.blockers()).containsExactly(Cause.RESTING);
        cluster.run(2 * HOUR_MS);
        cluster.assertEven();
    }

    @ParameterizedTest(name = "{0} without {1} and {2}")
    @CsvSource({
        "aabbcc, 5, 6, Every broker in rack c is offline",
        "-----, 1, 2, More than a third of the brokers are offline"
    })
    void aLostRackOrManyOfflineBrokersRaiseAnAlertAndNothingIsCopied(
            String racks, int one, int other, String alert) {
        BalancedCluster cluster = withTopics(racks);
        cluster.commands.fence(one, other);
        cluster.run(20_000);
        assertThat(cluster.blockers())
                .as("it may be a restart")
                .containsExactly(Cause.BROKER_OFFLINE);
        cluster.run(20_000);
        assertThat(cluster.blockers()).containsExactly(Cause.OUTAGE);

        cluster.run(2 * HOUR_MS);

        assertThat(cluster.started).isEmpty();
        assertThat(cluster.status().state()).isEqualTo(State.BLOCKED);
        assertThat(cluster.status().blockers())
                .singleElement()
                .satisfies(blocker -> {
                    assertThat(blocker.cause()).isEqualTo(Cause.OUTAGE);
                    assertThat(blocker.sentence()).contains(alert, "node-" + one, "node-" + other);
                });
    }

    @ParameterizedTest
    @CsvSource({"abcd, true", "aabc, false"})
    void aRackOfOneBrokerIsReplacedOnlyIfEnoughRacksRemain(String racks, boolean replaced) {
        BalancedCluster cluster = BalancedCluster.of(racks).withTopic("t", 12, 3);
        cluster.commands.fence(4);

        cluster.run(HOUR_MS);

        assertThat(cluster.partitions().stream().noneMatch(each -> each.replicas().contains(4)))
                .isEqualTo(replaced);
        assertThat(cluster.blockers()).isEqualTo(replaced ? List.of() : List.of(Cause.OUTAGE));
    }

    @Test
    void withoutASpareBrokerOrALeaderTheReplicaStaysAndTheCauseIsNamed() {
        BalancedCluster cluster =
                BalancedCluster.of("---").withTopic("t", 3, 3).withTopic("single", 3, 1);
        cluster.commands.fence(3);

        cluster.run(HOUR_MS);

        assertThat(cluster.replicas()).containsEntry(3, 4);
        assertThat(cluster.status().blockers())
                .extracting(Blocker::cause, Blocker::partitions)
                .containsExactly(tuple(Cause.NO_RECEIVER, 3), tuple(Cause.NO_LEADER, 1));
    }

    @Test
    void aMoveThatCopiesNothingForTenMinutesIsCancelled() {
        BalancedCluster cluster = BalancedCluster.of("--").withTopic("t", 3, 2);
        cluster.add("-");
        cluster.stuck.add(3);
        cluster.apply();
        cluster.run(9 * MINUTE_MS);
        assertThat(cluster.status().running()).hasSize(2);

        cluster.run(30 * MINUTE_MS);

        assertThat(cluster.status().running()).isEmpty();
        assertThat(cluster.partitions()).allMatch(each -> each.isr().containsAll(List.of(1, 2)));
        assertThat(cluster.blockers()).containsExactly(Cause.RESTING);
    }

    @Test
    void aMissingReportIsRequestedAgainBeforeItCounts() {
        BalancedCluster cluster = BalancedCluster.of("---");
        cluster.silent.add(2);
        cluster.run(1000);
        assertThat(cluster.isProvisional()).isTrue();

        cluster.silent.clear();
        cluster.run(1000);
        assertThat(cluster.blockers()).isEmpty();

        cluster.add("-");
        cluster.silent.add(4);
        cluster.run(5000);
        assertThat(cluster.blockers()).containsExactly(Cause.NO_REPORT);
        assertThat(cluster.isProvisional()).isFalse();
    }

    @Test
    void aBrokerThatDoesNotReportOrHasNoMemoryLeftReceivesNothingMore() {
        BalancedCluster cluster = BalancedCluster.of("---").withTopic("t", 24, 3);
        cluster.add("-");
        cluster.silent.add(4);
        cluster.run(10 * MINUTE_MS);
        assertThat(cluster.replicas()).containsEntry(4, 0);
        assertThat(cluster.blockers()).containsExactly(Cause.NO_REPORT);

        cluster.silent.clear();
        cluster.replicaRoom.put(4, 3);
        cluster.run(10 * MINUTE_MS);

        assertThat(cluster.replicas()).containsEntry(4, 3);
        assertThat(cluster.blockers()).containsExactly(Cause.NO_ROOM);
    }

    @Test
    void movesWhoseOnlySourceHasFailedDoNotHoldUpTheRepair() {
        BalancedCluster cluster = BalancedCluster.of("-").withTopic("single", 16, 1);
        cluster.add("--");
        cluster.withTopic("t", 8, 3);
        cluster.add("-");
        cluster.stuck.add(4);
        cluster.sizes = id -> id.topicId().equals(cluster.commands.topic("t").id()) ? 1000 : 1;
        cluster.apply();
        cluster.run(5000);

        cluster.commands.fence(1);
        cluster.stuck.clear();
        cluster.run(HOUR_MS);

        assertThat(cluster.commands.topic("t").partitions())
                .allSatisfy(each -> assertThat(each.isr()).containsExactlyInAnyOrder(2, 3, 4));
        assertThat(cluster.status().state()).isEqualTo(State.BLOCKED);
        assertThat(cluster.blockers()).contains(Cause.NO_LEADER);
    }

    @ParameterizedTest
    @ValueSource(strings = {"silent", "restarting", "full"})
    void aDrainDoesNotGiveUpARackBecauseItsOtherBrokerIsBrieflyUnfit(String trouble) {
        BalancedCluster cluster = BalancedCluster.of("aabbcc").withTopic("t", 24, 3);
        cluster.mode = BalanceMode.OFF;
        switch (trouble) {
            case "silent" -> cluster.silent.add(2);
            case "restarting" -> cluster.commands.fence(2);
            default -> cluster.foreignBytes.put(2, 850_000L);
        }
        cluster.submit(new MarkLeaving(1, true));
        cluster.run(MINUTE_MS);

        cluster.silent.clear();
        cluster.commands.unfence(2);
        cluster.run(2 * MINUTE_MS);

        assertThat(cluster.replicas()).containsEntry(1, 0).containsEntry(2, 24);
    }

    @Test
    void aRequestedReliefEndsAtTheTargetThoughAnOperatorKeepsAskingForThePlan() {
        BalancedCluster cluster = BalancedCluster.of("--").withTopic("t", 80, 1);
        cluster.mode = BalanceMode.ADVISE;
        cluster.sizes = _ -> 5000;
        cluster.foreignBytes.put(1, 650_000L);
        cluster.watched = true;
        cluster.apply();

        do {
            cluster.run(1000);
        } while (cluster.status().state() == State.MOVING);

        assertThat(cluster.diskPercent(1)).isEqualTo(70.0);
    }

    // ---- operators' assignments

    @Test
    void anExplicitAssignmentStaysUntilItIsUnpinnedOrItsBrokerIsLost() {
        BalancedCluster cluster = BalancedCluster.of("aabbcc");
        cluster.submit(
                cluster.commands.topic(
                        "t", -1, -1, Collections.nCopies(6, List.of(1, 2, 3)), Map.of()));
        cluster.foreignBytes.put(1, 900_000L);
        cluster.run(HOUR_MS);
        assertThat(cluster.started).isEmpty();
        assertThat(cluster.blockers()).contains(Cause.PINNED);

        cluster.foreignBytes.clear();
        cluster.commands.fence(3);
        cluster.run(HOUR_MS);
        assertThat(cluster.partitions())
                .allSatisfy(each -> {
                    assertThat(each.replicas()).hasSize(3).startsWith(1, 2).doesNotContain(3);
                    assertThat(each.origin())
                            .isEqualTo(AssignmentOrigin.OPERATOR.with(Factor.CHOSEN));
                });

        cluster.commands.unfence(3);
        cluster.submit(
                new MetadataCommand.UnpinPartitions(
                        IntStream.range(0, 6).mapToObj(i -> new TopicPartition("t", i)).toList()));
        cluster.run(2 * HOUR_MS);
        cluster.assertEven();
    }

    @Test
    void anOperatorsMoveToABrokerThatThenLeavesIsRedirected() {
        BalancedCluster cluster = BalancedCluster.of("-----");
        cluster.commands.withTopic(1, 2);
        cluster.commands.fence(3);
        cluster.submit(new ReassignPartitions(List.of(to("t", 0, 1, 3))));
        cluster.submit(new MarkLeaving(3, true));

        cluster.run(MINUTE_MS);

        assertThat(cluster.partitions().getFirst().replicas())
                .hasSize(2)
                .startsWith(1)
                .doesNotContain(3);
    }

    // ---- disks

    @Test
    void aDiskAt85PercentFallsTo70AndIsNotRefilled() {
        BalancedCluster cluster = BalancedCluster.of("----").withTopic("t", 80, 2);
        cluster.sizes = id -> 5000 + 100L * id.partition();
        cluster.run(10 * MINUTE_MS);
        cluster.foreignBytes.put(1, 850_000 - cluster.usedBytes(1));

        cluster.run(33_000);
        cluster.failOver();
        cluster.run(3 * HOUR_MS);

        assertThat(cluster.diskPercent(1)).isBetween(69.0, 70.0);
        assertThat(cluster.started)
                .filteredOn(move -> move.goal() == BalanceGoal.DISK)
                .hasSizeBetween(12, 14);
        assertThat(List.of(2, 3, 4)).allMatch(broker -> cluster.diskPercent(broker) <= 70);
        cluster.started.clear();
        cluster.run(3 * HOUR_MS);
        assertThat(cluster.started).isEmpty();
    }

    @Test
    void withAllDisksFullNothingMovesAndTheCauseIsNamed() {
        BalancedCluster cluster = withTopics("----");
        cluster.run(10 * MINUTE_MS);
        cluster.started.clear();
        cluster.foreignBytes.putAll(Map.of(1, 850_000L, 2, 850_000L, 3, 850_000L, 4, 750_000L));

        cluster.run(HOUR_MS);

        assertThat(cluster.started).isEmpty();
        assertThat(cluster.status().state()).isEqualTo(State.BLOCKED);
        assertThat(cluster.status().blockers())
                .singleElement()
                .satisfies(blocker ->
                        assertThat(blocker.sentence())
                                .contains("node-1, node-2, node-3 is above 80 %"));
    }

    @Test
    void brokersThatShareADiskBelowTheLimitAreEvenedOut() {
        BalancedCluster cluster = withTopics("---");
        cluster.add("-");
        List.of(1, 2, 3, 4).forEach(broker -> cluster.foreignBytes.put(broker, 750_000L));

        cluster.run(15 * MINUTE_MS);

        cluster.assertEven();
    }

    @Test
    void onlyAnOperatorsDrainMayPassTheDiskLimit() {
        BalancedCluster cluster = BalancedCluster.of("----").withTopic("t", 8, 3);
        List.of(1, 2, 3).forEach(broker -> cluster.foreignBytes.put(broker, 850_000L));
        cluster.commands.fence(4);
        cluster.run(HOUR_MS);
        assertThat(cluster.copiedReplicas).isZero();
        assertThat(cluster.blockers()).contains(Cause.NO_RECEIVER);

        cluster.submit(new MarkLeaving(4, true));
        cluster.run(MINUTE_MS);

        assertThat(cluster.replicas()).containsEntry(4, 0);
    }

    private static Reassignment to(String topic, int partition, Integer... replicas) {
        return new Reassignment(new TopicPartition(topic, partition), List.of(replicas));
    }
}
