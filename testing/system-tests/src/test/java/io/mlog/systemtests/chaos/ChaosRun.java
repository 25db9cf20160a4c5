package io.mlog.systemtests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.faults.FaultyCluster;
import io.mlog.systemtests.harness.ObservedTopic;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Carries out a schedule against a cluster: each fault for its time, then all is made well again,
 * and after the calm every writer and every job must get on. One thread.
 */
final class ChaosRun {
    private static final Duration CHECK_EVERY = Duration.ofMinutes(1);
    private static final Duration CHECK_LIMIT = Duration.ofMinutes(2);

    private final FaultyCluster cluster;
    private final Path store;
    private final ObservedTopic topic;
    private final Stage stage;
    private final List<Job> jobs;
    private final ProcessFaults processes;
    private final NetworkFaults network;
    private final DiskFaults disks;
    private final ClockFaults clocks;
    private final SecretChanges secrets;
    private final TopicDeletions deletions;
    private final Map<String, Integer> counts = new TreeMap<>();
    private Duration longestRecovery = Duration.ZERO;
    private Duration nextCheck = CHECK_EVERY;

    ChaosRun(Clusters clusters, ObservedTopic topic, List<Job> jobs) {
        this.cluster = clusters.main();
        this.store = clusters.store();
        this.topic = topic;
        this.stage = new Stage(cluster, topic, jobs);
        this.jobs = jobs;
        this.processes = new ProcessFaults(stage);
        this.network = new NetworkFaults(stage);
        this.disks = new DiskFaults(stage);
        this.clocks = new ClockFaults(stage, clusters);
        this.secrets = new SecretChanges(stage);
        this.deletions = new TopicDeletions(stage);
    }

    /** Injects faults while the condition is true, and samples the watched brokers after each. */
    void runWhile(BooleanSupplier condition, Schedule schedule, List<ResourceWatch> watches)
            throws Exception {
        while (condition.getAsBoolean()) {
            injectAndRecover(schedule.next());
            if (!isBefore(nextCheck)) {
                for (Job job : jobs) {
                    job.check(CHECK_LIMIT);
                    stage.tell(job.toString());
                }
                nextCheck = stage.passed().plus(CHECK_EVERY);
            }
            for (ResourceWatch watch : watches) {
                stage.tell(watch.sample());
            }
        }
    }

    /** Whether the faults began less than this time ago. */
    boolean isBefore(Duration time) {
        return stage.passed().compareTo(time) < 0;
    }

    boolean hasUnfinishedJobs() {
        return jobs.stream().anyMatch(Job::needsMoreFaults);
    }

    /**
     * Runs a fixed number of steps, so that the speed of the machine does not select the faults.
     */
    void run(Schedule schedule, int steps) throws Exception {
        for (int i = 0; i < steps; i++) {
            injectAndRecover(schedule.next());
        }
        Await.until(
                Duration.ofMinutes(3),
                "the jobs to process their input",
                () -> !hasUnfinishedJobs());
    }

    private void injectAndRecover(Step step) throws Exception {
        counts.merge(step.fault().getClass().getSimpleName(), 1, Integer::sum);
        jobs.forEach(job -> job.before(step.fault()));
        carryOut(step);
        cluster.network().heal();
        jobs.forEach(job -> job.after(step.fault()));
        TimeUnit.MILLISECONDS.sleep(step.calm().toMillis());
        Duration took = stage.awaitProgressWithJob();
        longestRecovery = took.compareTo(longestRecovery) > 0 ? took : longestRecovery;
        assertThat(topic.violations()).isEmpty();
    }

    private void carryOut(Step step) throws Exception {
        switch (step.fault()) {
            case Fault.Kill(Target target) -> processes.kill(step, List.of(stage.resolve(target)));
            case Fault.KillAll() -> processes.kill(step, cluster.nodes());
            case Fault.KillAllDamageOne(Target target, long dice) ->
                    processes.killAllAndDamageOne(step, target, dice);
            case Fault.KillAllLeaveOne(Target target) -> processes.killAllAndLeaveOne(step, target);
            case Fault.KillCoordinators() -> processes.killCoordinators(step);
            case Fault.Restart(Target target) ->
                    processes.restart(step, List.of(stage.resolve(target)));
            case Fault.RollingRestart() -> processes.restart(step, cluster.nodes());
            case Fault.DeleteRecords(boolean killed) -> processes.deleteRecords(step, killed);
            case Fault.Undelete(Target killed) -> deletions.deleteAndUndelete(step, killed);
            case Fault.Pause(Target target) -> processes.pause(step, stage.resolve(target));
            case Fault.ClockStep() -> clocks.stepAhead(step);
            case Fault.Isolate(Target target) -> network.isolate(step, stage.resolve(target));
            case Fault.Cut(Target target, Fault.Neighbour neighbour) -> {
                int node = stage.resolve(target);
                network.cut(step, node, stage.neighbour(node, neighbour));
            }
            case Fault.CutOneWay(Target target, Fault.Neighbour neighbour, boolean fromTarget) -> {
                int node = stage.resolve(target);
                int other = stage.neighbour(node, neighbour);
                network.cutOneWay(step, fromTarget ? node : other, fromTarget ? other : node);
            }
            case Fault.CutReplication(boolean fromFollowers) -> {
                // With two in sync that both must be, the lead could not move.
                stage.cluster().awaitConverged();
                network.cutReplication(step, stage.resolve(Target.PARTITION_LEADER), fromFollowers);
            }
            case Fault.Delay(Target target, Duration by) ->
                    network.delay(step, stage.resolve(target), by);
            case Fault.Reset(Target target) -> network.reset(step, stage.resolve(target));
            case Fault.Wipe(Target target) -> disks.wipe(step, target);
            case Fault.WipeFirstNode() -> disks.wipeFirstNode(step);
            case Fault.FullDisk(Target target, boolean toTheLastByte) ->
                    disks.fill(step, stage.resolve(target), toTheLastByte);
            case Fault.HangingDisk(Target target) -> disks.hang(step, stage.resolve(target));
            case Fault.SwappedDisks(Target target, Fault.Neighbour neighbour) -> {
                int node = stage.resolve(target);
                disks.swap(step, node, stage.neighbour(node, neighbour));
            }
            case Fault.OldCopy(Target target) -> disks.putBackOld(step, stage.resolve(target));
            case Fault.Unbalance(Target target) -> {
                int node = stage.resolve(target);
                stage.begin(step, "replicas and leaders are moved off node-" + node);
                BalancedJob.unbalance(cluster, node);
                BalancedJob.unpin(cluster);
            }
            case Fault.CorruptBatch(Target target) -> disks.corrupt(step, target);
            case Fault.StoreOutage() -> disks.hideStore(step, store);
            case Fault.RenewCertificates() -> secrets.renewCertificates(step);
            case Fault.ReplaceKey(Target killed) -> secrets.replaceKey(step, stage.resolve(killed));
            case Fault.LongStop(boolean killed) -> userFaults().stopForDays(step, killed);
            case Fault.LoseDirectory(Target target) -> userFaults().loseDirectory(step, target);
            case Fault.LoseKeptSegment(boolean first) -> userFaults().loseKeptSegment(step, first);
        }
    }

    private UserFaults userFaults() {
        Job user = jobs.stream().filter(UserJob.class::isInstance).findFirst().orElseThrow();
        return new UserFaults(stage, (UserJob) user);
    }

    /** What was done, for the end of a run. */
    String summary() {
        return "%d faults in %d s %s; everybody got on at most %d ms after each and its calm; %s"
                .formatted(
                        counts.values().stream().mapToInt(count -> count).sum(),
                        stage.passed().toSeconds(),
                        counts,
                        longestRecovery.toMillis(),
                        topic.counts());
    }
}
