package io.mlog.broker.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.quorum.MetadataQuorum;
import io.mlog.core.metadata.quorum.QuorumLeadership;
import io.mlog.core.metadata.quorum.QuorumMember;
import io.mlog.core.metadata.quorum.QuorumView;
import io.mlog.core.replication.DiskTrust.Verdict;
import io.mlog.core.replication.IsrMember;
import io.mlog.core.replication.IsrProposal;
import io.mlog.core.replication.SlowDisks;
import io.mlog.model.HostPort;
import io.mlog.model.PeerId;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Broker 1 is the controller, leads a partition, and has a bad disk. */
final class ControllerHandoverTest extends OneOfThreeBrokers {
    private static final SlowDisks SLOW = new SlowDisks(Set.of(1), Set.of(2, 3));
    private static final PeerId SELF = new PeerId("node-1", "dir-1");
    private static final PeerId HEIR = new PeerId("node-2", "dir-2");

    private final List<Object> transfers = new ArrayList<>();
    private final ControllerHandover handover = new ControllerHandover(1, metadata, quorum());

    @BeforeEach
    void createTopic() {
        create("orders", ORDERS_ID, List.of(List.of(1, 2, 3)));
    }

    @Test
    void aSlowControllerTransfersItsRoleOnlyAfterItsPartitionsHaveMoved() {
        create("unreplicated", new TopicId(1, 1), List.of(List.of(1)));
        handover.step(Verdict.SOUND, SLOW, 0);
        assertThat(transfers).isEmpty();

        var resignation =
                new IsrProposal(
                        decided().leaderEpoch(),
                        decided().partitionEpoch(),
                        List.of(new IsrMember(2, 20), new IsrMember(3, 30)));
        var change = new MetadataCommand.IsrChange(new TopicIdPartition(ORDERS_ID, 0), resignation);
        submit(new MetadataCommand.ChangePartitions(1, 10, List.of(change)));
        handover.step(Verdict.SOUND, SLOW, 500);

        assertThat(transfers).containsExactly(HEIR);
    }

    @Test
    void theWaitForThePartitionsIsBoundedFromTheMomentTheBrokerIsAvoided() {
        handover.step(Verdict.SOUND, SlowDisks.NONE, 0);
        handover.step(Verdict.SOUND, SLOW, 60_000);
        handover.step(Verdict.SOUND, SLOW, 60_500);
        assertThat(transfers).isEmpty();

        handover.step(Verdict.SOUND, SLOW, 60_000 + ControllerHandover.MAX_WAIT_MS);

        assertThat(transfers).containsExactly(HEIR);
    }

    @Test
    void aStalledControllerDoesNotWaitBecauseItCommitsNothing() {
        handover.step(Verdict.STALLED, SlowDisks.NONE, 0);

        assertThat(transfers).containsExactly(HEIR);
    }

    private MetadataQuorum quorum() {
        var leadership = new QuorumLeadership(1, Optional.of(SELF), true);
        var heir =
                new QuorumMember(
                        HEIR,
                        new HostPort("127.0.0.1", 1),
                        true,
                        OptionalLong.of(0),
                        OptionalLong.of(0));
        return (MetadataQuorum)
                Proxy.newProxyInstance(
                        MetadataQuorum.class.getClassLoader(),
                        new Class<?>[] {MetadataQuorum.class},
                        (_, method, arguments) ->
                                switch (method.getName()) {
                                    case "self" -> SELF;
                                    case "quorumLeadership" -> leadership;
                                    case "view" ->
                                            new QuorumView(leadership, 0, true, List.of(heir));
                                    case "transferLeadership" -> {
                                        transfers.add(arguments[0]);
                                        yield new CompletableFuture<Void>();
                                    }
                                    default -> throw new AssertionError(method);
                                });
    }
}
