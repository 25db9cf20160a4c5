package io.mlog.core.metadata;

import static io.mlog.core.metadata.BalancedCluster.MINUTE_MS;
import static io.mlog.core.metadata.command.MetadataCommand.DEFAULT;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.balance.BalanceMode;
import io.mlog.core.metadata.balance.BalanceSchedule;
import io.mlog.core.metadata.balance.BalanceStatus.State;
import io.mlog.core.metadata.balance.Blocker.Cause;
import io.mlog.core.metadata.codec.CommandCodec;
import io.mlog.core.metadata.codec.ImageCodec;
import io.mlog.core.metadata.command.CommandResult.PartitionResult;
import io.mlog.core.metadata.command.KeptStep;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataCommand.Reassignment;
import io.mlog.core.metadata.command.MetadataCommand.SetReplicationFactor;
import io.mlog.core.metadata.command.RestoreStep;
import io.mlog.core.metadata.image.AssignmentOrigin.Factor;
import io.mlog.core.metadata.image.BalanceGoal;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopics;
import io.mlog.model.PeerId;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A replication factor that nobody chose follows the cluster's size. */
final class AutomaticReplicasTest {
    private static final int PREVIOUS_VERSION = MetadataLevel.AUTOMATIC_REPLICAS - 1;
    private static final TopicPartition T0 = new TopicPartition("t", 0);

    private static BalancedCluster single() {
        return BalancedCluster.of("-").withTopic("t", 1, DEFAULT);
    }

    private static List<Integer> factors(BalancedCluster cluster, String topic) {
        return cluster.commands.topic(topic).partitions().stream()
                .map(PartitionImage::replicationFactor)
                .distinct()
                .toList();
    }

    private static void grow(BalancedCluster cluster, String racks) {
        cluster.add(racks);
        cluster.run(MINUTE_MS);
    }

    @Test
    void theDefaultGrowsWithTheClusterAndAnExplicitFactorStays() {
        BalancedCluster cluster =
                BalancedCluster.of("-").withTopic("t", 20, DEFAULT).withTopic("chosen", 2, 1);
        cluster.submit(new MetadataCommand.CreatePartitions("t", 24, List.of()));

        grow(cluster, "----");

        assertThat(factors(cluster, "t")).containsExactly(3);
        assertThat(cluster.mostIncoming).isEqualTo(BalanceSchedule.INCOMING_AT_ONCE);
        cluster.run(120 * MINUTE_MS);
        assertThat(factors(cluster, "chosen")).containsExactly(1);
        cluster.assertEven();
    }

    @Test
    void aSecondReplicaWaitsForAThirdBrokerAsForInternalTopics() {
        BalancedCluster cluster = single();

        grow(cluster, "-");
        cluster.withTopic("pair", 1, DEFAULT);
        assertThat(factors(cluster, "t")).containsExactly(1);

        grow(cluster, "-");
        assertThat(factors(cluster, "t")).containsExactly(3);
        assertThat(factors(cluster, "pair")).containsExactly(3);
    }

    @ParameterizedTest
    @CsvSource({"3", "1"})
    void internalTopicsGrowToTheirOwnFactorBeforeTheyAreMoved(int wanted) {
        BalancedCluster cluster =
                BalancedCluster.of("-").withTopic(InternalTopics.TRANSACTION_STATE, 8, 1);
        cluster.internalReplicas = wanted;

        grow(cluster, "--");

        assertThat(factors(cluster, InternalTopics.TRANSACTION_STATE)).containsExactly(wanted);
    }

    @Test
    void newReplicasGoToOtherRacks() {
        BalancedCluster cluster = BalancedCluster.of("a").withTopic("t", 4, DEFAULT);

        grow(cluster, "aabc");

        assertThat(cluster.partitions()).allMatch(each -> cluster.racksOf(each) == 3);
    }

    @Test
    void theFactorRisesWithTheClusterDefaultAndNeverFalls() {
        BalancedCluster cluster = single();
        cluster.setDefaultReplicas(1);
        grow(cluster, "--");
        assertThat(factors(cluster, "t")).containsExactly(1);

        cluster.setDefaultReplicas(3);
        cluster.run(MINUTE_MS);
        cluster.setDefaultReplicas(2);
        cluster.run(MINUTE_MS);

        assertThat(factors(cluster, "t")).containsExactly(3);
    }

    @ParameterizedTest
    @CsvSource({"ADVISE, 3", "OFF, 1"})
    void onlyABalancerThatIsOffAddsNoReplicas(BalanceMode mode, int replicas) {
        BalancedCluster cluster = single();
        cluster.mode = mode;

        grow(cluster, "--");

        assertThat(factors(cluster, "t")).containsExactly(replicas);
    }

    @Test
    void replicasThatDoNotFitAreReportedAndAddedWhenThereIsRoom() {
        BalancedCluster cluster = single();
        cluster.foreignBytes.put(3, BalancedCluster.DISK_BYTES / 2);
        cluster.sizes = _ -> BalancedCluster.DISK_BYTES / 2;

        grow(cluster, "--");
        assertThat(cluster.status().state()).isEqualTo(State.BLOCKED);
        assertThat(cluster.blockers()).containsExactly(Cause.NO_ROOM);

        cluster.foreignBytes.clear();
        cluster.run(MINUTE_MS);
        assertThat(factors(cluster, "t")).containsExactly(3);
    }

    @Test
    void namingTheCurrentFactorKeepsIt() {
        BalancedCluster cluster = single();
        cluster.submit(new SetReplicationFactor(List.of(new Reassignment(T0, List.of(1)))));

        grow(cluster, "--");

        assertThat(factors(cluster, "t")).containsExactly(1);
        PartitionImage partition = cluster.partitions().getFirst();
        var move =
                new MetadataCommand.PartitionMove(
                        cluster.commands.id("t", 0),
                        partition.partitionEpoch(),
                        List.of(1, 2, 3),
                        BalanceGoal.REPLICATION_FACTOR);
        assertThat(cluster.commands.results(new MetadataCommand.MovePartitions(List.of(move))))
                .hasOnlyElementsOfType(PartitionResult.Unchanged.class);
    }

    @ParameterizedTest
    @CsvSource({"1, 3", "2, 2"})
    void anUnpinnedPartitionGrowsUnlessItsAssignmentChangedTheFactor(int assigned, int replicas) {
        BalancedCluster cluster = single();
        cluster.add("-");
        List<Integer> brokers = List.of(1, 2).subList(0, assigned);
        cluster.submit(
                new MetadataCommand.ReassignPartitions(List.of(new Reassignment(T0, brokers))));
        grow(cluster, "-");
        assertThat(factors(cluster, "t")).containsExactly(assigned);

        cluster.submit(new MetadataCommand.UnpinPartitions(List.of(T0)));
        cluster.run(MINUTE_MS);

        assertThat(factors(cluster, "t")).containsExactly(replicas);
    }

    @ParameterizedTest
    @CsvSource({"1, 3", "2, 1"})
    void topicsOfEarlierReleasesGrowOnlyWhenASingleBrokerGrows(int brokers, int replicas) {
        BalancedCluster cluster =
                new BalancedCluster(Commands.clusterOf(brokers, PREVIOUS_VERSION))
                        .withTopic("t", 2, 1);
        cluster.submit(new MetadataCommand.RaiseLevel(MetadataLevel.AUTOMATIC_REPLICAS));

        grow(cluster, "--");

        assertThat(factors(cluster, "t")).containsExactly(replicas);
    }

    @Test
    void aHeldClusterStoresNothingThatThePreviousReleaseCannotRead() {
        BalancedCluster cluster =
                new BalancedCluster(Commands.clusterOf(1, PREVIOUS_VERSION))
                        .withTopic("t", 1, DEFAULT);

        grow(cluster, "--");

        assertThat(cluster.started).isEmpty();
        assertThat(cluster.partitions()).allMatch(each -> each.origin().factor() == Factor.UNKNOWN);
        var set = new SetReplicationFactor(List.of(new Reassignment(T0, List.of(1))));
        assertThat(cluster.commands.refused(set).code()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
    }

    @Test
    void anUndeletedTopicStillGrows() {
        BalancedCluster cluster = single();
        TopicId id = cluster.commands.topic("t").id();
        cluster.submit(new MetadataCommand.DeleteTopic("t", id));
        cluster.add("--");

        cluster.submit(
                new MetadataCommand.ChangeKept(
                        new KeptStep.Undelete(
                                id, "t", List.of(new KeptStep.Holders(List.of(), 0)))));
        cluster.run(MINUTE_MS);

        assertThat(factors(cluster, "t")).containsExactly(3);
    }

    @ParameterizedTest(name = "{0} {1}, restored on {2}")
    @CsvSource({"AUTOMATIC, 1, 3, 3, 3", "CHOSEN, 1, 3, 1, 1", "CHOSEN, 3, 1, 1, 3"})
    void aRestoreKeepsOnlyAFactorThatWasChosen(
            Factor factor, int inSource, int brokers, int restored, int grown) {
        BalancedCluster cluster = BalancedCluster.of("-".repeat(brokers));
        var restore =
                new MetadataCommand.Restore(
                        "source",
                        1,
                        List.of(
                                new RestoreStep.Begin(0, List.of(), 0, List.of()),
                                new RestoreStep.Topic(
                                        "t",
                                        new TopicId(1, 2),
                                        inSource,
                                        factor,
                                        Map.of(),
                                        9,
                                        List.of(RemoteLog.NONE)),
                                new RestoreStep.Finish()));

        cluster.submit(CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(restore))));
        assertThat(factors(cluster, "t")).containsExactly(restored);

        grow(cluster, "--");
        assertThat(factors(cluster, "t")).containsExactly(grown);
    }

    @Test
    void aFactorThatARecoveryLowersIsRaisedAgain() {
        Commands before = Commands.clusterOf(3).withTopic(1, 2, 3);
        Set<PeerId> lost =
                Set.of(
                        new PeerId("node-2", "dir-of-node-2"),
                        new PeerId("node-3", "dir-of-node-3"));

        PartitionImage recovered =
                RecoveryPlan.of(before.image(), lost).image().partition(T0).orElseThrow();

        assertThat(recovered.replicas()).containsExactly(1);
        assertThat(recovered.origin().followsClusterSize()).isTrue();
    }

    @Test
    void aSnapshotKeepsWhoChoseTheFactor() {
        BalancedCluster cluster = single().withTopic("chosen", 1, 1);
        cluster.stuck.add(3);
        grow(cluster, "--");

        assertThat(ImageCodec.decode(ByteBuffer.wrap(ImageCodec.encode(cluster.image()))))
                .isEqualTo(cluster.image());
    }
}
