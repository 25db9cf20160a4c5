package io.mlog.services.groups;

/**
 * An event in the life of a group.
 *
 * @param atMs ms since the epoch
 * @param epoch the generation or group epoch after it; -1 when it has none
 * @param what a sentence with the member, the event and the reason, if known
 */
public record GroupEvent(long atMs, Kind kind, int epoch, String what) {
    /** The kinds of events. */
    public enum Kind {
        /** A member joined. */
        JOINED,
        /** A member left on its own request. */
        LEFT,
        /** A member was removed because it was silent or did not rejoin in time. */
        EXPIRED,
        /** Partitions were assigned again. */
        REBALANCED,
        /** A Kafka Streams application lacks topics, or a share group was denied a topic. */
        NOT_READY,
        /** Committed offsets were set back, set by hand or deleted. */
        OFFSETS_RESET,
        /** The group was deleted. */
        DELETED,
        /** This broker took the group over or gave it up. */
        MOVED
    }
}
