package io.mlog.broker.life;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.broker.life.ClusterServices.OpenMetadata;
import io.mlog.broker.life.ClusterServices.QuorumNode;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.quorum.QuorumChange;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.PeerId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class ClusterInMemoryTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final MetadataCommand FOUNDING = new MetadataCommand.CreateCluster("cluster-1");

    private final ClusterInMemory cluster = new ClusterInMemory();
    private final QuorumNode node = node(1);
    private final List<MetadataImage> images = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Throwable> bug = new CompletableFuture<>();

    private QuorumNode node(int number) {
        return new QuorumNode(
                Path.of("/nowhere"),
                new PeerId("node-" + number, "directory-" + number),
                "cluster-1",
                cluster.raftAddress(),
                number == 1,
                Map::of);
    }

    private OpenMetadata open() {
        return cluster.openMetadata(node, images::add, bug::complete);
    }

    @Test
    void theNextBrokerGoesOnWithTheMetadataOfTheOneBefore() {
        assertThat(cluster.hasMetadata(node)).isFalse();
        OpenMetadata first = open();
        first.log().submit(FOUNDING).join();
        first.log().close();

        assertThat(cluster.hasMetadata(node)).isTrue();
        OpenMetadata second = open();
        assertThat(second.log().image().clusterId()).isEqualTo("cluster-1");
        assertThat(second.log().barrier().join()).isEqualTo(1);
        assertThat(images).hasSize(1);
        second.log().close();
        assertThat(bug).isNotDone();
    }

    @Test
    void aClosedLogTakesNothingSoThatOneBootOfANodeWritesAtATime() {
        OpenMetadata first = open();
        assertThatThrownBy(this::open).hasMessageContaining("close that node first");
        first.log().close();

        assertThat(first.log().submit(FOUNDING))
                .failsWithin(Duration.ofSeconds(1))
                .withThrowableThat()
                .withMessageContaining("the metadata log is closed");
        assertThat(first.log().image().clusterId()).isEmpty();
    }

    @Test
    void aListenerThatFailsIsABugThatEndsTheBroker() {
        RuntimeException failure = new IllegalStateException("cannot follow");
        OpenMetadata metadata =
                cluster.openMetadata(
                        node,
                        _ -> {
                            throw failure;
                        },
                        bug::complete);

        assertThat(metadata.log().submit(FOUNDING)).failsWithin(Duration.ofSeconds(1));
        assertThat(bug).isCompletedWithValue(failure);
        metadata.log().close();
    }

    @Test
    void aNodeLearnsOfTheCommandsOfAnotherWithoutAsking() {
        CompletableFuture<MetadataImage> learned = new CompletableFuture<>();
        OpenMetadata first = open();
        OpenMetadata second = cluster.openMetadata(node(2), learned::complete, bug::complete);
        second.log().barrier().join();

        first.log().submit(FOUNDING).join();

        assertThat(learned).succeedsWithin(LIMIT).isEqualTo(first.log().image());
        first.log().close();
        second.log().close();
    }

    @Test
    void aLeaderThatIsCutOffChangesNothingAndTheNextNodeLeads() {
        OpenMetadata first = open();
        OpenMetadata second = cluster.openMetadata(node(2), _ -> {}, bug::complete);
        CompletableFuture<Long> leadsIn = new CompletableFuture<>();
        second.quorum()
                .listen(leadership -> {
                    if (leadership.leading()) {
                        leadsIn.complete(leadership.term());
                    }
                });
        assertThat(leadsIn).isNotDone();

        cluster.cutOff("node-1");

        assertThat(leadsIn).succeedsWithin(LIMIT).isEqualTo(2L);
        assertThat(first.quorum().quorumLeadership().leading()).isFalse();
        assertThat(first.log().submit(FOUNDING).join()).isInstanceOf(CommandResult.Refused.class);
        assertThat(cluster.image().clusterId()).isEmpty();
        first.log().close();
        second.log().close();
    }

    @Test
    void aNodeAloneLeadsAndTakesNobodyInWhoIsNotRegistered() {
        OpenMetadata metadata = open();
        var quorum = metadata.quorum();
        assertThat(quorum.quorumLeadership().leading()).isTrue();

        PeerId other = new PeerId("node-2", "directory-2");
        assertThatThrownBy(() ->
                        quorum.change(
                                        quorum.view(),
                                        new QuorumChange.AddListeners(other, cluster.raftAddress()))
                                .join())
                .cause()
                .isInstanceOfSatisfying(
                        MlogException.class,
                        refusal -> assertThat(refusal.code()).isEqualTo(ErrorCode.INVALID_REQUEST));
        metadata.log().close();
    }
}
