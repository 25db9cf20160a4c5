package io.mlog.partitions;

import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import java.util.Optional;

/**
 * A replica that copies its leader's log, as its fetcher sees it: it returns the next position to
 * fetch and takes the answers. Any thread.
 */
public interface FetchTarget {
    /** Name of the replica's partition. */
    TopicPartition name();

    /** The topic's permanent identity. */
    TopicId topicId();

    /**
     * The next position to fetch; empty while the replica follows no leader, and while its last
     * records are not yet as durable as the topic requires. The fetch offset acknowledges
     * everything below it. {@link FollowerListener#fetchable} is called when it is worth calling
     * this again.
     */
    Optional<FetchPosition> position();

    /**
     * Takes the answer to the one outstanding request for {@code asked}; drops it when the
     * replica's position has changed since. Appends to the page cache, and truncates durably, so it
     * may block on the disk.
     *
     * @param data valid during the call
     */
    void received(FetchPosition asked, ReplicaData data);
}
