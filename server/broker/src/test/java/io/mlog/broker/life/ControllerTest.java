package io.mlog.broker.life;

import static io.mlog.fixtures.Await.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.broker.replica.RealTimer;
import io.mlog.broker.topics.InMemoryMetadataLog;
import io.mlog.config.BrokerConfig;
import io.mlog.config.LiveConfig;
import io.mlog.core.controller.WatchTimes;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.fixtures.ManualTimer;
import io.mlog.model.HostPort;
import io.mlog.model.PeerId;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The controller of node-1 in a cluster of three brokers, on a log in memory. */
final class ControllerTest {
    private static final PeerId NODE_1 = new PeerId("node-1", "dir-1");
    private static final PeerId NODE_2 = new PeerId("node-2", "dir-2");
    private static final PeerId NODE_3 = new PeerId("node-3", "dir-3");
    private static final TopicId LOGS_ID = new TopicId(2, 2);
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final InMemoryMetadataLog log = new InMemoryMetadataLog(image -> {});
    private final FakeQuorum quorum = new FakeQuorum(NODE_1);
    private final Set<HostPort> dead = ConcurrentHashMap.newKeySet();
    private final List<HostPort> probed = new CopyOnWriteArrayList<>();
    private final RealTimer timer = new RealTimer();
    private final Controller controller =
            new Controller(
                    log,
                    quorum,
                    this::probe,
                    new WatchTimes(1000, 5, 200, 300, 100, 300),
                    3,
                    "_schemas",
                    new UpgradeHold(new LiveConfig(BrokerConfig.ofFlags()), log::image)::nextStep,
                    () -> System.nanoTime() / 1_000_000,
                    timer);

    private void probe(HostPort address, Consumer<Boolean> done) {
        probed.add(address);
        done.accept(dead.contains(address));
    }

    @BeforeEach
    void threeBrokers() {
        submit(new MetadataCommand.CreateCluster("c1", MetadataLevel.OLDEST));
        for (int id = 1; id <= 3; id++) {
            submit(
                    new MetadataCommand.RegisterBroker(
                            "node-" + id,
                            "dir-" + id,
                            100,
                            null,
                            rpc(id),
                            raft(id),
                            null,
                            "0.4.0+level12"));
            submit(new MetadataCommand.UnfenceBroker(id, 100, List.of()));
        }
        submit(
                new MetadataCommand.CreateTopic(
                        "orders", new TopicId(1, 1), 1, 3, List.of(List.of(2, 3, 1)), Map.of()));
        quorum.silent(NODE_2, 0);
        quorum.silent(NODE_3, 0);
    }

    @AfterEach
    void end() {
        controller.close();
        timer.close();
        assertThat(timer.failures()).isEmpty();
    }

    @Test
    void aDeadLeaderIsFencedWhenItsConnectionBreaks() {
        controller.leadershipChanged(quorum.lead(2));
        eventually(() -> Set.copyOf(probed).equals(Set.of(rpc(2), rpc(3))));
        dead.add(rpc(2));
        controller.connectionLost(NODE_2);

        eventually(() -> fenced(2));
        assertThat(partition().leader()).isEqualTo(3);
        assertThat(partition().isr()).containsExactly(3, 1);
        assertThat(fenced(3)).isFalse();
    }

    @Test
    void aNewControllerFindsWhoDiedWithTheOldOne() {
        dead.add(rpc(3));
        controller.leadershipChanged(quorum.lead(2));

        eventually(() -> fenced(3));
        assertThat(fenced(2)).isFalse();
    }

    @Test
    void whoIsSilentForTheSessionIsFencedThoughItsAddressAnswers() {
        controller.leadershipChanged(quorum.lead(2));
        quorum.silent(NODE_2, 5000);

        eventually(() -> fenced(2));
        assertThat(fenced(3)).isFalse();
    }

    @Test
    void aPauseOfTheControllerCountsAgainstNoSession() {
        ManualTimer time = new ManualTimer();
        try (Controller paused =
                new Controller(
                        log,
                        quorum,
                        this::probe,
                        WatchTimes.DEFAULTS,
                        3,
                        "_schemas",
                        _ -> Optional.empty(),
                        time::nowMs,
                        time)) {
            paused.leadershipChanged(quorum.lead(2));
            time.pass(0);
            quorum.silent(NODE_2, 60_000);
            time.pass(10_000);
            assertThat(fenced(2)).isFalse();
            for (int look = 0; look < 60; look++) {
                time.pass(100);
            }
            assertThat(fenced(2)).isTrue();
        }
    }

    @Test
    void aNodeThatDoesNotLeadFencesNobody() {
        dead.add(rpc(2));
        controller.leadershipChanged(quorum.follow(2));
        controller.connectionLost(NODE_2);
        controller.nodeSuspected("node-2");
        controller.hint(2);
        // It leads at last: everything handed to it before has been taken by then.
        dead.clear();
        controller.leadershipChanged(quorum.lead(3));

        eventually(() -> probed.contains(rpc(3)));
        assertThat(fenced(2)).isFalse();
        assertThat(probed).doesNotHaveDuplicates();
    }

    @Test
    void aPeerOfAnotherDirectoryIsNotTheBroker() {
        controller.leadershipChanged(quorum.lead(2));
        eventually(() -> Set.copyOf(probed).equals(Set.of(rpc(2), rpc(3))));
        dead.add(rpc(2));
        controller.connectionLost(new PeerId("node-2", "dir-of-old"));
        controller.connectionLost(NODE_3);

        eventually(() -> probed.size() >= 3);
        assertThat(fenced(2)).isFalse();
        assertThat(fenced(3)).isFalse();
    }

    @Test
    void theMetadataGoesOverToWhatEveryBrokerKnows() {
        assertThat(log.image().level()).isEqualTo(MetadataLevel.OLDEST);
        controller.leadershipChanged(quorum.lead(2));
        register(1, 200, MetadataLevel.told("1", ""));
        register(2, 200, MetadataLevel.told("1", ""));
        eventually(() -> probed.contains(rpc(3)));
        assertThat(log.image().level()).isEqualTo(MetadataLevel.OLDEST);

        register(3, 200, MetadataLevel.told("1", ""));

        eventually(() -> log.image().level() == MetadataLevel.NEWEST);
    }

    @Test
    void aPartitionIsGivenToTheLongestLogThatIsThereWhenTheWaitIsOver() {
        for (int id = 1; id <= 3; id++) {
            register(id, 200, MetadataLevel.told("1", ""));
        }
        submit(new MetadataCommand.RaiseLevel(MetadataLevel.NEWEST));
        for (int id = 1; id <= 3; id++) {
            submit(new MetadataCommand.UnfenceBroker(id, 200, List.of()));
        }
        submit(
                new MetadataCommand.CreateTopic(
                        "logs", LOGS_ID, 1, 3, List.of(List.of(3, 2, 1)), Map.of()));
        for (int id = 1; id <= 3; id++) {
            register(id, 300, MetadataLevel.told("1", ""));
        }
        tell(1, 50);
        tell(2, 40);
        assertThat(logs().hasLeader()).isFalse();

        controller.leadershipChanged(quorum.lead(2));

        eventually(() -> logs().hasLeader());
        assertThat(logs().leader()).isEqualTo(1);
    }

    private void register(int id, long boot, String version) {
        submit(
                new MetadataCommand.RegisterBroker(
                        "node-" + id, "dir-" + id, boot, null, rpc(id), raft(id), null, version));
    }

    private void tell(int id, long endOffset) {
        submit(new MetadataCommand.UnfenceBroker(id, 300, List.of()));
        submit(
                new MetadataCommand.ReportLogs(
                        id,
                        300,
                        List.of(
                                new MetadataCommand.LogReport(
                                        new TopicIdPartition(LOGS_ID, 0),
                                        logs().leaderEpoch(),
                                        0,
                                        0,
                                        endOffset,
                                        0))));
    }

    private boolean fenced(int broker) {
        return Objects.requireNonNull(log.image().brokers().get(broker)).fenced();
    }

    private PartitionImage logs() {
        return log.image().partition(new TopicPartition("logs", 0)).orElseThrow();
    }

    private PartitionImage partition() {
        return log.image().partition(ORDERS).orElseThrow();
    }

    private void submit(MetadataCommand command) {
        assertThat(log.submit(command).join()).isInstanceOf(CommandResult.Done.class);
    }

    private static HostPort rpc(int id) {
        return new HostPort("127.0.0.1", 9000 + id);
    }

    private static HostPort raft(int id) {
        return new HostPort("127.0.0.1", 8000 + id);
    }
}
