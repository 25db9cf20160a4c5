package io.mlog.core.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.RestoreStep;
import io.mlog.core.metadata.image.AssignmentOrigin.Factor;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.model.ErrorCode;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CappedMinIsrTest {
    private static final Map<String, String> TWO = Map.of("min.insync.replicas", "2");

    @Test
    void theMinimumRisesOnlyWhenTheAddedReplicasAreInSync() {
        Commands cluster = Commands.clusterOf(3).withTopic(TWO, 1);
        assertThat(minIsr(cluster)).isEqualTo(1);

        reassign(cluster, 1, 2, 3);
        cluster.inSync("t", 0, 1, 2);
        assertThat(minIsr(cluster)).isEqualTo(1);

        cluster.inSync("t", 0, 1, 2, 3);
        assertThat(minIsr(cluster)).isEqualTo(2);
        assertThat(cluster.topic("t").configs()).isEqualTo(TWO);
    }

    @Test
    void aFailedReplicaDoesNotLowerTheMinimumAndStaysEligible() {
        Commands cluster =
                Commands.clusterOf(2).withTopic(Map.of("min.insync.replicas", "3"), 1, 2);

        cluster.fence(2);
        cluster.inSync("t", 0, 1);

        assertThat(minIsr(cluster)).isEqualTo(2);
        assertThat(cluster.shown("t", 0)).endsWith("eligible 2");
    }

    @Test
    void aSingleReplicaCanMoveButNoReassignmentLowersTheMinimum() {
        Commands single = Commands.clusterOf(2).withTopic(TWO, 1);
        reassign(single, 2);
        single.inSync("t", 0, 1, 2);
        assertThat(single.shown("t", 0)).startsWith("2 isr 2 leader 2");

        assertThat(reassign(Commands.clusterOf(2).withTopic(TWO, 1, 2), 1))
                .contains("lower that config before you lower the replication factor to 1");
    }

    @Test
    void aRestoreKeepsACappedValue() {
        Commands cluster = Commands.clusterOf(1);

        cluster.done(
                new MetadataCommand.Restore(
                        "source",
                        40,
                        List.of(
                                new RestoreStep.Begin(1, List.of(), 1, List.of()),
                                new RestoreStep.Topic(
                                        "t",
                                        new TopicId(1, 2),
                                        1,
                                        Factor.UNKNOWN,
                                        TWO,
                                        9,
                                        List.of(RemoteLog.NONE)))));

        assertThat(cluster.topic("t").configs()).isEqualTo(TWO);
    }

    @Test
    void anEarlierMetadataVersionRejectsTheValue() {
        Commands cluster = Commands.clusterOf(1, MetadataLevel.TIERED_STORAGE).withTopic(1);

        for (MetadataCommand command :
                List.of(
                        cluster.topic("new", 1, 1, List.of(), TWO),
                        new MetadataCommand.ReplaceTopicConfigs("t", TWO))) {
            var refused = cluster.refused(command);
            assertThat(refused.code()).isEqualTo(ErrorCode.INVALID_CONFIG);
            assertThat(refused.message())
                    .contains("min.insync.replicas is 2, but the topic's replication factor is 1");
        }
    }

    private static int minIsr(Commands cluster) {
        return cluster.topic("t").minInsyncReplicas(cluster.topic("t").replicationFactor());
    }

    private static String reassign(Commands cluster, Integer... replicas) {
        var move = new MetadataCommand.Reassignment(new TopicPartition("t", 0), List.of(replicas));
        return cluster.results(new MetadataCommand.ReassignPartitions(List.of(move))).toString();
    }
}
