package io.mlog.test;

import java.util.Objects;

/**
 * One broker or several behind their class loader, called as an {@link Engine} is. Its class there
 * is {@code io.mlog.embedded.EmbeddedCluster}.
 *
 * @param cluster of a class that nobody can name here
 */
record ClusterEngine(Object cluster) {
    Engine broker(int id) {
        return new Engine(Objects.requireNonNull(BrokerClasses.call(cluster, "broker", id)));
    }

    int leaderOf(String topic, int partition) {
        return (Integer)
                Objects.requireNonNull(BrokerClasses.call(cluster, "leaderOf", topic, partition));
    }

    void awaitInSync() {
        BrokerClasses.call(cluster, "awaitInSync");
    }
}
