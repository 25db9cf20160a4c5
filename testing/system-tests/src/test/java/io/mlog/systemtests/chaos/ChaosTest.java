package io.mlog.systemtests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.scale.Scale;
import io.mlog.systemtests.chaos.Schedule.Pace;
import io.mlog.systemtests.faults.FaultyCluster;
import io.mlog.systemtests.faults.FaultyDisk;
import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Folders;
import io.mlog.systemtests.harness.KafkaSink;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.MlogSink;
import io.mlog.systemtests.harness.ObservedTopic;
import io.mlog.systemtests.history.Violation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Three real brokers under load while everything goes wrong, one thing after the other, drawn from
 * a seed that is printed: {@code -Dmlog.seed=…} draws the same again. After a failure the data and
 * logs of the brokers stay in {@code testing/system-tests/target/chaos}.
 */
class ChaosTest {
    private static final Duration DURATION =
            Scale.of(Duration.ofSeconds(45), Duration.ofMinutes(2));
    private static final Duration EVERY = Duration.ofMillis(Scale.of(100, 4));
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String ELECTION_WAIT_MS = "3000";
    private static final String TOPIC = "chaos";
    private static final int PARTITIONS = 2;
    private static final int QUEUE_RECORDS = Scale.of(2_000, 200_000);
    private static final Pace PACE = Launch.CI_SCALE ? Pace.BRIEF : Pace.THOROUGH;

    /** CI injects each of these faults once. Other system tests cover the remaining kinds. */
    private static final List<String> CI_FAULTS =
            List.of(
                    "KillAllDamageOne",
                    "KillAllLeaveOne",
                    "KillCoordinators",
                    "Cut",
                    "CutOneWay",
                    "Delay",
                    "Reset",
                    "FullDisk",
                    "HangingDisk",
                    "SwappedDisks");

    /**
     * {@code make chaos} runs this at full scale, and passes its options as {@code mlog.chaos.*}.
     */
    @Test
    @Tag("scaled")
    @Timeout(value = 48, unit = TimeUnit.HOURS)
    void nothingIsLostDoubledOrTakenBack() throws Exception {
        Duration duration =
                duration(System.getProperty("mlog.chaos.duration", DURATION.toSeconds() + "s"));
        long seed = Scale.seed(1);
        Path folder = Checkout.root().resolve("testing/system-tests/target/chaos/" + seed);
        delete(folder);
        System.out.printf("chaos: seed %d, %s, for %s%n", seed, PACE, duration);
        try (FaultyCluster cluster = FaultyCluster.onDisks(folder, 3)) {
            cluster.logTo(folder);
            for (int node : cluster.nodes()) {
                cluster.node(node).flag("--election-wait-ms", ELECTION_WAIT_MS);
            }
            if (!System.getProperty("mlog.chaos.secure", "").isEmpty()) {
                cluster.secure(folder.resolve("secure"));
            }
            cluster.start();
            try (ObservedTopic topic =
                    ObservedTopic.create(cluster.processes(), TOPIC, PARTITIONS)) {
                topic.write(new KafkaSink(cluster.addresses(), TOPIC), EVERY);
                topic.write(new MlogSink(cluster.addresses(), TOPIC), EVERY);
                topic.readCopies();
                topic.tail();
                playWithJobs(seed, cluster, duration, topic);
            }
        }
        delete(folder);
    }

    private static void playWithJobs(
            long seed, FaultyCluster cluster, Duration duration, ObservedTopic topic)
            throws Exception {
        int records =
                Integer.parseInt(
                        System.getProperty("mlog.chaos.records", Integer.toString(QUEUE_RECORDS)));
        if (records < 1) {
            throw new IllegalArgumentException("the queue needs at least 1 record, not " + records);
        }
        // One after the other: a cold cluster on two cores is slow to start both.
        try (CopyJob copy = CopyJob.start(cluster, topic)) {
            copy.awaitProgress(LIMIT);
            try (QueueJob queue = QueueJob.start(cluster, seed, records, duration)) {
                queue.awaitProgress(LIMIT);
                System.out.printf(
                        "chaos: the faults begin at %.1f s in the histories of the queue%n",
                        queue.passed().toMillis() / 1e3);
                List<Job> jobs = List.of(copy, queue);
                Schedule schedule = new Schedule(seed, PACE, possible(cluster));
                play(seed, new ChaosRun(cluster, topic, jobs), schedule, duration, topic);
                judge(seed, jobs);
            }
        }
    }

    private static void judge(long seed, List<Job> jobs) throws Exception {
        List<Violation> violations = new ArrayList<>();
        for (Job job : jobs) {
            violations.addAll(job.judge(LIMIT));
            System.out.println("chaos: seed " + seed + ": " + job);
        }
        violations.forEach(each -> System.out.println("chaos: seed " + seed + ": " + each));
        assertThat(violations).as("what seed %d did to the jobs", seed).isEmpty();
    }

    private static void play(
            long seed, ChaosRun run, Schedule schedule, Duration duration, ObservedTopic topic)
            throws Exception {
        try {
            if (Launch.CI_SCALE) {
                run.run(schedule, CI_FAULTS.size());
            } else {
                run.run(schedule, duration);
            }
        } catch (AssertionError e) {
            throw new AssertionError("seed " + seed + ", " + e.getMessage(), e);
        }
        assertThat(topic.judge(LIMIT)).as("what seed %d did", seed).isEmpty();
        System.out.println("chaos: seed " + seed + ": " + run.summary());
    }

    /** With {@code -Dmlog.chaos.faults=FullDisk,HangingDisk} only those are. */
    private static Predicate<Fault> possible(FaultyCluster cluster) throws IOException {
        Optional<String> whyNot = FaultyDisk.whyNot();
        whyNot.ifPresent(
                reason -> System.out.println("chaos: no disk hangs in this run, since " + reason));
        String byDefault = Launch.CI_SCALE ? String.join(",", CI_FAULTS) : "";
        Set<String> wanted = wanted(System.getProperty("mlog.chaos.faults", byDefault));
        return fault ->
                wanted.contains(fault.getClass().getSimpleName())
                        && switch (fault) {
                            case Fault.HangingDisk _ -> whyNot.isEmpty();
                            case Fault.RenewCertificates _, Fault.ReplaceKey _ ->
                                    cluster.secureFiles().isPresent();
                            case Fault _ -> true;
                        };
    }

    private static Set<String> wanted(String names) {
        Set<String> all =
                Stream.of(Fault.class.getPermittedSubclasses())
                        .map(Class::getSimpleName)
                        .collect(Collectors.toCollection(TreeSet::new));
        Set<String> wanted = names.isEmpty() ? all : Set.of(names.split(","));
        if (!all.containsAll(wanted)) {
            throw new IllegalArgumentException("faults are " + all + ", not " + names);
        }
        return wanted;
    }

    /** A number with {@code s}, {@code m} or {@code h} behind it. */
    static Duration duration(String text) {
        long number = Long.parseLong(text.substring(0, text.length() - 1));
        return switch (text.charAt(text.length() - 1)) {
            case 's' -> Duration.ofSeconds(number);
            case 'm' -> Duration.ofMinutes(number);
            case 'h' -> Duration.ofHours(number);
            default ->
                    throw new IllegalArgumentException(
                            "a duration is a number and s, m or h, such as 90s, not " + text);
        };
    }

    private static void delete(Path folder) throws IOException {
        if (Files.exists(folder)) {
            Folders.delete(folder);
        }
    }
}
