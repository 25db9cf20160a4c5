package io.mlog.systemtests.chaos;

import io.mlog.systemtests.faults.FaultyCluster;
import io.mlog.systemtests.faults.UncheckedTail;
import io.mlog.systemtests.harness.ClusterView;
import io.mlog.systemtests.harness.DeletedRecords;
import java.util.List;
import java.util.Random;

/** What happens to processes. All of them run again after each. One thread. */
final class ProcessFaults {
    private final Stage stage;
    private final FaultyCluster cluster;

    ProcessFaults(Stage stage) {
        this.stage = stage;
        this.cluster = stage.cluster();
    }

    void kill(Step step, List<Integer> nodes) throws Exception {
        stage.begin(step, "kill -9 of " + Stage.names(nodes));
        cluster.kill9(nodes);
        stage.hold(step);
        cluster.startAgain(nodes);
    }

    /** Every replica is in the last in-sync set, so one that is whole has all that counts. */
    void killAllAndDamageOne(Step step, Target target, long dice) throws Exception {
        awaitAllCurrent();
        int damaged = stage.resolve(target);
        stage.begin(step, "kill -9 of all, and damage to what node-" + damaged + " wrote last");
        cluster.kill9(cluster.nodes());
        stage.tell(flipBit(damaged, new Random(dice)));
        stage.hold(step);
        cluster.startAgain(cluster.othersThan(damaged));
        cluster.startAgain(List.of(damaged));
    }

    /** In the first partition that has something behind its recovery point. */
    private String flipBit(int node, Random random) throws Exception {
        for (int partition = 0; partition < stage.topic().partitions(); partition++) {
            UncheckedTail tail =
                    UncheckedTail.of(
                            cluster.node(node).dataDir(), stage.topic().name() + "-" + partition);
            if (tail.count() > 0) {
                return "flipped " + tail.flipBit(random);
            }
        }
        return "nothing lies behind the recovery points of node-" + node + ": all stays whole";
    }

    /** The others must go on without it, though it was in sync to the end. */
    void killAllAndLeaveOne(Step step, Target target) throws Exception {
        awaitAllCurrent();
        int left = stage.resolve(target);
        stage.begin(step, "kill -9 of all, and node-" + left + " stays dead");
        cluster.kill9(cluster.nodes());
        cluster.startAgain(cluster.othersThan(left));
        stage.tell("the others write again after " + stage.awaitProgress().toMillis() + " ms");
        stage.hold(step);
        cluster.startAgain(List.of(left));
    }

    void killCoordinators(Step step) throws Exception {
        ClusterView view = cluster.view();
        stage.begin(step, "kill -9 of the nodes that the copy job needs, in turn");
        killWho(
                "coordinates its transactions",
                asked -> view.coordinator(asked, CopyJob.STATE, CopyJob.TRANSACTIONAL_ID));
        killWho(
                "coordinates its group",
                asked -> view.coordinator(asked, CopyJob.OFFSETS, CopyJob.GROUP));
        killWho("leads its output", asked -> view.leader(asked, CopyJob.OUTPUT, 0));
    }

    private void killWho(String what, Stage.Question question) throws Exception {
        awaitAllCurrent();
        int node = stage.whoever(what, question);
        cluster.kill9(node);
        stage.tell(
                "node-%d %s: all go on without it after %d ms"
                        .formatted(node, what, stage.awaitProgressWithJob().toMillis()));
        cluster.startAgain(List.of(node));
    }

    /** Whoever has just acknowledged a record does not fall out of sync for a while. */
    private void awaitAllCurrent() {
        cluster.awaitConverged();
        stage.awaitProgress();
    }

    void restart(Step step, List<Integer> nodes) throws Exception {
        stage.begin(step, "SIGTERM to " + Stage.names(nodes));
        for (int node : nodes) {
            cluster.stop(node);
            cluster.startAgain(List.of(node));
        }
    }

    /** Uses a new topic each time, since the run's own topic must keep all its records. */
    void deleteRecords(Step step, boolean killed) throws Exception {
        awaitAllCurrent();
        String topic = "deleted-" + stage.passed().toMillis();
        DeletedRecords.fill(cluster.addresses(), topic, cluster.nodes().size(), "group");
        int leader =
                stage.whoever("leads " + topic, asked -> cluster.view().leader(asked, topic, 0));
        stage.begin(
                step,
                "DeleteRecords, then %s node-%d"
                        .formatted(killed ? "kill -9 of" : "SIGTERM to", leader));
        DeletedRecords.delete(cluster.addresses(), topic);
        if (killed) {
            cluster.kill9(leader);
        } else {
            cluster.stop(leader);
        }
        requireDeleted(topic, cluster.othersThan(leader));
        stage.hold(step);
        cluster.startAgain(List.of(leader));
        requireDeleted(topic, cluster.nodes());
    }

    private void requireDeleted(String topic, List<Integer> nodes) {
        for (int node : nodes) {
            long start = DeletedRecords.logStart(cluster.node(node).rpcPort(), topic);
            if (start != DeletedRecords.START) {
                throw new AssertionError(
                        "%s starts at offset %d on node-%d, after the deletion below %d was acknowledged"
                                .formatted(topic, start, node, DeletedRecords.START));
            }
        }
    }

    void pause(Step step, int node) throws Exception {
        stage.begin(step, "node-" + node + " is paused");
        cluster.pause(node);
        try {
            stage.hold(step);
        } finally {
            cluster.resume(node);
        }
    }
}
