package io.mlog.broker.topics;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.MetadataMachine;
import io.mlog.core.metadata.command.CommandAdmission;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataCommand.ChangeLink;
import io.mlog.core.metadata.image.Link;
import io.mlog.model.HostPort;
import io.mlog.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class LinkAdmissionTest {
    static final Link LINK =
            new Link(
                    "old",
                    "kafka",
                    false,
                    List.of(new HostPort("127.0.0.1", 1)),
                    Map.of(),
                    Link.Secrets.NONE,
                    List.of(),
                    List.of(),
                    Link.UNLIMITED,
                    false);

    private static final TopicId ORDERS = new TopicId(1, 1);

    private final InMemoryMetadataLog log = new InMemoryMetadataLog(_ -> {});

    LinkAdmissionTest() {
        HostPort address = new HostPort("127.0.0.1", 1);
        Stream.of(
                        new MetadataCommand.CreateCluster("c"),
                        new MetadataCommand.RegisterBroker(
                                "a", "a", 1, null, address, address, null, "1"),
                        new MetadataCommand.UnfenceBroker(1, 1, List.of()),
                        new ChangeLink(new LinkStep.Create(LINK)),
                        new ChangeLink(
                                new LinkStep.AddTopic("old", "orders", ORDERS, 1, Map.of(), 0)))
                .forEach(command -> log.submit(command).join());
    }

    @Test
    void aFullBrokerGetsNoMoreTopicsOrGroupsButCanStillPauseAndFailOver() {
        Set<String> groups =
                IntStream.range(0, 50_000)
                        .mapToObj(i -> "g".repeat(100) + i)
                        .collect(Collectors.toSet());

        assertThat(admits(new LinkStep.AddTopic("old", "bills", new TopicId(1, 2), 1, Map.of(), 0)))
                .isFalse();
        assertThat(admits(new LinkStep.AddPartitions(ORDERS, 2, 0))).isFalse();
        assertThat(admits(new LinkStep.MoveGroups("old", groups, Set.of()))).isFalse();

        log.submit(new ChangeLink(new LinkStep.MoveGroups("old", groups, Set.of()))).join();
        assertThat(admits(new LinkStep.Alter(LINK, LINK.withPaused(true)))).isTrue();
        assertThat(
                        admits(
                                new LinkStep.BeginFailover(ORDERS),
                                new LinkStep.FinishFailover(ORDERS, List.of(5L))))
                .isTrue();
    }

    private boolean admits(LinkStep... steps) {
        ChangeLink command = new ChangeLink(List.of(steps));
        CommandAdmission full =
                CommandAdmission.appliesTo(command)
                        ? new PartitionAdmission(1, () -> 1L << 50)
                        : CommandAdmission.ALL;
        return MetadataMachine.preview(log.image(), command, full) instanceof CommandResult.Done;
    }
}
