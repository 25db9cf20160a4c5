package io.mlog.core.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.TopicPartition;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What the cluster would lack without a broker. */
class ShutdownImpactTest {
    private static final TopicPartition T0 = new TopicPartition("t", 0);
    private static final ShutdownImpact NONE = new ShutdownImpact(List.of(), List.of());

    @Test
    void twoOfThreeInSyncReplicasAreEnough() {
        Commands cluster = Commands.clusterOf(4).withTopic(1, 2, 3);

        assertThat(ShutdownImpact.of(cluster.image(), 1, Set.of())).isEqualTo(NONE);
        assertThat(ShutdownImpact.of(cluster.image(), 4, Set.of()))
                .as("has no replica")
                .isEqualTo(NONE);
    }

    @Test
    void oneOfThreeIsTooFewForAcksAll() {
        Commands cluster = Commands.clusterOf(3).withTopic(1, 2, 3);
        cluster.inSync("t", 0, 1, 2);

        ShutdownImpact under = new ShutdownImpact(List.of(), List.of(T0));
        assertThat(ShutdownImpact.of(cluster.image(), 1, Set.of())).isEqualTo(under);
        assertThat(ShutdownImpact.of(cluster.image(), 2, Set.of())).isEqualTo(under);
        assertThat(ShutdownImpact.of(cluster.image(), 3, Set.of()))
                .as("is not in sync")
                .isEqualTo(NONE);
    }

    @Test
    void theLastInSyncReplicaIsNeeded() {
        Commands cluster = Commands.clusterOf(3).withTopic(1, 2, 3);
        cluster.inSync("t", 0, 1);

        assertThat(ShutdownImpact.of(cluster.image(), 1, Set.of()))
                .isEqualTo(new ShutdownImpact(List.of(T0), List.of()));
    }

    @Test
    void anUnreachableBrokerIsNotCountedOnBeforeItIsFenced() {
        Commands cluster = Commands.clusterOf(5).withTopic(1, 2, 3);

        assertThat(ShutdownImpact.of(cluster.image(), 1, Set.of(2)).underMinIsr())
                .containsExactly(T0);
        assertThat(ShutdownImpact.of(cluster.image(), 1, Set.of(4))).isEqualTo(NONE);
    }

    @Test
    void aBrokerThatIsStoppingIsNotCountedOn() {
        Commands cluster = Commands.clusterOf(2).withTopic(1, 2);
        assertThat(ShutdownImpact.of(cluster.image(), 1, Set.of()).leaderless()).isEmpty();

        cluster.shutDown(2);

        assertThat(ShutdownImpact.of(cluster.image(), 1, Set.of()).leaderless())
                .containsExactly(T0);
    }
}
