package io.mlog.systemtests.chaos;

import io.mlog.systemtests.chaos.Ledger.Removal;
import io.mlog.systemtests.chaos.Ledger.Sent;
import io.mlog.systemtests.faults.FaultyCluster;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/** The changes of the whole cluster that divide the user's run into phases. */
enum Milestone {
    /** One broker becomes three, while the user continues. */
    GROWTH {
        @Override
        void pass(UserJob user) throws Exception {
            Clusters clusters = user.state.clusters;
            FaultyCluster cluster = clusters.main();
            List<Integer> added = cluster.grow();
            cluster.logTo(clusters.folder());
            if (user.state.hasStore) {
                added.forEach(node -> cluster.node(node).flag("--remote-store", url(clusters)));
            }
            if (ClockFaults.isPossible()) {
                ClockFaults.prepare(clusters);
                ClockFaults.advance(clusters, user.state.clockOffset);
            }
            cluster.startAgain(added);
            cluster.awaitConverged();
            user.alone(() -> {
                user.writes.restart();
                user.state.reconnect();
                user.awaitReplicas();
            });
        }
    },

    /** The brokers restart in turn with a remote store, while the user continues. */
    STORE {
        @Override
        void pass(UserJob user) throws Exception {
            Clusters clusters = user.state.clusters;
            FaultyCluster cluster = clusters.main();
            Files.createDirectories(clusters.store());
            for (int node : cluster.nodes()) {
                cluster.stop(node);
                cluster.node(node).flag("--remote-store", url(clusters));
                cluster.startAgain(List.of(node));
                cluster.awaitConverged();
            }
            user.alone(() -> user.state.hasStore = true);
        }
    },

    /** All disks are lost. A restore may lose only kept data, and the writes after the backup. */
    RESTORE {
        @Override
        void pass(UserJob user) {
            user.alone(() -> restore(user));
        }
    };

    abstract void pass(UserJob user) throws Exception;

    /** The seed decides when the cluster grows. */
    static List<Milestone> order(long seed) {
        List<Milestone> order = new ArrayList<>(List.of(STORE, RESTORE));
        order.add(Math.floorMod(seed, 3), GROWTH);
        return order;
    }

    private static void restore(UserJob user) throws Exception {
        UserState state = user.state;
        FaultyCluster cluster = state.cluster;
        user.backUp();
        for (UserTopic topic : state.live) {
            Set<Sent> backedUp = topic.records().collect(Collectors.toSet());
            user.writes.write(topic);
            topic.records()
                    .filter(sent -> !backedUp.contains(sent))
                    .forEach(sent -> sent.remove(Removal.POSSIBLE));
        }
        user.writes.close();
        cluster.kill9(cluster.nodes());
        for (int node : cluster.nodes()) {
            cluster.wipe(node);
        }
        state.deleted.clear();
        state.live.forEach(topic -> topic.expire(state));
        cluster.start();
        state.reconnect();
        state.command("cluster restore --from %s --take-over --yes".formatted(url(state.clusters)));
        for (UserTopic topic : state.live) {
            topic.endKeeping();
            topic.formerName = Optional.empty();
            topic.returnedAt = OptionalLong.of(state.diskFaults.get());
            topic.id = user.changes.describe(topic.name).id;
        }
        cluster.awaitConverged();
        user.checkEverything();
    }

    private static String url(Clusters clusters) {
        return "file://" + clusters.store();
    }
}
