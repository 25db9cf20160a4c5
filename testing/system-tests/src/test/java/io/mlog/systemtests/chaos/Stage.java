package io.mlog.systemtests.chaos;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.chaos.Fault.Neighbour;
import io.mlog.systemtests.faults.FaultyCluster;
import io.mlog.systemtests.harness.ObservedTopic;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;

/**
 * What all faults of a run have in common: the cluster and the topic they happen to, whom they hit,
 * how long they last, and what is told of them. One thread.
 */
final class Stage {
    private static final Duration PROGRESS_LIMIT = Duration.ofSeconds(60);
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(60);

    private final FaultyCluster cluster;
    private final ObservedTopic topic;
    private final List<Job> jobs;
    private final long beganNanos = System.nanoTime();
    private int steps;
    private String latest = "the start";

    Stage(FaultyCluster cluster, ObservedTopic topic, List<Job> jobs) {
        this.cluster = cluster;
        this.topic = topic;
        this.jobs = jobs;
    }

    FaultyCluster cluster() {
        return cluster;
    }

    ObservedTopic topic() {
        return topic;
    }

    /** Says what a step begins with. */
    void begin(Step step, String what) {
        steps++;
        latest = "step %d: %s, for %d ms".formatted(steps, what, step.lasts().toMillis());
        System.out.printf("%7.1f s  %s (%s)%n", passed().toMillis() / 1e3, latest, topic.counts());
    }

    /** Says what came of it. */
    void tell(String what) {
        System.out.printf("%7.1f s    %s%n", passed().toMillis() / 1e3, what);
    }

    Duration passed() {
        return Duration.ofNanos(System.nanoTime() - beganNanos);
    }

    void hold(Step step) throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(step.lasts().toMillis());
    }

    /**
     * Waits until every writer has had something acknowledged that it sends from now on.
     *
     * @return how long that took
     */
    Duration awaitProgress() {
        long began = System.nanoTime();
        try {
            topic.awaitProgress(PROGRESS_LIMIT);
        } catch (AssertionError e) {
            throw new AssertionError(
                    "after %s: %s%n%s"
                            .formatted(latest, e.getMessage(), cluster.view().tell(topic.name())),
                    e);
        }
        return Duration.ofNanos(System.nanoTime() - began);
    }

    /** The same, and until every job has made progress. */
    Duration awaitProgressWithJob() {
        long began = System.nanoTime();
        awaitProgress();
        try {
            jobs.forEach(job -> job.awaitProgress(PROGRESS_LIMIT));
        } catch (AssertionError e) {
            throw new AssertionError("after %s: %s".formatted(latest, e.getMessage()), e);
        }
        return Duration.ofNanos(System.nanoTime() - began);
    }

    /** The node that is meant, at this moment. */
    int resolve(Target target) {
        return switch (target) {
            case NODE_1 -> 1;
            case NODE_2 -> Math.min(2, cluster.nodes().size());
            case NODE_3 -> Math.min(3, cluster.nodes().size());
            case PARTITION_LEADER ->
                    whoever(
                            "leads " + topic.name(),
                            asked -> cluster.view().leader(asked, topic.name(), 0));
            case METADATA_LEADER ->
                    whoever("leads the metadata", asked -> cluster.view().raftLeader(asked));
        };
    }

    /** Tells a node's number, as another one knows it. */
    interface Question {
        OptionalInt ask(int asked) throws Exception;
    }

    int whoever(String what, Question question) {
        int[] found = new int[1];
        Await.until(
                ANSWER_LIMIT,
                "somebody who " + what,
                () -> {
                    for (int asked : cluster.nodes()) {
                        found[0] = question.ask(asked).orElse(found[0]);
                    }
                    return found[0] > 0;
                });
        return found[0];
    }

    int neighbour(int node, Neighbour neighbour) {
        List<Integer> others = cluster.othersThan(node);
        return switch (neighbour) {
            case NEXT -> others.getFirst();
            case AFTER_NEXT -> others.getLast();
        };
    }

    static String names(List<Integer> nodes) {
        return String.join(", ", nodes.stream().map(node -> "node-" + node).toList());
    }
}
