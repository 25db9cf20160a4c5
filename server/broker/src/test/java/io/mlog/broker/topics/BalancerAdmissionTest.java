package io.mlog.broker.topics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.core.metadata.MetadataMachine;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.BalanceGoal;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.quorum.MetadataQuorum;
import io.mlog.core.replication.IsrMember;
import io.mlog.fixtures.ManualTimer;
import io.mlog.fixtures.Unused;
import io.mlog.model.HostPort;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.HostedPartitions;
import io.mlog.services.memory.RegisteredBudgets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What is checked before a command about the balancer enters the metadata log. */
class BalancerAdmissionTest {
    private static final TopicId ID = new TopicId(1, 1);

    private final InMemoryMetadataLog log = new InMemoryMetadataLog(image -> {});

    @Test
    void anUnpinNeverEntersALogThatOlderBrokersRead() {
        submit(new MetadataCommand.CreateCluster("c", MetadataLevel.BALANCING - 1));
        long before = log.image().commandCount();
        HostedPartitions hosted = new HostedPartitions();
        IsrMember self = new IsrMember(1, 1);
        try (Reconciler reconciler =
                new Reconciler(
                        self,
                        hosted,
                        Unused.service(PartitionStore.class),
                        new LogReports(self, log, new ManualTimer()),
                        image -> {},
                        Runnable::run,
                        bug -> {})) {
            MetadataPlacement placement =
                    new MetadataPlacement(
                            log,
                            Unused.service(MetadataQuorum.class),
                            reconciler,
                            new DamagedLeads(self, log, hosted, new ManualTimer()),
                            Runnable::run);

            assertThatThrownBy(() -> placement.unpin(List.of(new TopicPartition("t", 0))).join())
                    .hasMessageContaining("needs metadata version 9");
        }
        assertThat(log.image().commandCount()).isEqualTo(before);
    }

    @Test
    void aBrokerWithoutFreeMemoryMayGiveAReplicaButNotReceiveOne() {
        submit(new MetadataCommand.CreateCluster("c"));
        for (int id = 1; id <= 3; id++) {
            HostPort address = new HostPort("host", id);
            String version = RegisteredBudgets.appendTo("0.2.0", id == 2 ? 100_000_000 : 1);
            submit(
                    new MetadataCommand.RegisterBroker(
                            "node-" + id, "disk", 1, null, address, address, null, version));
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
