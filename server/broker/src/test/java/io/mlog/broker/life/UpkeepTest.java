package io.mlog.broker.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.broker.topics.InMemoryMetadataLog;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.replication.IsrMember;
import io.mlog.core.replication.IsrProposal;
import io.mlog.model.HostPort;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class UpkeepTest {
    private static final TopicId TOPIC = new TopicId(1, 1);
    private static final int PARTITIONS = 250;

    private final InMemoryMetadataLog log = new InMemoryMetadataLog(_ -> {});

    @Test
    void aFullBatchOfPreferredElectionsIsSoonFollowedByTheNext() {
        HostPort address = new HostPort("127.0.0.1", 1);
        submit(new MetadataCommand.CreateCluster("c1"));
        for (String node : List.of("a", "b")) {
            submit(
                    new MetadataCommand.RegisterBroker(
                            node, node, 1, null, address, address, null, "1"));
        }
        submit(new MetadataCommand.UnfenceBroker(2, 1, List.of()));
        submit(
                new MetadataCommand.CreateTopic(
                        "t",
                        TOPIC,
                        PARTITIONS,
                        2,
                        Collections.nCopies(PARTITIONS, List.of(1, 2)),
                        Map.of()));
        submit(new MetadataCommand.UnfenceBroker(1, 1, List.of()));
        IsrProposal both = new IsrProposal(0, 0, List.of(new IsrMember(1, 1), new IsrMember(2, 1)));
        submit(
                new MetadataCommand.ChangePartitions(
                        2,
                        1,
                        IntStream.range(0, PARTITIONS)
                                .mapToObj(i ->
                                        new MetadataCommand.IsrChange(
                                                new TopicIdPartition(TOPIC, i), both))
                                .toList()));
        Upkeep upkeep =
                new Upkeep(log, 1000, 3, "_schemas", _ -> Optional.empty(), Runnable::run, 0);

        assertThat(IntStream.of(4900, 5000, 5400, 5500, 6000).mapToLong(ms -> returned(upkeep, ms)))
                .containsExactly(0L, 100L, 100L, 200L, 250L);
    }

    private long returned(Upkeep upkeep, long nowMs) {
        upkeep.look(log.image(), nowMs);
        return log.image().topic(TOPIC).orElseThrow().partitions().stream()
                .filter(each -> each.leader() == 1)
                .count();
    }

    private void submit(MetadataCommand command) {
        assertThat(log.submit(command).join()).isInstanceOf(CommandResult.Done.class);
    }
}
