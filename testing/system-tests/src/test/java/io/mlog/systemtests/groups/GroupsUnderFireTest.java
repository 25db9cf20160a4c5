package io.mlog.systemtests.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.scale.Scale;
import io.mlog.systemtests.groups.GroupScene.Settled;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.KafkaClients;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Groups of Kafka's Java consumers under load on three brokers, while members die, leave and come,
 * and while their coordinator is killed.
 */
@Tag("scaled")
class GroupsUnderFireTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /**
     * Counts from when the coordinator knows of the change. The time limits are strict only at full
     * scale, which needs an idle machine.
     */
    private static final Duration SETTLES_WITHIN = Scale.of(LIMIT, Duration.ofSeconds(3));

    private static final Duration FAILS_OVER_WITHIN = Scale.of(LIMIT, Duration.ofSeconds(5));
    private static final Duration CHURN = Scale.of(Duration.ZERO, Duration.ofMinutes(5));

    private static final int NODES = 3;
    private static final int PARTITIONS = Scale.of(6, 24);
    private static final int MEMBERS = Scale.of(3, 8);

    private static ClusterProcesses cluster;

    @BeforeAll
    static void startCluster(@TempDir Path folder) throws Exception {
        cluster = ClusterProcesses.in(folder, NODES).inJvm();
        cluster.start();
    }

    @AfterAll
    static void endCluster() {
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @Timeout(900)
    void membersThatDieLeaveAndJoinLoseNoRecordAndShareNoPartition(Protocol protocol)
            throws Exception {
        Random random = new Random(Scale.seed(848));
        List<Settled> afterKill = new ArrayList<>();
        List<Settled> afterChange = new ArrayList<>();
        try (GroupScene scene = scene("churn-" + protocol, protocol, Scale.of(20, 2000))) {
            scene.setSessionTimeout(protocol.sessionTimeout());
            for (int i = 0; i < MEMBERS; i++) {
                scene.add();
            }
            scene.settle(LIMIT);
            long end = System.nanoTime() + CHURN.toNanos();
            for (int step = 0; step < 2 || System.nanoTime() < end; step++) {
                Member member = scene.members().get(random.nextInt(MEMBERS));
                if (step < 2 ? step == 0 : random.nextBoolean()) {
                    scene.kill(member);
                    afterKill.add(scene.settle(LIMIT.multipliedBy(2)));
                } else {
                    scene.retire(member);
                    afterChange.add(scene.settle(LIMIT));
                }
                scene.add();
                afterChange.add(scene.settle(LIMIT));
            }
            scene.judge();
            System.out.printf(
                    "%s: %s%nsettled after a member was killed: %s%nafter one left or came: %s%n",
                    protocol, scene, times(afterKill), times(afterChange));
            for (Settled change : afterChange) {
                Duration added = protocol.timeOfAddedRebalances(change.rebalances());
                assertThat(change.time())
                        .as("%s", change)
                        .isLessThanOrEqualTo(SETTLES_WITHIN.plus(added));
            }
            for (Settled kill : afterKill) {
                assertThat(kill.time())
                        .isLessThanOrEqualTo(protocol.sessionTimeout().plus(SETTLES_WITHIN));
            }
        }
    }

    @Test
    @Timeout(600)
    void killedCoordinatorsLeaveTheirGroupsAlone() throws Exception {
        try (GroupScene scene = scene("coordinator", Protocol.KIP_848, Scale.of(50, 500))) {
            for (int i = 0; i < 3; i++) {
                scene.add();
            }
            scene.settle(LIMIT);
            for (int i = 0; i < Scale.of(1, 10); i++) {
                assertThat(killCoordinator(scene)).isLessThan(FAILS_OVER_WITHIN);
            }
            scene.judge();
            System.out.println(scene);
        }
    }

    private GroupScene scene(String name, Protocol protocol, int perSecond) throws Exception {
        return new GroupScene(cluster.addresses(), name, PARTITIONS, NODES, protocol, perSecond);
    }

    /** Checks that no partition moves, restarts the broker, and returns the consumers' pause. */
    private Duration killCoordinator(GroupScene scene) throws Exception {
        int node = cluster.asProcess(() -> coordinator(scene.group()));
        scene.settle(LIMIT);
        int before = scene.members().stream().mapToInt(Member::rebalances).sum();
        long killed = System.nanoTime();
        cluster.node(node).kill9();
        Await.until(
                LIMIT,
                "every partition to be processed again",
                () -> scene.processed().movedSince(killed + 1_000_000_000L) == PARTITIONS);
        Duration pause = Duration.ofNanos(System.nanoTime() - killed);
        int now = coordinator(scene.group());
        assertThat(now).isNotEqualTo(node);
        assertThat(scene.members().stream().mapToInt(Member::rebalances).sum()).isEqualTo(before);
        System.out.printf(
                "coordinator node-%d killed: every partition processed again after %d ms at most, node-%d coordinates%n",
                node, pause.toMillis(), now);
        cluster.inJvm().startAgain(List.of(node));
        cluster.awaitConverged();
        return pause;
    }

    private int coordinator(String group) throws Exception {
        int[] found = {-1};
        Await.until(
                LIMIT,
                "a coordinator of " + group,
                () -> {
                    try (Admin admin = KafkaClients.admin(cluster.addresses())) {
                        found[0] =
                                admin.describeConsumerGroups(List.of(group))
                                        .describedGroups()
                                        .values()
                                        .iterator()
                                        .next()
                                        .get()
                                        .coordinator()
                                        .port();
                    }
                    return true;
                });
        for (int node = 1; node <= NODES; node++) {
            if (cluster.node(node).rpcPort() == found[0]) {
                return node;
            }
        }
        throw new AssertionError("no node has port " + found[0]);
    }

    private static String times(List<Settled> all) {
        if (all.isEmpty()) {
            return "none";
        }
        List<Duration> sorted = all.stream().map(Settled::time).sorted().toList();
        return "%d times, median %d ms, worst %d ms, at most %d rebalances"
                .formatted(
                        sorted.size(),
                        sorted.get(sorted.size() / 2).toMillis(),
                        sorted.getLast().toMillis(),
                        all.stream().mapToInt(Settled::rebalances).max().orElseThrow());
    }
}
