package io.mlog.broker.topics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.ConfigEdit;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.model.HostPort;
import io.mlog.model.Principals;
import io.mlog.model.TopicId;
import io.mlog.services.topics.NewTopic;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One broker with room for about 800 partitions. */
class MetadataReserveTest {
    private static final String ANN = "User:ann";
    private static final String BOB = "User:bob";

    private final InMemoryMetadataLog log = new InMemoryMetadataLog(_ -> {});
    private final MetadataReserve reserve = new MetadataReserve(log::image, () -> 1, _ -> 0);

    @BeforeEach
    void register() {
        HostPort address = new HostPort("127.0.0.1", 1);
        log.submit(new MetadataCommand.CreateCluster("c")).join();
        log.submit(
                        new MetadataCommand.RegisterBroker(
                                "node",
                                "disk",
                                1,
                                null,
                                address,
                                address,
                                null,
                                "1",
                                0,
                                10_000_000))
                .join();
        log.submit(new MetadataCommand.UnfenceBroker(1, 1, List.of())).join();
    }

    @Test
    void theTopicsOfOneUserLeaveRoomForAnother() {
        assertThat(create(ANN, "large", 790)).isCompleted();
        assertThatThrownBy(
                        () -> IntStream.range(0, 30).forEach(i -> create(ANN, "t" + i, 1).join()))
                .hasMessageContaining("User:ann has reached its part");

        for (int i = 0; i < 20; i++) {
            assertThat(create(BOB, "own" + i, 8)).isCompleted();
            log.submit(new MetadataCommand.DeleteTopic("own" + i, TopicId.ZERO)).join();
        }
        assertThat(create(ANN, "more", 1)).isCompletedExceptionally();
        assertThat(
                        reserve.topic(
                                ANN,
                                new NewTopic(
                                        "large", 0, -1, List.of(), Map.of("retention.ms", "1")),
                                CompletableFuture::new))
                .isNotDone();
        assertThat(create(Principals.ANONYMOUS, "rest", 18)).isCompleted();
    }

    @Test
    void aChangeInProgressCountsExactlyOnce() {
        assertThat(reserve.topic(ANN, topic("a", 500), CompletableFuture::new)).isNotDone();
        assertThat(create(ANN, "b", 500)).isCompletedExceptionally();

        assertThat(create(ANN, "a", 500)).isCompleted();
        assertThat(create(ANN, "b", 250)).isCompleted();
    }

    @Test
    void theGroupConfigsOfOneUserLeaveRoomForAnother() {
        assertThat(create(ANN, "large", 700)).isCompleted();
        assertThatThrownBy(() ->
                        IntStream.range(0, 1000)
                                .forEach(i -> configure(ANN, "g".repeat(200) + i).join()))
                .hasMessageContaining("User:ann has reached its part");

        assertThat(configure(BOB, "g".repeat(210))).isCompleted();
    }

    private CompletableFuture<CommandResult> configure(String principal, String name) {
        ConfigOwner group = ConfigOwner.group(name);
        return reserve.group(
                principal,
                group,
                Map.of("a", "b"),
                () ->
                        log.submit(
                                new MetadataCommand.SetConfigs(
                                        group, false, List.of(new ConfigEdit.Put("a", "b")))));
    }

    private CompletableFuture<CommandResult> create(String principal, String name, int partitions) {
        return reserve.topic(
                principal,
                topic(name, partitions),
                () ->
                        log.submit(
                                new MetadataCommand.CreateTopic(
                                        name,
                                        new TopicId(1, name.hashCode()),
                                        partitions,
                                        1,
                                        List.of(),
                                        Map.of())));
    }

    private static NewTopic topic(String name, int partitions) {
        return new NewTopic(name, partitions, 1, List.of(), Map.of());
    }
}
