package io.mlog.client;

import io.mlog.model.TopicPartition;

/** The node for a request. */
sealed interface Route {
    /** Any node: it can answer, or names the node that can. */
    record Any() implements Route {}

    /** As {@link Any}, for slow work: a node that responds to a probe gets the whole timeout. */
    record Probed() implements Route {}

    /** The partition's leader. */
    record Leader(TopicPartition partition) implements Route {}

    /** A node that holds a replica of the partition: the given addresses first, then the leader. */
    record Replica(TopicPartition partition) implements Route {}

    /** The group's coordinator; any node names it. */
    record Coordinator(String group) implements Route {}
}
