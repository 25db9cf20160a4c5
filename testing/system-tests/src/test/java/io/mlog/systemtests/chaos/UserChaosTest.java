package io.mlog.systemtests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.scale.Scale;
import io.mlog.systemtests.chaos.Schedule.Pace;
import io.mlog.systemtests.faults.FaultyCluster;
import io.mlog.systemtests.harness.CpuHeavy;
import io.mlog.systemtests.harness.Folders;
import io.mlog.systemtests.harness.KafkaSink;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.ObservedTopic;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Injects faults into brokers with default settings, while a {@link UserJob user} runs random
 * operations. Each round starts with one new broker, and passes every {@link Milestone}.
 */
@CpuHeavy
class UserChaosTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Duration LONGEST_ROUND = Duration.ofMinutes(12);
    private static final Pace PACE = Launch.CI_SCALE ? Pace.BRIEF : Pace.THOROUGH;
    private static final int CI_FAULTS_PER_PHASE = 2;

    /** {@link ChaosTest} and other system tests cover the remaining kinds. */
    private static final List<String> CI_FAULTS =
            List.of("Kill", "LongStop", "LoseDirectory", "LoseKeptSegment");

    @Test
    @Tag("scaled")
    @Timeout(value = 48, unit = TimeUnit.HOURS)
    void theGuaranteesHoldWhenOperationsAndFaultsMeet() throws Exception {
        Duration duration = ChaosOptions.duration(Duration.ofMinutes(2));
        long rounds = Math.max(1, Math.ceilDiv(duration.toSeconds(), LONGEST_ROUND.toSeconds()));
        for (long round = 0; round < rounds; round++) {
            playRound(Scale.seed(1) + round, duration.dividedBy(rounds));
        }
    }

    private static void playRound(long seed, Duration duration) throws Exception {
        Path directory = ChaosOptions.emptyDirectory("user-" + seed);
        List<Milestone> milestones = Milestone.order(seed);
        System.out.printf("chaos: user with seed %d and %s, for %s%n", seed, milestones, duration);
        Duration phase = duration.dividedBy(milestones.size() + 1L);
        try (FaultyCluster cluster = FaultyCluster.onDisks(directory, 1, 3)) {
            Clusters clusters = new Clusters(directory, List.of(cluster));
            cluster.logTo(directory);
            cluster.start();
            try (UserJob user = new UserJob(clusters, seed)) {
                Predicate<Fault> possible =
                        ChaosOptions.possible(cluster, CI_FAULTS).and(fault -> suits(fault, user));
                Schedule schedule = new Schedule(seed, PACE, possible);
                try {
                    playPhase(user, schedule, "start", phase);
                    for (Milestone milestone : milestones) {
                        System.out.println("chaos: " + milestone);
                        milestone.pass(user);
                        playPhase(user, schedule, milestone.name(), phase);
                    }
                    assertThat(user.judge(LIMIT)).isEmpty();
                } catch (Exception | AssertionError e) {
                    clusters.saveEvidence(e);
                    throw new AssertionError(
                            "seed %d, evidence in %s: %s".formatted(seed, directory, e), e);
                }
                System.out.println("chaos: " + user);
            }
            clusters.stopAndVerify(LIMIT);
        }
        Folders.delete(directory);
    }

    private static boolean suits(Fault fault, UserJob user) {
        return !fault.needsLoad()
                && (user.state.cluster.nodes().size() > 1 || fault.suitsOneBroker())
                && (user.state.hasStore || !(fault instanceof Fault.StoreOutage));
    }

    /** A steady writer shows whether the cluster has recovered, and gives some faults a target. */
    private static void playPhase(UserJob user, Schedule schedule, String name, Duration duration)
            throws Exception {
        FaultyCluster cluster = user.state.cluster;
        String steady = "steady-" + name;
        try (ObservedTopic topic = ObservedTopic.create(cluster.processes(), steady, 1)) {
            topic.write(new KafkaSink(cluster.addresses(), steady), Duration.ofMillis(200));
            ChaosRun run = new ChaosRun(user.state.clusters, topic, List.of(user));
            if (Launch.CI_SCALE) {
                run.run(schedule, CI_FAULTS_PER_PHASE);
            } else {
                run.runWhile(() -> run.isBefore(duration), schedule, List.of());
            }
            System.out.println("chaos: " + run.summary());
            user.alone(() -> assertThat(topic.judge(LIMIT)).isEmpty());
            user.check(LIMIT);
        }
        // With its single replica, a later fault could destroy this topic.
        Clusters.retry(cluster, LIMIT, "topic", "delete", steady, "--permanently", "--yes");
    }
}
