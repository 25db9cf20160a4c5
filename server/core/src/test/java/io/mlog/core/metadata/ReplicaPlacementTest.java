package io.mlog.core.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataCommand.CreateCluster;
import io.mlog.core.metadata.command.MetadataCommand.CreatePartitions;
import io.mlog.core.metadata.image.AssignmentOrigin;
import io.mlog.core.metadata.image.AssignmentOrigin.Factor;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ReplicaPlacementTest {
    /** With its usual minimum a topic of two replicas could not be written before both are up. */
    @Test
    void whatIsCreatedWhileABrokerIsDownCanBeWritten() {
        Commands cluster = Commands.clusterOf(2);
        cluster.done(cluster.topic("before", 1, -1));
        cluster.fence(2);
        cluster.done(cluster.topic("during", 3, -1));
        cluster.done(cluster.topic("strict", 1, 2, List.of(), Map.of("min.insync.replicas", "2")));
        cluster.done(cluster.topic("__consumer_offsets", 1, 2));

        assertThat(cluster.topic("before").configs()).isEmpty();
        assertThat(cluster.topic("during").configs()).containsEntry("min.insync.replicas", "1");
        assertThat(cluster.topic("during").replicationFactor()).isEqualTo(2);
        assertThat(cluster.topic("strict").configs()).containsEntry("min.insync.replicas", "2");
        assertThat(cluster.topic("__consumer_offsets").configs()).isEmpty();

        Commands older = Commands.clusterOf(2, 4);
        older.fence(2);
        older.done(older.topic("during", 1, -1));
        assertThat(older.topic("during").configs()).isEmpty();
    }

    @Test
    void theDefaultIsThreeReplicasOrAsManyAsThereAreBrokers() {
        for (int brokers = 1; brokers <= 5; brokers++) {
            Commands cluster = Commands.clusterOf(brokers);
            cluster.done(cluster.topic("t", -1, -1));
            assertThat(cluster.topic("t").partitions()).hasSize(1);
            assertThat(cluster.topic("t").replicationFactor()).isEqualTo(Math.min(3, brokers));
        }
    }

    @Test
    void aTopicThatIsMadeWhileABrokerIsAwayHasAsManyReplicasAsOthers() {
        Commands cluster = Commands.clusterOf(3);
        cluster.fence(2);
        cluster.done(cluster.topic("t", 4, -1));
        assertThat(cluster.topic("t").partitions())
                .allSatisfy(partition -> {
                    assertThat(partition.replicas()).containsExactlyInAnyOrder(1, 2, 3);
                    assertThat(partition.isr()).containsExactlyInAnyOrder(1, 3);
                    assertThat(partition.leader()).isNotEqualTo(2);
                });
    }

    @Test
    void replicasThatAreAwayLieInOtherRacksToo() {
        Commands cluster = Commands.from(MetadataImage.EMPTY);
        cluster.done(new CreateCluster("c"));
        Map<Integer, String> racks = Map.of(1, "a", 2, "a", 3, "b");
        racks.keySet().stream()
                .sorted()
                .forEach(id -> cluster.start(Commands.broker("n" + id, 1, racks.get(id))));
        cluster.fence(2);
        cluster.fence(3);
        cluster.done(cluster.topic("t", 5, 2));

        assertThat(cluster.topic("t").partitions())
                .extracting(PartitionImage::replicas)
                .containsOnly(List.of(1, 3));
    }

    @Test
    void withoutALiveBrokerThereAreNoPartitions() {
        Commands cluster = Commands.clusterOf(2);
        cluster.fence(1);
        cluster.fence(2);

        assertThat(cluster.refused(cluster.topic("t", 1, 1)).message())
                .contains("1 to 0 with 0 brokers online and 2 offline");
    }

    @Test
    void aClusterOfLevel1GoesOnWithLiveBrokersOnly() {
        Commands cluster = Commands.from(MetadataImage.EMPTY);
        cluster.done(new CreateCluster("c", 1));
        for (int id = 1; id <= 3; id++) {
            cluster.start(Commands.broker("n" + id, 1, null));
        }
        cluster.fence(2);

        assertThat(cluster.refused(cluster.topic("t", 1, 3)).message())
                .endsWith("1 to 2 with 2 brokers online");
        cluster.done(cluster.topic("t", 1, -1));
        assertThat(cluster.topic("t").replicationFactor()).isEqualTo(2);
    }

    @Test
    void leadersAndReplicasAreSpreadEvenly() {
        Commands cluster = Commands.clusterOf(5);
        cluster.done(cluster.topic("t", 50, 3));

        Map<Integer, Integer> leaders = new TreeMap<>();
        Map<Integer, Integer> replicas = new TreeMap<>();
        for (PartitionImage partition : cluster.topic("t").partitions()) {
            assertThat(new HashSet<>(partition.replicas())).hasSize(3);
            assertThat(partition.isr()).isEqualTo(partition.replicas());
            assertThat(partition.leader()).isEqualTo(partition.replicas().getFirst());
            leaders.merge(partition.leader(), 1, Integer::sum);
            partition.replicas().forEach(id -> replicas.merge(id, 1, Integer::sum));
        }
        assertThat(leaders.values()).containsOnly(10);
        assertThat(replicas.values()).allSatisfy(count -> assertThat(count).isBetween(29, 31));
    }

    @Test
    void topicsOfOnePartitionGoRoundTheBrokers() {
        Commands cluster = Commands.clusterOf(3);
        HashSet<Integer> leaders = new HashSet<>();
        for (int i = 0; i < 3; i++) {
            cluster.done(cluster.topic("t" + i, 1, 1));
            leaders.add(cluster.topic("t" + i).partitions().getFirst().leader());
        }
        assertThat(leaders).containsExactlyInAnyOrder(1, 2, 3);
    }

    @Test
    void newPartitionsGoOnWhereTheTopicsRoundStopped() {
        Commands cluster = Commands.clusterOf(3);
        cluster.done(cluster.topic("t", 2, 1));
        cluster.done(new CreatePartitions("t", 3, List.of()));

        assertThat(cluster.topic("t").partitions().stream().map(PartitionImage::leader))
                .containsExactlyInAnyOrder(1, 2, 3);
    }

    @Test
    void replicasOfAPartitionLieInDifferentRacks() {
        Commands cluster = Commands.from(MetadataImage.EMPTY);
        cluster.done(new CreateCluster("c"));
        Map<Integer, String> racks = Map.of(1, "a", 2, "a", 3, "b", 4, "b", 5, "c", 6, "c");
        racks.keySet().stream()
                .sorted()
                .forEach(id -> cluster.start(Commands.broker("n" + id, 1, racks.get(id))));
        cluster.done(cluster.topic("t", 30, 3));

        for (PartitionImage partition : cluster.topic("t").partitions()) {
            assertThat(partition.replicas().stream().map(racks::get).distinct()).hasSize(3);
        }
    }

    @Test
    void aNewTopicIsEvenOnItsOwnThoughTheClusterIsNot() {
        for (int brokers = 4; brokers <= 9; brokers++) {
            for (int partitions = 1; partitions <= 25; partitions++) {
                BalancedCluster cluster = BalancedCluster.of("---").withTopic("old", 12, 3);
                cluster.add("-".repeat(brokers - 3));

                cluster.withTopic("new", partitions, 1 + partitions % 3);

                cluster.assertEven(
                        partitions + " partitions", cluster.commands.topic("new").partitions());
            }
        }
    }

    @Test
    void aFailedLeadersPartitionsGoToSeveralBrokers() {
        BalancedCluster cluster = BalancedCluster.of("------").withTopic("t", 60, 3);

        assertThat(
                        cluster.partitions().stream()
                                .filter(each -> each.leader() == 1)
                                .map(each -> each.replicas().get(1))
                                .distinct())
                .hasSizeGreaterThan(2);
    }

    @Test
    void aLeavingBrokerGetsAReplicaOnlyIfTheReplicationFactorRequiresIt() {
        Commands cluster = Commands.clusterOf(3);
        cluster.done(new MetadataCommand.MarkLeaving(2, true));

        cluster.done(cluster.topic("default", 6, -1));
        cluster.done(cluster.topic("three", 6, 3));

        assertThat(cluster.topic("default").partitions())
                .allSatisfy(each -> assertThat(each.replicas()).containsExactlyInAnyOrder(1, 3));
        assertThat(cluster.topic("three").partitions())
                .allSatisfy(each -> assertThat(each.replicas()).endsWith(2));
    }

    @Test
    void anAssignmentIsFollowedToTheLetter() {
        Commands cluster = Commands.clusterOf(3);
        cluster.done(cluster.topic("t", -1, -1, List.of(List.of(3, 1), List.of(2, 3)), Map.of()));

        assertThat(cluster.topic("t").partitions())
                .containsExactly(
                        new PartitionImage(0, List.of(3, 1), List.of(3, 1), 3, 0, 0)
                                .withOrigin(AssignmentOrigin.OPERATOR.with(Factor.CHOSEN), 0),
                        new PartitionImage(1, List.of(2, 3), List.of(2, 3), 2, 0, 0)
                                .withOrigin(AssignmentOrigin.OPERATOR.with(Factor.CHOSEN), 0));
    }
}
