package io.mlog.broker.topics;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.MetadataMachine;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.BalanceGoal;
import io.mlog.model.HostPort;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What is checked before a command about the balancer enters the metadata log. */
class BalancerAdmissionTest {
    private static final TopicId ID = new TopicId(1, 1);

    private final InMemoryMetadataLog log = new InMemoryMetadataLog(image -> {});

    @Test
    void aBrokerWithoutFreeMemoryMayGiveAReplicaButNotReceiveOne() {
        submit(new MetadataCommand.CreateCluster("c"));
        for (int id = 1; id <= 3; id++) {
            HostPort address = new HostPort("host", id);
            long budget = id == 2 ? 100_000_000 : 1;
            submit(
                    new MetadataCommand.RegisterBroker(
                            "node-" + id, "disk", 1, null, address, address, null, "1", 0, budget));
            submit(new MetadataCommand.UnfenceBroker(id, 1, List.of()));
        }
        submit(new MetadataCommand.CreateTopic("t", ID, -1, -1, List.of(List.of(1)), Map.of()));

        assertThat(moveTo(2)).isInstanceOf(CommandResult.Done.class);
        assertThat(moveTo(3)).isInstanceOf(CommandResult.Refused.class);
    }

    private CommandResult moveTo(int broker) {
        MetadataCommand.PartitionMove move =
                new MetadataCommand.PartitionMove(
                        new TopicIdPartition(ID, 0), 0, List.of(broker), BalanceGoal.DRAIN);
        return MetadataMachine.preview(
                log.image(),
                new MetadataCommand.MovePartitions(List.of(move)),
                new PartitionAdmission(2, () -> 0));
    }

    private void submit(MetadataCommand command) {
        assertThat(log.submit(command).join()).isInstanceOf(CommandResult.Done.class);
    }
}
